import KubernetesAPI
import KubernetesClient
import SchedulingModel
import Testing

@testable import ClusterImport
@testable import ControlLoop
@testable import Controller

@Suite("Evictions")
struct EvictionTests {
    private let cluster = Cluster()

    private func evict(
        _ name: String, uid: String, _ reason: EvictionReason, passingBudget: Bool = false
    ) async -> ActionResult {
        let performer = ActionPerformer(
            client: self.cluster.client, cache: ClusterCache(paths: []), configuration: BerthConfiguration(),
            timestamp: { Timestamp.now() }, instance: "test")
        let target = PodTarget(key: PodKey(namespace: "default", name: name), uid: uid, version: 1)
        var action = Action(id: ActionID(rawValue: 1), kind: .evict(target, reason))
        action.passesBudget = passingBudget
        return await performer.perform(action, known: nil)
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

    @Test(
        "a pod whose budget refuses the eviction is deleted only if the action passes budgets",
        arguments: [false, true])
    func budget(passes: Bool) async throws {
        let (client, path) = (self.cluster.client, ResourcePath.pod("default", "kept"))
        try await self.cluster.addPod("kept") { $0[path: ["spec", "nodeName"]] = "n1" }
        try await client.patch(
            path.subresource("status"), .merge,
            ["status": ["phase": "Running", "conditions": [["type": "Ready", "status": "True"]]]])
        try await client.create(
            ["metadata": ["name": "all"], "spec": ["minAvailable": 9, "selector": [:]]],
            in: ResourcePath(apiVersion: "policy/v1", plural: "poddisruptionbudgets", namespace: "default"))
        let uid = try #require(try await client.get(path).root["metadata"]?["uid"]?.string)
        let reason: EvictionReason = .aboveGuarantee(for: PodKey(namespace: "owner", name: "job"))
        #expect((await self.evict("kept", uid: uid, reason, passingBudget: passes) == .succeeded) == passes)
        let pods = try await client.list(.pods).objects
        #expect(pods.contains { $0.value["metadata"]?["deletionTimestamp"] == nil } == !passes)
        #expect(pods.allSatisfy { JSONTree($0.value).text.contains("DisruptionTarget") == passes })
    }

    @Test("a pod that was not evicted has no such event")
    func refused() async throws {
        try await self.cluster.addPod("other")
        #expect(await self.evict("other", uid: "of-one-before", .interrupted(NodeName("n1"))) != .succeeded)
        #expect(try await self.events().isEmpty)
    }
}
