import SchedulingModel

extension ReasonText {
    /// Why a pod does not fit on a node.
    func sentence(for rejection: RejectionReason) -> String {
        switch rejection {
        case .untoleratedTaint(let taint):
            if let seconds = taint.drainSeconds { return "the node is " + Self.drain(atSeconds: seconds) }
            switch rejection.code {
            case .nodeUnschedulable: return "the node is cordoned"
            case .nodeNotReady: return "the node is not ready (\(Self.text(of: taint)))"
            default: return "taint \(Self.text(of: taint)) is not tolerated"
            }
        case .nodeUnhealthy(let report): return "the node reports \(report)"
        case .kubeletRefused(let quote, let until):
            return Self.refusal(by: nil, quote: self.visible(quote), untilSeconds: until)
        case .nodeAffinityMismatch: return "the node does not match the pod's nodeSelector or node affinity"
        case .hostPortConflict(let port):
            return "host port \(port.port)/\(port.transport) is taken"
        case .insufficient(let resource, let requested, let free, let allocatable):
            return Self.insufficient(resource, requested: requested, free: free, allocatable: allocatable)
        case .unsuitableDevices(let resource, let requested, let suitable):
            return "unsuitable \(resource): requested \(requested), "
                + "suitable \(suitable)\(self.sharing(of: resource))"
        case .insufficientDeviceMemory(let resource, let requested, let bestFree, let device):
            return Self.insufficientMemory(of: resource, requested: requested, bestFree: bestFree, device: device)
        case .numaMisaligned(let conflict):
            let free = conflict.free.map(String.init).joined(separator: " + ")
            let doubt =
                conflict.unexplainedCount > 0
                ? "; its NodeResourceTopology shows \(conflict.unexplainedCount) as used by no known pod" : ""
            return "the kubelet's policy \(conflict.policy) would refuse \(conflict.requested) \(conflict.resource)"
                + (conflict.fitsEmptyNode ? ": its NUMA nodes have \(free) free\(doubt)" : ", even on the empty node")
        case .volumeUnavailable(let claim, let why): return "volume claim \(claim) cannot be used: \(why)"
        case .volumeNodeAffinityMismatch: return "a volume of the pod is not reachable from the node"
        case .volumeInUse(let volume): return "\(volume) is used by another pod and cannot be shared"
        case .noFreeVolume(let storageClass):
            return "the node reaches too few free volumes of storage class \(storageClass) for the pod's claims"
        case .tooManyVolumes(let driver, _, _, 0):
            return "CSI driver \(driver) does not run on the node, or attaches no volumes there"
        case .tooManyVolumes(let driver, let requested, let free, let limit):
            return "too many volumes of CSI driver \(driver): requested \(requested), free \(free), "
                + "the node can attach \(limit)"
        case .missingNodeFeature(let feature):
            return "the pod needs feature \(feature), which the node does not declare"
        case .topologySpreadViolated(let key): return "it would violate the topology spread constraint on \(key)"
        case .podAffinityUnsatisfied(let key): return "the pod affinity matches no pod in the node's \(key)"
        case .podAntiAffinityViolated(let key, let isByExisting):
            return isByExisting
                ? "the anti-affinity of a pod in the node's \(key) excludes this pod"
                : "the pod anti-affinity excludes a pod in the node's \(key)"
        case .claimUnavailable(let claim, let problem): return Self.sentence(for: problem, of: claim)
        case .claimAllocatedElsewhere(let claim): return "claim \(claim) has its devices on another node"
        case .devicesUnavailable(let shortage): return Self.sentence(for: shortage)
        }
    }

    /// A note if some devices are shared or partitioned: a container cannot get several slots in place of whole GPUs.
    private func sharing(of resource: ResourceName) -> String {
        let isShared = self.snapshot.nodes.contains { node in
            node.pool(for: resource).map { $0.kind != .exclusive } ?? false
        }
        if isShared { return "; some devices are shared, and the pod needs whole ones" }
        let isPartitioned =
            !resource.rawValue.contains("mig-")
            && self.snapshot.nodes.contains { $0.pool(for: resource)?.migProfile != nil }
        return isPartitioned ? "; some devices are MIG partitions, and the pod needs whole GPUs" : ""
    }

    private static func insufficient(
        _ resource: ResourceName, requested: Int64, free: Int64, allocatable: Int64
    ) -> String {
        if resource == .pods { return "too many pods: free \(free), allocatable \(allocatable)" }
        // Free may be negative if more than the allocatable amount is used or reserved.
        let amounts = AmountText.amounts([requested, max(0, free), allocatable], of: resource)
        return "insufficient \(resource): requested \(amounts[0]), free \(amounts[1]), allocatable \(amounts[2])"
    }

    private static func insufficientMemory(
        of resource: ResourceName, requested: Int64, bestFree: Int64?, device: Int64?
    ) -> String {
        guard let device else {
            return "insufficient GPU memory: requested \(requested) MiB on a \(resource) whose memory is unknown"
        }
        // Free memory does not matter if even an idle device has too little.
        guard requested <= device else {
            return "insufficient GPU memory: requested \(requested) MiB on one \(resource), each has only \(device)"
        }
        let free = bestFree.map { "free \($0)" } ?? "free unknown"
        return "insufficient GPU memory: requested \(requested) MiB on one \(resource), \(free), each has \(device)"
            + Self.startsAwaited(requested: requested, free: bestFree)
    }
}
