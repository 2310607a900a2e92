public import SchedulingModel

/// Why a pod may not run on a node.
extension SolverState {
    /// All reasons why the pod may currently not run on the node, not only the first. They are in kube-scheduler's
    /// order of checks: taints, selector and affinity, ports, amounts and devices, volumes, spread, pod affinity.
    public mutating func rejections(_ pod: Int, on node: Int) -> [RejectionReason] {
        let shape = self.shape(of: pod)
        return self.classes.shapes[shape].allowedNodes.contains(node)
            ? self.changingRejections(pod, on: node) : self.allRejections(pod, on: node)
    }

    /// The first entry of `rejections`, without computing the others.
    public mutating func firstRejection(_ pod: Int, on node: Int) -> RejectionReason? {
        let shape = self.shape(of: pod)
        guard self.classes.shapes[shape].allowedNodes.contains(node) else {
            return self.allRejections(pod, on: node).first
        }
        if let port = self.takenPort(shape, on: node) { return .hostPortConflict(port) }
        return self.firstShortAmount(shape, on: node) ?? self.changingRejections(pod, on: node).first
    }

    /// For a node that taints, selectors and volumes allow: only reasons that depend on other pods.
    private mutating func changingRejections(_ pod: Int, on node: Int) -> [RejectionReason] {
        let shape = self.shape(of: pod)
        var reasons: [RejectionReason] = []
        if let port = self.takenPort(shape, on: node) { reasons.append(.hostPortConflict(port)) }
        reasons += self.roomRejections(pod, on: node)
        if let volume = self.volumeRejection(shape, on: node) { reasons.append(volume) }
        if let claim = self.claimRejection(shape, on: node) { reasons.append(claim) }
        if let spread = self.spreadRejection(pod, shape, on: node) { reasons.append(spread) }
        if let affinity = self.affinityRejection(pod, shape, on: node) { reasons.append(affinity) }
        return reasons
    }

    /// First insufficient amounts, then unsuitable devices.
    private mutating func roomRejections(_ pod: Int, on node: Int) -> [RejectionReason] {
        let short = self.shortAmounts(pod, on: node)
        let isShortOfDevices = short.contains { $0.code == .insufficientGPUs }
        return short
            + self.deviceRejections(pod, on: node).filter { reason in
                guard isShortOfDevices else { return !short.contains(reason) }
                // A lack of devices is already reported. Unsuitable devices are an additional reason.
                return reason.code != .insufficientGPUs && !reason.isResolvableByPreemption
            }
    }

    private mutating func allRejections(_ pod: Int, on node: Int) -> [RejectionReason] {
        let state = self.snapshot.pods[pod]
        let nodeState = self.snapshot.nodes[node]
        let shape = self.shape(of: pod)
        var reasons: [RejectionReason] = []
        if let taint = state.constraints.untoleratedTaint(of: nodeState) { reasons.append(.untoleratedTaint(taint)) }
        if !state.constraints.selects(nodeState) { reasons.append(.nodeAffinityMismatch) }
        if let feature = state.constraints.missingFeature(of: nodeState) {
            reasons.append(.missingNodeFeature(feature))
        }
        if let port = self.takenPort(shape, on: node) { reasons.append(.hostPortConflict(port)) }
        reasons += self.roomRejections(pod, on: node)
        switch state.constraints.volumes {
        case .none: break
        case .unavailable(let claim, let why): reasons.append(.volumeUnavailable(claim: claim, why: why))
        case .nodes:
            if !state.constraints.volumes.allow(nodeState) { reasons.append(.volumeNodeAffinityMismatch) }
        }
        if let volume = self.volumeRejection(shape, on: node) { reasons.append(volume) }
        if let claim = self.claimRejection(shape, on: node) { reasons.append(claim) }
        if let spread = self.spreadRejection(pod, shape, on: node) { reasons.append(spread) }
        if let affinity = self.affinityRejection(pod, shape, on: node) { reasons.append(affinity) }
        return reasons
    }

    // Uses loops, because a closure that captures the state would copy it for every node.

    private mutating func shortAmounts(_ pod: Int, on node: Int) -> [RejectionReason] {
        var reasons: [RejectionReason] = []
        let shape = self.shape(of: pod)
        for request in self.classes.shapes[shape].requests {
            if let short = self.shortAmount(request, on: node) { reasons.append(short) }
        }
        return reasons
    }

    private func firstShortAmount(_ shape: Int, on node: Int) -> RejectionReason? {
        for request in self.classes.shapes[shape].requests {
            if let short = self.shortAmount(request, on: node) { return short }
        }
        return nil
    }

    @inline(__always)
    private func shortAmount(_ request: PodShape.Request, on node: Int) -> RejectionReason? {
        let position = node * self.cluster.rowCount + request.row
        guard self.occupancy.free[position] < request.amount else { return nil }
        return .insufficient(
            resource: self.cluster.resources[request.row], requested: request.amount,
            free: self.occupancy.free[position],
            allocatable: self.cluster.allocatable[position])
    }

    private func deviceRejections(_ pod: Int, on node: Int) -> [RejectionReason] {
        let requests = self.snapshot.pods[pod].deviceRequests.filter { self.isNamedOnly($0.resource, pod, on: node) }
        var reasons: [RejectionReason] = []
        for request in requests {
            if let reason = self.deviceRejection(request, of: pod, on: node) { reasons.append(reason) }
        }
        guard reasons.isEmpty, requests.count > 1,
            let pool = self.occupancy.devices.pool(on: node, of: requests[0].resource),
            self.chooseSeveralDevices(requests, of: pod, on: node) == nil
        else { return reasons }
        // The requests fit one by one, but not together.
        let kind = self.occupancy.devices.kind(of: pool)
        return [
            .insufficient(
                resource: kind.resource, requested: Int64(requests.count), free: Int64(requests.count - 1),
                allocatable: Int64(kind.deviceCount * kind.slotsPerDevice))
        ]
    }

    private func deviceRejection(_ request: DeviceRequest, of pod: Int, on node: Int) -> RejectionReason? {
        guard let row = self.cluster.poolRowByResource[request.resource],
            let pool = self.occupancy.devices.pool(on: node, row: row)
        else {
            return .insufficient(
                resource: request.resource, requested: Int64(request.count), free: 0, allocatable: 0)
        }
        let ledger = self.occupancy.devices.ledger(of: pool)
        guard request.isServed(by: ledger.pool) else {
            return .unsuitableDevices(resource: request.resource, requested: request.count, suitable: 0)
        }
        var taken = self.siblingDevices(of: pod, on: node, in: pool)
        let sets = self.snapshot.pods[pod].constraints.deviceChoices[self.snapshot.nodes[node].name]
        // If there are several sets, the reason describes only the first.
        if let set = sets?.first { taken.formUnion(set.inverted) }
        let avoided = Set(taken.indices)
        if ledger.choose(request, avoiding: avoided) != nil { return nil }
        return Self.deviceRejection(request, ledger, avoiding: avoided)
    }

    /// The reason why a pool cannot serve a request. For a request for several devices it counts devices, because each
    /// must be different. For a single device it counts free slots.
    ///
    /// - Parameter avoided: Devices that siblings hold. The node does not fit if a plugin may pick one of them.
    private static func deviceRejection(
        _ request: DeviceRequest, _ ledger: DeviceLedger, avoiding avoided: Set<Int>
    ) -> RejectionReason {
        let candidates = ledger.candidates(for: request)
        var usable = candidates.filter { !avoided.contains($0) }
        if ledger.isPickedByPlugin, usable.count < candidates.count { usable = [] }
        if let reason = Self.memoryRejection(request, ledger, usable) ?? Self.computeRejection(request, ledger, usable)
        {
            return reason
        }
        return .insufficient(
            resource: request.resource, requested: Int64(request.count),
            free: Int64(usable.count { ledger.hasRoom(for: request, at: $0) }),
            allocatable: Int64(ledger.pool.deviceCount * (request.count > 1 ? 1 : ledger.pool.slotsPerDevice)))
    }

    /// Returns a reason if enough devices are usable, but none has the requested share of compute free. Applies only if
    /// the request declares both memory and compute, and the pool has a compute resource.
    private static func computeRejection(
        _ request: DeviceRequest, _ ledger: DeviceLedger, _ usable: [Int]
    ) -> RejectionReason? {
        guard request.memoryMiBPerDevice != nil, let asked = request.thousandthsPerDevice,
            let resource = ledger.pool.resource.compute, usable.count >= request.count
        else { return nil }
        let free = usable.map { max(0, 1000 - Int(ledger.loads[$0].thousandths)) }.max() ?? 0
        guard free < asked else { return nil }
        return .insufficient(
            resource: resource, requested: Int64(asked / 10), free: Int64(free / 10), allocatable: 100)
    }

    /// Returns a reason if the device is always too small, or if enough devices are usable but none has enough free
    /// memory. The reported free memory is the largest of any device, or the smallest if a plugin may pick any of them.
    private static func memoryRejection(
        _ request: DeviceRequest, _ ledger: DeviceLedger, _ usable: [Int]
    ) -> RejectionReason? {
        let declared = request.memoryMiBPerDevice
        guard let asked = request.kind == .whole ? declared : request.memoryMiB(on: ledger.pool) else { return nil }
        guard let total = ledger.pool.memoryMiBPerDevice else {
            return .insufficientDeviceMemory(
                resource: request.resource, requestedMiB: asked, bestFreeMiB: nil, deviceMiB: nil)
        }
        let limit = min(total, ledger.pool.memoryMiBLimitPerClient ?? total)
        let free = usable.map { max(0, min(limit, total - ledger.loads[$0].missingMiB - ledger.loads[$0].memoryMiB)) }
        let decisive = (ledger.isPickedByPlugin ? free.min() : free.max()) ?? 0
        guard asked > limit || usable.count >= request.count && decisive < asked else { return nil }
        return .insufficientDeviceMemory(
            resource: request.resource, requestedMiB: asked, bestFreeMiB: decisive, deviceMiB: limit)
    }
}
