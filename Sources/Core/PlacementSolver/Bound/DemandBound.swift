public import SchedulingModel

/// Compares what a plan serves with the most that any plan could serve.
enum DemandBound {
    /// See `SolverState.servedDevices`.
    static func servedDevices(
        of demand: [Int], provesBound: Bool, _ state: inout SolverState, isServed: (Int) -> Bool
    ) -> ServedDevices {
        let unitValues = FillProblemBuilder.unitValues(state)
        var values: [Int: Double] = [:]
        var result = ServedDevices()
        var claimed = 0.0
        for pod in demand {
            let shape = state.shape(of: pod)
            let ofClaims = Double(state.classes.shapes[shape].claims.acceleratorCount)
            let value =
                values[shape]
                ?? state.acceleratorCount(
                    of: pod, named: Self.boundValue(of: shape, unitValues, state), claimed: ofClaims)
            values[shape] = value
            result.asked += value
            claimed += ofClaims
            if isServed(pod) { result.served += value }
        }
        result.atMost = result.asked
        // If everything was served, the requested number is already the best bound.
        if provesBound, result.served < result.asked - 1e-9 {
            // Partitioned or shared devices can serve several claims, so the number of idle devices does not limit the
            // claims.
            let hasParts = state.claims.layouts.contains { $0.cards.contains { $0.count > 1 } || !$0.isPlain }
            let idle = (0..<state.nodeCount).reduce(0) {
                $0 + (state.claims.isEmpty ? 0 : state.claims.cardCounts(on: $1).idle)
            }
            let most =
                Self.mostServableDevices(demand.map { ($0, 1) }, &state)
                + (hasParts ? claimed : min(claimed, Double(idle)))
            result.atMost = max(result.served, min(result.asked, most))
        }
        return result
    }

    /// See `SolverState.mostServableDevices`.
    static func mostServableDevices(_ demand: [(pod: Int, weight: Double)], _ state: inout SolverState) -> Double {
        var pending = DemandMix()
        for (pod, weight) in demand { state.observe(pod, weight: weight, in: &pending) }
        let builder = FillProblemBuilder(state, pending: pending, expecting: DemandMix(), .ofBound)
        let counted = Set(builder?.shapes.map(\.shape) ?? [])
        let unitValues = FillProblemBuilder.unitValues(state)
        var beyond = 0.0
        for shape in state.classes.shapes.indices where pending.count(ofShape: shape) > 0 && !counted.contains(shape) {
            guard Self.mayHaveRoom(shape, state) else { continue }
            beyond += pending.count(ofShape: shape) * Self.boundValue(of: shape, unitValues, state)
        }
        guard let builder else { return beyond }
        let problem = builder.problem().problem
        var numbers: [[Int64]: Int] = [:]
        let pools = HardwarePool.pools(of: problem) { node in
            let start = Int(node) * state.cluster.rowCount
            let amounts = Array(state.cluster.allocatable[start..<start + state.cluster.rowCount])
            let number = numbers[amounts] ?? numbers.count
            numbers[amounts] = number
            return number
        }
        guard !pools.isEmpty else { return beyond }
        var bound = AllocationBound(problem, pools)
        return beyond + bound.devices()
    }

    private static func boundValue(of shape: Int, _ unitValues: [Double], _ state: SolverState) -> Double {
        FillProblemBuilder.deviceValue(of: shape, in: state, unitValues: unitValues, roundsDown: true)
    }

    /// False only if no node has any free device for the shape's first device request.
    private static func mayHaveRoom(_ shape: Int, _ state: SolverState) -> Bool {
        guard let row = state.classes.shapes[shape].poolRow else { return false }
        var found = false
        state.classes.shapes[shape].allowedNodes.forEach { node in
            guard !found, state.amountsFit(shape, on: node), let pool = state.occupancy.devices.pool(on: node, row: row)
            else {
                return
            }
            found =
                (0..<state.occupancy.devices.devices(of: pool).count).contains {
                    state.occupancy.devices.mostLeft(in: pool, at: $0) > 0
                }
                || state.occupancy.indexes.freeUnits[row * state.nodeCount + node] > 0
        }
        return found
    }
}

extension SolverState {
    /// How many devices a demand requests, how many it got, and a proven upper bound on what it could have got from the
    /// free capacity of this state.
    ///
    /// Pods count by their requests: a fraction of a device by its size, a slot on a shared device by its share of that
    /// device. The bound ignores affinity between pods, ports, and how amounts divide among equal nodes. Ignoring these
    /// makes the bound larger, never smaller.
    ///
    /// - Parameters:
    ///   - demand: Pods without a node in this state.
    ///   - provesBound: Whether to compute the bound. If false, the number of requested devices is reported as the
    ///     bound.
    ///   - isServed: Whether the pod got a node in the plan that is evaluated.
    /// - Complexity: Tens to hundreds of milliseconds for a hundred shapes. The bound is not computed if all pods were
    ///   served.
    public mutating func servedDevices(of demand: [Int], provesBound: Bool, isServed: (Int) -> Bool) -> ServedDevices {
        DemandBound.servedDevices(of: demand, provesBound: provesBound, &self, isServed: isServed)
    }

    /// A proven upper bound on the devices that weighted pods can get from the free capacity in any placement. A pod
    /// with weight 0.5 counts as half a pod.
    public mutating func mostServableDevices(_ demand: [(pod: Int, weight: Double)]) -> Double {
        DemandBound.mostServableDevices(demand, &self)
    }
}
