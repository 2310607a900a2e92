import Testing

private typealias Plan = SmallPlan

@Suite("The order of wishes")
struct WishTests {
    private static let prefersGood = """
        affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution:
          [{weight: 1, preference: {matchExpressions: [{key: good, operator: Exists}]}}]}},
        """
    private static let prefersApart = """
        affinity: {podAntiAffinity: {preferredDuringSchedulingIgnoredDuringExecution:
          [{weight: 1, podAffinityTerm: {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: x}}}}]}},
        """
    private static let racks = "topology: {levels: [{name: rack, labelKey: rack}]}"

    private static func warm(_ name: String, gigabytes: Int, labels: String = "") -> String {
        """
        {apiVersion: v1, kind: Node, metadata: {name: \(name), labels: {kubernetes.io/hostname: \(name), \(labels)}},
         status: {allocatable: {cpu: 96, memory: 1Ti, pods: 110, nvidia.com/gpu: 8},
           images: [{names: ['docker.io/library/big:latest'], sizeBytes: \(gigabytes)000000000}]}}
        """
    }

    private static func model(_ name: String, _ product: String, gpus: Int = 8) -> String {
        Plan.node(name, gpus: gpus, labels: "nvidia.com/gpu.product: \(product)")
    }

    private static func gang(_ count: Int, gpus: Int, notes: String = "", spec: String = "") -> [String] {
        (0..<count).map {
            Plan.object(
                "v1/Pod", "m\($0)", isExported: true,
                metadata:
                    "labels: {app: x}, annotations: {berth.dev/pod-group: g, berth.dev/min-member: '\(count)', \(notes)}",
                spec + Plan.containers(gpus: gpus, image: "big"))
        }
    }

    private static func replica(_ index: Int, spec: String = "") -> String {
        Plan.pod(
            "chat-\(index)", on: nil, gpus: 1, image: "big", owner: "ReplicaSet/chat-v1",
            labels: "app: x, pod-template-hash: v1", spec: spec)
    }

    private static func nodes(of plan: Plan) -> [String] { plan.placed.values.sorted() }

    // MARK: Images

    @Test(
        "an image outweighs fullness once its pull takes a minute, and an empty node once it takes longer than a restart",
        arguments: [(2, 4, "warm"), (2, 2, "cold"), (15, 2, "warm"), (15, 0, "cold"), (140, 0, "warm")])
    func image(gigabytes: Int, used: Int, node: String) {
        let running = [Plan.pod("x", on: "cold", gpus: 4), Plan.pod("z", on: "warm", gpus: used)]
        let nodes = [Plan.node("cold"), Self.warm("warm", gigabytes: gigabytes)]
        #expect(Self.nodes(of: Plan(nodes + running + [Plan.pod("new", on: nil, gpus: 1, image: "big")])) == [node])
    }

    @Test("what a pod states outweighs its image")
    func statedBeforeImage() {
        let nodes = [Self.warm("a", gigabytes: 140), Plan.node("b", labels: "good: x")]
        #expect(Self.nodes(of: Plan(nodes + [Self.replica(0, spec: Self.prefersGood)])) == ["b"])
    }

    @Test(
        "a gang takes its image's nodes only if they are as close",
        arguments: [("r2", ["c", "d"]), ("r3", ["a", "b"])])
    func closenessBeforeImage(rack: String, expected: [String]) {
        let nodes = [
            Plan.node("a", labels: "rack: r1"), Plan.node("b", labels: "rack: r1"),
            Self.warm("c", gigabytes: 140, labels: "rack: r2"), Self.warm("d", gigabytes: 140, labels: "rack: \(rack)"),
        ]
        #expect(Self.nodes(of: Plan(nodes + Self.gang(2, gpus: 8), configuration: Self.racks)) == expected)
    }

    // MARK: Gangs

    @Test(
        "a gang leaves its rack for preferred nodes, unless it asks for one rack",
        arguments: [("", ["b", "c"]), ("berth.dev/topology-preferred: rack", ["a", "b"])])
    func statedBeforeCloseness(notes: String, expected: [String]) {
        let nodes = [
            Plan.node("a", labels: "rack: r1"), Plan.node("b", labels: "rack: r1, good: x"),
            Plan.node("c", labels: "rack: r2, good: x"),
        ]
        let plan = Plan(nodes + Self.gang(2, gpus: 8, notes: notes, spec: Self.prefersGood), configuration: Self.racks)
        #expect(Self.nodes(of: plan) == expected)
    }

    @Test("preferred nodes that hold only a part of a gang are used")
    func part() {
        let nodes = [Plan.node("a"), Plan.node("b"), Plan.node("c", labels: "good: x")]
        #expect(Self.nodes(of: Plan(nodes + Self.gang(2, gpus: 8, spec: Self.prefersGood))).last == "c")
    }

    @Test(
        "members that want to be apart are, while there is room", arguments: [Self.prefersApart, "hostNetwork: true,"],
        [1, 2, 3])
    func apart(spec: String, nodeCount: Int) {
        let plan = Plan((0..<nodeCount).map { Plan.node("n\($0)") } + Self.gang(3, gpus: 2, spec: spec))
        #expect(plan.placed.count == 3 && Set(plan.placed.values).count == nodeCount)
    }

    @Test("members that want to be apart stay in their required domain")
    func apartInRack() {
        let nodes = [("a", "r1"), ("b", "r2"), ("c", "r3")].map { Plan.node($0, labels: "rack: \($1)") }
        let gang = Self.gang(2, gpus: 2, notes: "berth.dev/topology-required: rack", spec: Self.prefersApart)
        #expect(Self.nodes(of: Plan(nodes + gang, configuration: Self.racks)) == ["a", "a"])
    }

    @Test("a gang gets one GPU model if it can, and otherwise a warning", arguments: [3, 5])
    func oneModel(count: Int) {
        let nodes = [Self.model("a", "H100"), Self.model("b", "H100"), Self.model("t", "T4", gpus: 4)]
        let plan = Plan(nodes + Self.gang(count, gpus: 4))
        #expect(plan.placed.count == count && plan.placed.values.contains("t") == (count == 5))
        #expect(plan.warnings.contains("GangMixesGPUModels") == (count == 5))
    }

    // MARK: Services

    @Test("a service takes a second node although it is empty, but no third")
    func secondNode() {
        let plan = Plan(["a", "b", "c"].map { Plan.node($0) } + (0..<4).map { Self.replica($0) })
        #expect(Set(plan.placed.values) == ["a", "b"])
    }

    @Test("no replica keeps a machine on demand to be apart")
    func noSecondOnDemand() {
        let nodes = [
            Plan.node("a"), Plan.node("b", labels: "berth.dev/pool: p, karpenter.sh/capacity-type: on-demand"),
        ]
        #expect(Self.nodes(of: Plan(nodes + (0..<2).map { Self.replica($0) })) == ["a", "a"])
    }

    @Test("a second node is not the one that a larger pod of the same plan needs", arguments: [["b"], ["b", "c"]])
    func secondNodeYields(empty: [String]) {
        let first = Plan.pod("chat-9", on: "a", gpus: 1, owner: "ReplicaSet/chat-v1", labels: "pod-template-hash: v1")
        let pods = [first, Self.replica(0, spec: "priority: 9,"), Plan.pod("large", on: nil, gpus: 8)]
        let plan = Plan((["a"] + empty).map { Plan.node($0) } + pods)
        #expect(plan.pending.isEmpty && (plan.placed["chat-0"] == "a") == (empty.count == 1))
    }

    @Test("the groups of a LeaderWorkerSet take two nodes")
    func groups() {
        let template = "workerTemplate: {spec: {\(Plan.containers(gpus: 2))}}"
        let set = Plan.object(
            "leaderworkerset.x-k8s.io/v1/LeaderWorkerSet", "chat",
            "replicas: 2, leaderWorkerTemplate: {size: 2, \(template)}")
        #expect(Self.nodes(of: Plan(["a", "b", "c"].map { Plan.node($0) } + [set])) == ["a", "a", "b", "b"])
    }

    // MARK: Preemption

    @Test(
        "a preemptor gets its preferred node only if the victims there are no dearer",
        arguments: [(1, "", "z"), (2, "", "x"), (1, "priority: 1,", "x")])
    func preemption(gpus: Int, spec: String, victim: String) {
        let nodes = [Plan.node("a", gpus: 1), Plan.node("b", gpus: gpus, labels: "good: x")]
        let running = [Plan.pod("x", on: "a", gpus: 1), Plan.pod("z", on: "b", gpus: gpus, spec: spec)]
        let plan = Plan(nodes + running + [Self.replica(0, spec: "priority: 9, " + Self.prefersGood)])
        #expect(["x", "z"].filter { plan.table.contains("default/\($0)") } == [victim], "\(plan.table)")
    }

    @Test(
        "members that preempt keep apart if the victims are alike",
        arguments: [Self.prefersApart, "hostNetwork: true,"])
    func preemptingGang(spec: String) {
        let running = ["a", "b"].flatMap { (node: String) in (0..<2).map { Plan.pod("\(node)\($0)", on: node, gpus: 1) }
        }
        let plan = Plan(
            ["a", "b"].map { Plan.node($0, gpus: 2) } + running + Self.gang(2, gpus: 1, spec: "priority: 9, " + spec))
        #expect(plan.table.contains("default/a") && plan.table.contains("default/b"), "\(plan.table)")
    }

    // MARK: Waiting work

    @Test("a small pod leaves the only large node to a pod that waits for it", arguments: [(6, "big"), (8, "mid")])
    func neededNode(gpus: Int, node: String) {
        let nodes = [Plan.node("big", gpus: 9), Plan.node("mid", gpus: 4), Plan.pod("x", on: "big", gpus: 2)]
        let plan = Plan(
            nodes + [Plan.pod("large", on: nil, gpus: gpus), Plan.pod("small", on: nil, gpus: 1, spec: "priority: 1,")])
        #expect(plan.placed["small"] == node)
    }
}
