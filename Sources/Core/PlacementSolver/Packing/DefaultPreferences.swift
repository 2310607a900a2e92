import SchedulingModel

/// What a pod prefers without saying so, as under kube-scheduler: a service's replicas run apart, and a pod takes the node
/// that has its image. Neither is worth an empty node, or another type of machine.
struct DefaultPreferences {
    /// A service on this many nodes is apart. To spread it further would leave gaps on many nodes.
    private static let apartNodeCount: Int = 3

    /// The penalties add to `PackingCost.looseness`. Those of replicas outweigh a node's free share.
    private enum Penalty {
        /// Only breaks ties.
        static let missingImage: Double = 1e-5
        static let sameZone: Double = 1
        static let sameNode: Double = 2
        /// Replicas avoid nodes that were bought on demand, so that these can be given up.
        static let onDemand: Double = 3
    }

    private let pod: Int
    /// The nodes that a replica avoids. Nil for other pods.
    private let replicaNodes: [Int]?

    var isOfReplica: Bool { self.replicaNodes != nil }

    /// Nil if the pod has none. Fractions have none, because they are hard enough to pack.
    init?(of pod: Int, _ rule: ShapeRule, _ state: inout SolverState) {
        let isReplica: Bool = state.snapshot.pods[pod].replica != nil
        guard isReplica || state.snapshot.pods[pod].image != nil, !rule.isFraction, state.snapshot.pods[pod].usesDevices
        else { return nil }
        self.pod = pod
        self.replicaNodes = isReplica ? state.nodesOfReplicas(like: pod, fewerThan: Self.apartNodeCount) : nil
    }

    /// - Parameter fullest: The fullest node on which the pod fits. Nodes of another type get the highest penalty.
    func penalty(on node: Int, fullest: Int, _ state: SolverState) -> Double {
        var penalty: Double = 0
        if let image = state.snapshot.pods[self.pod].image {
            let hasImage: Bool =
                state.snapshot.nodes[node].largeImages.contains(image) && state.areAlike(node, fullest)
                && state.snapshot.nodes[node].isSpot == state.snapshot.nodes[fullest].isSpot
            if !hasImage { penalty = Penalty.missingImage }
        }
        guard let taken = self.replicaNodes else { return penalty }
        guard !state.isEmpty(node), state.areAlike(node, fullest) else {
            return penalty + Penalty.onDemand + Penalty.sameNode
        }
        if state.snapshot.nodes[node].isBoughtOnDemand { penalty += Penalty.onDemand }
        if taken.contains(node) { return penalty + Penalty.sameNode }
        let sharesZone: Bool = taken.contains { state.snapshot.nodes[$0].zone == state.snapshot.nodes[node].zone }
        return penalty + (sharesZone ? Penalty.sameZone : 0)
    }
}

extension SolverState {
    /// The nodes of the pod's revision of its service. Empty unless they are fewer than `limit`.
    fileprivate mutating func nodesOfReplicas(like pod: Int, fewerThan limit: Int) -> [Int] {
        let (labels, service) = (self.snapshot.pods[pod].labels, self.snapshot.pods[pod].replica?.service)
        let keys = ["pod-template-hash", "controller-revision-hash"]
        guard
            let key = keys.first(where: { labels[$0] != nil })
                ?? labels.keys.filter({ !$0.hasSuffix("/pod-index") && !$0.hasSuffix("/pod-name") }).min(),
            let value = labels[key]
        else { return [] }
        var nodes: [Int] = []
        for other in self.counters.pods(labelled: key, value, in: self.snapshot) {
            guard let node = self.node(of: other), !nodes.contains(node), !self.snapshot.pods[other].isTerminating,
                self.snapshot.pods[other].replica?.service == service
            else { continue }
            nodes.append(node)
            if nodes.count >= limit { return [] }
        }
        return nodes
    }
}
