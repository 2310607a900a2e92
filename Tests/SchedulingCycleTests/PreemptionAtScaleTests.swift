import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

@Suite("Preemption among more victims than its steps can try")
struct PreemptionAtScaleTests {
    /// Full nodes. The pods of one node are far apart in the order of costs.
    private static func full(_ count: Int) -> (nodes: [NodeState], pods: [PodState]) {
        (
            (0..<count).map { .gpu("n\($0)", count: 8) },
            (0..<8 * count).map { .gpu("p\($0 / count)-\($0 % count)", count: 1, on: "n\($0 % count)") }
        )
    }

    private static func gang(_ count: Int, gpus: Int = 8) -> [PodState] {
        (0..<count).map { .gpu("g-\($0)", count: gpus, priority: 100, group: "g") }
    }

    private static func victims(_ plan: Plan) -> [String] { plan.preemptions.flatMap(\.victims).map(\.name) }

    @Test("a gang evicts only the pods that are in its way", arguments: Sample.first(1, of: [8, 5]))
    func gangSparesOthers(gpus: Int) throws {
        let (nodes, pods) = Self.full(70)
        let plan = try PreemptionTests.plan(nodes, pods + Self.gang(30, gpus: gpus), gangs: ["g": 30])
        #expect(Self.victims(plan).count == 30 * gpus)
    }

    @Test("a gang takes the nodes with the fewest victims")
    func cheapestNodes() throws {
        var (nodes, pods) = Self.full(70)
        nodes += ["x", "y"].map { .gpu($0, count: 8) }
        pods += [.gpu("whole-x", count: 8, on: "x"), .gpu("whole-y", count: 8, on: "y")]
        let plan = try PreemptionTests.plan(nodes, pods + Self.gang(2), gangs: ["g": 2])
        #expect(Self.victims(plan) == ["whole-x", "whole-y"])
    }

    @Test("single nodes with many priorities leave steps for the whole cluster")
    func manyPriorities() throws {
        var (nodes, pods) = Self.full(70)
        for index in pods.indices { pods[index].priority = Int32(index / 70) }
        #expect(Self.victims(try PreemptionTests.plan(nodes, pods + Self.gang(2), gangs: ["g": 2])).count == 16)
    }

    @Test("a pod finds its victim behind many nodes on which evictions do not help", .allSeedsOnly, arguments: [1, 8])
    func uselessNodes(size: Int) throws {
        let nodes = (0..<700).map { NodeState.gpu("n\($0)", count: size) }
        var pods = (0..<700).map { PodState.gpu("low-\($0)", count: 1, on: "n\($0)") }
        if size > 1 { pods += (0..<700).map { .gpu("high-\($0)", count: 7, on: "n\($0)", priority: 200) } }
        pods += [.gpu("whole", count: 8, on: "x"), .gpu("urgent", count: 8, priority: 100)]
        #expect(Self.victims(try PreemptionTests.plan(nodes + [.gpu("x", count: 8)], pods)) == ["whole"])
    }

    @Test("a pod with almost no steps left evicts only what it needs")
    func lastSteps() throws {
        let (nodes, pods) = Self.full(1)
        var configuration = PlannerConfiguration()
        (configuration.preempts, configuration.preemptionStepLimit) = (true, 2)
        let snapshot = ClusterSnapshot(nodes: nodes, pods: pods + [.gpu("urgent", count: 1, priority: 100)])
        #expect(Self.victims(try Planner(configuration: configuration).strictPlan(snapshot)).count == 1)
    }

    @Test("a gang that needs two nodes evicts no gang of a hundred", .allSeedsOnly)
    func largeVictim() throws {
        var (nodes, pods) = Self.full(70)
        nodes += (0..<100).map { .gpu("x\($0)", count: 8) }
        pods += (0..<100).map { .gpu("large-\($0)", count: 8, on: "x\($0)", group: "large") }
        let plan = try PreemptionTests.plan(nodes, pods + Self.gang(16, gpus: 1), gangs: ["g": 16, "large": 100])
        #expect(Self.victims(plan).count == 16)
    }

    @Test("a tight budget is not spent on one node")
    func tightBudget() throws {
        let (nodes, pods) = Self.full(30)
        let budget = DisruptionBudget(namespace: "ml", name: "all", selector: LabelSelector([]), disruptionsAllowed: 2)
        let plan = try PreemptionTests.plan(
            nodes, pods.dropLast(30) + Self.gang(2, gpus: 2), gangs: ["g": 2], budgets: [budget])
        #expect(Self.victims(plan).count == 2)
    }

    @Test("a gang evicts all pods that repel it from other nodes, and no others", .allSeedsOnly)
    func remoteVictims() throws {
        let nodes = (0..<150).map { NodeState.gpu("n\($0)", count: 8, labels: ["zone": "a"]) }
        var (pods, gang) = (Array(Self.full(150).pods.prefix(300)), Self.gang(2, gpus: 1))
        for index in 0..<150 { pods[index].labels = ["app": "noisy"] }
        let noisy = LabelSelector([LabelRequirement(key: "app", .exists)])
        for index in gang.indices {
            gang[index].constraints.requiredPodAntiAffinity = [
                PodAffinityTerm(selector: noisy, namespaces: ["ml"], topologyKey: "zone")
            ]
        }
        #expect(Self.victims(try PreemptionTests.plan(nodes, pods + gang, gangs: ["g": 2])).count == 150)
    }

    @Test("a single pod still preempts after a gang has used up its steps")
    func podAfterGangs() throws {
        var (nodes, pods) = Self.full(6)
        nodes.append(.gpu("x", count: 4))
        pods += Self.gang(2) + [.gpu("whole", count: 4, on: "x"), .gpu("urgent", count: 4, priority: 50)]
        var configuration = PlannerConfiguration()
        (configuration.preempts, configuration.preemptionStepLimit) = (true, 320)
        let group = PodGroup(key: PodGroupKey(namespace: "ml", name: "g"), minMember: 2)
        let plan = try Planner(configuration: configuration).strictPlan(
            ClusterSnapshot(nodes: nodes, pods: pods, groups: [group]))
        #expect(plan.preemptions.count == 2)
    }

    @Test("a gang that requires a rack spends a tight budget there")
    func budgetInRack() throws {
        let nodes = (10..<80).map { NodeState.gpu("n\($0)", count: 8, rack: "r\($0 % 10)") }
        let pods = (10..<80).map { PodState.gpu("p\($0)", count: 8, on: "n\($0)") }
        let group = PodGroup(
            key: PodGroupKey(namespace: "ml", name: "g"), minMember: 2,
            topology: [TopologyConstraint(axis: .level(0), isRequired: true)])
        var configuration = PlannerConfiguration()
        configuration.preempts = true
        let snapshot = ClusterSnapshot(
            nodes: nodes, pods: pods + Self.gang(2), groups: [group],
            topology: Topology(levels: [TopologyLevel(name: "rack", labelKey: "rack")]),
            budgets: [
                DisruptionBudget(namespace: "ml", name: "all", selector: LabelSelector([]), disruptionsAllowed: 2)
            ])
        #expect(Self.victims(try Planner(configuration: configuration).strictPlan(snapshot)).count == 2)
    }

    @Test("a gang with few steps still evicts the lowest priority")
    func lowestPriority() throws {
        let nodes = (0..<40).map { NodeState.gpu("n\($0)", count: 8, rack: "r\($0 / 10)") }
        var pods = Self.full(40).pods
        for index in pods.indices where index % 40 < 30 { pods[index].priority = 50 }
        var configuration = PlannerConfiguration()
        (configuration.preempts, configuration.preemptionStepLimit) = (true, 800)
        let snapshot = ClusterSnapshot(
            nodes: nodes, pods: pods + Self.gang(2),
            groups: [PodGroup(key: PodGroupKey(namespace: "ml", name: "g"), minMember: 2)],
            topology: Topology(levels: [TopologyLevel(name: "rack", labelKey: "rack")]))
        let plan = try Planner(configuration: configuration).strictPlan(snapshot)
        #expect(Set(plan.preemptions.flatMap(\.disruptions).map(\.priority)) == [0])
    }
}
