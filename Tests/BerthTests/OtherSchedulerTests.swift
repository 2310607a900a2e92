import Testing

@Suite("Manifests that were written for other schedulers")
struct OtherSchedulerTests {
    private static let node = SmallPlan.machine("nvidia.com/gpu: 8")
    private static let whole = "nvidia.com/gpu: 8"

    @Test(
        "a mark as not preemptible protects only the pods of its own scheduler, and the reason says so",
        arguments: [
            ("labels: {kai.scheduler/preemptibility: non-preemptible}", true),
            ("annotations: {pod-group-name: kai}", true), ("annotations: {volcano.sh/preemptable: 'false'}", true),
            ("annotations: {scheduling.k8s.io/group-name: volcano}", true),
            ("annotations: {volcano.sh/preemptable: 'true'}", false),
        ])
    func notPreemptible(mark: String, isSet: Bool) {
        let (own, other) = mark.contains("kai") ? ("kai-scheduler", "volcano") : ("volcano", "kai-scheduler")
        Self.check(mark, on: own, holds: isSet)
        for scheduler in [other, "default-scheduler"] { Self.check(mark, on: scheduler, holds: false) }
    }

    private static func check(_ mark: String, on scheduler: String, holds: Bool) {
        let plan = SmallPlan([
            Self.node,
            SmallPlan.consumer("old", Self.whole, metadata: mark, spec: "nodeName: a, schedulerName: \(scheduler)"),
            SmallPlan.consumer("new", Self.whole, spec: "priorityClassName: high"),
            "{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 9}",
            """
            {apiVersion: scheduling.run.ai/v2alpha2, kind: PodGroup, metadata: {name: kai},
              spec: {minMember: 1, preemptibility: non-preemptible}}
            """,
            """
            {apiVersion: scheduling.volcano.sh/v1beta1, kind: PodGroup, spec: {minMember: 1},
              metadata: {name: volcano, annotations: {volcano.sh/preemptable: 'false'}}}
            """,
        ])
        #expect(plan.table.contains("evict default/old") != holds)
        #expect(plan.table.contains("default/old on a has a lower priority, but is marked as not preemptible") == holds)
    }

    @Test("only KAI serves a fraction without a request", arguments: [("berth", true), ("kai-scheduler", false)])
    func fraction(scheduler: String, warns: Bool) {
        let pod = SmallPlan.consumer(
            "p", "cpu: 1", metadata: "annotations: {gpu-fraction: '0.5'}", spec: "schedulerName: \(scheduler)")
        let plan = SmallPlan([Self.node, pod], configuration: "schedulerNames: [berth, kai-scheduler]")
        #expect(plan.warnings.contains("UnservedShares") == warns)
    }

    @Test(
        "a queue that Berth does not apply is named",
        arguments: [
            ("labels: {kai.scheduler/queue: team}", true), ("labels: {volcano.sh/queue-name: team}", true),
            ("labels: {volcano.sh/queue-name: default}", false),
        ])
    func queue(label: String, warns: Bool) {
        let plan = SmallPlan([Self.node, SmallPlan.consumer("p", Self.whole, metadata: label)])
        #expect(plan.table.contains("the queue team of") == warns)
        #expect(plan.warnings.contains("UnappliedQueues") == warns)
    }

    @Test("a launch of SkyPilot starts whole or not at all", arguments: [(4, 2), (8, 0)])
    func launch(gpus: Int, placedCount: Int) {
        let pods = ["head", "worker"].map {
            SmallPlan.consumer($0, "nvidia.com/gpu: \(gpus)", metadata: "labels: {skypilot-cluster-name: train}")
        }
        #expect(SmallPlan([Self.node] + pods).placed.count == placedCount)
    }

    @Test("a quota on HAMi's memory counts each card", arguments: [(1, true), (2, false)])
    func memoryQuota(cards: Int, fits: Bool) {
        let registered = "hami.io/node-nvidia-register: 'a,10,24000,100,A10,0,true:b,10,24000,100,A10,0,true:'"
        let plan = SmallPlan([
            SmallPlan.machine("nvidia.com/gpu: 20", metadata: "annotations: {\(registered)}"),
            "{apiVersion: v1, kind: ResourceQuota, metadata: {name: q}, spec: {hard: {limits.nvidia.com/gpumem: 5000}}}",
            SmallPlan.consumer("p", "nvidia.com/gpu: \(cards), nvidia.com/gpumem: 3000"),
        ])
        #expect(plan.pending.isEmpty == fits)
    }

    @Test(
        "the plan says why Kueue does not take back lent quota",
        arguments: [
            ("Any", 0, "enough nominalQuota for cpu"), ("Never", 1, "reclaimWithinCohort is Never"),
            ("LowerPriority", 1, "only from workloads of a lower priority"),
        ])
    func reclaim(policy: String, ownCPUs: Int, text: String) {
        let kueue = "apiVersion: kueue.x-k8s.io/v1beta2"
        func queues(_ name: String, cpus: Int, gpus: Int) -> [String] {
            [
                "{\(kueue), kind: LocalQueue, metadata: {name: \(name)}, spec: {clusterQueue: \(name)}}",
                """
                {\(kueue), kind: ClusterQueue, metadata: {name: \(name)}, spec: {cohortName: all, namespaceSelector: {},
                  preemption: {reclaimWithinCohort: \(policy)}, resourceGroups: [{coveredResources: [cpu, nvidia.com/gpu],
                    flavors: [{name: f, resources: [{name: cpu, nominalQuota: \(cpus)},
                      {name: nvidia.com/gpu, nominalQuota: \(gpus)}]}]}]}}
                """,
            ]
        }
        let template =
            "template: {spec: {restartPolicy: Never, containers: [{name: c, image: x, resources: {limits: {cpu: 1, \(Self.whole)}}}]}}"
        let objects = [
            Self.node, "{\(kueue), kind: ResourceFlavor, metadata: {name: f}}",
            """
            {\(kueue), kind: Workload, metadata: {name: guest, uid: g},
              spec: {queueName: guest, podSets: [{name: main, count: 1, \(template)}]},
              status: {conditions: [{type: QuotaReserved, status: 'True'}, {type: Admitted, status: 'True'}],
                admission: {clusterQueue: guest, podSetAssignments: [{name: main, count: 1,
                  flavors: {cpu: f, nvidia.com/gpu: f}, resourceUsage: {cpu: 1, \(Self.whole)}}]}}}
            """,
            """
            {apiVersion: batch/v1, kind: Job, metadata: {name: job, labels: {kueue.x-k8s.io/queue-name: owner}},
              spec: {suspend: true, \(template)}}
            """,
        ]
        let plan = SmallPlan(
            objects + queues("owner", cpus: ownCPUs, gpus: 8) + queues("guest", cpus: 1 - ownCPUs, gpus: 0))
        #expect(plan.table.contains(text))
    }
}
