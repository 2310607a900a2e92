import SchedulingModel

/// Names the container, claim, volume or node that causes a reason.
extension ReasonText {
    private func pod(_ pending: PendingPod) -> PodState? {
        self.snapshot.podIndex(of: pending.pod).map { self.snapshot.pods[$0] }
    }

    // MARK: Devices

    /// Details for a shortage, such as the containers whose requests add up, or nodes whose device plugin does not
    /// report their devices.
    func origins(of pending: PendingPod) -> String {
        switch pending.reason {
        case .insufficientGPUs:
            self.containers(of: pending, \.isAccelerator) + self.silentMachine(pending) + self.claimableOnly(pending)
                + self.coresOfChip(pending)
        case .insufficientResource: self.emptyResource(pending)
        case .insufficientCPU: self.containers(of: pending) { $0 == .cpu } + self.deferredResize(pending)
        case .insufficientMemory: self.containers(of: pending) { $0 == .memory } + self.deferredResize(pending)
        case .volumeInUse: self.claimsWithoutVolumes(pending)
        default: ""
        }
    }

    /// The node looks less full than it counts, because the larger size of a pod that waits to grow is taken.
    private func deferredResize(_ pending: PendingPod) -> String {
        guard let pod = pending.evidence.bestNode.flatMap({ self.resizingPodByNode[$0] }) else { return "" }
        return "; that counts the deferred resize of \(self.audience.name("pod", pod))"
    }

    private func containers(of pending: PendingPod, _ isShort: (ResourceName) -> Bool) -> String {
        let shares = self.shares(of: pending, isShort)
        if shares.count == 1 { return "; its init container \(shares[0].container) requests that" }
        guard shares.count > 1 else { return "" }
        let parts = shares.map { "\($0.container) \(AmountText.amount($0.count, of: $0.resource))" }
        return "; sum of its containers: " + parts.joined(separator: " + ")
    }

    /// Each container's part of the pod's request for the selected resources. Empty if the request is not the sum of
    /// these parts, for example because of a large init container.
    private func shares(of pending: PendingPod, _ isMeant: (ResourceName) -> Bool) -> [DemandOrigins.Share] {
        guard let pod = self.pod(pending) else { return [] }
        let shares = pod.origins.shares.filter { isMeant($0.resource) }
        guard let resource = shares.first?.resource, !resource.isAccelerator else { return shares }
        return shares.reduce(0) { $0.addingSaturated($1.count) } == pod.requests[resource] ? shares : []
    }

    /// Subtracts the RuntimeClass overhead from a lowered request, which gives the amount to write into the containers.
    func written(_ fix: Fix, _ pending: PendingPod) -> Fix {
        guard case .lowerRequest(let resource, let amount) = fix, let pod = self.pod(pending) else { return fix }
        return .lowerRequest(resource: resource, to: amount - pod.origins.overhead[resource])
    }

    /// A suffix for a fix that lowers a request. It says whether the new amount applies to all containers together, or
    /// to each member of a gang.
    func scope(of fix: Fix, _ pending: PendingPod) -> String {
        if case .lowerDeviceCount = fix, pending.group != nil { return " for each member" }
        guard case .lowerRequest(let resource, _) = fix else { return "" }
        let overhead = self.pod(pending)?.origins.overhead[resource] ?? 0
        let count = self.shares(of: pending) { $0 == resource }.count - (overhead > 0 ? 1 : 0)
        return count > 1 ? " (in all containers together)" : ""
    }

    private func silentMachine(_ pending: PendingPod) -> String {
        let wanted = self.pod(pending)?.deviceRequests.map(\.resource) ?? []
        func isInvalid(_ node: NodeState) -> Bool {
            node.labels["nvidia.com/gpu.product"]?.hasSuffix("-MIG-INVALID") == true
        }
        let wantsSlices: Bool = wanted.contains { $0.rawValue.hasPrefix("nvidia.com/mig-") }
        let silent = self.silentNodes.filter {
            $0.unreportedDevices.map(wanted.contains) == true || wantsSlices && isInvalid($0)
        }
        guard let first = silent.first, let resource = first.unreportedDevices else {
            return self.emptyResource(pending)
        }
        if isInvalid(first) {
            return
                "; \(first.name) offers none of its GPUs: their MIG layouts differ, and the device plugin's MIG strategy "
                + "'single' requires identical layouts"
        }
        let others = silent.count > 1 ? " and \(AmountText.count(silent.count - 1, "more node")) have" : " has"
        return "; \(first.name)\(others) accelerators, but no allocatable \(resource): "
            + "check the driver and the device plugin there"
    }

    /// A hint for a requested resource that a node lists with the amount 0.
    private func emptyResource(_ pending: PendingPod) -> String {
        let lacking = pending.evidence.shortfalls.map(\.resource).filter { Self.code(of: $0) == pending.reason }
        guard let resource = lacking.first(where: { self.nodesByEmptyResource[$0] != nil }),
            let nodes = self.nodesByEmptyResource[resource], let first = nodes.first
        else { return "" }
        let others = nodes.count > 1 ? " and \(AmountText.count(nodes.count - 1, "more node")) list" : " lists"
        return "; \(first)\(others) 0 \(resource): check the driver and the device plugin there"
    }

    /// A hint for a cluster in which nothing shows the requested kind of device: no resource, no label and no DRA driver.
    func missingPlugin(_ pending: PendingPod) -> String {
        let offered = self.largestAllocatable.keys
        let isMissing =
            pending.reason == .insufficientResource
            ? pending.evidence.shortfalls.contains { lack in
                lack.resource.isExtended && !offered.contains { $0.hasVendor(of: lack.resource) }
            }
            : pending.reason == .insufficientGPUs && self.silentNodes.isEmpty && self.nodeByDriver.isEmpty
                && !offered.contains(where: \.isAccelerator)
        guard isMissing, self.emptyResource(pending).isEmpty else { return "" }
        return "; if a node has such a device, check its driver and its device plugin"
    }

    /// A hint for a pod that requests one whole chip, if the best node also offers the cores of its chips.
    private func coresOfChip(_ pending: PendingPod) -> String {
        guard let request = self.pod(pending)?.deviceRequests.first, request.count == 1,
            let cores = AcceleratorVendor.of(request.resource)?.cores,
            let index = pending.evidence.bestNode.flatMap(self.snapshot.nodeIndex(of:))
        else { return "" }
        let offered = self.snapshot.nodes[index].allocatable
        let count = offered[cores] / max(1, offered[request.resource])
        guard offered[request.resource] > 0, count > 1 else { return "" }
        return "; each chip is also offered as \(count) \(cores): pods that request fewer cores can share a chip"
    }

    /// A hint for a pod that requests an extended resource which no node has, if a DRA driver publishes the GPUs
    /// instead.
    private func claimableOnly(_ pending: PendingPod) -> String {
        guard let pod = self.pod(pending), !pod.claimsDevices, let resource = pod.deviceRequests.first?.resource,
            self.largestAllocatable[resource] ?? 0 == 0,
            let node = self.nodeByDriver.filter({ $0.key.hasSuffix(resource.rawValue.prefix { $0 != "/" }) }).values
                .min()
        else { return "" }
        return "; a DRA driver publishes the GPUs of \(node): use a ResourceClaim. "
            + "A DeviceClass can serve \(resource) only for pods that kube-scheduler binds"
    }

    // MARK: Volumes

    /// The shared volume claim that ties the pod to other pods, if that is why it is pending.
    func sharedClaim(of pending: PendingPod) -> String? {
        guard pending.reason == .podAffinityUnsatisfied else { return nil }
        let terms = self.pod(pending)?.constraints.requiredPodAffinity ?? []
        return terms.allSatisfy { $0.claim != nil } ? terms.first?.claim : nil
    }

    /// Names the claims that compete for free volumes.
    private func claimsWithoutVolumes(_ pending: PendingPod) -> String {
        let isShort = pending.evidence.bestNodeReasons.contains { if case .noFreeVolume = $0 { true } else { false } }
        let claims = self.pod(pending)?.origins.unboundClaims ?? []
        return isShort && !claims.isEmpty ? "; without a volume yet: \(AmountText.list(claims))" : ""
    }

    /// Names the claim that the best node cannot use.
    func volumeElsewhere(_ pending: PendingPod) -> String {
        let volumes = self.pod(pending)?.origins.volumes ?? []
        let best = pending.evidence.bestNode.flatMap(self.snapshot.nodeIndex(of:)).map { self.snapshot.nodes[$0] }
        let elsewhere = volumes.first { volume in
            best.map { node in !volume.nodes.allSatisfy { $0.matches(name: node.name, labels: node.labels) } } ?? true
        }
        guard let volume = elsewhere ?? volumes.first else {
            return "none of the suitable nodes can reach its volumes"
        }
        return "\(Self.reach(of: volume)), and the pod fits on none of them"
    }

    private static func reach(of volume: DemandOrigins.Volume) -> String {
        let nodes = volume.nodes.map(Self.text).joined(separator: ", and ")
        let subject = volume.volume.map { "volume \($0) of claim \(volume.claim)" } ?? "claim \(volume.claim)"
        return "\(subject) is only reachable from nodes with \(nodes)"
    }

    /// Why the pod would not fit on a node that could be bought. Names the pod's node affinity or volume if that is the
    /// cause.
    func sentence(for rejection: RejectionReason, against pending: PendingPod) -> String {
        guard let pod = self.pod(pending) else { return self.sentence(for: rejection) }
        switch rejection {
        case .volumeNodeAffinityMismatch:
            return pod.origins.volumes.first.map(Self.reach) ?? self.sentence(for: rejection)
        case .nodeAffinityMismatch:
            let labels = pod.constraints.nodeSelector.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value)" }
            let affinity = pod.constraints.requiredNodeAffinity.map { Self.text(of: $0) }
            let wanted = (labels + [affinity].compactMap(\.self)).joined(separator: " and ")
            return "the pod requires a node with \(wanted)"
        default: return self.sentence(for: rejection)
        }
    }

    /// The maximum number of selector terms, or of values in one term, that a message lists.
    private static let shownTerms = 4

    static func text(of selector: NodeSelector) -> String {
        var terms = selector.terms.prefix(Self.shownTerms).map { term in
            (term.labels.map { Self.text(of: $0, key: $0.key) }
                + term.fields.map { Self.text(of: $0, key: "metadata.name") }).joined(separator: " and ")
        }
        if selector.terms.count > terms.count { terms.append("…") }
        return terms.joined(separator: " or ")
    }

    private static func alternatives(_ values: [String]) -> String {
        values.prefix(Self.shownTerms).joined(separator: "|") + (values.count > Self.shownTerms ? "|…" : "")
    }

    static func text(of requirement: LabelRequirement, key: String) -> String {
        switch requirement.condition {
        case .isIn(let values): "\(key)=\(Self.alternatives(values))"
        case .isNotIn(let values): "\(key) not \(Self.alternatives(values))"
        case .exists: "label \(key)"
        case .doesNotExist: "no label \(key)"
        case .isGreater(let bound): "\(key) above \(bound)"
        case .isLess(let bound): "\(key) below \(bound)"
        }
    }
}
