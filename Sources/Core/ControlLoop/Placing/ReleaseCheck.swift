import SchedulingModel

/// The state of the nodes and gangs of the batches that are due together. It is taken once, before any of them is
/// released or given up.
struct ReleaseCheck {
    /// A DRA device that is allocated exclusively to the claim of a bound pod.
    fileprivate struct HeldDevice {
        let position: Int
        /// The `sharedName` of the claim. Other pods of that claim use the same device.
        let sharedClaim: String?
    }

    fileprivate let free: [NodeName: FreeCapacity]
    fileprivate let held: [NodeName: [HeldDevice]]
    fileprivate let closedNodes: Set<NodeName>
    fileprivate let incompleteGangs: Set<PodGroupKey>
}

extension PodLocations {
    func releaseCheck(for batches: [ReleaseBatches.Batch]) -> ReleaseCheck {
        let nodes: Set<NodeName> = Set(batches.flatMap(\.pods).compactMap { self.decisions.assignment(of: $0)?.node })
        return ReleaseCheck(
            free: nodes.reduce(into: [:]) { $0[$1] = self.plannedCapacity(on: $1) }, held: self.heldDevices(on: nodes),
            closedNodes: self.closedNodes(),
            incompleteGangs: Set(batches.compactMap(\.gang)).filter { self.state(of: $0) == .broken })
    }

    /// Whether all pods of the batch still fit on their nodes, and their gang reaches its minimum.
    func canRelease(_ batch: ReleaseBatches.Batch, _ check: ReleaseCheck) -> Bool {
        let pods: [ObservedPod] = batch.pods.compactMap { self.pods[$0] }
        return !(batch.gang.map(check.incompleteGangs.contains) ?? false)
            && !Set(pods.compactMap(\.state.group)).contains(where: self.isLeafGroupBelowMinimum)
            && pods.allSatisfy { pod in
                guard let node = self.decisions.assignment(of: pod.state.key)?.node else { return true }
                guard !self.hasLostDevices(pod, to: check.held[node] ?? []) else { return false }
                return !check.closedNodes.contains(node) && self.isOpen(node, for: pod)
                    && check.free[node]?.covers(pod.state) == true
            }
    }

    /// The most waiting pods of other schedulers that `isContested` examines.
    private static var rivalLimit: Int { 256 }

    /// Whether another scheduler may be binding a pod to the node. If not, a nomination that the watch has just shown is
    /// safe: that scheduler sees the pods' events in the same order, so it knows the nomination before any later pod.
    func isContested(_ name: NodeName) -> Bool {
        guard !self.cluster.rivals.isEmpty else { return false }
        guard self.cluster.rivals.count <= Self.rivalLimit, let node = self.nodes[name] else { return true }
        let free = self.freeCapacity(on: node)
        return self.cluster.rivals.contains { key in
            self.pods[key].map { $0.state.constraints.selects(node) && free.fits($0.state) } ?? false
        }
    }

    private func heldDevices(on names: Set<NodeName>) -> [NodeName: [ReleaseCheck.HeldDevice]] {
        guard names.contains(where: { self.nodes[$0]?.claimableDevices != nil }) else { return [:] }
        var held: [NodeName: [ReleaseCheck.HeldDevice]] = [:]
        for pod in names.flatMap(self.cluster.pods(on:)) {
            guard let node = pod.state.node, names.contains(node) else { continue }
            let devices = self.nodes[node]?.claimableDevices?.devices ?? []
            for claimed in pod.state.claimedDevices
            where !claimed.hasAdminAccess && devices.indices.contains(claimed.device)
                && !devices[claimed.device].servesSeveralClaims
            {
                let device = ReleaseCheck.HeldDevice(
                    position: claimed.device, sharedClaim: Self.sharedClaim(of: claimed, pod))
                held[node, default: []].append(device)
            }
        }
        return held
    }

    private static func sharedClaim(of device: ClaimedDevice, _ pod: ObservedPod) -> String? {
        let claims = pod.state.constraints.deviceClaims
        return claims.indices.contains(device.claim) ? claims[device.claim].sharedName : nil
    }

    /// Whether a device that was planned for this pod has been allocated to another claim. A nomination does not
    /// reserve claimed devices.
    private func hasLostDevices(_ pod: ObservedPod, to held: [ReleaseCheck.HeldDevice]) -> Bool {
        guard !held.isEmpty, pod.state.node == nil, let assignment = self.decisions.assignment(of: pod.state.key) else {
            return false
        }
        return self.claimedDevices(of: assignment).contains { device in
            let own = Self.sharedClaim(of: device, pod)
            return !device.hasAdminAccess
                && held.contains { $0.position == device.device && (own == nil || $0.sharedClaim != own) }
        }
    }
}
