import ClusterImport
import FakeKubernetesAPI
import KubernetesAPI
import KubernetesClient
import Synchronization
import Testing

@Suite("The controller buys from Karpenter")
struct NodeClaimControllerTests {
    private func world() async throws -> AutoscaledWorld {
        let karpenter = Mutex(SimulatedKarpenter(bootSeconds: 0))
        return try await AutoscaledWorld(
            components: ["node-claims"], serving: { $0.serveKarpenter() },
            pool: {
                $0.provider = .nodeClaims(
                    .init(nodeClass: .init(group: "karpenter.k8s.aws", kind: "EC2NodeClass", name: "gpus")))
            }, goOn: { server in karpenter.withLock { $0.step(&server) } })
    }

    private func addNodeClass(capacity: String, to world: AutoscaledWorld) async throws {
        let annotations = JSONTree.object([
            .init(SimulatedKarpenter.capacityAnnotation, .string(capacity)),
            .init(SimulatedKarpenter.allocatableAnnotation, "cpu=96,memory=1000Gi,pods=110,nvidia.com/gpu=8"),
        ])
        try await world.client.create(
            [
                "apiVersion": "karpenter.k8s.aws/v1", "kind": "EC2NodeClass",
                "metadata": ["name": "gpus", "annotations": annotations],
            ], in: ResourcePath(apiVersion: "karpenter.k8s.aws/v1", plural: "ec2nodeclasses"))
    }

    @Test("the pods' conditions have Karpenter's answer to the wide claim")
    func answer() async throws {
        let world = try await self.world()
        try await self.addNodeClass(capacity: "z-1=0,z-2=0", to: world)
        try await world.run {
            try await world.client.addPodGroup("pair", minMember: 2)
            for pod in ["a", "b"] { try await world.client.addGatedMember(pod) }
            try await eventually("the condition names both zones") {
                let text: String = JSONTree(try await world.client.get(.pod("default", "a")).root).text
                return text.contains("The last launch failed: InsufficientCapacityError") && text.contains("z-1 or z-2")
            }
        }
    }

    @Test("if both zones are short, the gang keeps the last one's machine and is told so")
    func shortZones() async throws {
        let world = try await self.world()
        try await self.addNodeClass(capacity: "z-1=1,z-2=1", to: world)
        try await world.run {
            try await world.client.addPodGroup("pair", minMember: 2)
            for pod in ["a", "b"] { try await world.client.addGatedMember(pod) }
            try await eventually("the condition says what the cloud had") {
                let text: String = JSONTree(try await world.client.get(.pod("default", "a")).root).text
                return text.contains("in z-2, so Berth keeps that and lets the gang span zones")
                    && text.contains("before that: the cloud had 1 of 2")
            }
        }
    }

    @Test(
        "a gang gets all its nodes in the zone with capacity, none stays in the other one, and they are removed afterwards",
        arguments: [0, 1]
    )
    func story(firstZoneCount: Int) async throws {
        let world = try await self.world()
        try await self.addNodeClass(capacity: "z-1=\(firstZoneCount),z-2=4", to: world)
        let claims = ResourcePath(apiVersion: "karpenter.sh/v1", plural: "nodeclaims")
        try await world.run {
            try await world.client.addPodGroup("pair", minMember: 2)
            for pod in ["a", "b"] { try await world.client.addGatedMember(pod) }
            try await eventually("both pods are pinned in the second zone") {
                try await world.zones() == ["z-2", "z-2"]
            }
            try await eventually("the first zone has no claim left") { try await world.count(claims) == 2 }
            for pod in ["a", "b"] { try await world.client.delete(.pod("default", pod)) }
            try await world.waitUntilGivenBack(claims)
        }
        #expect(world.bearer.forbidden.isEmpty)
    }
}
