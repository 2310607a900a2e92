import Foundation
import Testing

@testable import CommandIO
@testable import Inspection

@Suite("berth queue, and when a workload will start")
struct QueueRunTests {
    /// 2026-01-03T00:00:00Z.
    private static let now: Int64 = 1_767_398_400

    private static func pod(
        _ name: String, in namespace: String, gpus: Int, created: String?, _ spec: String = "", status: String = ""
    ) -> String {
        """
        apiVersion: v1
        kind: Pod
        metadata: {name: \(name), namespace: \(namespace)\(created.map { ", creationTimestamp: '\($0)'" } ?? "")}
        spec: {containers: [{name: c, image: x, resources: {limits: {nvidia.com/gpu: \(gpus)}}}], \(spec)}
        status: {\(status)}
        """
    }

    private static let cluster = [
        "apiVersion: v1\nkind: Node\nmetadata: {name: n1}\nstatus: {allocatable: {cpu: 64, pods: 110, nvidia.com/gpu: 8}}",
        Self.pod(
            "runs", in: "a", gpus: 4, created: "2026-01-02T22:00:00Z", "nodeName: n1, activeDeadlineSeconds: 7200",
            status: "phase: Running, startTime: '2026-01-02T23:00:00Z'"),
        Self.pod("large", in: "a", gpus: 8, created: "2026-01-01T00:00:00Z", "schedulerName: berth"),
        Self.pod("small", in: "b", gpus: 1, created: "2026-01-02T23:30:00Z"),
    ]

    private func respond(_ more: [String] = [], _ edit: (inout PlanRun.Request) -> Void) -> CommandResponse {
        var request = PlanRun.Request(atSeconds: Self.now)
        edit(&request)
        let text = (Self.cluster + more).joined(separator: "\n---\n")
        return PlanRun(request: request).respond(to: [InputFile(name: "cluster.yaml", bytes: Array(text.utf8))])
    }

    @Test("lists each workload with its wait, its reserved nodes and its start")
    func table() {
        let response = self.respond { $0.listQueue(in: nil) }
        #expect(
            response.standardOutput.hasSuffix(
                """
                POSITION  WORKLOAD  OWNER  PRIORITY  GPUS  WAITED  RESERVED  START
                1         a/large   a      0         8     2d      n1        by 2026-01-03T01:00:00Z at the latest, after a/runs
                2         b/small   b      0         1     30m     -         in about 60m, within 7h (estimate), after a/large

                Free GPUs
                  nvidia.com/gpu  0 of 8 free, 4 reserved

                """), "\(response.standardOutput)")
        #expect(response.status == .success)
    }

    @Test(
        "a pod that ends in time borrows reserved GPUs, unless kube-scheduler places it",
        arguments: ["berth", "default-scheduler"])
    func backfill(scheduler: String) {
        let spec = "schedulerName: \(scheduler), activeDeadlineSeconds: 600"
        let short = Self.pod("short", in: "b", gpus: 2, created: "2026-01-02T23:40:00Z", spec)
        let queue = self.respond([short]) { $0.listQueue(in: nil) }.standardOutput
        #expect(queue.contains("b/short") == (scheduler != "berth"), "\(queue)")
    }

    @Test("the GPUs of a drained node are not free, and a waiting pod's reason says so")
    func drainedNode() {
        let node = """
            apiVersion: v1
            kind: Node
            metadata: {name: n2, annotations: {berth.dev/drain: 'true'}}
            status: {allocatable: {cpu: 64, pods: 110, nvidia.com/gpu: 8}}
            """
        let queue = self.respond([node]) { $0.listQueue(in: nil) }.standardOutput
        #expect(queue.contains("0 of 16 free, 4 reserved, 8 on unavailable nodes"), "\(queue)")
        let text = self.respond([node]) { $0.explain = "a/large" }.standardOutput
        #expect(text.contains("; node n2 is drained"), "\(text)")
    }

    @Test("a namespace's list as JSON still counts the others")
    func json() throws {
        let response = self.respond { request in
            request.output = .json
            request.listQueue(in: "b")
        }
        let document = try JSONSerialization.jsonObject(with: Data(response.standardOutput.utf8)) as? [String: Any]
        let queue = try #require(document?["queue"] as? [[String: Any]])
        try #require(queue.map { $0["position"] as? Int } == [2])
        #expect(queue[0]["ahead"] as? [String] == ["a/large"] && queue[0]["waitedSeconds"] as? Int == 1800)
    }

    @Test("an explanation names the reservation that is in the way, and who is ahead")
    func explanation() {
        let text = self.respond { $0.explain = "b/small" }.standardOutput
        #expect(
            text.contains("NodesReserved\n  the free capacity of n1 is reserved for a/large, which has waited too long")
        )
        #expect(text.contains("position  2\n") && text.contains("ahead     a/large"))
    }

    @Test("a Job is explained although it is suspended, or its pods have Kueue's gate", arguments: ["a/", "job/"])
    func job(prefix: String) {
        let suspended = """
            apiVersion: batch/v1
            kind: Job
            metadata: {name: paused, namespace: a, uid: j}
            spec: {suspend: true, template: {spec: {containers: [{name: c, image: x}]}}}
            """
        let gated = Self.pod(
            "r-x", in: "a", gpus: 1, created: nil, "schedulingGates: [{name: kueue.x-k8s.io/admission}]"
        )
        .replacing(
            "namespace: a",
            with: "namespace: a" + Self.owner.replacing("apps/v1, kind: ReplicaSet", with: "batch/v1, kind: Job"))
        let paused = self.respond([suspended]) { $0.explain = prefix + "paused" }.standardOutput
        #expect(paused.hasPrefix("Job a/paused\n\nNot planned: no pods are planned for Job a/paused (suspended)"))
        let held = self.respond([gated]) { $0.explain = prefix + "r" }.standardOutput
        #expect(held.contains("it waits for the scheduling gate kueue.x-k8s.io/admission"), "\(held)")
    }

    @Test("a pod without the gate reserves nothing, as in the controller")
    func ungated() {
        let older = Self.pod("older", in: "c", gpus: 8, created: "2025-12-01T00:00:00Z")
        let text = self.respond([older]) { $0.explain = "c/older" }.standardOutput
        #expect(text.contains("reserved  nothing, because its pods lack Berth's scheduling gate"), "\(text)")
        #expect(self.respond([older]) { $0.explain = "a/large" }.standardOutput.contains("reserved  n1"))
    }

    @Test(
        "a suggested move says what it needs if Berth does not place the successor",
        arguments: [
            ("", "", "; that ends the work of a/runs; no controller replaces a/runs, so do that by hand"),
            (Self.owner, "", "; cordon the freed and empty nodes meanwhile, or kube-scheduler may use them again"),
            (Self.owner, ", schedulerName: berth", ""),
        ])
    func moveAdvice(owner: String, scheduler: String, advice: String) {
        let running = Self.pod("runs", in: "a", gpus: 1, created: nil, "nodeName: n1" + scheduler)
        let objects = [
            Self.cluster[0], Self.cluster[0].replacing("n1", with: "n2").replacing("gpu: 8", with: "gpu: 4"),
            running.replacing("namespace: a", with: "namespace: a" + owner), Self.cluster[2],
        ]
        let file = InputFile(name: "cluster.yaml", bytes: Array(objects.joined(separator: "\n---\n").utf8))
        let text = PlanRun(request: .init(explain: "a/large")).respond(to: [file]).standardOutput
        #expect(text.contains("  move a/runs to n2\(advice)\n"), "\(text)")
    }

    private static let owner =
        ", ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: r, uid: u, controller: true}]"

    @Test("a plan says when a workload would start that is not submitted yet")
    func beforeSubmission() {
        let text = self.respond([Self.pod("new", in: "a", gpus: 2, created: nil)]) { _ in }.standardOutput
        let row = text.split(separator: "\n").last { $0.contains("a/new") }
        #expect(row?.hasPrefix("  3 ") == true && row?.contains("(estimate)") == true, "\(text)")
    }
}
