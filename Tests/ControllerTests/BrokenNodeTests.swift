import KubernetesAPI
import KubernetesClient
import PlanReport
import SchedulingModel
import Testing

@testable import Controller

@Suite("The controller and broken nodes")
struct BrokenNodeTests {
    private let cluster = Cluster()

    private func set(_ name: String, ready: String = "True", xid: String = "False") async throws {
        let conditions: JSONTree = [
            ["type": "Ready", "status": .string(ready)], ["type": "XIDErrors", "status": .string(xid)],
        ]
        try await self.cluster.client.patch(
            ResourcePath.node(name).subresource("status"), .merge, ["status": ["conditions": conditions]])
    }

    private func events(_ reason: String) async throws -> [String] {
        try await self.cluster.client.list(ClusterEvent.path("default")).objects
            .filter { $0.value["reason"]?.string == reason }.compactMap { $0.value["note"]?.string }
    }

    @Test("a stalled gang is reported in an event, a condition, a metric and its explanation, until it recovers")
    func stalledGang() async throws {
        for name in ["a", "b"] { try await self.cluster.addNode(name) }
        try await self.cluster.addGroup("g", minMember: 2)
        for (pod, node) in [("g-0", "a"), ("g-1", "b")] {
            try await self.cluster.addPod(pod, group: "g") { $0[path: ["spec", "nodeName"]] = .string(node) }
        }
        func condition() async throws -> JSONTree? {
            try await self.cluster.condition("berth.dev/GangHealthy", of: "g-1")
        }
        try await self.set("a", ready: "False")
        let first = self.cluster.controller()
        try await self.cluster.withController(first) {
            try await eventually("the condition") { try await condition()?["reason"] == "GangStalled" }
            try await eventually("the event") { try await !self.events("GangStalled").isEmpty }
            let message =
                "gang default/g has 1 working member and needs 2: pod g-0 is on node a, which is not ready; "
                + "the others hold 8 GPUs"
            let note = try #require(try await self.events("GangStalled").first)
            #expect(note.hasPrefix(message) && note.contains("kubectl taint node a node.kubernetes.io/out-of-service"))
            let metric = #"berth_impaired_gang_gpus{gang="default/g",reason="GangStalled",faulty_node="a"} 8"#
            #expect(first.metrics.text().contains(metric))
            let report = try #require(await first.report)
            #expect(report.explanation(of: .group(PodGroupKey(namespace: "default", name: "g"))).contains(message))
            #expect(report.json().contains(message) && report.table().contains(message))
            #expect(report.table().contains("Broken nodes stall 1 gang"))
        }
        try await self.set("a")
        try await self.cluster.withController(self.cluster.controller("two")) {
            try await eventually("the next leader corrects the condition") {
                try await condition()?["status"] == "True"
            }
        }
    }

    @Test("a new controller still reports a gang whose lost member is gone, with its node, whatever the message says")
    func lossAfterRestart() async throws {
        for name in ["a", "b"] { try await self.cluster.addNode(name) }
        try await self.cluster.addGroup("g", minMember: 2)
        for (pod, node) in [("g-0", "a"), ("g-1", "b")] {
            try await self.cluster.addPod(pod, group: "g") { $0[path: ["spec", "nodeName"]] = .string(node) }
        }
        try await self.set("a", ready: "False")
        try await self.cluster.withController(self.cluster.controller()) {
            try await eventually("the condition") {
                try await self.cluster.condition("berth.dev/GangHealthy", of: "g-1")?["reason"] == "GangStalled"
            }
        }
        let condition: JSONTree = ["type": "berth.dev/GangHealthy", "message": "other words"]
        try await self.cluster.client.patch(
            ResourcePath.pod("default", "g-1").subresource("status"), .strategic,
            ["status": ["conditions": [condition]]])
        _ = try await self.cluster.client.send(
            "DELETE", "/api/v1/namespaces/default/pods/g-0", body: ["gracePeriodSeconds": 0])
        let next = self.cluster.controller("two")
        try await self.cluster.withController(next) {
            try await eventually("a plan") { await next.report != nil }
            #expect(await next.report?.table().contains("pod g-0 was lost on node a") == true)
            let metric = #"berth_impaired_gang_gpus{gang="default/g",reason="GangStalled",faulty_node="a"} 8"#
            try await eventually("the metric") { next.metrics.text().contains(metric) }
        }
    }

    @Test("a fault is reported on the node, and a new controller remembers it")
    func memory() async throws {
        for name in ["a", "b"] { try await self.cluster.addNode(name) }
        try await self.set("b", xid: "True")
        let path = ResourcePath(
            apiVersion: "v1", plural: "configmaps", namespace: "default", name: "berth-controller-faults")
        try await self.cluster.withController(self.cluster.controller()) {
            try await eventually("the fault is stored") { (try? await self.cluster.client.get(path)) != nil }
            try await eventually("the event") { try await !self.events("NodeUnhealthy").isEmpty }
        }
        #expect(
            try await self.events("NodeUnhealthy") == [
                "node b reports XIDErrors=True; Berth places no new accelerator pod there"
            ])
        try await self.set("b")
        let next = self.cluster.controller("two")
        try await self.cluster.withController(next) {
            try await eventually("the history is read") {
                await next.report?.explanation(ofNode: NodeName("b"))?.contains("on probation until") == true
            }
            #expect(await next.report?.explanation(ofNode: NodeName("b"))?.contains("XIDErrors") == true)
            try await self.cluster.addPod("small", gpus: 1, scheduler: "berth")
            try await eventually("the pod is bound") { try await self.cluster.node(of: "small") != nil }
            #expect(try await self.cluster.node(of: "small") == "b")
        }
    }
}
