import Testing

@testable import CommandIO

private typealias Plan = SmallPlan

@Suite("Changes to running workloads")
struct RolloutTests {
    private static func deployment(
        _ replicas: Int, gpus: Int, image: String = "v2", strategy: String = "", isExported: Bool = false
    ) -> String {
        Plan.object(
            "apps/v1/Deployment", "chat", isExported: isExported,
            """
            replicas: \(replicas), strategy: {\(strategy)}, selector: {matchLabels: {app: chat}},
            template: {metadata: {labels: {app: chat}}, spec: {\(Plan.containers(gpus: gpus, image: image))}}
            """)
    }

    private static func replica(_ name: String, on node: String?, gpus: Int = 1, version: String = "v1") -> String {
        Plan.pod(
            "chat-\(version)-\(name)", on: node, gpus: gpus, image: version, owner: "ReplicaSet/chat-\(version)",
            labels: "app: chat, pod-template-hash: \(version)")
    }

    private static func job(gpus: Int) -> String {
        Plan.object(
            "batch/v1/Job", "tune", "template: {spec: {restartPolicy: Never, \(Plan.containers(gpus: gpus))}}")
    }

    private static let full = [Plan.node("a", gpus: 2), Self.replica("0", on: "a"), Self.replica("1", on: "a")]
    private static let pool =
        "pools: [{name: gpu, instanceTypes: [g5.xlarge], zones: [us-east-1a], capacityTypes: [on-demand]}]"

    // MARK: Deployments

    @Test("a rollout that blocks itself places nothing, and names the strategy that works")
    func blocked() {
        let plan = Plan(Self.full + [Self.deployment(2, gpus: 1)])
        #expect(plan.placed.isEmpty)
        #expect(plan.fixes == ["ChangeRollout"])
        #expect(plan.table.hasPrefix("The pod does not fit now. A rollout blocks itself.\n"))
        #expect(plan.table.contains("the rollout of Deployment default/chat blocks itself"), "\(plan.table)")
        #expect(plan.table.contains("set spec.strategy.rollingUpdate.maxUnavailable to 1"))
        #expect(plan.warnings.contains("StalledRollout") && !plan.warnings.contains("ReplacedPods"))
    }

    @Test("that strategy completes the rollout", arguments: ["rollingUpdate: {maxUnavailable: 1}", "type: Recreate"])
    func completes(strategy: String) {
        let plan = Plan(Self.full + [Self.deployment(2, gpus: 1, strategy: strategy)])
        #expect(plan.placed.count == 2)
        #expect(plan.status == .success)
    }

    @Test("no strategy is named if the new replicas do not fit even without the old ones, and a pool hides no stall")
    func tooLarge() {
        let objects = Self.full + [Self.deployment(2, gpus: 2)]
        for plan in [Plan(objects), Plan(objects, configuration: Self.pool)] {
            #expect(plan.placed.isEmpty)
            #expect(plan.fixes == ["AddNodes"])
            #expect(plan.table.hasPrefix("The pod does not fit now. A rollout stalls."))
        }
    }

    @Test("a strategy that the API server refuses is no success", arguments: ["0", "'0%'"])
    func refusedStrategy(zero: String) {
        let strategy = "rollingUpdate: {maxSurge: \(zero), maxUnavailable: 0}"
        let plan = Plan(Self.full + [Self.deployment(2, gpus: 1, strategy: strategy)])
        #expect(plan.status != .success)
        #expect(plan.table.contains("0 for maxSurge and maxUnavailable"), "\(plan.table)")
    }

    @Test("an edited export is never dropped in silence", arguments: ["v0", "v2"])
    func editedExport(image: String) {
        let exports = ["v1", image].map { Self.deployment(2, gpus: 1, image: $0, isExported: true) }
        #expect(Plan(Self.full + exports).warnings.contains("UnplannedChanges"))
        #expect(!Plan(Self.full + [exports[0], exports[0]]).warnings.contains("UnplannedChanges"))
    }

    @Test("removing an argument starts a rollout")
    func removedArgument() {
        func withArguments(_ object: String, _ arguments: String) -> String {
            object.replacing("image: v1", with: "image: v1, args: [\(arguments)]")
        }
        let running = (Self.full + [Self.deployment(2, gpus: 1, image: "v1", isExported: true)])
            .map { withArguments($0, "serve, eager") }
        let manifest = withArguments(Self.deployment(2, gpus: 1, image: "v1"), "serve")
        #expect(Plan(running + [manifest]).fixes == ["ChangeRollout"])
    }

    @Test("a new pod is shown on the node that is free while the old one runs")
    func surge() {
        let plan = Plan([
            Plan.node("a", gpus: 1), Plan.node("b", gpus: 1), Self.replica("0", on: "a"), Self.deployment(1, gpus: 1),
            Self.job(gpus: 1),
        ])
        #expect(plan.placed == ["chat-0": "b", "tune-0": "a"])
    }

    @Test("nothing is bought for a pod that the rollout will make room for")
    func underWay() {
        let old = (0..<3).map { Self.replica("\($0)", on: "a") }
        let new = [Self.replica("0", on: "a", version: "v2"), Self.replica("1", on: nil, version: "v2")]
        let cluster = [Plan.node("a", gpus: 4)] + old + new
        let plan = Plan(cluster + [Self.deployment(4, gpus: 1, isExported: true)], configuration: Self.pool)
        #expect(plan.fixes == ["WaitForRollout"])
        #expect(plan.purchaseCount == 0)
        let strict = Self.deployment(4, gpus: 1, strategy: "rollingUpdate: {maxUnavailable: 0}", isExported: true)
        let blocked = Plan(cluster + [strict], configuration: Self.pool)
        #expect(blocked.fixes == ["ChangeRollout"])
        #expect(blocked.purchaseCount == 0)
        #expect(blocked.table.contains("No node is bought for it: it fits in place of an old pod"))
    }

    @Test("a rollout that blocks itself on a node of a pool gets a node")
    func blockedInPool() {
        let node = Plan.node("a", gpus: 1, labels: "berth.dev/pool: gpu")
        let plan = Plan([node, Self.replica("0", on: "a"), Self.deployment(1, gpus: 1)], configuration: Self.pool)
        #expect(plan.fixes == ["ChangeRollout"])
        #expect(plan.purchaseCount == 1 && plan.table.contains("A node is bought for it, because"))
    }

    @Test("scaling to zero frees the GPUs, also if the export has only pods")
    func scaledToZero() {
        let plan = Plan(Self.full + [Self.deployment(0, gpus: 1, image: "v1"), Self.job(gpus: 2)])
        #expect(plan.placed == ["tune-0": "a"])
        #expect(plan.status == .success)
    }

    // MARK: Other kinds

    private static func statefulSet(_ replicas: Int, gpus: Int) -> String {
        Plan.object(
            "apps/v1/StatefulSet", "db", "replicas: \(replicas), template: {spec: {\(Plan.containers(gpus: gpus))}}")
    }

    @Test("a StatefulSet stops at the first replica that does not fit, and its other old pods keep their GPUs")
    func statefulSetStalls() {
        let pods = (0..<2).map { Plan.pod("db-\($0)", on: "a", gpus: 1, owner: "StatefulSet/db") }
        let plan = Plan([Plan.node("a", gpus: 2)] + pods + [Self.statefulSet(2, gpus: 4), Self.job(gpus: 2)])
        #expect(plan.placed.isEmpty)
        #expect(plan.pending == ["db-1", "tune-0"])
    }

    @Test("a pod that two changed workloads claim is replaced once")
    func twoOwners() {
        let labels = "leaderworkerset.sigs.k8s.io/name: llm, leaderworkerset.sigs.k8s.io/group-index: '0'"
        let pod = Plan.pod("db-0", on: "a", gpus: 1, owner: "StatefulSet/db", labels: labels)
        let plan = Plan([Plan.node("a"), pod, Self.statefulSet(1, gpus: 2), Self.leaderWorkerSet(1, gpus: 3)])
        #expect(plan.placed.count == 3)
    }

    @Test("a new StatefulSet gets its first replicas")
    func statefulSetOrder() {
        let plan = Plan([Plan.node("a", gpus: 4), Self.statefulSet(12, gpus: 1)])
        #expect(plan.placed.keys.sorted() == ["db-0", "db-1", "db-2", "db-3"])
    }

    @Test(
        "a StatefulSet creates no pod behind one that fits nowhere, unless it creates them in parallel",
        arguments: [("OrderedReady", ["db-0"]), ("Parallel", ["db-0", "db-2", "db-3"])])
    func statefulSetBlocked(policy: String, placed: [String]) {
        let stuck = Plan.pod("db-1", on: nil, gpus: 1, owner: "StatefulSet/db", spec: "nodeSelector: {disk: lost},")
        let set = Self.statefulSet(4, gpus: 1)
            .replacing("replicas:", with: "podManagementPolicy: \(policy), updateStrategy: {type: OnDelete}, replicas:")
        let plan = Plan([Plan.node("a"), stuck, set])
        #expect(plan.placed.keys.sorted() == placed)
        #expect(plan.pending == ["db-1"])
        #expect(plan.table.contains("does not create db-2 and db-3 while db-1 is pending") == (placed.count == 1))
    }

    @Test("no strategy is named for a StatefulSet whose added replicas wait for its old pods")
    func statefulSetGrows() {
        let pods = (0..<2).map { Plan.pod("db-\($0)", on: "a", gpus: 2, owner: "StatefulSet/db") }
        let plan = Plan([Plan.node("a", gpus: 4)] + pods + [Self.statefulSet(4, gpus: 1)])
        #expect(plan.placed.isEmpty && !plan.fixes.contains("ChangeRollout"), "\(plan.table)")
    }

    @Test("a LeaderWorkerSet whose surge group waits for an old group blocks itself")
    func leaderWorkerSetSurge() {
        let pods = [(0, "a", "v1"), (1, nil, "v2")].map { (group: Int, node: String?, revision: String) in
            let labels = [
                "name: llm", "group-index: '\(group)'", "worker-index: '0'", "template-revision-hash: \(revision)",
            ]
            return Plan.pod(
                "llm-\(group)", on: node, gpus: 8,
                labels: labels.map { "leaderworkerset.sigs.k8s.io/\($0)" }.joined(separator: ", "))
        }
        let set = Plan.object(
            "leaderworkerset.x-k8s.io/v1/LeaderWorkerSet", "llm", isExported: true,
            """
            replicas: 1, rolloutStrategy: {rollingUpdateConfiguration: {maxSurge: 1, maxUnavailable: 0}},
            leaderWorkerTemplate: {size: 1, workerTemplate: {spec: {\(Plan.containers(gpus: 8))}}}
            """)
        #expect(Plan([Plan.node("a"), set] + pods).fixes == ["ChangeRollout"])
    }

    private static func leaderWorkerSet(_ replicas: Int, gpus: Int, image: String = "v1") -> String {
        Plan.object(
            "leaderworkerset.x-k8s.io/v1/LeaderWorkerSet", "llm",
            """
            replicas: \(replicas),
            leaderWorkerTemplate: {size: 2, workerTemplate: {spec: {\(Plan.containers(gpus: gpus, image: image))}}}
            """)
    }

    private static let groups =
        [Plan.node("a"), Plan.node("b")]
        + [(0, "a"), (1, "b")].flatMap { group, node in
            (0..<2).map { worker in
                let prefix = "leaderworkerset.sigs.k8s.io"
                return Plan.pod(
                    "llm-\(group)" + (worker == 0 ? "" : "-1"), on: node, gpus: 4,
                    labels:
                        "\(prefix)/name: llm, \(prefix)/group-index: '\(group)', \(prefix)/worker-index: '\(worker)'")
            }
        }

    @Test("a LeaderWorkerSet removes and replaces whole groups, the last one first")
    func leaderWorkerSet() {
        #expect(Plan(Self.groups + [Self.leaderWorkerSet(2, gpus: 4)]).placed.isEmpty)
        #expect(Plan(Self.groups + [Self.leaderWorkerSet(1, gpus: 4), Self.job(gpus: 8)]).placed == ["tune-0": "b"])
        #expect(
            Plan(Self.groups + [Self.leaderWorkerSet(2, gpus: 4, image: "v2")]).placed
                == ["llm-0": "a", "llm-0-1": "a", "llm-1": "b", "llm-1-1": "b"])
        let larger = Plan(Self.groups + [Self.leaderWorkerSet(2, gpus: 8)])
        #expect(larger.placed.isEmpty)
        #expect(larger.pending == ["llm-1", "llm-1-1"])
    }

    private static func ray(workers: Int, image: String = "v1") -> String {
        """
        headGroupSpec: {template: {spec: {\(Plan.containers(gpus: 0, image: image))}}},
        workerGroupSpecs: [{groupName: w, replicas: \(workers), minReplicas: \(workers),
          template: {spec: {\(Plan.containers(gpus: 4, image: image))}}}]
        """
    }

    private static let rayPods = [("head", "headgroup", 0), ("w0", "w", 4), ("w1", "w", 4)].map { name, group, gpus in
        Plan.pod(
            "r-abcde-\(name)", on: "a", gpus: gpus,
            labels:
                "ray.io/cluster: r-abcde, ray.io/group: \(group), ray.io/node-type: \(gpus == 0 ? "head" : "worker")")
    }

    @Test("a RayService needs room for a second cluster", arguments: [(0, 0, 3), (8, 3, 0)])
    func rayService(spareGPUs: Int, placed: Int, pending: Int) {
        let plan = Plan(
            [Plan.node("a"), Plan.node("b", gpus: spareGPUs)] + Self.rayPods + [
                Plan.object(
                    "ray.io/v1/RayService", "r", isExported: true, "rayClusterConfig: {\(Self.ray(workers: 2))}"),
                Plan.object(
                    "ray.io/v1/RayCluster", "r-abcde", isExported: true, metadata: Plan.ownedBy("RayService/r"),
                    Self.ray(workers: 2)),
                Plan.object("ray.io/v1/RayService", "r", "rayClusterConfig: {\(Self.ray(workers: 2, image: "v2"))}"),
            ])
        #expect((plan.placed.count, plan.pending.count) == (placed, pending), "\(plan.table)")
        #expect(plan.placed.filter { $0.key.contains("worker") }.allSatisfy { $0.value == "b" })
        #expect(plan.fixes.allSatisfy { $0 == "ChangeRollout" })
    }

    private static func training(workers: Int, gpus: Int, isExported: Bool = false, more: String = "") -> String {
        Plan.object(
            "kubeflow.org/v1/PyTorchJob", "t", isExported: isExported,
            "\(more) pytorchReplicaSpecs: {Worker: {replicas: \(workers), template: {spec: {\(Plan.containers(gpus: gpus))}}}}"
        )
    }

    private static let trainingPods = (0..<2).map {
        Plan.pod(
            "t-worker-\($0)", on: "a", gpus: 4, owner: "PyTorchJob/t",
            labels: "training.kubeflow.org/job-name: t, training.kubeflow.org/operator-name: pytorchjob-controller")
    }

    @Test(
        "fewer replicas, or a suspension, free GPUs",
        arguments: [
            rayPods + [Plan.object("ray.io/v1/RayCluster", "r-abcde", ray(workers: 1))],
            trainingPods + [training(workers: 2, gpus: 4, more: "runPolicy: {suspend: true},")],
            (0..<2).map { Plan.pod("j-\($0)", on: "a", gpus: 4, owner: "Job/j") } + [
                Plan.object(
                    "batch/v1/Job", "j",
                    "parallelism: 1, completions: 9, template: {spec: {restartPolicy: Never, \(Plan.containers(gpus: 4))}}"
                )
            ],
        ])
    func shrinks(objects: [String]) {
        let plan = Plan([Plan.node("a"), Self.job(gpus: 4)] + objects)
        #expect(plan.placed == ["tune-0": "a"], "\(plan.table)")
        #expect(plan.status == .success)
    }

    @Test(
        "any other change says that it is not planned, with or without the exported workload",
        arguments: [(2, 4, false), (3, 4, false), (1, 4, true), (2, 8, true)], [false, true])
    func unplanned(change: (workers: Int, gpus: Int, isUnplanned: Bool), isExported: Bool) {
        let exported = isExported ? [Self.training(workers: 2, gpus: 4, isExported: true)] : []
        let plan = Plan(
            [Plan.node("a"), Plan.node("b"), Self.training(workers: change.workers, gpus: change.gpus)] + exported
                + Self.trainingPods)
        #expect(plan.warnings.contains("UnplannedChanges") == change.isUnplanned)
        #expect(plan.status == (change.isUnplanned ? .incompleteInput : .success))
        #expect(plan.placed.count == max(0, change.workers - 2))
    }
}
