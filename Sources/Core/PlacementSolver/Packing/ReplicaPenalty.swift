import SchedulingModel

/// Which of the nodes in use a replica takes: one without a sibling, in another zone, and not bought on demand. That is not
/// worth an empty node, or another type of machine.
struct ReplicaPenalty {
    /// A service on this many nodes is apart. To spread it further would leave gaps on many nodes.
    private static let apartNodeCount: Int = 3

    // The penalties add to `PackingCost.looseness`, and outweigh a node's free share.
    private static let sameZone: Double = 1
    private static let sameNode: Double = 2
    /// Replicas avoid nodes that were bought on demand, so that these can be given up.
    private static let onDemand: Double = 3

    private let taken: [Int]

    /// Nil unless the pod is a replica with devices. Fractions have none, because they are hard enough to pack.
    init?(of pod: Int, _ rule: ShapeRule, _ state: inout SolverState) {
        guard state.snapshot.pods[pod].replica != nil, !rule.isFraction, state.snapshot.pods[pod].usesDevices else {
            return nil
        }
        self.taken = state.nodesOfReplicas(like: pod, fewerThan: Self.apartNodeCount)
    }

    /// - Parameter fullest: The fullest node on which the pod fits. Nodes of another type get the highest penalty.
    func penalty(on node: Int, fullest: Int, _ state: SolverState) -> Double {
        guard !state.isEmpty(node), state.areAlike(node, fullest) else { return Self.onDemand + Self.sameNode }
        let price: Double = state.snapshot.nodes[node].isBoughtOnDemand ? Self.onDemand : 0
        if self.taken.contains(node) { return price + Self.sameNode }
        let sharesZone: Bool = self.taken.contains { state.snapshot.nodes[$0].zone == state.snapshot.nodes[node].zone }
        return price + (sharesZone ? Self.sameZone : 0)
    }
}
