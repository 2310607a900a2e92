import CapacityPlanner
import SchedulingModel

/// Buys the spares that running gangs lack. A new node is empty, so the next analysis chooses it as a spare.
struct SparePurchases {
    /// By offering: the missing spares, less the bought nodes that have no other use. Those are on their way, or have
    /// turned out to be no spare. Another node would then be none either.
    private var shortfalls: [NodeOffering.ID: Int]

    init(_ spares: Spares, _ outlook: Outlook, _ view: ClusterView) {
        self.shortfalls = spares.missingCounts
        guard !self.shortfalls.isEmpty else { return }
        let future = outlook.future
        let used = outlook.usedNodes.union(spares.nodes)
            .union(future.snapshot.pods.filter { !$0.isDaemonOrStaticPod }.compactMap(\.node))
        for node in future.snapshot.nodes where !used.contains(node.name) {
            guard let claim = future.tokens[node.name].flatMap({ view.launches[$0]?.claim }) ?? view.claim(of: node)
            else { continue }
            self.shortfalls[NodeOffering.ID(pool: claim.pool, key: claim.offering)]? -= 1
        }
    }

    /// Whether the launch is wanted for spares, even if no pod waits for it.
    func needs(_ claim: LaunchClaim) -> Bool {
        self.shortfalls[NodeOffering.ID(pool: claim.pool, key: claim.offering)].map { $0 >= 0 } ?? false
    }

    /// Sorted by pool and offering. None is 0.
    var missing: [(offering: NodeOffering.ID, count: Int)] {
        self.shortfalls.filter { $0.value > 0 }.map { (offering: $0.key, count: $0.value) }
            .sorted { ($0.offering.pool, $0.offering.key) < ($1.offering.pool, $1.offering.key) }
    }
}
