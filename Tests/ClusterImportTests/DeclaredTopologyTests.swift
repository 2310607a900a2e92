import KubernetesAPI
import SchedulingModel
import Testing

@testable import ClusterImport

/// Topology that is declared by objects of the cluster, not only by labels.
@Suite("Topology objects and HyperNodes")
struct DeclaredTopologyTests {
    private static func cluster(_ manifests: String, nodes: [String: String]) -> ClusterSnapshot {
        let text = nodes.sorted { $0.key < $1.key }.map { ManifestImport.node($0.key, labels: $0.value) }
        let objects = ManifestReader.read(([manifests] + text).joined(separator: "\n---\n"), file: "world.yaml")
        #expect(objects.findings.map(\.description) == [])
        let cluster = ClusterImporter().importCluster(objects.objects)
        #expect(cluster.findings.map(\.description) == [])
        return cluster.snapshot
    }

    private static func topology(_ group: String, _ levels: String...) -> String {
        """
        apiVersion: \(group)/v1alpha1
        kind: Topology
        metadata: {name: default}
        spec: {levels: [\(levels.map { "{nodeLabel: \($0)}" }.joined(separator: ", "))]}
        """
    }

    @Test("a Topology defines the levels, without the host", arguments: ["kueue.x-k8s.io", "kai.scheduler"])
    func levels(_ group: String) {
        let snapshot = Self.cluster(
            Self.topology(group, "example.com/block", "example.com/rack", "kubernetes.io/hostname"),
            nodes: [
                "a": "example.com/block: b1, example.com/rack: r1", "b": "example.com/block: b2, example.com/rack: r1",
            ])
        #expect(snapshot.topology.levels.map(\.name) == ["block", "rack"])
        #expect(snapshot.nodes.map(\.topologyPath) == [["b1", "r1"], ["b2", "r1"]])
    }

    @Test("the zone is added above levels that do not contain it")
    func zone() {
        let labels = "topology.kubernetes.io/zone: z, example.com/rack: r1"
        let snapshot = Self.cluster(Self.topology("kueue.x-k8s.io", "example.com/rack"), nodes: ["a": labels])
        #expect(snapshot.topology.levels.map(\.name) == ["zone", "rack"])
    }

    @Test("a Topology with the labels of a known fabric keeps all levels of that fabric")
    func knownFabric() {
        let prefix = "topology.k8s.aws/network-node-layer"
        let snapshot = Self.cluster(
            Self.topology("kueue.x-k8s.io", "\(prefix)-2", "kubernetes.io/hostname"),
            nodes: ["a": "\(prefix)-1: n1, \(prefix)-2: n2, \(prefix)-3: n3"])
        #expect(snapshot.topology.levels.map(\.name) == ["layer-1", "layer-2", "layer-3"])
    }

    private static func hyperNode(_ name: String, tier: Int, _ members: String, tierName: String? = nil) -> String {
        """
        apiVersion: topology.volcano.sh/v1alpha1
        kind: HyperNode
        metadata: {name: \(name)}
        spec: {tier: \(tier)\(tierName.map { ", tierName: \($0)" } ?? ""), members: [\(members)]}

        """
    }

    @Test("HyperNodes select nodes by name, by expression and by label, and other HyperNodes")
    func hyperNodes() {
        let manifests = [
            Self.hyperNode("s0", tier: 1, "{type: Node, selector: {exactMatch: {name: a}}}"),
            Self.hyperNode("s1", tier: 1, "{type: Node, selector: {regexMatch: {pattern: '^b[0-9]'}}}"),
            Self.hyperNode("s2", tier: 1, "{type: Node, selector: {labelMatch: {matchLabels: {pod: p2}}}}"),
            Self.hyperNode(
                "spine", tier: 2,
                ["s0", "s1"].map { "{type: HyperNode, selector: {exactMatch: {name: \($0)}}}" }
                    .joined(separator: ", "), tierName: "spines"),
        ]
        let snapshot = Self.cluster(
            manifests.joined(separator: "---\n"), nodes: ["a": "", "b1": "", "b2": "", "c": "pod: p2", "d": ""])
        #expect(snapshot.topology.levels.map(\.name) == ["spines", "tier-1"])
        #expect(
            snapshot.nodes.map(\.topologyPath) == [
                ["spine", "s0"], ["spine", "s1"], ["spine", "s1"], ["s2", "s2"], [nil, nil],
            ])
    }

    @Test(
        "a HyperNode's expression has the syntax of Go, and an invalid one selects nothing",
        arguments: [
            (#"^gpu-\d+$"#, true), (#"^\p{L}+\x2d\pN{2}$"#, true), (#"^\Qgpu-\E1"#, true), ("(?i)GPU", true),
            (#"\Qgpu.\E"#, false), (#"^\PL"#, false), ("gpu(?=-)", false), ("gpu(", false),
        ])
    func hyperNodeExpression(pattern: String, isSelected: Bool) {
        let manifest = Self.hyperNode("s", tier: 1, "{type: Node, selector: {regexMatch: {pattern: '\(pattern)'}}}")
        let snapshot = Self.cluster(manifest, nodes: ["gpu-12": ""])
        #expect(snapshot.nodes.map { $0.topologyPath.contains("s") } == [isSelected])
    }

    @Test("a fabric's labels remain the levels despite HyperNodes, and Volcano's tiers still refer to HyperNodes")
    func hyperNodesBesideLabels() {
        let pod = """
            apiVersion: v1
            kind: Pod
            metadata: {name: p, namespace: ml, annotations: {scheduling.k8s.io/group-name: g}}
            spec: {containers: [{name: main}]}
            """
        let group = """
            apiVersion: scheduling.volcano.sh/v1beta1
            kind: PodGroup
            metadata: {name: g, namespace: ml}
            spec: {minMember: 2, networkTopology: {mode: hard, highestTierAllowed: 5}}
            """
        let snapshot = Self.cluster(
            [
                Self.hyperNode("s0", tier: 3, "{type: Node, selector: {exactMatch: {name: a}}}"),
                Self.hyperNode("s1", tier: 7, "{type: HyperNode, selector: {exactMatch: {name: s0}}}"), group, pod,
            ].joined(separator: "\n---\n"), nodes: ["a": "rack: r1"])
        #expect(snapshot.topology.levels.map(\.name) == ["rack"])
        let constraints = snapshot.groups.flatMap(\.topology)
        #expect(constraints.map(\.axis) == [.label(HyperNodeTree.label(of: 3))])
        #expect(snapshot.nodes[0].isLabeled(for: .label(HyperNodeTree.label(of: 3))))
    }
}
