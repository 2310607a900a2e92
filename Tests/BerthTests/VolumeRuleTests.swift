import FoundationEssentials
import Testing

@testable import CommandIO

/// kube-scheduler's rules about pod placement, volumes and node features, on nodes `a` and `b` with pods `p`, `q` and
/// `r`.
@Suite("Volumes, topology spread and node features, compared with kube-scheduler")
struct VolumeRuleTests {
    // MARK: Objects

    private static func node(_ name: String, pods: String = "pods: 10", features: String = "") -> String {
        """
        {apiVersion: v1, kind: Node, metadata: {name: \(name), labels: {host: \(name)}},
         status: {allocatable: {cpu: 4, memory: 8Gi, \(pods)}, declaredFeatures: [\(features)]}}
        """
    }

    /// - Parameter volumes: Names of volume claims, or volumes in YAML flow style.
    private static func pod(_ name: String, on node: String? = nil, _ volumes: String..., rest: String = "") -> String {
        let sources = volumes.map { $0.contains(":") ? $0 : "persistentVolumeClaim: {claimName: \($0)}" }
        let list = sources.enumerated().map { "{name: v\($0.offset), \($0.element)}" }.joined(separator: ", ")
        return """
            {apiVersion: v1, kind: Pod, metadata: {name: \(name), namespace: ml}, spec: {containers: [{name: c\(rest)}],
             volumes: [\(list)]\(node.map { ", nodeName: \($0)" } ?? "")}}
            """
    }

    private static func claim(
        _ name: String, mode: String = "ReadWriteOnce", size: String = "1Gi", class storageClass: String = "made",
        volume: String? = nil
    ) -> String {
        """
        {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: \(name), namespace: ml}, spec: {accessModes: [\(mode)],
         resources: {requests: {storage: \(size)}}, storageClassName: \(storageClass)\(volume.map { ", volumeName: \($0)" } ?? "")}}
        """
    }

    private static func volume(_ name: String, on host: String? = nil, _ source: String) -> String {
        let affinity = host.map {
            ", nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: host, operator: In, values: [\($0)]}]}]}}"
        }
        return """
            {apiVersion: v1, kind: PersistentVolume, metadata: {name: \(name)}, spec: {accessModes: [ReadWriteOnce],
             capacity: {storage: 10Gi}, storageClassName: local, \(source)\(affinity ?? "")}}
            """
    }

    private static let classes = """
        {apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: made}, provisioner: csi.example.com,
         volumeBindingMode: WaitForFirstConsumer}
        ---
        {apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: local},
         provisioner: kubernetes.io/no-provisioner, volumeBindingMode: WaitForFirstConsumer}
        """

    private static func limit(_ node: String, _ count: Int) -> String {
        """
        {apiVersion: storage.k8s.io/v1, kind: CSINode, metadata: {name: \(node)},
         spec: {drivers: [{name: csi.example.com, nodeID: x, allocatable: {count: \(count)}}]}}
        """
    }

    private static func driver(publishesCapacity: Bool) -> String {
        """
        {apiVersion: storage.k8s.io/v1, kind: CSIDriver, metadata: {name: csi.example.com},
         spec: {storageCapacity: \(publishesCapacity)}}
        """
    }

    private static func capacity(
        _ name: String, _ amounts: String, nodes: String = "{matchLabels: {host: a}}"
    ) -> String {
        """
        {apiVersion: storage.k8s.io/v1, kind: CSIStorageCapacity, metadata: {name: \(name), namespace: kube-system},
         nodeTopology: \(nodes), storageClassName: made, \(amounts)}
        """
    }

    // MARK: Rows

    static let places: [RuleRow] = [
        RuleRow(
            name: "no place for pods", objects: [node("a", pods: "pods: 0"), pod("p")], expected: ["p: TooManyPods"]),
        RuleRow(
            name: "a node that does not say how many pods it takes",
            objects: [node("a", pods: "ephemeral-storage: 1"), pod("p")],
            expected: ["p: TooManyPods"]),
        RuleRow(
            name: "a feature that one node declares",
            objects: [
                node("a"), node("b", features: "RestartAllContainersOnContainerExits"),
                pod("p", rest: ", restartPolicyRules: [{action: RestartAllContainers}]"),
            ],
            expected: ["p on b"]),
        RuleRow(
            name: "a feature that no node declares",
            objects: [node("a"), pod("p", rest: ", restartPolicyRules: [{action: RestartAllContainers}]")],
            expected: ["p: MissingNodeFeature"]),
        RuleRow(
            name: "another rule needs no feature",
            objects: [node("a"), pod("p", rest: ", restartPolicyRules: [{action: Restart}]")], expected: ["p on a"]),
    ]

    static let sharing: [RuleRow] = [
        RuleRow(
            name: "a claim for one pod, in use on another node",
            objects: [
                node("a"), node("b"), classes, claim("k", mode: "ReadWriteOncePod"), pod("q", on: "a", "k"),
                pod("p", "k"),
            ],
            expected: ["p: VolumeInUse"]),
        RuleRow(
            name: "two waiting pods want the same claim for one pod",
            objects: [
                node("a"), node("b"), classes, claim("k", mode: "ReadWriteOncePod"), pod("p", "k"), pod("q", "k"),
            ],
            expected: ["p on a", "q: VolumeInUse"]),
        RuleRow(
            name: "the user of a claim for one pod has run to its end",
            objects: [
                node("a"), classes, claim("k", mode: "ReadWriteOncePod"), pod("p", "k"),
                pod("q", on: "a", "k").replacing("spec:", with: "status: {phase: Succeeded}, spec:"),
            ],
            expected: ["p on a"]),
        RuleRow(
            name: "an EBS volume is mounted once on a node",
            objects: [
                node("a"), pod("q", on: "a", "awsElasticBlockStore: {volumeID: v, readOnly: true}"),
                pod("p", "awsElasticBlockStore: {volumeID: v, readOnly: true}"),
            ],
            expected: ["p: VolumeInUse"]),
        RuleRow(
            name: "pods that only read share a GCE disk",
            objects: [
                node("a"), pod("q", on: "a", "gcePersistentDisk: {pdName: d, readOnly: true}"),
                pod("p", "gcePersistentDisk: {pdName: d, readOnly: true}"), pod("r", "gcePersistentDisk: {pdName: d}"),
            ],
            expected: ["p on a", "r: VolumeInUse"]),
        RuleRow(
            name: "an RBD image is the same at one common monitor",
            objects: [
                node("a"), node("b"), pod("q", on: "a", "rbd: {monitors: [m1, m2], image: i}"),
                pod("p", "rbd: {monitors: [m2, m3], pool: rbd, image: i}"),
            ],
            expected: ["p on b"]),
    ]

    static let limits: [RuleRow] = [
        RuleRow(
            name: "the node attaches no further volume",
            objects: [
                node("a"), classes, limit("a", 1), claim("k"), claim("l"), pod("q", on: "a", "k"), pod("p", "l"),
            ],
            expected: ["p: TooManyVolumes"]),
        RuleRow(
            name: "a volume that is attached already counts once",
            objects: [node("a"), classes, limit("a", 1), claim("k"), pod("q", on: "a", "k"), pod("p", "k")],
            expected: ["p on a"]),
        RuleRow(
            name: "the limit of one node says nothing of another",
            objects: [node("a"), node("b"), classes, limit("a", 0), claim("k"), pod("p", "k")], expected: ["p on b"]),
        RuleRow(
            name: "a local disk is not attached",
            objects: [
                node("a"), classes, limit("a", 0), volume("v", on: "a", "local: {path: /x}"),
                claim("k", class: "local", volume: "v"), pod("p", "k"),
            ],
            expected: ["p on a"]),
        RuleRow(
            name: "two volumes and room for one",
            objects: [node("a"), classes, limit("a", 1), claim("k"), claim("l"), pod("p", "k", "l")],
            expected: ["p: TooManyVolumes"]),
    ]

    static let storage: [RuleRow] = [
        RuleRow(
            name: "a volume goes where there is capacity",
            objects: [
                node("a"), node("b"), classes, claim("k", size: "2Gi"), pod("p", "k"), driver(publishesCapacity: true),
                capacity("a", "capacity: 1Gi"), capacity("b", "capacity: 9Gi", nodes: "{matchLabels: {host: b}}"),
            ],
            expected: ["p on b"]),
        RuleRow(
            name: "the largest volume counts, not the sum",
            objects: [
                node("a"), classes, claim("k", size: "2Gi"), pod("p", "k"), driver(publishesCapacity: true),
                capacity("a", "capacity: 9Gi, maximumVolumeSize: 1Gi"),
            ],
            expected: ["p: VolumeUnavailable"]),
        RuleRow(
            name: "capacity without nodes is none",
            objects: [
                node("a"), classes, claim("k"), pod("p", "k"), driver(publishesCapacity: true),
                capacity("a", "capacity: 9Gi", nodes: "null"),
            ],
            expected: ["p: VolumeUnavailable"]),
        RuleRow(
            name: "a driver that does not publish capacity is not asked",
            objects: [
                node("a"), classes, claim("k"), pod("p", "k"), driver(publishesCapacity: false),
                capacity("a", "capacity: 1"),
            ],
            expected: ["p on a"]),
        RuleRow(
            name: "two claims of one pod, and one local disk on each node",
            objects: [
                node("a"), node("b"), classes, volume("v", on: "a", "local: {path: /x}"),
                volume("w", on: "b", "local: {path: /x}"), claim("k", class: "local"), claim("l", class: "local"),
                pod("p", "k", "l"),
            ],
            expected: ["p: VolumeInUse"]),
        RuleRow(
            name: "two pods want one local disk",
            objects: [
                node("a"), classes, volume("v", on: "a", "local: {path: /x}"), claim("k", class: "local"),
                claim("l", class: "local"), pod("p", "k"), pod("q", "l"),
            ],
            expected: ["p on a", "q: VolumeInUse"]),
    ]

    @Test("each pod gets a node that kube-scheduler would allow", arguments: places + sharing + limits + storage)
    func rule(_ row: RuleRow) throws {
        let (plan, warnings) = try row.plan(as: Plan.self)
        let found = plan.placements.map { "\($0.pod) on \($0.node)" } + plan.pending.map { "\($0.pod): \($0.reason)" }
        #expect(found == row.expected, "\(warnings)")
    }

    private struct Plan: Decodable {
        struct Placement: Decodable { var pod: String, node: String }
        struct Pending: Decodable { var pod: String, reason: String }
        var placements: [Placement]
        var pending: [Pending]
    }
}
