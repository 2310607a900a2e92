package import BerthSettings
import KubernetesAPI
package import KubernetesClient
import SchedulingModel

/// Copies Karpenter's condition `Drifted` from Berth's NodeClaims to a label on their nodes.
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

    /// Reads the claims of these pools. Nil if no claim can drift, because no pool names a NodePool.
    ///
    /// - Parameter areDiscovered: False for written pools. Their new nodes would match their NodePools no better.
    package init?(
        of pools: [PoolSettings], areDiscovered: Bool, client: KubernetesClient, atSeconds now: Int64
    ) async throws(NodePoolError) {
        self.client = client
        let pools: [PoolSettings] = pools.filter {
            if case .nodeClaims(let setting)? = $0.provider { setting.nodePool != nil } else { false }
        }
        guard !pools.isEmpty else { return nil }
        for pool in pools {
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
        let nodes: [ManifestObject] = try await self.client.list(
            ResourcePath(apiVersion: "v1", plural: "nodes"), ListSelection(labelSelector: NodeState.driftLabel)
        ).objects
        for name in self.drifted.subtracting(self.early).subtracting(nodes.map(\.key.name)).sorted() {
            try await self.label(name, .string(Self.value))
        }
        for node in nodes where !self.drifted.contains(node.key.name) {
            guard node.value["metadata"]?["labels"]?[NodeState.driftLabel]?.string == Self.value else { continue }
            try await self.label(node.key.name, .null)
        }
    }

    private func label(_ node: String, _ value: JSONTree) async throws(KubernetesError) {
        do throws(KubernetesError) {
            try await self.client.patch(
                .node(node), .merge, ["metadata": ["labels": .object([.init(NodeState.driftLabel, value)])]])
        } catch {
            if error.status?.code != 404 { throw error }
        }
    }
}
