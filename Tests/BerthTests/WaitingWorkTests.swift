import Testing

@testable import CommandIO
@testable import Inspection

@Suite("What waiting work is told")
struct WaitingWorkTests {
    /// 2026-01-03T00:00:00Z.
    private static let now: Int64 = 1_767_398_400
    private static let submitted = "creationTimestamp: '2026-01-02T23:30:00Z', uid: u"

    /// `first` and `second` wait for the node that `runs` holds. Another node is broken.
    private static let busy = [
        SmallPlan.machine("nvidia.com/gpu: 8"),
        SmallPlan.machine("nvidia.com/gpu: 2", name: "b", status: "conditions: [{type: XIDErrors, status: 'True'}]"),
        """
        {apiVersion: v1, kind: Pod, metadata: {name: runs}, status: {phase: Running, startTime: '2026-01-02T23:00:00Z'},
          spec: {nodeName: a, activeDeadlineSeconds: 7200, \(SmallPlan.containers(gpus: 8))}}
        """,
        SmallPlan.consumer("first", "nvidia.com/gpu: 8", metadata: "creationTimestamp: '2026-01-02T23:00:00Z', uid: f"),
        SmallPlan.consumer("second", "nvidia.com/gpu: 8", metadata: Self.submitted),
    ]

    private static func text(_ objects: [String], explain: String? = nil, output: PlanFormat = .table) -> String {
        PlanRun(request: .init(output: output, explain: explain, atSeconds: Self.now))
            .respond(to: [Manifest.file(objects.joined(separator: "\n---\n"), name: "input.yaml")]).standardOutput
    }

    private static func gang(of count: Int, _ limits: String, annotations: String = "") -> [String] {
        let marks = "annotations: {berth.dev/pod-group: g, berth.dev/min-member: '\(count)', \(annotations)}"
        return (0..<count).map { SmallPlan.consumer("g-\($0)", limits, metadata: "\(marks), \(Self.submitted)\($0)") }
    }

    @Test("an explanation leads with position, wait, start and who is ahead, and asks for no nodes")
    func explanation() throws {
        let text = Self.text(Self.busy, explain: "second")
        let lead = """
            Pod default/second waits for its turn
              position  2
              waited    30m
              start     in about
            """
        #expect(text.contains(lead) && text.contains("\n  ahead     default/first\n"), "\(text)")
        #expect(!text.contains("empty node") && !text.contains("XID") && !text.contains("No small change"), "\(text)")
    }

    @Test("a plan says first that work waits for its turn, and keeps the fix in JSON")
    func plan() {
        let text = Self.text(Self.busy)
        #expect(text.contains("(2 pods)  wait for their turn; the first: position 1; starts in about"), "\(text)")
        #expect(!text.contains("empty node") && text.contains("(best node a)\n"), "\(text)")
        let json = Self.text(Self.busy, output: .json)
        #expect(json.contains(#""reason":"InsufficientGPUs""#) && json.contains(#""kind":"AddNodes""#))
    }

    @Test("a gang that is larger than the cluster is told how many members fit, and to add nodes")
    func tooLarge() {
        let nodes = (1...4).map { SmallPlan.machine("nvidia.com/gpu: 8", name: "n\($0)") }
        for explain in [nil, "g"] {
            let text = Self.text(nodes + Self.gang(of: 6, "nvidia.com/gpu: 8"), explain: explain)
            #expect(text.contains("insufficient nvidia.com/gpu: 4 of 6 members fit"), "\(text)")
            #expect(text.contains("add 2 empty nodes") && !text.contains("its turn"), "\(text)")
            #expect(!text.contains("free 0") && !text.contains("best node") && !text.contains("first check"), "\(text)")
        }
    }

    @Test("a gang that lacks cpu in each rack is not told what was free after some members were tried")
    func rack() {
        let nodes = (1...2).map {
            SmallPlan.machine("nvidia.com/gpu: 8", name: "n\($0)", metadata: "labels: {rack: r\($0)}")
        }
        let gang = Self.gang(of: 2, "nvidia.com/gpu: 1, cpu: 40", annotations: "berth.dev/topology-required: rack")
        let text = Self.text(nodes + gang, explain: "g")
        #expect(text.contains("fits 1 of 2 members; the next lacks cpu") && !text.contains("free 24"), "\(text)")
    }

    @Test("a node that lacks GPUs and cpu is counted under GPUs")
    func counted() {
        let objects = [
            SmallPlan.machine("nvidia.com/gpu: 8"),
            SmallPlan.consumer("runs", "nvidia.com/gpu: 8, cpu: 40", spec: "nodeName: a"),
            SmallPlan.consumer("new", "nvidia.com/gpu: 8, cpu: 40"),
        ]
        #expect(Self.text(objects, output: .json).contains(#""nodesByReason":{"InsufficientGPUs":1}"#))
    }

    @Test("a plan for a node group that Berth cannot buy from does not say that nodes are bought")
    func foundGroup() {
        let labels = """
            labels: {eks.amazonaws.com/nodegroup: gpu, node.kubernetes.io/instance-type: p4d.24xlarge,
              topology.kubernetes.io/zone: us-east-1a}
            """
        let text = Self.text([
            SmallPlan.machine("nvidia.com/gpu: 8", metadata: labels),
            SmallPlan.consumer("runs", "nvidia.com/gpu: 8", spec: "nodeName: a"),
            SmallPlan.consumer("new", "nvidia.com/gpu: 8"),
        ])
        #expect(text.contains("the new nodes in this plan are from EKS node group gpu"), "\(text)")
        #expect(text.contains("add them yourself") && !text.contains("are bought from"), "\(text)")
    }
}
