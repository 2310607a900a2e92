public import SchedulingModel

/// Finds the reasons why a pod may not run on a node.
struct RejectionSearch {
    let pod: Int
    /// The pod's position in `PodClasses.shapes`.
    let shape: Int

    /// See `SolverState.rejections`.
    func rejections(on node: Int, _ state: SolverState) -> [RejectionReason] {
        state.classes.shapes[self.shape].allowedNodes.contains(node)
            ? self.changingRejections(on: node, state) : self.allRejections(on: node, state)
    }

    func firstRejection(on node: Int, _ state: SolverState) -> RejectionReason? {
        guard state.classes.shapes[self.shape].allowedNodes.contains(node) else {
            return self.allRejections(on: node, state).first
        }
        if let port = state.takenPort(self.shape, on: node) { return .hostPortConflict(port) }
        return self.firstShortAmount(on: node, state) ?? self.changingRejections(on: node, state).first
    }

    /// The rejection reasons that depend on other pods. Use only for a node whose taints, labels and volumes allow the
    /// pod.
    private func changingRejections(on node: Int, _ state: SolverState) -> [RejectionReason] {
        var reasons: [RejectionReason] = []
        if let port = state.takenPort(self.shape, on: node) { reasons.append(.hostPortConflict(port)) }
        reasons += self.capacityRejections(on: node, state)
        self.appendConflicts(on: node, to: &reasons, state)
        return reasons
    }

    /// The reasons that concern capacity: first insufficient resources, then unsuitable devices.
    private func capacityRejections(on node: Int, _ state: SolverState) -> [RejectionReason] {
        let short = self.shortAmounts(on: node, state)
        let isShortOfDevices = short.contains { $0.code == .insufficientGPUs }
        let misaligned = state.numaConflict(of: self.pod, on: node).map { [RejectionReason.numaMisaligned($0)] } ?? []
        return short
            + (self.deviceRejections(on: node, state) + misaligned).filter { reason in
                if case .numaMisaligned(let conflict) = reason,
                    state.snapshot.nodes[node].allocatable[conflict.resource] < conflict.requested
                {
                    return false
                }
                guard isShortOfDevices else { return !short.contains(reason) }
                // A lack of devices is already reported. Unsuitable devices are an additional reason.
                return reason.code != .insufficientGPUs && !reason.isResolvableByPreemption
            }
    }

    private func allRejections(on node: Int, _ state: SolverState) -> [RejectionReason] {
        let constraints = state.snapshot.pods[self.pod].constraints
        let nodeState = state.snapshot.nodes[node]
        var reasons: [RejectionReason] = []
        if let taint = constraints.untoleratedTaint(of: nodeState) { reasons.append(.untoleratedTaint(taint)) }
        if let report = state.snapshot.pods[self.pod].excludingReport(of: nodeState) {
            reasons.append(.nodeUnhealthy(report: report.text))
        } else if let pause = state.snapshot.pods[self.pod].excludingPause(of: nodeState) {
            reasons.append(.kubeletRefused(quote: pause.last.quote, untilSeconds: pause.endSeconds))
        }
        if !constraints.selects(nodeState) { reasons.append(.nodeAffinityMismatch) }
        if let feature = constraints.missingFeature(of: nodeState) {
            reasons.append(.missingNodeFeature(feature))
        }
        if let port = state.takenPort(self.shape, on: node) { reasons.append(.hostPortConflict(port)) }
        reasons += self.capacityRejections(on: node, state)
        switch constraints.volumes {
        case .none: break
        case .unavailable(let claim, let why): reasons.append(.volumeUnavailable(claim: claim, why: why))
        case .nodes:
            if !constraints.volumes.allow(nodeState) { reasons.append(.volumeNodeAffinityMismatch) }
        }
        self.appendConflicts(on: node, to: &reasons, state)
        return reasons
    }

    /// Appends the reasons from volumes in use, claims, topology spread and pod affinity, in this order.
    private func appendConflicts(on node: Int, to reasons: inout [RejectionReason], _ state: SolverState) {
        if let volume = state.volumeRejection(self.shape, on: node) { reasons.append(volume) }
        if let claim = self.claimRejection(on: node, state) { reasons.append(claim) }
        if let spread = state.spreadRejection(self.pod, self.shape, on: node) { reasons.append(spread) }
        if let affinity = state.affinityRejection(self.pod, self.shape, on: node) { reasons.append(affinity) }
    }

    // Uses loops, because a closure that captures the state would copy it for every node.

    private func shortAmounts(on node: Int, _ state: SolverState) -> [RejectionReason] {
        var reasons: [RejectionReason] = []
        for request in state.classes.shapes[self.shape].requests {
            if let short = self.shortAmount(request, on: node, state) { reasons.append(short) }
        }
        return reasons
    }

    private func firstShortAmount(on node: Int, _ state: SolverState) -> RejectionReason? {
        for request in state.classes.shapes[self.shape].requests {
            if let short = self.shortAmount(request, on: node, state) { return short }
        }
        return nil
    }

    @inline(__always)
    private func shortAmount(_ request: PodShape.Request, on node: Int, _ state: SolverState) -> RejectionReason? {
        let position = node * state.cluster.rowCount + request.row
        guard state.occupancy.free[position] < request.amount else { return nil }
        return .insufficient(
            resource: state.cluster.resources[request.row], requested: request.amount,
            free: state.occupancy.free[position],
            allocatable: state.cluster.allocatable[position])
    }

    private func deviceRejections(on node: Int, _ state: SolverState) -> [RejectionReason] {
        let requests = state.snapshot.pods[self.pod].deviceRequests.filter {
            state.isNamedOnly($0.resource, self.pod, on: node)
        }
        var reasons: [RejectionReason] = []
        for request in requests {
            if let reason = self.deviceRejection(request, on: node, state) { reasons.append(reason) }
        }
        guard reasons.isEmpty, requests.count > 1,
            let pool = state.occupancy.devices.pool(on: node, of: requests[0].resource),
            state.chooseSeveralDevices(requests, of: self.pod, on: node) == nil
        else { return reasons }
        // The requests fit one by one, but not together.
        if let reason = state.occupancy.devices.ledger(of: pool).memoryRejection(ofSeveral: requests) {
            return [reason]
        }
        let kind = state.occupancy.devices.kind(of: pool)
        return [
            .insufficient(
                resource: kind.resource, requested: Int64(requests.count), free: Int64(requests.count - 1),
                allocatable: Int64(kind.deviceCount * kind.slotsPerDevice))
        ]
    }

    private func deviceRejection(_ request: DeviceRequest, on node: Int, _ state: SolverState) -> RejectionReason? {
        guard let row = state.cluster.poolRowByResource[request.resource],
            let pool = state.occupancy.devices.pool(on: node, row: row)
        else {
            return .insufficient(
                resource: request.resource, requested: Int64(request.count), free: 0, allocatable: 0)
        }
        let ledger = state.occupancy.devices.ledger(of: pool)
        guard request.isServed(by: ledger.pool) else {
            return .unsuitableDevices(resource: request.resource, requested: request.count, suitable: 0)
        }
        var taken = state.siblingDevices(of: self.pod, on: node, in: pool)
        let sets = state.snapshot.pods[self.pod].constraints.deviceChoices[state.snapshot.nodes[node].name]
        // If the pod may choose among several sets of devices on this node, the reason describes only the first set.
        if let set = sets?.first { taken.formUnion(set.inverted) }
        let avoided = Set(taken.indices)
        if ledger.choose(request, avoiding: avoided) != nil { return nil }
        return ledger.rejection(of: request, avoiding: avoided)
    }
}

extension SolverState {
    /// All reasons why the pod may currently not run on the node, not only the first. They are in kube-scheduler's
    /// order of checks: taints, selector and affinity, ports, amounts and devices, volumes, spread, pod affinity.
    public mutating func rejections(_ pod: Int, on node: Int) -> [RejectionReason] {
        RejectionSearch(pod: pod, shape: self.shape(of: pod)).rejections(on: node, self)
    }

    /// The first entry of `rejections`, without computing the others.
    public mutating func firstRejection(_ pod: Int, on node: Int) -> RejectionReason? {
        RejectionSearch(pod: pod, shape: self.shape(of: pod)).firstRejection(on: node, self)
    }

    /// `rejections` for every node. Nodes that do not differ in anything that the pod depends on are checked once.
    ///
    /// - Parameter others: Pods equal to this one. As many of them as fit are placed on each node first.
    /// - Complexity: O(*n*) to distinguish the nodes, plus one check per distinct kind.
    public mutating func rejectionsByNode(_ pod: Int, besides others: ArraySlice<Int> = []) -> NodeRejections {
        RejectionSearch(pod: pod, shape: self.shape(of: pod)).rejectionsByNode(besides: others, &self)
    }
}
