import ControlLoop
import KubernetesAPI
import KubernetesClient
import SchedulingModel
import Testing

@testable import ClusterImport
@testable import Controller

@Suite("Evictions")
struct EvictionTests {
    private let cluster = Cluster()

    private func evict(_ name: String, uid: String, _ reason: EvictionReason) async -> ActionResult {
        let performer = ActionPerformer(
            client: self.cluster.client, cache: ClusterCache(paths: []), configuration: BerthConfiguration(),
            timestamp: { Timestamp.now() }, instance: "test")
        let target = PodTarget(key: PodKey(namespace: "default", name: name), uid: uid, version: 1)
        return await performer.perform(Action(id: ActionID(rawValue: 1), kind: .evict(target, reason)), known: nil)
    }

    private func events() async throws -> [JSONValue] {
        try await self.cluster.client.list(ClusterEvent.path("default")).objects.map(\.value)
    }

    @Test("an event on a node is stored in `default`, and names no namespace for the node, as kubectl describe expects")
    func nodeEvent() async throws {
        let event = ClusterEvent(
            apiVersion: "v1", kind: "Node", namespace: "", name: "n1", uid: "u", reason: "DisruptionBlocked",
            note: "kept", isWarning: false)
        try await event.create(with: self.cluster.client, at: "2026-01-01T00:00:00.000000Z", by: "test")
        let node = try #require(try await self.events().first?["regarding"])
        #expect(node["name"]?.string == "n1" && node["namespace"]?.string ?? "" == "")
    }

    @Test("an event on the evicted pod names the pod that it was evicted for")
    func told() async throws {
        try await self.cluster.addPod("low")
        let uid = try #require(
            try await self.cluster.client.get(.pod("default", "low")).root["metadata"]?["uid"]?.string)
        let preemptor = PodKey(namespace: "default", name: "high")
        #expect(await self.evict("low", uid: uid, .preempted(for: preemptor)) == .succeeded)
        let event = try #require(try await self.events().first)
        #expect(event["reason"]?.string == "Preempted")
        #expect(event["regarding"]?["uid"]?.string == uid)
        #expect(event["note"]?.string == "evicted for pod default/high, which has a higher priority")
    }

    @Test("a pod that was not evicted has no such event")
    func refused() async throws {
        try await self.cluster.addPod("other")
        #expect(await self.evict("other", uid: "of-one-before", .interrupted(NodeName("n1"))) != .succeeded)
        #expect(try await self.events().isEmpty)
    }
}
