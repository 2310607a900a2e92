package import SchedulingCycle
package import SchedulingModel

extension NodePool {
    /// How many more machines of the offering the pool's limits on resources and on spending allow.
    package func countWithinLimits(_ offering: NodeOffering) -> Int {
        self.spendLimits.reduce(self.tightestLimit(offering)?.count ?? .max) {
            min($0, $1.allowedCount(atPrice: offering.pricePerHourMicroUSD))
        }
    }

    /// Like `countWithinLimits`, but at most the offering's `supplyLimit`.
    package func availableCount(of offering: NodeOffering) -> Int {
        min(self.countWithinLimits(offering), offering.supplyLimit ?? .max)
    }

    /// The limit that allows the fewest machines of the offering; ties go to the first resource name. A limit that is
    /// already exceeded allows no machine.
    func tightestLimit(_ offering: NodeOffering) -> (count: Int, resource: ResourceName)? {
        if self.limits.isEmpty { return nil }
        func size(_ name: ResourceName) -> Int64 { name == .nodes ? 1 : offering.capacity[name] }
        return self.limits.filter { size($0.key) > 0 || self.used[$0.key] > $0.value }.map { name, limit in
            (Int(clamping: max(0, limit - self.used[name]) / max(1, size(name))), name)
        }.min(by: <)
    }

    package var exceedsLimits: Bool {
        self.nodeCount > self.maxNodes || self.limits.contains { self.used[$0.key] > $0.value }
    }
}

extension [NodePool] {
    /// How many devices all limits allow these empty pools to have together.
    ///
    /// Spot counts only in a pool that offers nothing else, because work that cannot be stopped runs on demand.
    package var buyableDevices: [BuyableDevices] {
        var (pools, all) = (self, [BuyableDevices]())
        for (index, pool) in self.enumerated() {
            let steady = pool.offerings.filter { $0.key.capacityType == .onDemand }
            let choices = (steady.isEmpty ? pool.offerings : steady).map { offering in
                let count: Int = Swift.min(10_000, pool.maxNodes, pools[index].availableCount(of: offering))
                return (offering: offering, count: count, deviceCount: count * offering.deviceCount)
            }
            guard let best = choices.max(by: { $0.deviceCount < $1.deviceCount }), best.deviceCount > 0 else {
                continue
            }
            pools.add(best.count, of: best.offering, toPoolAt: index)
            all.append(BuyableDevices(count: best.deviceCount, on: pool.offerings.map(\.template)))
        }
        return all
    }

    /// Counts machines towards the `maxNodes` of one pool, and towards the `limits` of all pools in its `limitGroup`.
    package mutating func add(_ count: Int, with capacity: @autoclosure () -> ResourceAmounts?, toPoolAt position: Int)
    {
        self[position].nodeCount += count
        let group = self[position].limitGroup
        guard group != nil || !self[position].limits.isEmpty else { return }
        var capacity = capacity() ?? ResourceAmounts()
        capacity[.nodes] = 1
        for pool in self.indices where pool == position || group != nil && self[pool].limitGroup == group {
            for _ in 0..<Swift.max(0, count) { self[pool].used.add(capacity) }
        }
    }

    /// Counts machines towards all limits, and towards their offering's `supplyLimit`.
    package mutating func add(_ count: Int, of offering: NodeOffering, toPoolAt position: Int) {
        self.add(count, with: offering.capacity, toPoolAt: position)
        self.charge(count, atPrice: offering.pricePerHourMicroUSD, toPoolAt: position)
        guard offering.supplyLimit != nil,
            let index = self[position].offerings.firstIndex(where: { $0.key == offering.key }),
            let left = self[position].offerings[index].supplyLimit
        else { return }
        self[position].offerings[index].supplyLimit = Swift.max(0, left - count)
    }

    /// Takes one machine out of the pool's own counts, and out of the limits on spending.
    package mutating func remove(_ offering: NodeOffering, fromPoolAt position: Int) {
        self[position].nodeCount -= 1
        self[position].used.subtract(offering.capacity)
        self[position].used[.nodes] -= 1
        self.charge(-1, atPrice: offering.pricePerHourMicroUSD, toPoolAt: position)
    }

    /// Counts machines towards the limits on spending.
    ///
    /// - Parameter position: Nil if the machines' pool no longer exists.
    package mutating func charge(_ count: Int, atPrice price: Int64, toPoolAt position: Int?) {
        let (product, isOver) = price.multipliedReportingOverflow(by: Int64(count))
        self.changeSpendLimits(ofPoolAt: position) {
            $0.usedPerHourMicroUSD = $0.usedPerHourMicroUSD.addingSaturated(isOver ? .max : product)
        }
    }

    /// Changes the limits of one pool, and every pool's copy of the limits that cover all pools.
    mutating func changeSpendLimits(ofPoolAt position: Int?, _ change: (inout SpendLimit) -> Void) {
        for pool in self.indices {
            for index in self[pool].spendLimits.indices
            where pool == position || self[pool].spendLimits[index].scope != .pool {
                change(&self[pool].spendLimits[index])
            }
        }
    }
}
