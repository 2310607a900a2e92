import SchedulingModel

extension GangSearch {
    /// Replaces the placement that was made since `start`, if one of its nodes ends before the gang does and as many
    /// members fit on nodes that last. A gang with a preferred topology does not accept a wider domain for that.
    func avoidEndingNodes(since start: SolverState.Checkpoint, _ state: inout SolverState) {
        let placed = state.podsPlaced(since: start)
        guard var nodes = state.lastingNodes(for: placed),
            !placed.compactMap({ state.node(of: $0) }).allSatisfy(nodes.contains)
        else { return }
        let members = state.groups.pods(below: self.top)
        let (count, width) = (state.placedCount(below: self.top), self.width(of: members, &state))
        let mayWiden = state.groups.subtree(of: self.top).allSatisfy { group in
            state.groups.groups[group].topology.allSatisfy(\.isRequired)
        }
        state.rollback(to: start)
        // The gang ends with the nodes of its bound members anyway.
        for node in members.compactMap({ state.node(of: $0) }) { nodes.insert(node) }
        state.stepsLeft = self.query.stepLimit
        let isBetter =
            self.place(self.top, in: nodes, &state) && state.placedCount(below: self.top) >= count
            && (mayWiden || self.width(of: members, &state) <= width)
        if !isBetter {
            nodes = state.everyNode
            state.rollback(to: start)
            state.stepsLeft = self.query.stepLimit
            let isPlacedAgain = self.place(self.top, in: nodes, &state)
            precondition(isPlacedAgain, "the same search no longer places group \(state.groups.groups[self.top].key)")
        }
        if !state.cluster.riskTiers.isEmpty { self.lowerRisk(since: start, in: nodes, &state) }
    }
}
