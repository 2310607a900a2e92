import SchedulingModel

/// The nodes that have registered before the provider has answered their launches.
struct EarlyNodes {
    /// By token: the nodes that have the launch's label, or that the provider's list names for it. Sorted.
    private(set) var named: [String: [NodeName]] = [:]
    /// New nodes without an owner, of the offerings that are being launched. The oldest is first.
    private(set) var alike: [NodeOffering.ID: [NodeState]] = [:]

    /// The API server's clock may be this many seconds behind.
    private static let skewSeconds: Int64 = 5

    /// - Complexity: O(nodes) while the provider has yet to answer a launch.
    init(of launches: NodeLaunches, _ view: PoolView) {
        let open: [Launch] = launches.busy.filter { $0.claim.phase == .launching }
        guard !open.isEmpty else { return }
        let tokens: Set<String> = Set(open.map(\.claim.token))
        let listed: [MachineID?: String] = Dictionary(
            open.flatMap { launch in launch.listedMachines.map { ($0, launch.claim.token) } }, uniquingKeysWith: min)
        // The node of a NodeClaim always has the label.
        let since: [NodeOffering.ID: Int64] = Dictionary(
            open.filter { !$0.usesNodeClaims }.map { ($0.claim.offeringID, $0.claim.sinceMillis / 1000) },
            uniquingKeysWith: min)
        for node in view.cluster.nodes.values where node.machine.flatMap(launches.token) == nil {
            if let token = node.labels[NodePool.launchLabel] ?? listed[node.machine] {
                if tokens.contains(token) { self.named[token, default: []].append(node.name) }
            } else if node.creationSeconds > 0, !node.isConsolidatedByKarpenter,
                since.values.contains(where: { node.creationSeconds >= $0 - Self.skewSeconds }),
                let offering = view.templates.offering(of: node)?.id,
                view.templates.pool(named: offering.pool)?.mayOwn(node) == true,
                node.creationSeconds >= (since[offering] ?? .max) - Self.skewSeconds
            {
                self.alike[offering, default: []].append(node)
            }
        }
        self.named = self.named.mapValues { $0.sorted() }
        for (offering, nodes) in self.alike {
            let missingCount: Int = open.filter { $0.claim.offeringID == offering }
                .reduce(0) { $0 + max(0, $1.claim.count - self.named[$1.claim.token, default: []].count) }
            self.alike[offering] = Array(
                nodes.sorted { ($0.creationSeconds, $0.name) < ($1.creationSeconds, $1.name) }.prefix(missingCount))
        }
    }

    var all: Set<NodeName> { Set(self.named.values.joined()).union(self.alike.values.joined().map(\.name)) }

    /// By token: the nodes that have come, and must not count as missing too. A node without an owner counts for the oldest
    /// launch of its offering, unless other work uses it or a purchase may have counted on it.
    func byLaunch(among nodes: [NodeName: NodeState], _ view: ClusterView) -> [String: [NodeName]] {
        var counted: [String: [NodeName]] = self.named
        for (offering, alike) in self.alike {
            let claims: [LaunchClaim] = view.launches.busy.map(\.claim)
                .filter { $0.phase == .launching && $0.offeringID == offering }
                .sorted { ($0.sinceMillis, $0.token) < ($1.sinceMillis, $1.token) }
            for node in alike where nodes[node.name]?.isClosed == false {
                let isUsedByOthers: Bool = view.workPods(on: node.name).contains { pod in
                    !claims.contains { $0.plans(view.workload(of: pod.state)) }
                }
                guard !isUsedByOthers, let claim = claims.first(where: { counted[$0.token]?.count ?? 0 < $0.count }),
                    node.creationSeconds > claim.sinceMillis / 1000
                else { continue }
                counted[claim.token, default: []].append(node.name)
            }
        }
        return counted
    }
}
