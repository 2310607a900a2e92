import SchedulingModel

/// Keeps pods of similar size together on cards that a device plugin picks.
///
/// Every pod there must fit beside the node's largest pods (`SlotBudget`), so a few large pods among small ones leave
/// memory unused on every card.
extension NodeSearch {
    /// The maximum number of nodes compared for one pod.
    private static let comparedSizesLimit = 64

    /// A node with shared devices on which a smaller share of the pods differ in size from this one. An empty node has
    /// none. Ties go to the fullest node. Nil if `found` should stand, as it always does among pods of one size.
    func nodeWithSimilarSizes(
        insteadOf found: Candidate, in candidates: NodeBitset, _ state: SolverState
    ) -> Candidate? {
        // The nodes of a gang are chosen for the gang as a whole.
        guard state.occupancy.devices.hasBudgets, state.groups.topGroupByPod[self.pod] < 0 else { return nil }
        var least = self.dissimilarity(at: found, state)
        guard least > 0 else { return nil }
        var shared = candidates
        shared.formIntersection(state.classes.shapes[self.shape].sharedNodes)
        var best: Candidate?
        var comparedCount = 0
        self.offerNodes(in: shared, state) { candidate in
            let dissimilarity = self.dissimilarity(at: candidate, state)
            if dissimilarity < least { (best, least) = (candidate, dissimilarity) }
            comparedCount += 1
            return least == 0 || comparedCount >= Self.comparedSizesLimit
        }
        return best
    }

    private func dissimilarity(at candidate: Candidate, _ state: SolverState) -> Double {
        let rule = state.classes.rules[self.shape]
        guard rule.poolRow >= 0, let pool = state.occupancy.devices.pool(on: candidate.node, row: Int(rule.poolRow))
        else { return 0 }
        return state.occupancy.devices.budgets[pool]?.dissimilarity(to: rule.device) ?? 0
    }
}
