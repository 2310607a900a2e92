import ClusterImport
import ClusterReading
import FakeKubernetesAPI
import KubernetesAPI
import KubernetesClient
import SchedulingModel
import Testing

@testable import Controller

@Suite("A take-back that suspends a Job")
struct SuspensionTests {
    private let cluster = Cluster()
    private static let path: ResourcePath = JobSuspension.path("default", "train")

    private static var configuration: BerthConfiguration {
        var configuration = BerthConfiguration()
        configuration.queue.guarantees = ["owner": 8]
        return configuration
    }

    private func job() async throws -> JSONTree { JSONTree(try await self.cluster.client.get(Self.path).root) }

    private func isSuspended() async throws -> Bool {
        try await self.job()[path: ["spec", "suspend"]] == .boolean(true)
    }

    private func isMarked() async throws -> Bool {
        try await self.job()[path: ["metadata", "annotations", JobSuspension.annotation]] != nil
    }

    private func setActive(_ count: JSONTree) async throws {
        try await self.cluster.client.patch(Self.path.subresource("status"), .merge, ["status": ["active": count]])
    }

    /// A Job with one retry runs on GPUs that are guaranteed to a service, which waits.
    private func borrow() async throws {
        let client: KubernetesClient = self.cluster.client
        let container: JSONTree = ["name": "c", "image": "i", "resources": ["limits": ["nvidia.com/gpu": "8"]]]
        try await self.cluster.addNode("n1")
        let template: JSONTree = ["spec": ["restartPolicy": "Never", "containers": [container]]]
        try await client.create(
            ["metadata": ["name": "train"], "spec": ["backoffLimit": 1, "template": template]],
            in: ResourcePath(apiVersion: "batch/v1", plural: "jobs", namespace: "default"))
        try await self.setActive(1)
        let uid: JSONTree = try await self.job()[path: ["metadata", "uid"]] ?? .null
        try await self.cluster.addPod("train-0", scheduler: "berth") {
            $0[path: ["spec", "nodeName"]] = "n1"
            $0[path: ["metadata", "ownerReferences"]] = [
                ["apiVersion": "batch/v1", "kind": "Job", "name": "train", "uid": uid, "controller": .boolean(true)]
            ]
        }
        try await client.create(
            ["metadata": ["name": "owner"]], in: ResourcePath(apiVersion: "v1", plural: "namespaces"))
        try await client.create(
            ["metadata": ["name": "high"], "value": 100],
            in: ResourcePath(apiVersion: "scheduling.k8s.io/v1", plural: "priorityclasses"))
        let set: JSONTree = [
            "apiVersion": "apps/v1", "kind": "ReplicaSet", "name": "chat", "uid": "u", "controller": .boolean(true),
        ]
        try await client.create(
            [
                "metadata": ["name": "chat-0", "ownerReferences": [set]],
                "spec": ["schedulerName": "berth", "priorityClassName": "high", "containers": [container]],
            ], in: ResourcePath(apiVersion: "v1", plural: "pods", namespace: "owner"))
    }

    @Test("evicts no pod, and the next process resumes the Job once its pods are deleted")
    func resumesAfterRestart() async throws {
        try await self.borrow()
        try await self.cluster.withController(self.cluster.controller(configuration: Self.configuration)) {
            try await eventually("the suspension") { try await self.isSuspended() }
        }
        #expect(try await self.cluster.pod("train-0")[path: ["metadata", "deletionTimestamp"]] == nil)
        #expect(try await self.isSuspended())
        try await self.setActive(0)
        try await self.cluster.withController(self.cluster.controller("two")) {
            try await eventually("the end of the suspension") { try await !self.isSuspended() }
        }
        #expect(try await !self.isMarked())
    }

    @Test("the pod that Berth places gets the terms of its start in its status")
    func recordsTerms() async throws {
        try await self.cluster.addNode("n1")
        try await self.cluster.addPod("lent", scheduler: "berth") {
            $0[path: ["metadata", "annotations", StopCost.consentKey]] = "true"
        }
        try await self.cluster.withController(self.cluster.controller(configuration: Self.configuration)) {
            try await eventually("the condition") {
                try await self.cluster.pod("lent")[path: ["status", "conditions"]]?.elements.contains {
                    $0["type"]?.string == "berth.dev/Stoppable" && $0["reason"]?.string == "Stoppable"
                } == true
            }
        }
    }

    @Test("leaves the Job suspended if its user has resumed and suspended it meanwhile")
    func userSuspends() async throws {
        try await self.borrow()
        try await self.cluster.withController(self.cluster.controller(configuration: Self.configuration)) {
            try await eventually("the suspension") { try await self.isSuspended() }
        }
        for value in [false, true].map(JSONTree.boolean) {
            try await self.cluster.client.patch(Self.path, .merge, ["spec": ["suspend": value]])
        }
        try await self.setActive(0)
        try await self.cluster.withController(self.cluster.controller("two")) {
            try await eventually("the removal of the mark") { try await !self.isMarked() }
        }
        #expect(try await self.isSuspended())
    }
}
