import SchedulingModel

/// Moves one replica off spot if a service has no anchor, and no new replica that could become it.
///
/// 1. The replica waits for a node in the `FutureCluster`, so Berth buys one if none has the capacity.
/// 2. Once that node is ready, Berth holds the capacity and evicts the replica, within the service's budget.
/// 3. Its successor is the anchor.
enum AnchorMoves {
    /// The replicas to move, sorted by service.
    static func replicas(_ view: ClusterView) -> [[PodState]] {
        guard let anchors = Anchors(view) else { return [] }
        let candidates = MoveCandidates(view)
        return view.cluster.services.sorted().compactMap { service in
            guard view.turns.replicaCount(of: service) == 0, case let revisions = anchors.candidates(of: service),
                revisions.count == 1, revisions[0][0].standing == .onSpot, revisions[0].count > 1,
                let replica = revisions[0].first(where: { $0.pods.allSatisfy { Self.mayLeave($0, view) } })
            else { return nil }
            return candidates.obstacle(to: replica.pods, for: .offSpot) == nil ? replica.pods : nil
        }
    }

    private static func mayLeave(_ pod: PodState, _ view: ClusterView) -> Bool {
        guard let node = pod.node.flatMap({ view.nodes[$0] }), view.claim(of: node) != nil else { return false }
        return view.fate(of: node.name) == .stays && view.obstacle(onNodesOf: [pod]) == nil
    }

    /// Proposes the moves whose nodes are ready.
    static func survey(_ replicas: [[PodState]], _ outlook: Outlook, _ view: ClusterView) -> [Proposal] {
        guard !replicas.isEmpty, case let placeByPod = outlook.placesOnReadyNodes(view) else { return [] }
        return replicas.compactMap { pods in
            let places = pods.compactMap { placeByPod[$0.key] }
            return places.count == pods.count ? .move(Move(purpose: .offSpot, places: places)) : nil
        }
    }

}
