public import SchedulingModel

extension SolverState {
    /// How many devices a demand requests, how many it got, and a proven upper bound on what it could have got from the
    /// free capacity of this state.
    ///
    /// Pods count by their requests: a part of a device by its size, a slot by its share of the card. The bound ignores
    /// affinity between pods, ports, and how amounts divide among equal nodes. Ignoring these makes the bound larger,
    /// never smaller.
    ///
    /// - Parameters:
    ///   - demand: Pods without a node in this state.
    ///   - provesBound: Whether to compute the bound. Otherwise it is the requested number.
    ///   - isServed: Whether the pod got a node in the plan that is evaluated.
    /// - Complexity: Tens to hundreds of milliseconds for a hundred shapes. Nothing if all pods were served.
    public mutating func servedDevices(
        of demand: [Int], provesBound: Bool, isServed: (Int) -> Bool
    ) -> ServedDevices {
        let unitValues = FillProblemBuilder.unitValues(self)
        var values: [Int: Double] = [:]
        var result = ServedDevices()
        var claimed = 0.0
        for pod in demand {
            let shape = self.shape(of: pod)
            let ofClaims = Double(self.classes.shapes[shape].claims.acceleratorCount)
            let value =
                values[shape]
                ?? self.acceleratorCount(of: pod, named: self.boundValue(of: shape, unitValues), claimed: ofClaims)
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
            let hasParts = self.claims.layouts.contains { $0.cards.contains { $0.count > 1 } || !$0.isPlain }
            let idle = (0..<self.nodeCount).reduce(0) {
                $0 + (self.claims.isEmpty ? 0 : self.claims.cardCounts(on: $1).idle)
            }
            let most =
                self.mostServableDevices(demand.map { ($0, 1) }) + (hasParts ? claimed : min(claimed, Double(idle)))
            result.atMost = max(result.served, min(result.asked, most))
        }
        return result
    }

    /// A proven upper bound on the devices that weighted pods can get from the free capacity in any placement. A pod
    /// with weight 0.5 counts as half a pod.
    public mutating func mostServableDevices(_ demand: [(pod: Int, weight: Double)]) -> Double {
        var pending = DemandMix()
        for (pod, weight) in demand { self.observe(pod, weight: weight, in: &pending) }
        let builder = FillProblemBuilder(self, pending: pending, expecting: DemandMix(), .ofBound)
        let counted = Set(builder?.shapes.map(\.shape) ?? [])
        let unitValues = FillProblemBuilder.unitValues(self)
        var beyond = 0.0
        for shape in self.classes.shapes.indices where pending.count(ofShape: shape) > 0 && !counted.contains(shape) {
            guard self.mayHaveRoom(shape) else { continue }
            beyond += pending.count(ofShape: shape) * self.boundValue(of: shape, unitValues)
        }
        guard let builder else { return beyond }
        let problem = builder.problem().problem
        var numbers: [[Int64]: Int] = [:]
        let pools = HardwarePool.pools(of: problem) { node in
            let start = Int(node) * self.cluster.rowCount
            let amounts = Array(self.cluster.allocatable[start..<start + self.cluster.rowCount])
            let number = numbers[amounts] ?? numbers.count
            numbers[amounts] = number
            return number
        }
        guard !pools.isEmpty else { return beyond }
        var bound = AllocationBound(problem, pools)
        return beyond + bound.devices()
    }

    private func boundValue(of shape: Int, _ unitValues: [Double]) -> Double {
        FillProblemBuilder.deviceValue(of: shape, in: self, unitValues: unitValues, roundsDown: true)
    }

    /// False only if no node has any free device for the shape's first device request.
    private func mayHaveRoom(_ shape: Int) -> Bool {
        guard let row = self.classes.shapes[shape].poolRow else { return false }
        var found = false
        self.classes.shapes[shape].allowedNodes.forEach { node in
            guard !found, self.amountsFit(shape, on: node), let pool = self.occupancy.devices.pool(on: node, row: row)
            else {
                return
            }
            found =
                (0..<self.occupancy.devices.devices(of: pool).count).contains {
                    self.occupancy.devices.mostLeft(in: pool, at: $0) > 0
                }
                || self.occupancy.indexes.freeUnits[row * self.nodeCount + node] > 0
        }
        return found
    }
}
