import SchedulingModel

/// Measures the free devices that pods cannot use.
enum Fragmentation {
    /// See `SolverState.fragmentedDevices`.
    static func fragmentedDevices(_ state: inout SolverState) -> Double {
        let countByShape = Self.devicePodsByShape(&state)
        let frequent = countByShape.indices.filter { countByShape[$0] > 0 }
            .sorted { (countByShape[$0], $1) > (countByShape[$1], $0) }.prefix(64)
        let total = frequent.reduce(0) { $0 + countByShape[$1] }
        guard total > 0 else { return 0 }
        var fragmented = 0.0
        for node in 0..<state.nodeCount {
            let idle = state.idleDevices(on: node)
            guard idle > 0 else { continue }
            var unusable = 0
            for shape in frequent where !Self.fitsAlone(shape, on: node, state) { unusable += countByShape[shape] }
            fragmented += Double(idle) * Double(unusable) / Double(total)
        }
        return fragmented
    }

    /// The number of pods with devices per shape. Bound pods are counted by kind, so that they need not be examined one
    /// by one.
    private static func devicePodsByShape(_ state: inout SolverState) -> [Int] {
        var countByKind = [Int](repeating: 0, count: state.occupancy.places.kinds.kinds.count)
        var countByShape: [Int] = []
        func add(_ count: Int, _ shape: Int) {
            while countByShape.count <= shape { countByShape.append(0) }
            countByShape[shape] += count
        }
        var firsts: [(pod: Int, kind: Int)] = []
        for pod in state.occupancy.places.bookings.indices {
            let kind = Int(state.occupancy.places.bookings[pod].kind)
            if kind >= 0 {
                if countByKind[kind] == 0, state.occupancy.places.kinds.kinds[kind].deviceRequestCount > 0 {
                    // In pod order, because that determines the numbers of the shapes.
                    _ = state.shape(of: pod)
                    firsts.append((pod, kind))
                }
                countByKind[kind] += 1
                continue
            }
            let known = state.classes.known(pod)
            let asks =
                known >= 0
                ? state.classes.rules[known].deviceRequestCount > 0 : !state.snapshot.pods[pod].deviceRequests.isEmpty
            if asks { add(1, state.shape(of: pod)) }
        }
        for (pod, kind) in firsts { add(countByKind[kind], state.shape(of: pod)) }
        return countByShape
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
