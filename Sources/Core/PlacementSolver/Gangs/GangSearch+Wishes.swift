import SchedulingModel

/// Improves a gang's placement by its wishes. So a wish never decides whether a gang starts, and a gang that does not fit
/// costs no further search.
extension GangSearch {
    /// How good a placement is. Less is better.
    private struct Merit {
        let missingCount: Int
        /// The domains that each group uses on the axes that it prefers, added up.
        let preferredDomainCount: Int
        /// The domains that the gang uses on each axis, and the nodes that only it uses.
        let domainCounts: [Int]

        func isGoodEnough(for wish: Wish, insteadOf old: Merit) -> Bool {
            guard self.missingCount <= old.missingCount else { return false }
            return wish == .healthy
                || self.preferredDomainCount <= old.preferredDomainCount
                    && (wish.outranksCloseness || zip(self.domainCounts, old.domainCounts).allSatisfy(<=))
        }
    }

    /// Replaces the placement that was made since `start`, if as many members fit on nodes that they would rather have.
    ///
    /// - Parameter allowed: The nodes in which the placement was searched.
    func followWishes(since start: SolverState.Checkpoint, in allowed: NodeBitset, _ state: inout SolverState) {
        let placed: [Int] = state.podsPlaced(since: start)
        guard !placed.isEmpty else { return }
        var used: [Int] = placed.compactMap(state.node)
        // The best placement so far. A search in the same nodes finds it again.
        var (searched, merit, isBooked): (NodeBitset, Merit?, Bool) = (allowed, nil, true)
        func place(in nodes: NodeBitset, _ state: inout SolverState) -> Bool {
            state.rollback(to: start)
            state.stepsLeft = self.query.stepLimit
            return self.place(self.top, in: nodes, &state)
        }
        var nodes: NodeBitset = allowed
        Wishes(ofGang: placed, present: used, &state).narrow(&nodes, &state) { offer, state in
            if used.allSatisfy(offer.nodes.contains) { return true }
            let old: Merit = merit ?? self.merit(&state)
            (merit, isBooked) = (old, false)
            guard place(in: offer.nodes, &state), case let new = self.merit(&state),
                new.isGoodEnough(for: offer.wish, insteadOf: old)
            else { return false }
            (searched, merit, isBooked) = (offer.nodes, new, true)
            used = state.podsPlaced(since: start).compactMap(state.node)
            return true
        }
        if !isBooked {
            let isPlacedAgain: Bool = place(in: searched, &state)
            precondition(isPlacedAgain, "the same search no longer places group \(state.groups.groups[self.top].key)")
        }
        self.moveMembers(state.podsPlaced(since: start), in: allowed, preferring: nodes, &state)
    }

    private func merit(_ state: inout SolverState) -> Merit {
        func domainCount(of group: Int, on axis: TopologyAxis) -> Int {
            Set(state.groups.pods(below: group).compactMap(state.node).map { state.domainNumber(of: $0, on: axis) })
                .count
        }
        let openedCount: Int = Set(state.groups.pods(below: self.top).compactMap(state.node)).count { node in
            state.pods(on: node).allSatisfy {
                state.groups.topGroupByPod[$0] == self.top || !state.snapshot.pods[$0].usesDevices
            }
        }
        var preferred: Int = 0
        for group in state.groups.subtree(of: self.top) {
            for constraint in state.groups.groups[group].topology where !constraint.isRequired {
                preferred += domainCount(of: group, on: constraint.axis)
            }
        }
        return Merit(
            missingCount: state.groups.pods(below: self.top).count - state.placedCount(below: self.top),
            preferredDomainCount: preferred,
            domainCounts: self.axisOrder(self.top, state).compactMap(\.self).map { domainCount(of: self.top, on: $0) }
                + [openedCount])
    }
}
