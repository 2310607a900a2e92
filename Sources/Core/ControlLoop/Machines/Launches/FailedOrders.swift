import SchedulingModel

/// Orders (launches through another autoscaler) that ended with too few nodes. The cloud may have started more of their
/// machines, whose nodes register later.
struct FailedOrders: Sendable {
    private struct Order {
        let claim: LaunchClaim
        var missingCount: Int
        let untilMillis: Instant
        /// Nodes that existed when the order failed, or that have been reported.
        var knownNodes: Set<NodeName>
    }

    private var orders: [Order] = []

    var isEmpty: Bool { self.orders.isEmpty }

    mutating func note(_ claim: LaunchClaim, untilMillis: Instant, _ view: PoolView) {
        let missingCount = claim.count - claim.machines.count
        guard view.takesOrders(claim.pool), missingCount > 0 else { return }
        self.orders.append(
            Order(
                claim: claim, missingCount: missingCount, untilMillis: untilMillis,
                knownNodes: Set(view.cluster.nodes.keys)))
    }

    /// Returns the node as left over if it is new and matches a failed order that is still missing nodes. Each node is
    /// returned only once.
    ///
    /// - Parameter launching: Orders in progress. A node that matches one of these orders is not left over.
    mutating func takeLeftOver(_ node: NodeState, besides launching: [LaunchClaim], _ view: PoolView) -> LeftOverNode? {
        self.orders.removeAll { $0.untilMillis < view.now || $0.missingCount == 0 }
        guard !launching.contains(where: { Self.matches(node, $0, view) }),
            let index = self.orders.firstIndex(where: {
                !$0.knownNodes.contains(node.name) && Self.matches(node, $0.claim, view)
            })
        else { return nil }
        self.orders[index].missingCount -= 1
        for other in self.orders.indices { self.orders[other].knownNodes.insert(node.name) }
        let claim = self.orders[index].claim
        return LeftOverNode(node: node.name, launch: claim.token, pool: claim.pool, offering: claim.offering)
    }

    /// Whether the node has no pool yet, and has the machine type, zone and node group that the claim asks for.
    private static func matches(_ node: NodeState, _ claim: LaunchClaim, _ view: PoolView) -> Bool {
        guard node.labels[NodePool.label] == nil, let kind = node.kind(in: claim.pool),
            let pool = view.templates.pool(named: claim.pool),
            view.templates.offering(claim.offering, in: claim.pool)?.describes(node, of: kind) ?? false
        else { return false }
        return pool.groupLabels.allSatisfy { node.labels[$0.key] == $0.value }
    }
}
