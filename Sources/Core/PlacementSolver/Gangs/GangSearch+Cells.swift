import SchedulingModel

/// Divides the nodes into cells: sets of nodes of which one must hold the whole group. See `TopologyCells`.
extension GangSearch {
    /// The axes to try for a group, narrowest first. Nil stands for no common domain.
    ///
    /// Levels wider than a required one are left out, because they do not divide the nodes further.
    func axisOrder(_ group: Int, _ state: SolverState) -> [TopologyAxis?] {
        let widest =
            self.requiredAxes(group, state).compactMap { axis in
                if case .level(let level) = axis { level } else { nil }
            }.max() ?? 0
        var axes: [TopologyAxis?] = [.host]
        if state.cluster.hasNVLinkDomains { axes.append(.nvlink) }
        axes += state.snapshot.topology.levels.indices.dropFirst(widest).reversed().map { .level($0) }
        return axes + [nil]
    }

    func requiredAxes(_ group: Int, _ state: SolverState) -> [TopologyAxis] {
        let exclusive = state.groups.groups[group].exclusiveAxis.map { [$0] } ?? []
        if self.query.ignoresRequiredTopology { return exclusive }
        let topology = state.groups.groups[group].topology
        let wishes = topology.filter { !$0.isRequired }.prefix(self.honouredWishes[group] ?? 0)
        return topology.filter(\.isRequired).map(\.axis) + exclusive + wishes.map(\.axis)
    }

    /// Nodes that no member may use because their domain is unknown on an axis that the group requires.
    func nodesOutsideDomains(_ group: Int, _ state: inout SolverState) -> [NodeBitset] {
        let constraints = state.groups.groups[group]
        let required =
            self.query.ignoresRequiredTopology ? [] : constraints.topology.filter(\.isRequired).map(\.axis)
        return (required + [constraints.exclusiveAxis].compactMap(\.self)).compactMap { axis in
            axis == .host ? nil : state.axisDomains(axis).unlabeledNodes
        }
    }

    /// The allowed nodes, divided by every axis that the group requires.
    func requiredCells(_ group: Int, in allowed: NodeBitset, _ state: inout SolverState) -> TopologyCells {
        var cells = TopologyCells(everything: allowed, nodeCount: state.nodeCount)
        for axis in self.requiredAxes(group, state) { cells = cells.cut(by: axis, &state) }
        for nodes in self.nodesOutsideDomains(group, &state) { cells.leaveOut(nodes) }
        return cells
    }

    /// The cells that a group may use on an axis. Nil if the bound members already exclude the axis.
    ///
    /// A bound member decides the cell even if no further member may use its node. The cell may then be empty.
    func cells(
        of group: Int, on axis: TopologyAxis?, within required: TopologyCells, _ state: inout SolverState
    ) -> TopologyCells? {
        let bound = state.groups.pods(below: group).compactMap { state.node(of: $0) }
        let closed: [Int] = bound.filter { required.cellByNode[$0] < 0 }
        var required: TopologyCells = required
        if !closed.isEmpty {
            var nodes: NodeBitset = NodeBitset(capacity: state.nodeCount) { required.cellByNode[$0] >= 0 }
            for node in closed { nodes.insert(node) }
            required = self.requiredCells(group, in: nodes, &state)
        }
        if let axis, !bound.isEmpty {
            // An axis that the group does not require is usable only if the bound members share one of its domains.
            let shared = state.domainNumbers(axis)
            let boundCells = Set(bound.map { required.cellByNode[$0] })
            guard Set(bound.map { shared[$0] }).count <= 1, boundCells.count <= 1 else { return nil }
        }
        var cells = axis.map { required.cut(by: $0, &state) } ?? required
        if !bound.isEmpty {
            let holding = Set(bound.map { Int(cells.cellByNode[$0]) })
            cells.exclude { !holding.contains($0) }
        }
        if let exclusive = state.groups.groups[group].exclusiveAxis {
            self.excludeOwned(&cells, exclusive, group, &state)
        }
        if !closed.isEmpty { cells.leaveOut(NodeBitset(capacity: state.nodeCount, members: closed)) }
        return cells
    }

    private func excludeOwned(
        _ cells: inout TopologyCells, _ axis: TopologyAxis, _ group: Int, _ state: inout SolverState
    ) {
        let domains = state.domainNumbers(axis)
        let key = state.groups.groups[group].key
        let owners = state.exclusiveOwners
        let cellByNode = cells.cellByNode
        var owned: Set<Int> = []
        for (node, cell) in cellByNode.enumerated() where cell >= 0 {
            let owner = owners[ExclusiveDomain(axis: axis, domain: domains[node])]
            if let owner, owner != key { owned.insert(Int(cell)) }
        }
        cells.exclude { owned.contains($0) }
    }
}
