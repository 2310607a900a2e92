package import BerthSettings
import KubernetesAPI
package import KubernetesClient
import SchedulingModel

/// Copies Karpenter's condition `Drifted` to a label on nodes: on Berth's own, and on those of a gang once Karpenter replaces one.
package struct DriftLabels: Sendable {
    private let client: KubernetesClient
    private var drifted: Set<String> = []
    /// Those whose pool may still get further marks. A gang would otherwise move twice.
    private var early: Set<String> = []

    /// Karpenter compares each claim with its node class once in this time.
    private static let checkSeconds: Int64 = 300
    /// Labels with other values are a user's, and stay.
    private static let value: String = "karpenter"
    /// The reasons that say only that a claim does not match its NodePool.
    private static let mismatches: Set<String> = ["NodePoolDrifted", "RequirementsDrifted", "InstanceTypeNotFound"]

    /// Reads the claims of these pools. Nil if no pool buys through NodeClaims.
    ///
    /// - Parameter areDiscovered: False for written pools. Their new nodes would match their NodePools no better.
    package init?(
        of pools: [PoolSettings], areDiscovered: Bool, client: KubernetesClient, atSeconds now: Int64
    ) async throws(NodePoolError) {
        self.client = client
        guard pools.contains(where: { if case .nodeClaims? = $0.provider { true } else { false } }) else { return nil }
        for pool in pools {
            guard case .nodeClaims(let setting)? = pool.provider, setting.nodePool != nil else { continue }
            let claims: [MachineClaim] = try await KarpenterObjects(client: client).claims(LaunchLabels.pool, pool.name)
                .filter { $0.drift != nil }
            let outdated: [MachineClaim] = claims.filter { !Self.mismatches.contains($0.drift?.reason ?? "") }
            self.drifted.formUnion((areDiscovered ? claims : outdated).compactMap(\.nodeName))
            if outdated.contains(where: { $0.drift?.sinceSeconds ?? 0 > now - Self.checkSeconds }) {
                self.early.formUnion(outdated.compactMap(\.nodeName))
            }
        }
    }

    package func write() async throws(KubernetesError) {
        let nodes: [ManifestObject] = try await Self.labeledNodes(self.client)
        for name in self.drifted.subtracting(self.early).subtracting(nodes.map(\.key.name)).sorted() {
            try await Self.label(name, .string(Self.value), self.client)
        }
        let outdated: [ManifestObject] = nodes.filter {
            !self.drifted.contains($0.key.name)
                && $0.value["metadata"]?["labels"]?[NodeState.driftLabel]?.string == Self.value
        }
        let karpenters: Set<String> = Set(
            outdated.filter { $0.value["metadata"]?["labels"]?[LaunchLabels.pool] == nil }.map(\.key.name))
        let staying: Set<String> = karpenters.isEmpty ? [] : try await Self.drifted(among: karpenters, self.client)
        for node in outdated where !staying.contains(node.key.name) {
            try await Self.label(node.key.name, .null, self.client)
        }
    }

    /// Labels the drifted nodes among `nodes`, if `first` is one of them.
    package static func write(
        on nodes: Set<String>, following first: String, _ client: KubernetesClient
    ) async throws(KubernetesError) {
        let drifted: Set<String> = try await Self.drifted(among: nodes, client)
        guard drifted.contains(first), drifted.count > 1 else { return }
        let labeled: [String] = try await Self.labeledNodes(client).map(\.key.name)
        for node in drifted.subtracting(labeled).sorted() { try await Self.label(node, .string(Self.value), client) }
    }

    private static func labeledNodes(_ client: KubernetesClient) async throws(KubernetesError) -> [ManifestObject] {
        try await client.list(
            ResourcePath(apiVersion: "v1", plural: "nodes"), ListSelection(labelSelector: NodeState.driftLabel)
        ).objects
    }

    private static func drifted(
        among nodes: Set<String>, _ client: KubernetesClient
    ) async throws(KubernetesError) -> Set<String> {
        let claims: [MachineClaim] = try await client.list(KarpenterObjects.claims).objects.compactMap {
            MachineClaim($0.value)
        }
        return nodes.intersection(claims.filter { $0.drift != nil }.compactMap(\.nodeName))
    }

    private static func label(
        _ node: String, _ value: JSONTree, _ client: KubernetesClient
    ) async throws(KubernetesError) {
        do throws(KubernetesError) {
            try await client.patch(
                .node(node), .merge, ["metadata": ["labels": .object([.init(NodeState.driftLabel, value)])]])
        } catch {
            if error.status?.code != 404 { throw error }
        }
    }
}
