import FoundationEssentials
import Testing

@testable import CommandIO
@testable import Inspection

/// Gangs whose pods claim channels of NVIDIA's ComputeDomains. Nodes have 4 GPUs of a device plugin and one channel
/// each.
@Suite("ComputeDomains")
struct ComputeDomainTests {
    // MARK: Objects

    private static func node(_ name: String, clique: String?) -> String {
        let label = clique.map { ", labels: {nvidia.com/gpu.clique: \($0)}" } ?? ""
        return """
            {apiVersion: v1, kind: Node, metadata: {name: \(name)\(label)},
             status: {allocatable: {cpu: 64, memory: 512Gi, pods: 110, nvidia.com/gpu: 4}}}
            ---
            {apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: \(name)-channels}, spec: {
             driver: compute-domain.nvidia.com, nodeName: \(name), pool: {name: \(name), generation: 1, resourceSliceCount: 1},
             devices: [{name: channel-0, attributes: {type: {string: channel}, id: {int: 0}}},
                       {name: daemon-0, attributes: {type: {string: daemon}, id: {int: 0}}}]}}
            """
    }

    private static let deviceClass = """
        {apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: compute-domain-default-channel.nvidia.com}, spec: {
         selectors: [{cel: {expression: "device.driver == 'compute-domain.nvidia.com' &&
          device.attributes['compute-domain.nvidia.com'].type == 'channel' &&
          device.attributes['compute-domain.nvidia.com'].id == 0"}}]}}
        """

    private static func domain(_ name: String = "d", nodes: Int = 0) -> String {
        """
        {apiVersion: resource.nvidia.com/v1beta1, kind: ComputeDomain, metadata: {name: \(name), namespace: ml},
         spec: {numNodes: \(nodes), channel: {resourceClaimTemplate: {name: \(name)-channel}}}}
        """
    }

    /// The ResourceClaimTemplate that the driver creates.
    private static let template = """
        {apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: d-channel, namespace: ml}, spec: {spec: {devices: {
         requests: [{name: channel, exactly: {deviceClassName: compute-domain-default-channel.nvidia.com}}],
         config: [{requests: [channel], opaque: {driver: compute-domain.nvidia.com, parameters: {
          apiVersion: resource.nvidia.com/v1beta1, kind: ComputeDomainChannelConfig, domainID: 5f0c, allocationMode: Single}}}]}}}}
        """

    /// - Parameter domain: The ComputeDomain whose channels the pods claim; nil for none.
    private static func job(
        _ name: String, pods: Int, gpus: Int = 4, domain: String? = "d", annotations: String = ""
    ) -> String {
        let claims = domain.map { ", resourceClaims: [{name: channel, resourceClaimTemplateName: \($0)-channel}]" }
        return """
            {apiVersion: batch/v1, kind: Job, metadata: {name: \(name), namespace: ml}, spec: {
             parallelism: \(pods), completions: \(pods), completionMode: Indexed,
             template: {metadata: {annotations: {\(annotations)}}, spec: {
              containers: [{name: c, resources: {limits: {nvidia.com/gpu: \(gpus)}}}]\(claims ?? "")}}}}
            """
    }

    private static func deployment(replicas: Int) -> String {
        """
        {apiVersion: apps/v1, kind: Deployment, metadata: {name: j, namespace: ml}, spec: {replicas: \(replicas),
         selector: {matchLabels: {app: j}}, template: {metadata: {labels: {app: j}}, spec: {
          containers: [{name: c, resources: {limits: {nvidia.com/gpu: 4}}}],
          resourceClaims: [{name: channel, resourceClaimTemplateName: d-channel}]}}}}
        """
    }

    /// A pod that fills node `c`.
    private static let tenant = """
        {apiVersion: v1, kind: Pod, metadata: {name: t, namespace: ml}, status: {phase: Running},
         spec: {nodeName: c, containers: [{name: c, resources: {limits: {nvidia.com/gpu: 4}}}]}}
        """

    private static let oneNodePerClique = [node("a", clique: "x.1"), node("b", clique: "x.2")]
    private static let cliqueOfTwo = [node("a", clique: "x.1"), node("b", clique: "x.2"), node("c", clique: "x.2")]

    @Test("each replica preempts for itself")
    func replicasPreempt() {
        let tenants = ["a", "b"].map {
            Self.tenant.replacing("name: t,", with: "name: on-\($0),").replacing("nodeName: c", with: "nodeName: \($0)")
        }
        let replicas = Self.deployment(replicas: 3).replacing("resourceClaims:", with: "priority: 9, resourceClaims:")
        let objects = Self.cliqueOfTwo + tenants + [Self.deviceClass, Self.domain(), replicas]
        let file = Manifest.file(objects.joined(separator: "\n---\n"), name: "cluster.yaml")
        let text = PlanRun(request: PlanRun.Request()).respond(to: [file]).standardOutput
        #expect(text.contains("evicts ml/on-a") && text.contains("evicts ml/on-b"), "\(text)")
    }

    // MARK: Where gangs go

    struct Row: Sendable, CustomTestStringConvertible {
        let name: String
        let objects: [String]
        /// Placed pods with their nodes, then waiting pods with their reasons.
        let expected: [String]

        var testDescription: String { self.name }
    }

    private static let rows = [
        Row(
            name: "a gang lands in one clique, though no template is made yet",
            objects: cliqueOfTwo + [deviceClass, domain(), job("j", pods: 2)], expected: ["j-0 on b", "j-1 on c"]),
        Row(
            name: "the same with the driver's template alone",
            objects: cliqueOfTwo + [deviceClass, template, job("j", pods: 2)], expected: ["j-0 on b", "j-1 on c"]),
        Row(
            name: "a gang that is larger than every clique spans cliques",
            objects: oneNodePerClique + [deviceClass, domain(), job("j", pods: 2)], expected: ["j-0 on a", "j-1 on b"]),
        Row(
            name: "the replicas of a Deployment share a clique",
            objects: cliqueOfTwo + [deviceClass, domain(), deployment(replicas: 2)], expected: ["j-0 on b", "j-1 on c"]),
        Row(
            name: "replicas wait neither for a clique nor for each other",
            objects: cliqueOfTwo + [deviceClass, domain(), tenant, deployment(replicas: 2)],
            expected: ["j-0 on a", "j-1 on b"]),
        Row(
            name: "a gang waits for a clique that is large enough",
            objects: cliqueOfTwo + [deviceClass, domain(), tenant, job("j", pods: 2)],
            expected: ["j-0: TopologyDomainTooSmall", "j-1: TopologyDomainTooSmall"]),
        Row(
            name: "a gang that says itself how near it wants to be",
            objects: cliqueOfTwo + [
                deviceClass, domain(), tenant, job("j", pods: 2, annotations: "berth.dev/topology-preferred: nvlink"),
            ], expected: ["j-0 on a", "j-1 on b"]),
        Row(
            name: "without any clique in the cluster the driver runs as well",
            objects: [node("a", clique: nil), node("b", clique: nil), deviceClass, domain(), job("j", pods: 2)],
            expected: ["j-0 on a", "j-1 on b"]),
        Row(
            name: "a node has one channel, so two small pods take two nodes",
            objects: cliqueOfTwo + [deviceClass, domain(), job("j", pods: 2, gpus: 1)],
            expected: ["j-0 on b", "j-1 on c"]),
        Row(
            name: "members without a channel may be elsewhere",
            objects: cliqueOfTwo + [
                deviceClass, domain(),
                job("j", pods: 2, annotations: "berth.dev/pod-group: g"),
                job("k", pods: 1, domain: nil, annotations: "berth.dev/pod-group: g"),
            ], expected: ["j-0 on b", "j-1 on c", "k-0 on a"]),
    ]

    @Test("keep a gang in one clique", arguments: rows)
    func clique(_ row: Row) throws {
        let response = Self.plan(row.objects)
        let plan = try JSONDecoder().decode(Plan.self, from: Data(response.standardOutput.utf8))
        let found = plan.placements.map { "\($0.pod) on \($0.node)" } + plan.pending.map { "\($0.pod): \($0.reason)" }
        #expect(found.sorted() == row.expected, "\(response.standardError)")
    }

    @Test("the fix for a gang that waits for a clique names no constraint that its manifest lacks")
    func fix() {
        func text(_ annotations: String) -> String {
            let job = Self.job("j", pods: 2, annotations: annotations)
            return Self.plan(Self.cliqueOfTwo + [Self.deviceClass, Self.domain(), Self.tenant, job]).standardOutput
        }
        #expect(text("").contains("annotate its pods with berth.dev/topology-preferred: nvlink"))
        #expect(!text("").contains("required topology"))
        #expect(text("berth.dev/topology-required: nvlink").contains("remove the required topology"))
    }

    @Test("nodes are bought from an empty pool for a gang that claims channels")
    func purchase() throws {
        let objects = [Self.node("a", clique: "x.1"), Self.deviceClass, Self.domain(), Self.job("j", pods: 2)]
        let pools =
            "pools: [{name: p, instanceTypes: [p5.48xlarge], zones: [z], capacityTypes: [on-demand], launchShares: nvlink}]"
        let response = PlanRun(request: Manifest.json).respond(
            to: [Manifest.file(objects.joined(separator: "\n---\n"))],
            configuration: Manifest.file(pools, name: "berth.yaml"))
        let bought = try JSONDecoder().decode(BoughtNodes.self, from: Data(response.standardOutput.utf8))
        #expect(bought.lines == ["2 p5.48xlarge"])
    }

    // MARK: Sizes

    @Test(
        "are named if their size differs from that of their gangs",
        arguments: [(0, nil), (2, "expected 0 or 3"), (3, nil), (4, "expected 0 or 3")] as [(Int, String?)])
    func size(nodes: Int, complaint: String?) {
        let cluster = ["a", "b", "c"].map { Self.node($0, clique: "x.1") } + [Self.deviceClass]
        let text = Self.plan(cluster + [Self.domain(nodes: nodes), Self.job("j", pods: 3)]).standardError
        #expect(text.contains("ComputeDomain") == (complaint != nil), "\(text)")
        if let complaint { #expect(text.contains("spec.numNodes: found \(nodes), \(complaint)"), "\(text)") }
        // The size of a domain is that of both its gangs together.
        let both = [Self.domain(nodes: 3), Self.job("j", pods: 2), Self.job("k", pods: 1)]
        #expect(!Self.plan(cluster + both).standardError.contains("ComputeDomain"))
    }

    private static func plan(_ objects: [String]) -> CommandResponse {
        let file = Manifest.file(objects.joined(separator: "\n---\n"), name: "cluster.yaml")
        return PlanRun(request: Manifest.json).respond(to: [file])
    }

    private struct Plan: Decodable {
        struct Placement: Decodable { var pod: String, node: String }
        struct Pending: Decodable { var pod: String, reason: String }
        var placements: [Placement]
        var pending: [Pending]
    }
}
