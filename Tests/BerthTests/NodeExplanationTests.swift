import Testing

@testable import CommandIO
@testable import Inspection

@Suite("What berth explain says about nodes and their gangs")
struct NodeExplanationTests {
    /// 2026-01-03T00:00:00Z.
    private static let now: Int64 = 1_767_398_400

    private static func node(_ name: String) -> String {
        "apiVersion: v1\nkind: Node\nmetadata: {name: \(name)}\nstatus: {allocatable: {pods: 110, nvidia.com/gpu: 8}}"
    }

    private static func pod(
        _ name: String, on node: String? = nil, gangOf size: Int? = nil, status: String = ""
    ) -> String {
        let annotations = size.map { "berth.dev/pod-group: g, berth.dev/min-member: '\($0)'" } ?? ""
        return """
            apiVersion: v1
            kind: Pod
            metadata: {name: \(name), namespace: ml, creationTimestamp: '2026-01-01T00:00:00Z', annotations: {\(annotations)}}
            spec: {\(node.map { "nodeName: \($0)" } ?? "schedulerName: berth"), containers: [{name: c, image: x, resources: {limits: {nvidia.com/gpu: 8}}}]}
            status: {\(status)}
            """
    }

    private static func explain(_ subject: String, _ objects: [String]) -> String {
        var request = PlanRun.Request(atSeconds: Self.now)
        request.explain = subject
        let file = InputFile(name: "cluster.yaml", bytes: Array(objects.joined(separator: "\n---\n").utf8))
        let response = PlanRun(request: request).respond(to: [file])
        return response.standardOutput + response.standardError
    }

    @Test("a node's explanation says for whom it is reserved")
    func reservation() {
        let text = Self.explain("node/a", [Self.node("a"), Self.pod("runs", on: "a"), Self.pod("waits")])
        #expect(
            text.contains("Reserved\n  FOR           CAUSE     WAITS HERE FOR\n  pod ml/waits  LongWait  ml/runs"),
            "\(text)")
    }

    @Test(
        "a gang whose lost member is gone is known from the condition of another member",
        arguments: ["is on node a, which is unreachable", "was lost on node a; also", "was lost on node a. Fix: x"])
    func lostMember(cause: String) {
        let condition =
            "conditions: [{type: berth.dev/GangHealthy, status: 'False', reason: GangStalled, "
            + "message: 'gang ml/g has 1 working member and needs 2: pod node \(cause)'}]"
        let text = Self.explain("ml/g", [Self.node("b"), Self.pod("g-1", on: "b", gangOf: 2, status: condition)])
        #expect(text.contains("needs 2: pod node was lost on node a, which is gone"), "\(text)")
    }

    @Test("a gang's reason begins with the broken node if a repair would let it start")
    func brokenNode() {
        let broken = Self.node("a").replacing(
            "status: {", with: "status: {conditions: [{type: XIDErrors, status: 'True'}], ")
        let members = ["g-0", "g-1"].map { (name: String) in Self.pod(name, gangOf: 2) }
        let text = Self.explain("ml/g", [broken, Self.node("b")] + members)
        #expect(text.contains("node a reports XIDErrors=True; on the other nodes: insufficient"), "\(text)")
    }

    @Test("a pod's reason names the empty node that is a gang's spare")
    func spare() {
        let members = ["a", "b"].map { (node: String) in
            Self.pod("g-\(node)", on: node, gangOf: 2).replacing(
                "annotations: {", with: "annotations: {berth.dev/spare-nodes: '1', ")
        }
        let text = Self.explain("ml/x", ["a", "b", "c"].map(Self.node) + members + [Self.pod("x")])
        #expect(text.contains("node c has a spare of gang ml/g"), "\(text)")
    }

    @Test("a large gang's reason names the node on probation that it waits for")
    func probation() {
        let faults = """
            apiVersion: v1
            kind: ConfigMap
            metadata: {name: berth-controller-faults, labels: {berth.dev/fault-memory: "true"}}
            data: {faults: n0 XIDErrors 2026-01-02T20:00:00Z 2026-01-02T23:00:00Z}
            """
        let members = (0..<5).map { Self.pod("g-\($0)", gangOf: 5) }
        let objects = (0..<6).map { Self.node("n\($0)") } + members + [Self.pod("job", on: "n5"), faults]
        let text = Self.explain("ml/g", objects)
        #expect(text.contains("node n0 is on probation until 2026-01-03T03:00:00Z"), "\(text)")
    }
}
