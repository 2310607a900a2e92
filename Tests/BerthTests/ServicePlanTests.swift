import Testing

private typealias Plan = SmallPlan

@Suite("Plans for services")
struct ServicePlanTests {
    private static func replica(_ name: String, on node: String?, gpus: Int = 1, revision: String = "v1") -> String {
        let service = name.prefix { $0 != "-" }
        return Plan.pod(
            name, on: node, gpus: gpus, owner: "ReplicaSet/\(service)-\(revision)",
            labels: "pod-template-hash: \(revision)")
    }

    private static func bought(_ name: String, _ capacityType: String, zone: String = "us-east-1a") -> String {
        let labels =
            "berth.dev/pool: gpu, node.kubernetes.io/instance-type: g5.48xlarge, topology.kubernetes.io/zone: \(zone)"
        return Plan.node(name, labels: "\(labels), karpenter.sh/capacity-type: \(capacityType)")
    }

    @Test("replicas take different nodes in use, and open no empty one")
    func apart() {
        let nodes =
            ["a", "b", "c"].map { Plan.node($0) } + [Plan.pod("x", on: "a", gpus: 4), Plan.pod("z", on: "b", gpus: 4)]
        #expect(Set(Plan(nodes + (0..<3).map { Self.replica("chat-\($0)", on: nil) }).placed.values) == ["a", "b"])
    }

    @Test("preemption spares the node with all replicas of a service, across its revisions")
    func victims() {
        let pods = [
            ("all-0", "a", "v1"), ("all-1", "a", "v1"), ("chat-0", "b", "v1"), ("chat-1", "b", "v2"),
            ("chat-2", "c", "v3"),
        ]
        let nodes = [Plan.node("a"), Plan.node("b"), Plan.node("c", gpus: 4)]
        let plan = Plan(
            nodes + pods.map { Self.replica($0, on: $1, gpus: 4, revision: $2) } + [
                Plan.pod("urgent", on: nil, gpus: 8, spec: "priority: 9,")
            ])
        #expect(plan.table.contains("default/chat-") && !plan.table.contains("default/all-"), "\(plan.table)")
    }

    @Test(
        "the plan names a service that one node or one spot market takes down",
        arguments: [
            ("a", ["ServiceInOneSpotMarket", "ServiceOnOneNode"]), ("b", ["ServiceInOneSpotMarket"]), ("c", []),
            ("d", []),
        ])
    func risks(second: String, warnings: [String]) {
        let nodes = [
            Self.bought("a", "spot"), Self.bought("b", "spot"), Self.bought("c", "spot", zone: "z"),
            Self.bought("d", "on-demand"),
        ]
        let plan = Plan(nodes + [Self.replica("chat-0", on: "a"), Self.replica("chat-1", on: second)])
        #expect(
            plan.warnings.sorted() == warnings && plan.table.contains("Deployment default/chat") != warnings.isEmpty)
    }

    @Test("the plan names what an only replica costs, and the line that lets it move")
    func onlyReplica() {
        let prices = [("spot", 6), ("on-demand", 16)].map {
            "{instanceType: g5.48xlarge, capacityType: \($0), usdPerHour: \($1)}"
        }
        let plan = Plan(
            [Self.bought("a", "on-demand"), Self.replica("chat-0", on: "a")],
            configuration:
                "pools: [{name: gpu, instanceTypes: [g5.48xlarge], zones: [us-east-1a], prices: [\(prices.joined(separator: ", "))]}]"
        )
        #expect(
            plan.warnings.contains("OnlyReplicaStays") && plan.table.contains("10.00")
                && plan.table.contains("safe-to-evict"), "\(plan.table)")
    }

    @Test("the plan names the machine that a job without checkpoints keeps", arguments: [false, true])
    func keptMachine(allResume: Bool) {
        let plan = Plan(
            [
                Self.bought("a", "on-demand"), Self.bought("b", "on-demand"),
                Plan.pod("small-0", on: "a", gpus: 1, owner: "Job/small"),
                Plan.pod("large-0", on: "b", gpus: 4, owner: "Job/large"),
            ],
            configuration: (allResume ? "capacity: {jobsResume: true}\n" : "")
                + "pools: [{name: gpu, instanceTypes: [g5.48xlarge], zones: [us-east-1a], capacityTypes: [on-demand], "
                + "prices: [{instanceType: g5.48xlarge, capacityType: on-demand, usdPerHour: 16}]}]")
        #expect(plan.warnings.contains("JobKeepsMachine") != allResume, "\(plan.table)")
        #expect(allResume || plan.table.contains("16.00") && plan.table.contains("checkpoint-every"), "\(plan.table)")
    }

    @Test(
        "a new Deployment is told what its purchase lacks",
        arguments: [
            ("", "Deployment default/chat (3 replicas on one new node)"),
            ("{topologyKey: typo, maxSkew: 1, whenUnsatisfiable: DoNotSchedule, labelSelector: {}}", "values of typo"),
        ])
    func newDeployment(spread: String, message: String) {
        let pod =
            "metadata: {labels: {a: b}}, spec: {topologySpreadConstraints: [\(spread)], \(Plan.containers(gpus: 1))}"
        let plan = Plan(
            [
                Plan.object(
                    "apps/v1/Deployment", "chat", "replicas: 3, selector: {matchLabels: {a: b}}, template: {\(pod)}")
            ],
            configuration: "pools: [{name: gpu, instanceTypes: [g5.48xlarge], zones: [us-east-1a], maxNodes: 1}]")
        #expect(plan.table.contains(message), "\(plan.table)")
    }

    @Test("the plan keeps a bare pod of the extender off spot, as the controller does")
    func extenderPod() {
        let pod = Plan.pod("p", on: nil, gpus: 8, spec: "schedulerName: berth-extended,")
            .replacing("uid: p,", with: "uid: p, creationTimestamp: '2020-01-01T00:00:00Z',")
        let prices = "prices: [{instanceType: g5.48xlarge, capacityType: spot, usdPerHour: 6}]"
        let plan = Plan(
            [pod], configuration: "pools: [{name: gpu, instanceTypes: [g5.48xlarge], zones: [us-east-1a], \(prices)}]")
        #expect(plan.purchaseCount == 1 && !plan.warnings.contains("WorkEndsOnSpot"), "\(plan.table)")
    }
}
