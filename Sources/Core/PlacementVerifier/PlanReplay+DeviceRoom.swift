import SchedulingModel

/// Checks whether one more client fits on a device, and whether the node's plugin would pick that device.
extension PlanReplay {
    func roomViolations(
        _ request: DeviceRequest, at index: Int, for pod: Int, on node: Int, pool position: Int
    ) -> [Violation.Kind] {
        let pool = self.snapshot.nodes[node].devicePools[position]
        let load = self.deviceLoads[node][position][index]
        var kinds: [Violation.Kind] = []
        if self.isOccupied(load, pool: pool, for: request) {
            kinds.append(.deviceOccupied(pool.resource, index: index))
        }
        if load.clients.contains(pod), !pool.mayGiveTwice(request) {
            kinds.append(.deviceGivenTwice(pool.resource, index: index))
        }
        if let sibling = load.clients.first(where: { self.areSiblings($0, pod) }) {
            let key = self.snapshot.pods[sibling].key
            kinds.append(.deviceSharedWithinGroup(pool.resource, index: index, sibling: key))
        }
        kinds += Self.memoryViolations(request, at: index, of: pool, beside: load)
        let thousandths = load.thousandths + min(max(request.thousandthsPerDevice ?? 0, 0), 1_000_000)
        if pool.sharesDevice(with: request) && thousandths > 1000 {
            kinds.append(.deviceThousandthsExceeded(pool.resource, index: index, used: thousandths))
        }
        return kinds
    }

    private func isOccupied(_ load: DeviceLoad, pool: DevicePool, for request: DeviceRequest) -> Bool {
        if load.isTakenWhole || load.thousandths >= 1000 { return true }
        if request.needsIdleDevices, !load.clients.isEmpty { return true }
        guard pool.sharesDevice(with: request) else { return !load.clients.isEmpty }
        return switch pool.kind {
        case .exclusive: false
        case .shared(let slots, _): load.clients.count >= slots
        }
    }

    private func areSiblings(_ one: Int, _ other: Int) -> Bool {
        guard one != other, let left = self.snapshot.pods[one].group, let right = self.snapshot.pods[other].group else {
            return false
        }
        return self.forest.root(of: left) == self.forest.root(of: right)
    }

    /// A client that declares memory fits on no device whose memory is unknown.
    static func memoryViolations(
        _ request: DeviceRequest, at index: Int, of pool: DevicePool, beside load: DeviceLoad
    ) -> [Violation.Kind] {
        let resource = pool.resource
        let own = pool.memoryMiBByDevice.indices.contains(index) ? pool.memoryMiBByDevice[index] : nil
        guard let total = own ?? pool.memoryMiBPerDevice else {
            guard let declared = request.memoryMiBPerDevice else { return [] }
            return [.deviceMemoryExceeded(resource, index: index, usedMiB: declared, deviceMiB: nil)]
        }
        let asked =
            request.kind == .whole ? request.memoryMiBPerDevice ?? 0 : request.memoryMiB(on: pool, at: index) ?? 0
        var kinds: [Violation.Kind] = []
        if let limit = pool.memoryMiBLimitPerClient, asked > limit {
            kinds.append(.clientMemoryExceeded(resource, index: index, askedMiB: asked, limitMiB: limit))
        }
        let used = pool.sharesDevice(with: request) ? load.memoryMiB.addingSaturated(asked) : asked
        if used > total {
            kinds.append(.deviceMemoryExceeded(resource, index: index, usedMiB: used, deviceMiB: total))
        }
        return kinds
    }

    /// If a plugin picks the device, the plan must name the lowest index that the plugin may pick. The client must fit
    /// on every device that the plugin may pick with the assumed loads. `worstCardViolations` checks all other loads.
    func pluginViolations(
        _ request: DeviceRequest, _ device: DeviceAssignment, for pod: Int, on node: Int, pool position: Int
    ) -> [Violation.Kind] {
        let pool = self.snapshot.nodes[node].devicePools[position]
        guard let candidates = self.pluginCandidates(on: node, pool: position) else { return [] }
        let allFit = candidates.allSatisfy {
            self.roomViolations(request, at: $0, for: pod, on: node, pool: position).isEmpty
        }
        if allFit && candidates.first == device.index { return [] }
        return [.deviceNotByPluginRule(pool.resource, index: device.index, expected: candidates.first)]
    }

    /// The devices that the node's plugin may pick next. Nil if the planner picks them.
    func pluginCandidates(on node: Int, pool position: Int) -> [Int]? {
        let pool = self.snapshot.nodes[node].devicePools[position]
        guard case .shared(let slots, _) = pool.kind, pool.chooser != .planner else { return nil }
        let loads = self.deviceLoads[node][position]
        let open = loads.indices.filter { loads[$0].clients.count < slots }
        let counts = open.map { loads[$0].clients.count }
        let preferred = pool.chooser == .pluginPacked ? counts.max() : counts.min()
        return open.filter { loads[$0].clients.count == preferred }
    }
}

extension DevicePool {
    /// Whether the request would share a device with other clients.
    func sharesDevice(with request: DeviceRequest) -> Bool { self.kind != .exclusive || request.kind == .fraction }

    /// Whether two containers of one pod may get the same device. This happens only if a plugin allocates slots on
    /// shared devices.
    func mayGiveTwice(_ request: DeviceRequest) -> Bool {
        self.kind != .exclusive && self.chooser != .planner && request.kind != .fraction && request.count == 1
    }
}
