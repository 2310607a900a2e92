import ControlLoop
import KubernetesAPI
import KubernetesClient
import SchedulingModel
import Testing

@testable import Controller

@Suite("Status of released pods that cannot start")
struct StuckPodStatusTests {
    @Test(
        "a pod without a controller whose node is lost before it is bound gets a condition and an event with the cause and what to do"
    )
    func lostNode() async throws {
        let cluster = Cluster()
        try await cluster.addNode("n1")
        try await cluster.addPod("bare", gated: true)
        try await cluster.withController(cluster.controller()) {
            try await eventually("the pod is released") { try await cluster.pin(of: "bare") == "n1" }
            try await cluster.client.delete(ResourcePath(apiVersion: "v1", plural: "nodes", name: "n1"))
            try await eventually("it is told") {
                try await cluster.condition("berth.dev/Placed", of: "bare")?["reason"] == "PinnedNodeUnavailable"
            }
            try await eventually("an event says so") {
                try await cluster.client.list(ClusterEvent.path("default")).objects.contains {
                    $0.value["reason"]?.string == "PinnedNodeUnavailable"
                }
            }
        }
        let message = try #require(try await cluster.condition("berth.dev/Placed", of: "bare")?["message"]?.string)
        #expect(message.contains("released to node n1, which is gone"))
        #expect(message.contains("delete default/bare and create it again"))
    }

    @Test(
        "the event on an evicted pod says what its Job will do",
        arguments: [
            (0, "Job ml/train exceeds its backoffLimit"),
            (1, "Job ml/train creates a new pod after its back-off of 40 s"),
        ])
    func eviction(_ evictionsLeft: Int, _ text: String) {
        var pod = PodState(key: PodKey(namespace: "ml", name: "train-0"), schedulingPhase: .bound(NodeName("n1")))
        pod.jobRetries = JobRetries(job: "train", evictionsLeft: evictionsLeft, lossCount: 2)
        pod.isTerminating = true
        let event = ClusterEvent(
            evicted: PodTarget(key: pod.key, uid: "u", version: 1), .consolidated(NodeName("n1")),
            JobLosses([pod]).loss(ofLeaving: pod))
        #expect(event.note.contains(text))
    }
}
