import SchedulingModel

/// Measures the free devices that pods cannot use.
enum Fragmentation {
    /// See `SolverState.fragmentedDevices`.
    static func fragmentedDevices(_ state: inout SolverState) -> Double {
        let frequent: [(shape: Int, count: Int)] = Self.demands(state).prefix(64).map {
            (state.shape(of: $0.pod), $0.count)
        }
        let total = frequent.reduce(0) { $0 + $1.count }
        guard total > 0 else { return 0 }
        var fragmented = 0.0
        for node in 0..<state.nodeCount {
            let idle = state.idleDevices(on: node)
            guard idle > 0 else { continue }
            var unusable = 0
            for (shape, count) in frequent where !Self.fitsAlone(shape, on: node, state) { unusable += count }
            fragmented += Double(idle) * Double(unusable) / Double(total)
        }
        return fragmented
    }

    /// One pod of each demand for devices, the most frequent first. Bound pods are counted by kind, so that they need
    /// not be compared one by one.
    private static func demands(_ state: SolverState) -> [(pod: Int, count: Int)] {
        let pods: [PodState] = state.snapshot.pods
        var demands: [(pod: Int, count: Int)] = []
        var numbers: [PodDemand: Int] = [:]
        var numberByKind: [Int32: Int] = [:]
        for pod in pods.indices where !pods[pod].deviceRequests.isEmpty {
            let kind: Int32 = state.occupancy.places.bookings[pod].kind
            let number: Int = numberByKind[kind] ?? numbers[PodDemand(pods[pod])] ?? demands.count
            if number == demands.count {
                numbers[PodDemand(pods[pod])] = number
                demands.append((pod, 0))
            }
            if kind >= 0 { numberByKind[kind] = number }
            demands[number].count += 1
        }
        return demands.sorted { ($0.count, $1.pod) > ($1.count, $0.pod) }
    }

    private static func fitsAlone(_ shape: Int, on node: Int, _ state: SolverState) -> Bool {
        guard state.classes.shapes[shape].allowedNodes.contains(node), state.amountsFit(shape, on: node) else {
            return false
        }
        let rule = state.classes.rules[shape]
        if rule.choosesDevices, let sets = state.deviceSets(of: shape, on: node) {
            return sets.contains { set in
                state.chooseSeveralDevices(
                    state.classes.shapes[shape].deviceRequests, of: nil, on: node, outside: set.inverted) != nil
            }
        }
        if rule.deviceRequestCount == 1, let pool = state.occupancy.devices.pool(on: node, row: Int(rule.poolRow)) {
            return state.occupancy.devices.choose(rule.device, from: pool, avoiding: DeviceSet()) != nil
        }
        return state.chooseSeveralDevices(state.classes.shapes[shape].deviceRequests, of: nil, on: node) != nil
    }
}

extension SolverState {
    /// Free devices that the snapshot's demand could not use where they are, after Weng et al. (ATC 2023). For each
    /// node this is the number of idle devices times the fraction of device pods whose shape currently does not fit
    /// there.
    ///
    /// The demand consists of bound and pending pods. If there are more than 64 shapes, only the most frequent ones
    /// count. Constraints on other pods (affinity, spread) are ignored.
    public mutating func fragmentedDevices() -> Double { Fragmentation.fragmentedDevices(&self) }
}
