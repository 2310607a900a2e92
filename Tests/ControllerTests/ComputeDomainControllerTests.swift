import FakeKubernetesAPI
import KubernetesAPI
import KubernetesClient
import Testing

@testable import Controller

@Suite("ComputeDomains in a running cluster")
struct ComputeDomainControllerTests {
    private static let domains = ResourcePath(
        apiVersion: "resource.nvidia.com/v1beta1", plural: "computedomains", namespace: "default")

    /// Adds the ResourceSlice that the driver publishes for a node, with one channel.
    private static func addChannel(on node: String, to cluster: Cluster) async throws {
        let pool: JSONTree = ["name": .string(node), "generation": 1, "resourceSliceCount": 1]
        let spec: JSONTree = [
            "driver": "compute-domain.nvidia.com", "nodeName": .string(node), "pool": pool,
            "devices": [["name": "channel-0"]],
        ]
        try await cluster.client.create(
            ["metadata": ["name": .string("\(node)-channels")], "spec": spec],
            in: ResourcePath(apiVersion: "resource.k8s.io/v1", plural: "resourceslices"))
    }

    @Test("keep a gang in one clique, also if NVIDIA's driver is installed while the controller runs")
    func oneClique() async throws {
        let cluster = Cluster()
        for (name, clique) in [("n1", "x.1"), ("n2", "x.2")] {
            try await cluster.addNode(name, clique: clique)
            try await Self.addChannel(on: name, to: cluster)
        }
        // The driver has not started on this node yet.
        try await cluster.addNode("n3", clique: "x.2")
        try await cluster.client.create(
            ["metadata": ["name": .string(ComputeDomain.channelClass)], "spec": [:]],
            in: ResourcePath(apiVersion: "resource.k8s.io/v1", plural: "deviceclasses"))
        let controller = cluster.controller()
        try await cluster.withController(controller) {
            try await eventually("it leads") { await controller.isLeader }
            cluster.transport.server.withServer { server in
                server.define(
                    group: "resource.nvidia.com", version: "v1beta1", plural: "computedomains", kind: "ComputeDomain")
            }
            try await cluster.client.create(
                [
                    "apiVersion": "resource.nvidia.com/v1beta1", "kind": "ComputeDomain", "metadata": ["name": "d"],
                    "spec": ["channel": ["resourceClaimTemplate": ["name": "d-channel"]]],
                ], in: Self.domains)
            try await eventually("the controller watches ComputeDomains") {
                cluster.transport.requests.contains { $0.contains("/computedomains") && $0.contains("watch") }
            }
            try await cluster.addGroup("g", minMember: 2)
            for name in ["g-0", "g-1"] {
                try await cluster.addPod(name, group: "g", gated: true) { pod in
                    pod[path: ["spec", "resourceClaims"]] = [
                        ["name": "channel", "resourceClaimTemplateName": "d-channel"]
                    ]
                }
            }
            try await eventually("the gang is told that no clique holds it") {
                let condition = try await cluster.condition("berth.dev/Placed", of: "g-0")
                return condition?["reason"] == "TopologyDomainTooSmall"
            }
            try await Self.addChannel(on: "n3", to: cluster)
            try await eventually("the gang is released to the clique of two nodes") {
                let pins = [try await cluster.pin(of: "g-0"), try await cluster.pin(of: "g-1")]
                return Set(pins) == ["n2", "n3"]
            }
        }
    }
}
