import SchedulingModel

/// Keeps the last empty nodes for pods that need a whole one.
///
/// A fill plan for expected pods is an estimate, and easily has one large pod too few. That hardly matters among
/// hundreds of empty nodes, but it does among the last ones, and a small cluster never has more.
extension NodeSearch {
    /// With more empty nodes than this, the fill plan decides alone.
    private static let fewEmptyNodes = 6
    /// A node with fewer devices is not worth keeping empty.
    private static let fewestDevices = 4

    /// Another node for a pod that would open an empty one without need, or take a part of one of the last. Nil if
    /// `planned` should stand.
    func nodeThatSparesEmptyNodes(
        insteadOf planned: Candidate, in candidates: NodeBitset, _ state: inout SolverState
    ) -> Candidate? {
        if state.fillPlan.yieldsToUsedNodes, state.groups.topGroupByPod[self.pod] < 0, planned.deviceCount > 0,
            !state.classes.rules[self.shape].isFraction, state.isEmpty(planned.node),
            let used = self.usedNode(like: planned.node, in: candidates, state)
        {
            return used
        }
        // A gang's candidates are one domain, which says nothing about the empty nodes of the cluster.
        guard state.fillPlan.isEstimate, state.groups.topGroupByPod[self.pod] < 0,
            let empty = self.lastEmptyNodes(like: planned, in: candidates, state)
        else { return nil }
        var others = candidates
        for node in empty { others.remove(node) }
        // The plan may have chosen the empty node to leave room for pods that cannot run there.
        for node in state.fillPlan.problem.nodesThatAllowOtherShapes(than: planned.node) { others.remove(node) }
        return self.nodeByFillPlan(in: others, &state)
    }

    /// The candidates with at least as many free devices as the planned node. Nil if they are many, if that node is
    /// small or in use, or if the pod needs all of it.
    private func lastEmptyNodes(like planned: Candidate, in candidates: NodeBitset, _ state: SolverState) -> [Int]? {
        let (idle, all) = state.deviceCounts(on: planned.node)
        guard idle == all, all >= Self.fewestDevices, planned.deviceCount < all,
            let pool = state.occupancy.devices.pools(of: planned.node).first
        else { return nil }
        let row = state.occupancy.devices.row(of: pool)
        let units = Int(state.occupancy.indexes.freeUnits[row * state.nodeCount + planned.node])
        var empty: [Int] = []
        let oneTooMany = state.occupancy.indexes.units[row].firstFit(units: units, level: 0, allowed: candidates) {
            empty.append($0)
            return empty.count > Self.fewEmptyNodes
        }
        return oneTooMany == nil ? empty : nil
    }
}
