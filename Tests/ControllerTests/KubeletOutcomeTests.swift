import ControlLoop
import KubernetesAPI
import KubernetesClient
import SchedulingModel
import Testing

@testable import Controller

@Suite("The controller and what becomes of its pods")
struct KubeletOutcomeTests {
    private let cluster = Cluster()

    private func setStatus(of pod: String, _ status: JSONTree) async throws {
        try await self.cluster.client.patch(
            ResourcePath.pod("default", pod).subresource("status"), .merge, ["status": status])
    }

    private func events(_ reason: String) async throws -> [String] {
        try await self.cluster.client.list(ClusterEvent.path("default")).objects
            .filter { $0.value["reason"]?.string == reason }.compactMap { $0.value["note"]?.string }
    }

    @Test("a refusal counts even if its pod is deleted at once, and the node's event quotes the kubelet")
    func refusal() async throws {
        for name in ["a", "b"] { try await self.cluster.addNode(name) }
        try await self.cluster.withController(self.cluster.controller()) {
            try await self.cluster.addPod("first", gpus: 1, scheduler: "berth")
            try await eventually("the first pod is bound") { try await self.cluster.node(of: "first") == "a" }
            try await self.setStatus(
                of: "first",
                ["phase": "Failed", "reason": "UnexpectedAdmissionError", "message": "Pod was rejected: no driver"])
            _ = try await self.cluster.client.send(
                "DELETE", "/api/v1/namespaces/default/pods/first", body: ["gracePeriodSeconds": 0])
            try await self.cluster.addPod("second", gpus: 1, scheduler: "berth")
            try await eventually("the second pod is bound") { try await self.cluster.node(of: "second") != nil }
            #expect(try await self.cluster.node(of: "second") == "b")
            try await eventually("the event") { try await !self.events("KubeletRefusedPod").isEmpty }
            #expect(
                try await self.events("KubeletRefusedPod").allSatisfy {
                    $0.contains("UnexpectedAdmissionError: no driver")
                })
        }
    }

    @Test("a gang that cannot pull an image gets an event, a condition and a metric, until it starts")
    func idleGang() async throws {
        for name in ["a", "b"] { try await self.cluster.addNode(name) }
        try await self.cluster.addGroup("g", minMember: 2)
        for (pod, node) in [("g-0", "a"), ("g-1", "b")] {
            try await self.cluster.addPod(pod, group: "g") { $0[path: ["spec", "nodeName"]] = .string(node) }
        }
        try await self.cluster.addPod("next", scheduler: "berth")
        func status(_ state: JSONTree) -> JSONTree {
            ["startTime": "2020-01-01T00:00:00Z", "containerStatuses": [["name": "main", "state": state]]]
        }
        func condition() async throws -> JSONTree? { try await self.cluster.condition("berth.dev/Working", of: "g-0") }
        let message = "gang default/g holds 16 idle GPUs: pod g-1 on b cannot start (ImagePullBackOff)"
        let controller = self.cluster.controller()
        try await self.cluster.withController(controller) {
            try await eventually("the first reason") { try await !self.events("InsufficientGPUs").isEmpty }
            try await self.setStatus(of: "g-1", status(["waiting": ["reason": "ImagePullBackOff"]]))
            try await eventually("the condition") { try await condition()?["reason"] == "IdleGPUs" }
            try await eventually("the event") { try await self.events("IdleGPUs").contains { $0.hasPrefix(message) } }
            try await eventually("the reason") {
                try await self.events("InsufficientGPUs").contains { $0.contains(message) }
            }
            #expect(
                controller.metrics.text().contains(
                    #"berth_idle_held_gpus{workload_namespace="default",cause="CannotStart"} 16"#))
        }
        try await self.setStatus(of: "g-1", status(["running": ["startedAt": "2020-01-01T01:00:00Z"]]))
        try await self.cluster.withController(self.cluster.controller("two")) {
            try await eventually("the next leader corrects the condition") {
                try await condition()?["status"] == "True"
            }
        }
    }

    @Test("a trimmed pod keeps its scheduler's verdict")
    func verdict() async throws {
        try await self.cluster.addNode("a")
        try await self.cluster.addPod("doomed") {
            let term: JSONTree = ["matchFields": [["key": "metadata.name", "operator": "In", "values": ["a"]]]]
            $0[path: ["spec", "affinity"]] = [
                "nodeAffinity": ["requiredDuringSchedulingIgnoredDuringExecution": ["nodeSelectorTerms": [term]]]
            ]
            $0[path: ["spec", "schedulingGates"]] = nil
            $0[path: ["metadata", "annotations"]] = ["berth.dev/pinned-node": "a"]
        }
        try await self.setStatus(
            of: "doomed",
            [
                "conditions": [
                    ["type": "PodScheduled", "status": "False", "reason": "SchedulerError", "message": "denied"]
                ]
            ])
        let controller = self.cluster.controller()
        try await self.cluster.withController(controller) {
            try await eventually("the verdict") {
                await controller.loop.pod(PodKey(namespace: "default", name: "doomed"))?.schedulerVerdict
                    == .error(message: "denied")
            }
        }
    }
}
