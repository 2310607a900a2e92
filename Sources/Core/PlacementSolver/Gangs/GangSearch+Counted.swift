import SchedulingModel

extension GangSearch {
    // MARK: Interchangeable members

    func placeCounted(
        _ leaf: CountableLeaf, _ group: Int, in allowed: NodeBitset, _ state: inout SolverState
    ) -> Bool {
        let capacity = leaf.capacity(in: allowed, &state)
        // All cells lie within the allowed nodes. If these have too little capacity in total, no cell has enough.
        let least =
            self.mode == .all ? leaf.pods.count : self.minimum(of: group, state.groups) - state.boundCount(group)
        guard capacity.reduce(0, { $0 + Int($1) }) >= least else { return false }
        let required = self.requiredCells(group, in: allowed, &state)
        guard let wanted = self.wantedCount(leaf, capacity, group, in: required, &state) else { return false }
        let mostOnNode = capacity.max() ?? 0
        for axis in self.axisOrder(group, state) where axis != .host || mostOnNode >= wanted {
            guard let cells = self.cells(of: group, on: axis, within: required, &state) else { continue }
            // A domain that also has capacity for the gang's spare nodes comes first.
            let spare = min(state.groups.groups[group].spareNodes, wanted) * Int(mostOnNode)
            let withSpares = spare > 0 ? self.bestCell(of: cells, for: wanted + spare, capacity, &state) : nil
            guard let cell = withSpares ?? self.bestCell(of: cells, for: wanted, capacity, &state) else { continue }
            let start = state.checkpoint
            if leaf.fill(count: wanted, cell: cell, cells, capacity, &state) {
                state.claimExclusive(group)
                return true
            }
            state.rollback(to: start)
        }
        return false
    }

    /// The number of members to place: all pending members in mode `all`, otherwise the most that fit in one allowed
    /// cell. Nil if that number is too small for the group.
    private func wantedCount(
        _ leaf: CountableLeaf, _ capacity: [Int32], _ group: Int, in required: TopologyCells, _ state: inout SolverState
    ) -> Int? {
        let minimum = self.minimum(of: group, state.groups) - state.boundCount(group)
        if self.mode == .all { return leaf.pods.count >= minimum ? leaf.pods.count : nil }
        guard let cells = self.cells(of: group, on: nil, within: required, &state) else { return nil }
        let sums = cells.sums(of: capacity)
        let most = sums.indices.filter { !cells.isExcluded($0) }.map { sums[$0] }.max() ?? 0
        let wanted = min(leaf.pods.count, most)
        return wanted >= minimum ? wanted : nil
    }

    /// The best cell with enough capacity for the members. The order is: fewest domains needed, then least unused
    /// capacity, then fewest free devices, then the first. Nil if no cell has enough.
    private func bestCell(
        of cells: TopologyCells, for wanted: Int, _ capacity: [Int32], _ state: inout SolverState
    ) -> Int? {
        let sums = cells.sums(of: capacity)
        let able = sums.indices.filter { sums[$0] >= wanted && !cells.isExcluded($0) }
        guard able.count > 1 else { return able.first }
        var nodesByCell = [[Int]](repeating: [], count: cells.count)
        for node in state.cluster.nodesAlongTree where capacity[node] > 0 && cells.cellByNode[node] >= 0 {
            nodesByCell[Int(cells.cellByNode[node])].append(node)
        }
        let tree = DomainTree(divisions: state.domainDivisions(), capacity: capacity)
        let costs = able.map { tree.fewestDomains(holding: wanted, among: nodesByCell[$0][...]) ?? .max }
        guard let best = able.indices.min(by: { (costs[$0], sums[able[$0]]) < (costs[$1], sums[able[$1]]) }) else {
            return nil
        }
        // Breaks ties by free devices. `capacity` may be capped at the number of members, so it can hide free devices.
        let equals = able.indices.filter { costs[$0] == costs[best] && sums[able[$0]] == sums[able[best]] }
        guard equals.count > 1 else { return able[best] }
        let free = equals.map { nodesByCell[able[$0]].reduce(0) { $0 + state.bystanderUnits(node: $1) } }
        return equals.indices.min { (free[$0], $0) < (free[$1], $1) }.map { able[equals[$0]] }
    }
}
