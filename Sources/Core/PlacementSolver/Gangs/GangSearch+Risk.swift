import SchedulingModel

/// Moves a placed gang to nodes whose risk of a fault suits it better. See `RiskTiers`.
extension GangSearch {
    /// Replaces the placement that was made since `start`, if as many members fit in a better set of nodes. So the risk
    /// never decides whether a gang starts, and a gang that does not fit costs no further search.
    ///
    /// A gang gives up a narrower topology domain to avoid an unhealthy node. If it has no preferred topology, it also
    /// does so to avoid a node that was repaired in the last day.
    ///
    /// - Parameter allowed: The nodes in which the placement was searched.
    func lowerRisk(since start: SolverState.Checkpoint, in allowed: NodeBitset, _ state: inout SolverState) {
        let tiers = state.cluster.riskTiers
        let placed = state.podsPlaced(since: start).filter { state.snapshot.pods[$0].usesDevices }
        let used = placed.compactMap { state.node(of: $0) }
        guard let worst = used.map(tiers.risk).max() else { return }
        let members = state.groups.pods(below: self.top)
        let devices = members.reduce(0) { $0 + state.snapshot.pods[$1].deviceCount }
        let choices = tiers.choices(forDevices: devices).prefix { !used.allSatisfy($0.nodes.contains) }
        guard !choices.isEmpty else { return }
        let (count, width) = (state.placedCount(below: self.top), self.width(of: members, &state))
        let hasWishes = state.groups.subtree(of: self.top).contains { group in
            state.groups.groups[group].topology.contains { !$0.isRequired }
        }
        let mayWiden = worst == .unhealthy || worst == .repairedToday && !hasWishes
        state.rollback(to: start)
        var kept = NodeBitset(capacity: state.nodeCount)
        for node in members.compactMap({ state.node(of: $0) }) { kept.insert(node) }
        for choice in choices {
            // The nodes of the bound members add no risk.
            var nodes = choice.nodes
            nodes.formUnion(kept)
            nodes.formIntersection(allowed)
            state.stepsLeft = self.query.stepLimit
            // Only the set that just leaves out the worst nodes justifies a wider domain.
            let widens = mayWiden && choice.nodes == choices.last?.nodes && choice.risk < worst
            if self.place(self.top, in: nodes, &state), state.placedCount(below: self.top) >= count,
                widens || self.width(of: members, &state) <= width
            {
                return
            }
            state.rollback(to: start)
        }
        state.stepsLeft = self.query.stepLimit
        let isPlacedAgain = self.place(self.top, in: allowed, &state)
        precondition(isPlacedAgain, "the same search no longer places group \(state.groups.groups[self.top].key)")
    }

    /// The number of axes on which the members that have a node are in different domains.
    func width(of members: [Int], _ state: inout SolverState) -> Int {
        let nodes = members.compactMap { state.node(of: $0) }
        return self.axisOrder(self.top, state).compactMap(\.self).count { axis in
            let domains = state.domainNumbers(axis)
            return Set(nodes.map { domains[$0] }).count > 1
        }
    }
}
