import Testing

@testable import CommandIO
@testable import Inspection

@Suite("A stated wait for the preferred domain")
struct TopologyWaitTests {
    private static let preference = "berth.dev/topology-preferred: example.com/rack"

    /// Plans on two nodes in different racks, an hour after 2026-01-01T00:00:00Z.
    private static func plan(_ objects: [String]) -> (isPlaced: Bool, text: String) {
        let nodes = ["a", "b"].map { name in
            """
            apiVersion: v1
            kind: Node
            metadata: {name: \(name), labels: {example.com/rack: \(name)}}
            status: {allocatable: {pods: 110, nvidia.com/gpu: 8}}
            """
        }
        let file = InputFile(name: "cluster.yaml", bytes: Array((nodes + objects).joined(separator: "\n---\n").utf8))
        let response = PlanRun(request: PlanRun.Request(atSeconds: 1_767_229_200)).respond(to: [file])
        let words = (response.standardOutput + response.standardError).split(whereSeparator: \.isWhitespace)
        return (response.status == .success, words.joined(separator: " "))
    }

    private static func gang(_ annotations: String, labels: String = "", firstNode: String? = nil) -> [String] {
        [firstNode, nil].enumerated().map { rank, node in
            """
            apiVersion: v1
            kind: Pod
            metadata:
              name: g-\(rank)
              creationTimestamp: '2026-01-01T00:00:00Z'
              labels: {\(labels)}
              annotations: {berth.dev/pod-group: g, berth.dev/min-member: '2', \(annotations)}
            spec:
              \(node.map { "nodeName: \($0)" } ?? "schedulerName: berth")
              containers: [{name: c, image: x, resources: {limits: {nvidia.com/gpu: 8}}}]
            """
        }
    }

    @Test("keeps the gang pending, and the plan says until when", arguments: ["90m", "1.5h", "' 1H 30M '"])
    func waits(wait: String) {
        let (isPlaced, text) = Self.plan(Self.gang("\(Self.preference), berth.dev/topology-wait: \(wait)"))
        #expect(!isPlaced && text.contains("wait until 2026-01-01T01:30:00Z"), "\(text)")
    }

    @Test(
        "may be a share of the stated run time, of at most a day",
        arguments: [("20h", "2026-01-01T02:00:00Z"), ("30d", "2026-01-02T00:00:00Z")])
    func percentage(runTime: String, end: String) {
        let (isPlaced, text) = Self.plan(
            Self.gang("\(Self.preference), berth.dev/topology-wait: 10%, berth.dev/run-time: \(runTime)"))
        #expect(!isPlaced && text.contains("wait until \(end)"), "\(text)")
    }

    @Test(
        "may stand on a workload whose pods do not exist yet, and takes at most half of the time until its deadline",
        arguments: [(86_400, "01:05:00"), (3840, "01:02:00")])
    func workload(deadline: Int, end: String) {
        let job = """
            apiVersion: batch/v1
            kind: Job
            metadata: {name: j, annotations: {berth.dev/topology-wait: 5m}}
            status: {startTime: '2026-01-01T00:00:00Z'}
            spec:
              activeDeadlineSeconds: \(deadline)
              parallelism: 2
              completions: 2
              completionMode: Indexed
              template:
                metadata: {annotations: {berth.dev/pod-group: g, \(Self.preference)}}
                spec:
                  restartPolicy: Never
                  containers: [{name: c, image: x, resources: {limits: {nvidia.com/gpu: 8}}}]
            """
        let (isPlaced, text) = Self.plan([job])
        #expect(!isPlaced && text.contains("wait until 2026-01-01T\(end)Z"), "\(text)")
    }

    @Test(
        "is over after its time, or once a member runs",
        arguments: [("1h", nil), ("0s", nil), ("0%", nil), ("9h", "a")])
    func over(wait: String, node: String?) {
        let gang = Self.gang("\(Self.preference), berth.dev/topology-wait: \(wait)", firstNode: node)
        let (isPlaced, text) = Self.plan(gang)
        #expect(isPlaced && !text.contains("topology-wait"), "\(text)")
    }

    @Test("gets no warning if the Job, which may state the run time, is not in the input")
    func missingJob() {
        let owner = "  ownerReferences: [{apiVersion: batch/v1, kind: Job, name: j, uid: u, controller: true}]\n"
        let pods = Self.gang("\(Self.preference), berth.dev/topology-wait: 10%").map {
            $0.replacing("  labels:", with: owner + "  labels:")
        }
        let (isPlaced, text) = Self.plan(pods)
        #expect(isPlaced && !text.contains("topology-wait"), "\(text)")
    }

    @Test("an unreadable run time on a Job gets a warning")
    func unreadableRunTime() {
        let job = """
            apiVersion: batch/v1
            kind: Job
            metadata: {name: j, annotations: {berth.dev/run-time: 6 hours}}
            spec: {template: {spec: {restartPolicy: Never, containers: [{name: c, image: x}]}}}
            """
        let text = Self.plan([job]).text
        #expect(text.contains(#"[berth.dev/run-time]: found "6 hours", expected a duration"#), "\(text)")
    }

    @Test(
        "is ignored with a warning if it cannot apply",
        arguments: [
            ("\(Self.preference), berth.dev/topology-wait: soon", "", "a duration such as 30m"),
            ("\(Self.preference), berth.dev/topology-wait: 101%", "", "a whole percentage"),
            ("\(Self.preference), berth.dev/topology-wait: 10%", "", "a stated run time"),
            ("berth.dev/topology-wait: 9h", "", "a preferred level"),
            ("\(Self.preference), berth.dev/topology-wait: 9h", "kueue.x-k8s.io/podset: main", "Kueue does not admit"),
        ])
    func ignored(annotations: String, labels: String, warning: String) {
        let (isPlaced, text) = Self.plan(Self.gang(annotations, labels: labels))
        #expect(isPlaced && text.contains(warning), "\(text)")
    }
}
