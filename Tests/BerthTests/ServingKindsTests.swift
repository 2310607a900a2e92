import Testing

@testable import CommandIO

private typealias Plan = SmallPlan

@Suite("Grove, DisaggregatedSet, KServe, Kubeflow Trainer and the groups of Kubernetes 1.37")
struct ServingKindsTests {
    /// Rack `r1` has the node `a`; rack `r2` has `b` and `c`.
    private static let racks = [("a", "r1"), ("b", "r2"), ("c", "r2")].map { Plan.node($0, labels: "rack: \($1)") }

    // MARK: Grove

    private static func grovePod(_ clique: String, _ index: Int, gpus: Int = 8) -> String {
        Plan.pod(
            "\(clique)-\(index)", on: nil, gpus: gpus, owner: "PodClique/\(clique)",
            labels: "grove.io/podgang: g, grove.io/podclique: \(clique), grove.io/podclique-pod-index: '\(index)'")
    }

    @Test("a PodGang starts when every clique has its minimum, and keeps cliques together that share a constraint")
    func podGang() {
        let gang = Plan.object(
            "scheduler.grove.io/v1alpha1/PodGang", "g", isExported: true,
            """
            podgroups: [{name: front, minReplicas: 1}, {name: lead, minReplicas: 1}, {name: work, minReplicas: 1}],
            topologyConstraintGroupConfigs: [{name: model, podGroupNames: [lead, work],
              topologyConstraint: {packConstraint: {required: rack}}}]
            """)
        let model = Self.racks + [gang, Self.grovePod("lead", 0), Self.grovePod("work", 0)]
        #expect(Plan(model).placed.isEmpty)
        let plan = Plan(model + [Self.grovePod("front", 0, gpus: 0)])
        #expect(Set([plan.placed["lead-0"], plan.placed["work-0"]]) == ["b", "c"], "\(plan.table)")
        #expect(!plan.table.contains("all-reduce of"))
    }

    private static func cliqueSet(_ template: String) -> String {
        Plan.object(
            "grove.io/v1alpha1/PodCliqueSet", "s",
            """
            replicas: 1, template: {\(template), cliques: [{name: front, spec: {podSpec: {\(Plan.containers(gpus: 0))}}},
              {name: work, spec: {replicas: 2, podSpec: {\(Plan.containers(gpus: 8))}}}]}
            """)
    }

    @Test("further replicas of a scaling group start whole, and only with the base gang")
    func scalingGroup() {
        let set = Self.cliqueSet("podCliqueScalingGroups: [{name: g, cliqueNames: [work], replicas: 2}]")
        let plan = Plan(Self.racks + [set])
        #expect(plan.placed.keys.sorted() == ["s-0-front-0", "s-0-g-0-work-0", "s-0-g-0-work-1"], "\(plan.table)")
        #expect(plan.pending == ["s-0-g-1-work-0", "s-0-g-1-work-1"])
        #expect(Plan(Self.racks + [Plan.node("d"), set]).placed.count == 5)
        #expect(Plan([Plan.node("a"), set]).placed.isEmpty)
    }

    @Test("a PodCliqueSet's domain is the label that its ClusterTopologyBinding gives")
    func domain() {
        let set = Self.cliqueSet("topologyConstraint: {topologyName: t, pack: {required: row}}")
        let binding = Plan.object("grove.io/v1alpha1/ClusterTopologyBinding", "t", "levels: [{domain: row, key: rack}]")
        #expect(Set(Plan(Self.racks + [set, binding]).placed.values) == ["b", "c"])
        #expect(Plan(Self.racks + [set]).table.contains("no ClusterTopologyBinding t in the input"))
    }

    // MARK: DisaggregatedSet

    private static func role(_ role: String, replicas: Int) -> String {
        let prefix = "disaggregatedset.x-k8s.io"
        return Plan.object(
            "leaderworkerset.x-k8s.io/v1/LeaderWorkerSet", "d-\(role)", isExported: true,
            """
            replicas: \(replicas), leaderWorkerTemplate: {size: 1, workerTemplate: {
              metadata: {labels: {\(prefix)/name: d, \(prefix)/role: \(role), \(prefix)/slice: '0'}},
              spec: {\(Plan.containers(gpus: 8)), affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution:
                [{topologyKey: rack, labelSelector: {matchLabels: {\(prefix)/name: d, \(prefix)/slice: '0'}}}]}}}}}
            """)
    }

    @Test("a slice goes to a domain that fits all of its roles, or waits whole")
    func slice() {
        let prefill = Self.role("prefill", replicas: 1)
        #expect(Set(Plan(Self.racks + [prefill, Self.role("decode", replicas: 1)]).placed.values) == ["b", "c"])
        #expect(Plan(Self.racks + [prefill, Self.role("decode", replicas: 2)]).pending.count == 3)
    }

    private static func set(_ name: String, slices: Int = 1, policy: String, gpus: Int) -> String {
        let roles = ["prefill", "decode"].map {
            "{name: \($0), spec: {leaderWorkerTemplate: {workerTemplate: {spec: {\(Plan.containers(gpus: gpus))}}}}}"
        }
        return Plan.object(
            "disaggregatedset.x-k8s.io/v1/DisaggregatedSet", name,
            "slices: \(slices), placementPolicy: {type: \(policy), topology: rack}, roles: [\(roles.joined(separator: ", "))]"
        )
    }

    @Test("the manifest of a DisaggregatedSet gives whole slices, each in a domain of its own")
    func slicesFromManifest() {
        let large = Plan(Self.racks + [Self.set("d", slices: 2, policy: "ExclusiveSlice", gpus: 8)])
        #expect(Set(large.placed.values) == ["b", "c"], "\(large.table)\(large.standardError)")
        #expect(large.pending == ["d-1-decode-0", "d-1-prefill-0"])
        #expect(Plan(Self.racks + [Self.set("d", slices: 3, policy: "ExclusiveSlice", gpus: 1)]).placed.count == 4)
        #expect(Plan(Self.racks + [Self.set("d", slices: 3, policy: "None", gpus: 1)]).placed.count == 6)
    }

    @Test("only ExclusiveTopology keeps other sets out", arguments: [("ExclusiveSlice", 6), ("ExclusiveTopology", 4)])
    func otherSets(policy: String, placedCount: Int) {
        #expect(
            Plan(Self.racks + ["d", "e", "f"].map { Self.set($0, policy: policy, gpus: 1) }).placed.count == placedCount
        )
    }

    // MARK: KServe

    @Test("the head and the workers of a running multi-node InferenceService are one gang")
    func liveMultiNode() {
        let pods = [("chat-predictor", 0), ("chat-predictor-worker", 0), ("chat-predictor-worker", 1)].map {
            name, index in
            Plan.pod(
                "\(name)-x\(index)", on: nil, gpus: 8,
                labels: "serving.kserve.io/inferenceservice: chat, isvc.generation: '1', app: isvc.\(name)")
        }
        #expect(Plan(Self.racks + pods).placed.count == 3)
        #expect(Plan(Self.racks.dropLast() + pods).placed.isEmpty)
    }

    @Test("an InferenceService has minReplicas pods, and its own requests override the runtime's")
    func inferenceService() {
        let runtime = Plan.object(
            "serving.kserve.io/v1alpha1/ServingRuntime", "vllm",
            "nodeSelector: {rack: r1}, containers: [{name: kserve-container, resources: \(Plan.resources(gpus: 8))}]")
        let service = Plan.object(
            "serving.kserve.io/v1beta1/InferenceService", "chat",
            "predictor: {minReplicas: 3, model: {runtime: vllm, resources: \(Plan.resources(gpus: 4))}}")
        let plan = Plan(Self.racks + [runtime, service])
        #expect(plan.placed == ["chat-predictor-0": "a", "chat-predictor-1": "a"])
        #expect(plan.pending == ["chat-predictor-2"])
    }

    @Test(
        "a multi-node predictor divides its GPUs as KServe does",
        arguments: [
            ("annotations: {multinode/executor-backend: mp}", "", 3, 12), ("", "", 12, 12),
            ("", "containers: [{resources: {requests: {nvidia.com/gpu: 8}}}]", 2, 12),
        ])
    func multiNode(metadata: String, workers: String, pods: Int, gpus: Int) {
        let service = Plan.object(
            "serving.kserve.io/v1beta1/InferenceService", "chat", metadata: metadata,
            "predictor: {model: {}, workerSpec: {pipelineParallelSize: 3, tensorParallelSize: 4, \(workers)}}")
        let plan = Plan(Self.racks + [service])
        #expect(plan.table.contains("default/chat: \(pods) of \(pods) placed (min \(pods))"), "\(plan.table)")
        #expect(plan.table.contains("\(gpus) after"))
    }

    @Test("an LLMInferenceService with workers is a LeaderWorkerSet, and without them a Deployment")
    func llmInferenceService() {
        let pod = "{\(Plan.containers(gpus: 4))}"
        let service = Plan.object(
            "serving.kserve.io/v1alpha2/LLMInferenceService", "llm",
            "template: \(pod), worker: \(pod), parallelism: {data: 8, dataLocal: 4}, prefill: {replicas: 2, template: \(pod)}"
        )
        #expect(
            Plan(Self.racks + [service]).placed.keys.sorted()
                == ["llm-kserve-mn-0", "llm-kserve-mn-0-1", "llm-kserve-prefill-0", "llm-kserve-prefill-1"])
    }

    // MARK: Kubeflow Trainer

    @Test(
        "a TrainJob has numNodes pods with its resources, and they start together",
        arguments: [
            ("torch: {}", "node", ["t-node-0-0", "t-node-0-1", "t-node-0-2"]),
            ("mpi: {runLauncherAsNode: true}", "launcher", ["t-launcher-0-0", "t-node-0-0", "t-node-0-1"]),
        ])
    func trainJob(policy: String, trainer: String, pods: [String]) {
        let jobs = Set([trainer, "node"]).sorted().map { name in
            """
            {name: \(name), template: {spec: {template: {spec: {containers: [{name: node}]}}},
              metadata: {labels: {\(name == trainer ? "trainer.kubeflow.org/trainjob-ancestor-step: trainer" : "")}}}}
            """
        }
        let objects = [
            Plan.object(
                "trainer.kubeflow.org/v1alpha1/TrainingRuntime", "r",
                "mlPolicy: {numNodes: 1, \(policy)}, template: {spec: {replicatedJobs: [\(jobs.joined(separator: ", "))]}}"
            ),
            Plan.object(
                "trainer.kubeflow.org/v1alpha1/TrainJob", "t",
                "runtimeRef: {name: r, kind: TrainingRuntime}, trainer: {numNodes: 3, resourcesPerNode: \(Plan.resources(gpus: 8))}"
            ),
        ]
        #expect(Plan(Self.racks + objects).placed.keys.sorted() == pods)
        #expect(Plan(Self.racks.dropLast() + objects).pending == pods)
    }

    // MARK: Kubernetes 1.37

    @Test(
        "a Job's spec.scheduling decides whether it is a gang, and in which domain",
        arguments: [
            (4, "scheduling: {schedulingPolicy: {gang: {}}}", 0),
            (4, "scheduling: {schedulingPolicy: {gang: {minCount: 2}}}", 3),
            (3, "scheduling: {schedulingPolicy: {gang: {}}, schedulingConstraints: {topology: [{key: rack}]}}", 0),
            (4, "completionMode: Indexed, scheduling: {schedulingPolicy: {basic: {}}}", 3),
        ])
    func jobScheduling(size: Int, spec: String, placed: Int) {
        let job = Plan.object(
            "batch/v1/Job", "j",
            "\(spec), parallelism: \(size), completions: \(size), template: {spec: {restartPolicy: Never, \(Plan.containers(gpus: 8))}}"
        )
        let plan = Plan(Self.racks + [job])
        #expect((plan.placed.count, plan.pending.count) == (placed, size - placed), "\(plan.table)")
    }

    private static func group(_ spec: String) -> String {
        Plan.object("scheduling.k8s.io/v1beta1/PodGroup", "g", isExported: true, spec)
    }

    private static let member = "schedulingGroup: {podGroupName: g},"

    @Test("a basic PodGroup does not end the gang of an Indexed Job")
    func basicGroup() {
        let pods = (0..<2).map { index in
            let labels = "batch.kubernetes.io/job-name: j, batch.kubernetes.io/job-completion-index: '\(index)'"
            return Plan.pod("j-\(index)", on: nil, gpus: 8, labels: labels, spec: Self.member)
        }
        #expect(Plan([Plan.node("a"), Self.group("schedulingPolicy: {basic: {}}")] + pods).pending.count == 2)
    }

    @Test("a group's priority replaces that of the pods that Berth binds")
    func priority() {
        let plan = Plan([
            Plan.node("a"), Self.group("priority: 9, schedulingPolicy: {gang: {minCount: 1}}"),
            Plan.pod("member", on: nil, gpus: 8, spec: "schedulerName: berth, " + Self.member),
            Plan.pod("other", on: nil, gpus: 8, spec: "priority: 5,"),
        ])
        #expect(plan.placed == ["member": "a"])
    }

    @Test(
        "a group with the disruption mode all is evicted whole",
        arguments: [
            ("", "shrinks gang"), ("disruptionMode: {all: {}},", "evicts gang"),
            ("disruptionMode: PodGroup,", "evicts gang"),
        ])
    func disruptionMode(mode: String, outcome: String) {
        let members = (0..<2).map { Plan.pod("m-\($0)", on: "a", gpus: 4, owner: "ReplicaSet/m", spec: Self.member) }
        let plan = Plan(
            [Plan.node("a"), Self.group("\(mode) schedulingPolicy: {gang: {minCount: 1}}")] + members
                + [Plan.pod("urgent", on: nil, gpus: 4, spec: "priority: 5,")])
        #expect(plan.table.contains(outcome), "\(plan.table)")
    }
}
