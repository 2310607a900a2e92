import SchedulingModel

/// Launches that are useful even in part: single pods can use any number of machines, and a gang needs enough for its
/// minimum.
extension ControlLoop {
    /// The minimum number of nodes that makes the purchase useful.
    ///
    /// - Parameter ahead: The plan that leaves the purchase's pods pending.
    func leastNodeCount(of purchase: Purchase, _ ahead: Plan) -> Int {
        guard let gang = purchase.group else { return 1 }
        let members = purchase.pods.filter { self.pods[$0]?.state.group == gang }
        // A gang with subgroups starts as a whole, so it needs all the nodes.
        guard let group = self.groups[gang], members.count == purchase.pods.count, !members.isEmpty else {
            return purchase.nodeCount
        }
        let placed = Set(ahead.assignments.map(\.pod))
        let placedCount = self.pods.values.count { pod in
            let hasPlace = placed.contains(pod.state.key) || self.place(of: pod).map { self.nodes[$0] != nil } ?? false
            return pod.state.group == gang && hasPlace && !self.isLeaving(pod) && !members.contains(pod.state.key)
        }
        let missing = group.minMember - placedCount
        let membersPerNode = max(1, members.count / purchase.nodeCount)
        return min(purchase.nodeCount, max(1, (missing + membersPerNode - 1) / membersPerNode))
    }
}
