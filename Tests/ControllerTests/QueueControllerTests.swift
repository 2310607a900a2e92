import ClusterImport
import ControlLoop
import KubernetesAPI
import KubernetesClient
import LoopImport
import SchedulingModel
import Testing

@testable import Controller

@Suite("The queue in the running controller")
struct QueueControllerTests {
    private static func configuration(_ edit: (inout QueuePolicy) -> Void) -> BerthConfiguration {
        var configuration = BerthConfiguration()
        edit(&configuration.queue)
        return configuration
    }

    @Test("the metrics show waits and reserved nodes, and a condition names no workload of another namespace")
    func metricsAndCondition() async throws {
        let cluster = Cluster()
        try await cluster.addNode("n1")
        try await cluster.addPod("runs", gpus: 4) { pod in
            pod[path: ["spec", "nodeName"]] = "n1"
            pod[path: ["spec", "activeDeadlineSeconds"]] = 86_400
        }
        try await cluster.client.create(
            ["metadata": ["name": "web"]], in: ResourcePath(apiVersion: "v1", plural: "namespaces"))
        let resources: JSONTree = ["limits": ["nvidia.com/gpu": "8"]]
        let spec: JSONTree = [
            "schedulerName": "berth", "containers": [["name": "main", "image": "i", "resources": resources]],
        ]
        try await cluster.client.create(
            ["metadata": ["name": "secret"], "spec": spec],
            in: ResourcePath(apiVersion: "v1", plural: "pods", namespace: "web"))
        try await cluster.addPod("small", gpus: 2, scheduler: "berth")
        let controller = cluster.controller(configuration: Self.configuration { $0.reserveAfterSeconds = 0 })
        try await cluster.withController(controller) {
            try await eventually("the small pod has its condition") {
                try await cluster.condition("berth.dev/Placed", of: "small") != nil
            }
            let message = try await cluster.condition("berth.dev/Placed", of: "small")?["message"]?.string ?? ""
            #expect(message.contains("reserved for a workload of another namespace"), "\(message)")
            #expect(!message.contains("secret") && !message.contains("web"), "\(message)")
            let lead = "Waits for its turn. Position in the queue: 2, behind a workload of another namespace. Waiting"
            #expect(message.hasPrefix(lead), "\(message)")
            let metrics = controller.metrics.text()
            for line in [
                "berth_reserved_nodes 1.0", #"berth_queue_workloads{start="latest"} 1.0"#,
                #"berth_queue_workloads{start="estimate"} 1.0"#, #"berth_queue_longest_wait_seconds{namespace="web"}"#,
            ] {
                #expect(metrics.contains(line), "\(line)")
            }
            try await cluster.client.delete(.pod("web", "secret"))
            try await eventually("the metrics follow") {
                let metrics = controller.metrics.text()
                return metrics.contains("berth_reserved_nodes 0.0") && !metrics.contains(#"seconds{namespace="web"}"#)
            }
        }
    }

    @Test("a Job gets the event of its waiting pod, which asks for no nodes")
    func eventOfJob() async throws {
        let cluster = Cluster()
        try await cluster.addNode("n1")
        try await cluster.addPod("runs", gpus: 8) { $0[path: ["spec", "nodeName"]] = "n1" }
        try await cluster.addPod("j-0", gpus: 8, scheduler: "berth") { pod in
            pod[path: ["metadata", "ownerReferences"]] = [
                ["apiVersion": "batch/v1", "kind": "Job", "name": "j", "uid": "u", "controller": .boolean(true)]
            ]
        }
        func notes(_ kind: String) async throws -> [String] {
            try await cluster.client.list(ClusterEvent.path("default")).objects.map { JSONTree($0.value) }
                .filter { $0["regarding"]?["kind"]?.string == kind }.compactMap { $0["note"]?.string }
        }
        try await cluster.withController(cluster.controller()) {
            // The Job's event is written first.
            try await eventually("the pod has its event") { try await !notes("Pod").isEmpty }
            let note = try await notes("Job").first ?? ""
            #expect(note.hasPrefix("Pod j-0: Waits for its turn") && !note.contains("empty node"), "\(note)")
        }
    }

    @Test("the successor of a moved pod is marked when it is placed", arguments: [true, false])
    func marksSuccessor(isGated: Bool) async throws {
        let cluster = Cluster()
        try await cluster.addNode("n1")
        try await cluster.addNode("n2", gpus: 4)
        let owners: JSONTree = [
            ["apiVersion": "apps/v1", "kind": "ReplicaSet", "name": "r", "uid": "u", "controller": .boolean(true)]
        ]
        try await cluster.addPod("moved", gpus: 2, scheduler: "berth") { pod in
            pod[path: ["metadata", "annotations"]] = ["cluster-autoscaler.kubernetes.io/safe-to-evict": "true"]
            pod[path: ["spec", "nodeName"]] = "n1"
            pod[path: ["metadata", "ownerReferences"]] = owners
        }
        try await cluster.addGroup("g", minMember: 1)
        try await cluster.addPod("g-0", group: "g", scheduler: "berth")
        try await cluster.withController(cluster.controller(configuration: Self.configuration { $0.moves = .enabled }))
        {
            try await eventually("the pod is evicted") {
                guard let pod = try? await cluster.pod("moved") else { return true }
                return pod["metadata"]?["deletionTimestamp"] != nil
            }
            try await cluster.addPod("successor", gpus: 2, gated: isGated, scheduler: isGated ? nil : "berth") {
                $0[path: ["metadata", "ownerReferences"]] = owners
            }
            try await eventually("the successor is placed") {
                try await (isGated ? cluster.pin(of: "successor") : cluster.node(of: "successor")) != nil
            }
            let object = try await cluster.client.list(
                ResourcePath(apiVersion: "v1", plural: "pods", namespace: "default")
            ).objects.first { $0.key.name == "successor" }
            let state = PodState(key: PodKey(namespace: "default", name: "successor"))
            #expect(ObservedPodReader(configuration: .init()).observed(try #require(object), state).followsMove)
        }
    }
}
