public import SchedulingModel

extension SolverState {
    /// How many devices a demand requests, how many it got, and a proven upper bound on what it could have got from the
    /// free capacity of this state.
    ///
    /// Pods count by their requests: a fraction of a device by its size, a slot on a shared device by its share of that
    /// device. The bound ignores gangs, affinity between pods, ports, and how pods of different sizes fit together.
    /// Ignoring these makes the bound larger, never smaller.
    ///
    /// - Parameters:
    ///   - demand: Pods without a node in this state.
    ///   - provesBound: Whether to compute the bound. If false, the number of requested devices is reported as the
    ///     bound.
    ///   - isServed: Whether the pod got a node in the plan that is evaluated.
    /// - Complexity: See `AllocationBound`. The bound is not computed if all pods were served.
    public mutating func servedDevices(of demand: [Int], provesBound: Bool, isServed: (Int) -> Bool) -> ServedDevices {
        let unitValues: [Double] = self.unitValues
        var values: [Int: Double] = [:]
        var result = ServedDevices()
        var claimed: Double = 0
        for pod in demand {
            let shape: Int = self.shape(of: pod)
            let ofClaims = Double(self.classes.shapes[shape].claims.acceleratorCount)
            let value: Double =
                values[shape]
                ?? self.acceleratorCount(of: pod, named: self.deviceValue(of: shape, unitValues), claimed: ofClaims)
            values[shape] = value
            result.asked += value
            claimed += ofClaims
            if isServed(pod) { result.served += value }
        }
        result.atMost = result.asked
        // If everything was served, the requested number is already the best bound.
        guard provesBound, result.served < result.asked - 1e-9 else { return result }
        // Partitioned or shared devices can serve several claims, so the number of idle devices does not limit the
        // claims.
        let hasParts: Bool = self.claims.layouts.contains { $0.cards.contains { $0.count > 1 } || !$0.isPlain }
        let idle: Int = (0..<self.nodeCount).reduce(0) {
            $0 + (self.claims.isEmpty ? 0 : self.claims.cardCounts(on: $1).idle)
        }
        let most: Double =
            self.mostServableDevices(demand.map { ($0, 1) }) + (hasParts ? claimed : min(claimed, Double(idle)))
        result.atMost = max(result.served, min(result.asked, most))
        return result
    }

    /// A proven upper bound on the devices that weighted pods can get from the free capacity in any placement, without
    /// claimed devices. A pod with weight 0.5 counts as half a pod.
    public mutating func mostServableDevices(_ demand: [(pod: Int, weight: Double)]) -> Double {
        var countByShape: [Int: Double] = [:]
        for (pod, weight) in demand { countByShape[self.shape(of: pod), default: 0] += weight }
        let unitValues: [Double] = self.unitValues
        return AllocationBound(state: self).devices(
            for: countByShape.sorted { $0.key < $1.key }.map { shape, count in
                AllocationBound.Demand(shape: shape, value: self.deviceValue(of: shape, unitValues), podCount: count)
            })
    }

    /// The value of one unit of each pool row, in devices. A whole device counts as 1, a slot as its share of a card,
    /// and a MIG slice as its sevenths of a card (`3g` is 3/7).
    private var unitValues: [Double] {
        var values = [Double](repeating: 1, count: self.occupancy.indexes.units.count)
        for (kind, row) in zip(self.occupancy.devices.kinds, self.occupancy.devices.rowByKind).reversed() {
            let slices: Double? = kind.migProfile.flatMap { $0.split(separator: "g").first }.flatMap { Double($0) }
            values[Int(row)] = (slices.map { $0 / 7 } ?? 1) / Double(max(1, kind.slotsPerDevice))
        }
        return values
    }

    /// The number of devices that one pod of the shape requests. The size of a fractional request is measured on the
    /// first node that allows the shape.
    private func deviceValue(of shape: Int, _ unitValues: [Double]) -> Double {
        let node: Int? = self.classes.shapes[shape].allowedNodes.first
        return self.classes.shapes[shape].deviceRequests.reduce(0) { sum, request in
            guard let row = self.cluster.poolRowByResource[request.resource], request.kind != .whole else {
                return sum + Double(request.count)
            }
            guard request.kind == .fraction else { return sum + unitValues[row] * Double(request.count) }
            let pool: Int? = node.flatMap { self.occupancy.devices.pool(on: $0, row: row) }
            let size: Int64 = Self.thousandths(of: request, on: pool.map { self.occupancy.devices.kind(of: $0) })
            return sum + Double(size) * Double(request.count) / 1000
        }
    }

    /// The size of a fractional request, at least 1: its share of the device's memory, rounded down, or its declared
    /// share if the memory is unknown.
    private static func thousandths(of request: DeviceRequest, on pool: DevicePool?) -> Int64 {
        guard let pool, let memory = pool.memoryMiBPerDevice, memory > 0, let asked = request.memoryMiB(on: pool) else {
            return Int64(max(1, request.thousandthsPerDevice ?? 0))
        }
        return max(1, min(asked, memory) * 1000 / memory)
    }
}
