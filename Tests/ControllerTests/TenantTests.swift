import ControlLoop
import KubernetesAPI
import KubernetesClient
import PlanReport
import SchedulingModel
import Testing

@testable import Controller

/// The tenant has the namespace `default`, and every name of the other team contains `secret`.
@Suite("What the controller writes into a tenant's namespace")
struct TenantTests {
    private static let other: PodKey = PodKey(namespace: "secret-team", name: "secret-0")
    private static let own: PodTarget = PodTarget(key: PodKey(namespace: "default", name: "p"), uid: "u", version: 1)
    private let cluster: Cluster = Cluster()

    private func create(_ object: JSONTree, _ plural: String, in namespace: String? = nil) async throws {
        try await self.cluster.client.create(
            object, in: ResourcePath(apiVersion: "v1", plural: plural, namespace: namespace))
    }

    private func prepare() async throws {
        try await self.cluster.addNode("n1")
        for name in ["secret-team", "berth-system"] {
            try await self.create(["metadata": ["name": .string(name)]], "namespaces")
        }
    }

    private func addOther(_ fields: JSONTree) async throws {
        var spec: JSONTree = fields
        spec["containers"] = [["name": "main", "image": "i", "resources": ["limits": ["nvidia.com/gpu": "8"]]]]
        try await self.create(["metadata": ["name": "secret-0"], "spec": spec], "pods", in: "secret-team")
    }

    private func controller() -> Controller {
        var options: ControllerOptions = ControllerOptions()
        (options.identity, options.leaseNamespace) = ("one", "berth-system")
        return Controller(self.cluster.client, options: options, journal: Journal { _ in })
    }

    private func text(of plural: String, in namespace: String = "default") async throws -> String {
        let version: String = plural == "events" ? "events.k8s.io/v1" : "v1"
        let path: ResourcePath = ResourcePath(apiVersion: version, plural: plural, namespace: namespace)
        return JSONTree(try await self.cluster.client.get(path).root).text
    }

    @Test(
        "a stop's events do not name the team that gets the GPUs",
        arguments: [
            EvictionReason.preempted(for: Self.other), .overran(for: Self.other), .aboveGuarantee(for: Self.other),
            .moved(for: PodGroupKey(namespace: "secret-team", name: "secret")),
        ])
    func stopEvents(reason: EvictionReason) {
        var mark: CheckpointMark = CheckpointMark(node: NodeName("n1"), byMillis: 0)
        mark.eviction = reason
        let events: [ClusterEvent] =
            [ClusterEvent(evicted: Self.own, reason), ClusterEvent(stopped: Self.own, bySuspending: "j", reason)]
            + mark.events(for: Self.own)
        #expect(events.allSatisfy { $0.note.contains("another namespace") && !$0.note.contains("secret") }, "\(events)")
    }

    @Test("the warning for a service's last replica names neither team to the other")
    func lastReplica() {
        let holder: PodTarget = PodTarget(key: Self.other, uid: "v", version: 1)
        let notes: [String] = ClusterEvent.warnings(ofLast: Self.own, for: holder, at: "noon").map(\.note)
        #expect(!notes[0].contains("secret") && !notes[1].contains("default"), "\(notes)")
    }

    @Test("the event on a kept node, which is stored in `default`, names no pod of another namespace")
    func keptNode() async {
        let controller: Controller = self.controller()
        let reason: KeptNode.Reason = KeptNode.Reason(.noController, pod: Self.other)
        await controller.reportKeptNodes([KeptNode(node: NodeName("n1"), pool: "a", reasons: [reason])])
        let notes: [String] = await controller.reporting.events.map(\.note)
        #expect(notes.count == 1 && !notes.joined().contains("secret"), "\(notes)")
    }

    @Test("a victim learns the cause, and only Berth's own record has the preemptor")
    func preemption() async throws {
        try await self.prepare()
        try await self.cluster.client.create(
            ["metadata": ["name": "high"], "value": 100],
            in: ResourcePath(apiVersion: "scheduling.k8s.io/v1", plural: "priorityclasses"))
        try await self.cluster.addPod("victim", scheduler: "berth")
        try await self.cluster.withController(self.controller()) {
            try await eventually("the victim runs") { try await self.cluster.node(of: "victim") != nil }
            try await self.addOther(["schedulerName": "berth", "priorityClassName": "high"])
            for plural in ["events", "configmaps"] {
                try await eventually("the tenant is told") {
                    try await self.text(of: plural).contains("higher priority")
                }
                let text: String = try await self.text(of: plural)
                #expect(!text.contains("secret"), "\(text)")
            }
        }
        #expect(try await self.text(of: "configmaps", in: "berth-system").contains("secret-team/secret-0"))
    }

    @Test("a new leader keeps every stop of a copy that names another team, and removes the names")
    func storedCopy() async throws {
        try await self.prepare()
        let entries: [JSONTree] = ["secret-team/secret", "namespace secret-team", "default/urgent"].map { receiver in
            [
                "time": .integer(Timestamp.seconds), "kind": "evicted", "subjects": ["default/p"],
                "reason": .string("evicted for \(receiver)"), "namespace": "default", "workload": "p",
                "receiver": .string(receiver),
            ]
        }
        for (namespace, name) in [("berth-system", "berth-controller-activity"), ("default", "berth-stops")] {
            try await self.create(
                ["metadata": ["name": .string(name)], "data": ["entries": .string(JSONTree.array(entries).text)]],
                "configmaps", in: namespace)
        }
        try await self.cluster.withController(self.controller()) {
            // The leader writes the free GPUs after the copies.
            try await eventually("the leader has stored its records") {
                try await self.text(of: "configmaps", in: "berth-system").contains("berth-controller-gpus")
            }
        }
        let copy: String = try await self.text(of: "configmaps")
        #expect(copy.ranges(of: "workload").count == 3 && copy.contains("evicted for default/urgent"), "\(copy)")
        #expect(!copy.contains("secret"), "\(copy)")
    }
}
