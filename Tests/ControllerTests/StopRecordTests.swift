import ControlLoop
import KubernetesAPI
import KubernetesClient
import PlanReport
import SchedulingModel
import Testing

@testable import Controller

@Suite("The record of stops, and the counters by team")
struct StopRecordTests {
    private let cluster: Cluster = Cluster()

    private static func path(_ name: String) -> ResourcePath {
        ResourcePath(apiVersion: "v1", plural: "configmaps", namespace: "default", name: name)
    }

    /// What a user of the namespace is told.
    private func answer(about name: String) async -> String? {
        guard let copy = try? await self.cluster.client.get(Self.path(ActivityObject.copyName)) else { return nil }
        return StopQuestion(name, in: "default")?.answer(
            from: ActivityObject.log(copy.root), atSeconds: Timestamp.seconds)
    }

    private func run(_ name: String, priority: String) async throws {
        try await self.cluster.addPod(name, scheduler: "berth") {
            $0[path: ["spec", "priorityClassName"]] = .string(priority)
        }
    }

    private func prepare() async throws {
        try await self.cluster.addNode("n1")
        for (name, value): (String, Int64) in [("low", 1), ("high", 100)] {
            try await self.cluster.client.create(
                ["metadata": ["name": .string(name)], "value": .integer(value)],
                in: ResourcePath(apiVersion: "scheduling.k8s.io/v1", plural: "priorityclasses"))
        }
        try await self.run("victim", priority: "low")
    }

    @Test("a preemption is counted once, and its cause outlasts the leader")
    func preemption() async throws {
        try await self.prepare()
        let first: Controller = self.cluster.controller("first")
        try await self.cluster.withController(first) {
            try await eventually("the victim runs") { try await self.cluster.node(of: "victim") != nil }
            try await eventually("its GPUs are counted") {
                first.metrics.text().contains(#"berth_team_usd_total{team="default",workload_namespace="default""#)
            }
            try await self.run("urgent", priority: "high")
            try await eventually("the eviction is counted") {
                first.metrics.text().contains(#"berth_evictions_total{cause="priority",team="default"} 1.0"#)
            }
        }
        #expect(first.metrics.text().contains(#"berth_evictions_total{cause="external",team="default"} 0.0"#))
        let text: String = try #require(await self.answer(about: "pod/victim"))
        #expect(text.contains("higher priority") && text.contains("went to  default/urgent"), "\(text)")

        // This replica does not run, so it does not lead.
        let follower: Controller = self.cluster.controller("follower")
        try await eventually("another replica shows the stop") {
            await follower.refreshActivity()
            return await follower.operations.activity.entries.contains { $0.text == "Evicted default/victim" }
        }
    }

    @Test("a stop on a node that is gone is not blamed on Berth, and a pod that its owner deletes is no stop")
    func external() {
        let pod: PodState = PodState(key: PodKey(namespace: "ml", name: "p"), schedulingPhase: .bound(NodeName("n1")))
        let node: NodeState = NodeState(name: NodeName("n1"), allocatable: ResourceAmounts([.nvidiaGPU: 8]))
        func reason(_ condition: String, on node: NodeState?) -> String? {
            let yaml: String = "{apiVersion: v1, kind: Pod, metadata: {name: p}, status: {conditions: [\(condition)]}}"
            return ManifestReader.read(Array(yaml.utf8), file: "pod").objects.first.flatMap {
                PodStop(of: pod, shownBy: $0.trimmed().value, on: node)?.reason
            }
        }
        #expect(reason("", on: node) == nil)
        #expect(reason("", on: nil) == "Berth did not stop the pod: node n1 went down or was deleted")
        let drained: String = "{type: DisruptionTarget, status: 'True', reason: EvictionByEvictionAPI}"
        #expect(reason(drained, on: node)?.contains("kubectl drain") == true)
        let preempted: String = "{type: DisruptionTarget, status: 'True', reason: PreemptionByScheduler}"
        #expect(reason(preempted, on: node)?.contains("kube-scheduler") == true)
    }

    @Test("the pods of a deleted node are recorded")
    func deletedNode() async throws {
        try await self.prepare()
        let controller: Controller = self.cluster.controller()
        try await self.cluster.withController(controller) {
            try await eventually("the pod runs") {
                await controller.loop.pod(PodKey(namespace: "default", name: "victim"))?.state.node != nil
            }
            try await self.cluster.client.delete(ResourcePath(apiVersion: "v1", plural: "nodes", name: "n1"))
            try await eventually("its stop is stored") {
                await self.answer(about: "victim")?.contains("node n1 went down or was deleted") == true
            }
        }
    }

    private static func add(_ workload: String, in namespace: String, to log: inout ActivityLog, at seconds: Int64) {
        log.add(
            .evicted, "\(namespace)/\(workload)-0", because: String(repeating: "why ", count: 100), atSeconds: seconds,
            stop: ActivityLog.Stop(namespace: namespace, workload: workload))
    }

    @Test("a team with many stops does not push out another's, and the record fits in a ConfigMap")
    func bounded() {
        var log: ActivityLog = ActivityLog()
        Self.add("rare", in: "quiet", to: &log, at: 0)
        for step: Int64 in 1...2000 { Self.add("job-\(step)", in: "noisy", to: &log, at: step * 60) }
        #expect(log.stopsByNamespace["quiet"]?.count == 1 && log.entries.last?.stop?.workload == "job-2000")
        #expect(ActivityObject.data(of: log.entries).bytes.count < 500_000)
        log.expire(atSeconds: ActivityLog.keptSeconds + 1)
        #expect(log.stopsByNamespace["quiet"] == nil && !log.entries.isEmpty)
    }

    @Test("a large record is written less often", arguments: [(0, 5000), (200, 5000), (1000, 25_000)])
    func pause(entryCount: Int, millis: Int) {
        #expect(StoredActivity.writePauseMillis(entryCount: entryCount) == Int64(millis))
    }

    @Test("a new leader adds the stored entries to its own, each once")
    func recalled() {
        var (stored, own): (ActivityLog, ActivityLog) = (ActivityLog(), ActivityLog())
        Self.add("old", in: "ml", to: &stored, at: 10)
        Self.add("new", in: "ml", to: &own, at: 20)
        for _ in 1...2 { own.recall(stored) }
        #expect(own.entries.map { $0.stop?.workload } == ["old", "new"])
        #expect(StopQuestion("job/old", in: "other")?.answer(from: own, atSeconds: 30) == nil)
        #expect(StopQuestion("ml/old", in: "other")?.answer(from: own, atSeconds: 30) != nil)
    }

    @Test("the leader publishes the free GPUs")
    func freeGPUs() async throws {
        try await self.cluster.addNode("n1")
        try await self.cluster.addPod("small", gpus: 3, scheduler: "berth")
        try await self.cluster.withController(self.cluster.controller()) {
            try await eventually("five are free") {
                let object = try? await self.cluster.client.get(Self.path("berth-controller-gpus"))
                return object.flatMap { FreeGPUsObject.read($0.root) }?.free.models.map(\.freeCount) == [5]
            }
        }
    }

    @Test("the leader confirms a pause, and publishes it beside the free GPUs")
    func publishedPause() async throws {
        try await self.cluster.addNode("n1")
        let lease = ResourcePath(
            apiVersion: "coordination.k8s.io/v1", plural: "leases", namespace: "default", name: "berth-controller")
        try await self.cluster.withController(self.cluster.controller("first")) {
            try await eventually("the leader says that it reads pauses") {
                let object = try? await self.cluster.client.get(lease)
                return object?.root["metadata"]?["annotations"]?["berth.dev/reads-pause"]?.string == "first"
            }
            try await self.cluster.client.patch(
                lease, .merge, ["metadata": ["annotations": ["berth.dev/paused": "true"]]])
            try await eventually("every user can see the pause") {
                let object = try? await self.cluster.client.get(Self.path("berth-controller-gpus"))
                return object?.root["data"]?["paused"]?.string == "true"
            }
        }
    }

    @Test("a namespace does not get the stops of an earlier one with its name")
    func recreatedNamespace() {
        var log: ActivityLog = ActivityLog()
        Self.add("former", in: "ml", to: &log, at: 10)
        Self.add("own", in: "ml", to: &log, at: 30)
        #expect(log.stopsByNamespace(since: { _ in 20 })["ml"]?.map(\.stop?.workload) == ["own"])
        #expect(log.stopsByNamespace(since: { _ in 40 }).isEmpty)
    }
}
