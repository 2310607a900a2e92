import SchedulingModel

extension SolverState {
    /// How many more pods with claims fit on each node. Of nodes with the same free amounts and devices, only one is
    /// tried.
    mutating func claimCapacity(for leaf: CountableLeaf, in nodes: NodeBitset) -> [Int32] {
        var capacity = [Int32](repeating: 0, count: self.nodeCount)
        let rule = self.classes.rules[leaf.shape]
        var candidates: [Int] = []
        if rule.claimedUnits > 0 {
            _ = self.occupancy.indexes.claimable.firstFit(
                units: Int(rule.claimedUnits), level: Int(rule.level), allowed: nodes
            ) {
                node in
                candidates.append(node)
                return false
            }
        } else {
            nodes.forEach { candidates.append($0) }
        }
        // Ports, volumes and device-plugin devices are not compared, so pods that use them are tried on each node.
        let isTriedOnce = !rule.holdsPortsOrVolumes && rule.deviceRequestCount == 0
        var counts: [UInt64: Int32] = [:]
        for node in candidates {
            let fingerprint = isTriedOnce ? self.fingerprint(of: node) : 0
            let count = (isTriedOnce ? counts[fingerprint] : nil) ?? Int32(self.countByTrial(leaf, on: node))
            counts[fingerprint] = count
            capacity[node] = count
        }
        return capacity
    }
}
