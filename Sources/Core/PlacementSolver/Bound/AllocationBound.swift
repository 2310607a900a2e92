import SchedulingModel

/// A proven upper bound on the devices that a demand can get from the free capacity, however its pods are placed.
///
/// Each device and each node is examined alone, as if all pods that fit there competed only for it. A pod counts in
/// the pool of its first device request. The bound is exact for equal pods that use one device or whole devices. For
/// pods of mixed sizes it is usually higher than the best placement.
///
/// - Complexity: O(*s* · *d*), *s* shapes in the demand, *d* devices on nodes that are not full.
struct AllocationBound {
    /// The pods of one shape.
    struct Demand {
        let shape: Int
        /// The devices that one pod requests.
        let value: Double
        let podCount: Double
    }

    /// The most value that pods can get from an amount of one resource.
    private struct Yield {
        /// Any pods together use a multiple of this amount.
        private var step: Int64 = 0
        private var valuePerUnit: Double = 0

        mutating func add(_ value: Double, using amount: Int64) {
            guard amount > 0 else { return self.valuePerUnit = .infinity }
            self.valuePerUnit = max(self.valuePerUnit, value / Double(amount))
            var other: Int64 = amount
            while other > 0 { (self.step, other) = (other, self.step % other) }
        }

        /// Infinite if a pod needs none of the resource.
        func most(from free: Int64) -> Double {
            guard self.valuePerUnit.isFinite, self.step > 0 else { return self.valuePerUnit }
            return Double(max(0, free) / self.step * self.step) * self.valuePerUnit
        }
    }

    let state: SolverState

    /// The bound, in devices. It does not include devices that pods claim.
    func devices(for demand: [Demand]) -> Double {
        self.state.occupancy.indexes.units.indices.reduce(0) { sum, row in
            sum + self.devices(for: demand.filter { self.state.classes.shapes[$0.shape].poolRow == row }, row: row)
        }
    }

    private func devices(for demand: [Demand], row: Int) -> Double {
        guard !demand.isEmpty else { return 0 }
        let table: DeviceTable = self.state.occupancy.devices
        var fitsSomewhere = [Bool](repeating: false, count: demand.count)
        var supply: Double = 0
        for node in 0..<self.state.nodeCount {
            guard let pool = table.pool(on: node, row: row),
                !table.loads[table.devices(of: pool)].allSatisfy(\.isTakenWhole)
            else { continue }
            let fitting: [Int] = demand.indices.filter { self.fits(demand[$0].shape, on: node, in: pool) }
            for position in fitting { fitsSomewhere[position] = true }
            if !fitting.isEmpty { supply += self.most(for: fitting.map { demand[$0] }, on: node, in: pool) }
        }
        return min(supply, Self.total(demand.indices.filter { fitsSomewhere[$0] }.map { demand[$0] }))
    }

    private static func total(_ demand: [Demand]) -> Double { demand.reduce(0) { $0 + $1.value * $1.podCount } }

    /// Checks only the rules that further pods cannot help to meet.
    private func fits(_ shape: Int, on node: Int, in pool: Int) -> Bool {
        guard self.state.classes.shapes[shape].allowedNodes.contains(node), self.state.amountsFit(shape, on: node)
        else { return false }
        let request: DeviceDemandRule = self.state.classes.rules[shape].device
        let openCount: Int = (0..<self.state.occupancy.devices.devices(of: pool).count).count {
            self.state.occupancy.devices.hasRoom(for: request, in: pool, at: $0)
        }
        return request.count > 0 && openCount >= request.count
    }

    /// The smallest of the limits that the demand, the devices and each other resource set on one node.
    private func most(for demand: [Demand], on node: Int, in pool: Int) -> Double {
        let table: DeviceTable = self.state.occupancy.devices
        let rule: DeviceRule = table.rule(of: pool)
        let byDevice: Double = table.devices(of: pool).reduce(0) { $0 + self.most(for: demand, table.loads[$1], rule) }
        var units: Yield = Yield()
        for entry in demand {
            units.add(entry.value, using: Int64(self.state.classes.rules[entry.shape].unitsNeeded))
        }
        var most: Double = min(Self.total(demand), byDevice, units.most(from: Int64(table.freeUnits(of: pool))))
        for row in 0..<self.state.cluster.rowCount {
            var resource: Yield = Yield()
            for entry in demand {
                let amount: Int64? = self.state.classes.shapes[entry.shape].requests.first { $0.row == row }?.amount
                resource.add(entry.value, using: amount ?? 0)
            }
            most = min(most, resource.most(from: self.state.occupancy.free[node * self.state.cluster.rowCount + row]))
        }
        return most
    }

    /// One pod takes the whole device, or several share its slots, memory and compute.
    private func most(for demand: [Demand], _ load: DeviceLoad, _ rule: DeviceRule) -> Double {
        var whole: Double = 0
        var (slots, memory, compute) = (Yield(), Yield(), Yield())
        for entry in demand {
            let request: DeviceDemandRule = self.state.classes.rules[entry.shape].device
            guard rule.hasRoom(for: request, beside: load) else { continue }
            let value: Double = entry.value / Double(request.count)
            if rule.isExclusive, request.kind != .fraction {
                whole = max(whole, value)
                continue
            }
            slots.add(value, using: rule.isExclusive ? 0 : 1)
            memory.add(value, using: rule.memoryMiB(of: request, missing: load.missingMiB))
            compute.add(value, using: Int64(request.thousandthsPerDevice))
        }
        let shared: Double = min(
            slots.most(from: Int64(rule.slotsPerDevice - load.clientCount)),
            memory.most(from: rule.memoryMiBPerDevice - load.missingMiB - load.memoryMiB),
            compute.most(from: Int64(1000 - load.thousandths)))
        return max(whole, shared)
    }
}
