package import SchedulingModel

extension NodePool {
    /// How many more machines of the offering the pool's limits on resources allow.
    package func countWithinLimits(_ offering: NodeOffering) -> Int { self.tightestLimit(offering)?.count ?? .max }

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
}
