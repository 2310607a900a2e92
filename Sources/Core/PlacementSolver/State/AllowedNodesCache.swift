import SchedulingModel

/// The allowed nodes of recent demands. An entry catches up with the changes of nodes when it is next needed.
struct AllowedNodesCache: Sendable {
    enum Change {
        case shifted(IndexShift)
        /// Also follows each insertion.
        case changed(Int)
    }

    private static let demandLimit = 1024
    /// Bounds the time that an entry needs to catch up.
    private static let changeLimit = 512

    private var entries: [PodDemand: (nodes: AllowedNodes, seenCount: Int)] = [:]
    private var changes: [Change] = []

    mutating func note(_ change: Change) {
        if self.changes.count == Self.changeLimit { self = AllowedNodesCache() }
        if !self.entries.isEmpty { self.changes.append(change) }
    }

    mutating func nodes(
        for demand: PodDemand, _ nodes: [NodeState], _ kinds: NodeKinds, _ sets: inout NodeSets
    ) -> AllowedNodes {
        let known = self.entries[demand]
        if let known, known.seenCount == self.changes.count { return known.nodes }
        if known == nil, self.entries.count == Self.demandLimit { self = AllowedNodesCache() }
        var allowed = known?.nodes ?? AllowedNodes(demand, nodes, kinds, &sets)
        var changed: [Int] = []
        for change in self.changes.dropFirst(known?.seenCount ?? self.changes.count) {
            switch change {
            case .changed(let node): changed.append(node)
            case .shifted(let shift):
                allowed.apply(shift)
                changed = changed.compactMap(shift.moved)
            }
        }
        for node in Set(changed) { allowed.update(node, to: nodes[node], for: demand) }
        assert(allowed == AllowedNodes(demand, nodes, kinds, &sets), "the kept nodes differ from a fresh judgement")
        self.entries[demand] = (allowed, self.changes.count)
        return allowed
    }
}
