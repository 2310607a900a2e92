import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

@Suite("Budgets of steps")
struct BudgetTests {
    @Test("after the budget for fixes is used up, later pods keep their reason and equal pods their fix")
    func fixes() throws {
        let pods: [PodState] = [
            .gpu("running", count: 8, on: "n"), .gpu("first", count: 8, created: 1),
            .gpu("equal", count: 8, created: 2),
            .gpu("later", count: 4),
        ]
        let snapshot = ClusterSnapshot(nodes: [.gpu("n", count: 8)], pods: pods)
        var configuration = PlannerConfiguration()
        let whole = try Planner(configuration: configuration).strictPlan(snapshot)
        #expect(whole.pending.allSatisfy { $0.fix != nil } && !whole.summary.fixLimitReached)
        configuration.fixStepLimit = 1
        let plan = try Planner(configuration: configuration).strictPlan(snapshot)
        #expect(plan.pending.filter { $0.fix == nil }.map(\.pod.name) == ["later"])
        #expect(plan.pending.map(\.evidence) == whole.pending.map(\.evidence))
        #expect(plan.summary.fixLimitReached)
    }

    @Test("a fix that changes a pod costs no compiling of the cluster, so the budget lasts for many workloads")
    func changedPods() throws {
        let nodes: [NodeState] = (0..<100).map { .gpu("n\($0)", count: 8) }
        let waiting: [PodState] = (0..<30).map { index in
            var pod = PodState.gpu("p\(index)", count: 1)
            let absent = LabelSelector([LabelRequirement(key: "app", .isIn(["partner-\(index)"]))])
            pod.constraints.requiredPodAffinity = [.init(selector: absent, namespaces: nil, topologyKey: "zone")]
            return pod
        }
        var configuration = PlannerConfiguration()
        configuration.fixStepLimit = 30_000
        let plan = try Planner(configuration: configuration).strictPlan(ClusterSnapshot(nodes: nodes, pods: waiting))
        #expect(plan.pending.count { $0.fix == .relaxConstraint(.podAffinityUnsatisfied, nodeCount: 100) } == 30)
    }

    @Test("the budget also lasts if each fix adds a node for a pod with rules about other pods")
    func addedNodes() throws {
        var nodes: [NodeState] = (0..<100).map { .gpu("n\($0)", count: 8) }
        for index in nodes.indices { nodes[index].labels["zone"] = "a" }
        var pods: [PodState] = (0..<100).map { .gpu("on-n\($0)", count: 8, on: "n\($0)") }
        for index in 0..<30 {
            var pod = PodState.gpu("p\(index)", count: 8)
            let partner = LabelSelector([LabelRequirement(key: "app", .isIn(["partner-\(index)"]))])
            pod.constraints.requiredPodAffinity = [.init(selector: partner, namespaces: nil, topologyKey: "zone")]
            pods[99 - index].labels["app"] = "partner-\(index)"
            pods.append(pod)
        }
        var (configuration, compiled) = (PlannerConfiguration(), CompiledCluster())
        configuration.fixStepLimit = 120_000
        let plan = try Planner(configuration: configuration)
            .plan(ClusterSnapshot(nodes: nodes, pods: pods), on: &compiled, atSeconds: 0)
        #expect(plan.pending.count { $0.fix == .addNodes(count: 1, like: NodeName("n0")) } == 30)
    }

    @Test("a gang whose members need more hosts than there are is refused without a search")
    func tooFewHosts() throws {
        let term = PodAffinityTerm(
            selector: LabelSelector([LabelRequirement(key: "app", .isIn(["g"]))]), namespaces: ["ml"],
            topologyKey: "kubernetes.io/hostname")
        let pods = (0...20).map { rank in
            var pod = PodState.gpu("g-\(rank)", count: 1, group: "g")
            pod.labels = ["app": "g", "rank": "\(rank)"]
            pod.constraints.requiredPodAntiAffinity = [term]
            return pod
        }
        let gang = PodGroup(key: PodGroupKey(namespace: "ml", name: "g"), minMember: pods.count)
        let nodes = (0..<20).map { NodeState.gpu("n\($0)", count: 8) }
        let plan = try Planner().strictPlan(ClusterSnapshot(nodes: nodes, pods: pods, groups: [gang]))
        #expect(Set(plan.pending.map(\.reason)) == [.podAntiAffinityViolated])
        #expect(!plan.summary.searchLimitReached)
    }

    @Test("a gang that uses up its steps waits alone")
    func gangSteps() throws {
        // Each member fits, and the nodes have enough GPUs in all, but each node holds only two members.
        let members = (0..<5).map { rank in
            var pod = PodState.gpu("g-\(rank)", count: 3, priority: 5, group: "g")
            pod.requests[.cpu] = Int64(rank + 1)
            return pod
        }
        let snapshot = ClusterSnapshot(
            nodes: [.gpu("a", count: 8), .gpu("b", count: 8)], pods: members + [.gpu("small", count: 1)],
            groups: [PodGroup(key: PodGroupKey(namespace: "ml", name: "g"), minMember: members.count)])
        var configuration = PlannerConfiguration()
        let decided = try Planner(configuration: configuration).strictPlan(snapshot)
        #expect(Set(decided.pending.map(\.reason)) == [.insufficientGPUs])
        configuration.gangStepLimit = 2
        let plan = try Planner(configuration: configuration).strictPlan(snapshot)
        #expect(plan.assignments.map(\.pod.name) == ["small"])
        #expect(Set(plan.pending.map(\.reason)) == [.searchLimitReached])
    }
}
