import PlacementSolver
import PlacementVerifier
import SchedulingModel
import TestSupport
import Testing

@testable import SchedulingCycle

@Suite("A plan that the verifier refuses")
struct ContainmentTests {
    /// Plans on two nodes of 8 GPUs, with a verifier that also reports the violations that `fault` returns.
    private func plan(
        _ pods: [PodState], gangs: [String: Int] = [:], budgets: [DisruptionBudget] = [], fault: (Plan) -> [Violation]
    ) throws(RefusedPlan) -> Plan {
        let snapshot = ClusterSnapshot(
            nodes: [.gpu("n0", count: 8), .gpu("n1", count: 8)], pods: pods,
            groups: gangs.map { PodGroup(key: self.group($0.key), minMember: $0.value) }, budgets: budgets)
        var configuration = PlannerConfiguration()
        configuration.preempts = true
        return try Planner(configuration: configuration).plan(SolverState(snapshot), atSeconds: 0) {
            PlacementVerifier(snapshot: snapshot).violations(in: $0) + fault($0)
        }
    }

    private func group(_ name: String) -> PodGroupKey { PodGroupKey(namespace: "ml", name: name) }

    private func refusing(_ prefix: String) -> (Plan) -> [Violation] {
        { plan in
            plan.assignments.filter { $0.pod.name.hasPrefix(prefix) }
                .map { Violation(.nodeAffinityMismatch, pod: $0.pod, node: $0.node) }
        }
    }

    @Test("sets aside the whole gang of a named pod, tells it why, and gives its capacity to others")
    func gang() throws {
        let pods: [PodState] = [
            .gpu("g-0", count: 8, priority: 5, group: "g"), .gpu("g-1", count: 8, priority: 5, group: "g"),
            .gpu("small", count: 1),
        ]
        let plan = try self.plan(pods, gangs: ["g": 2], fault: self.refusing("g-1"))
        #expect(plan.assignments.map(\.pod.name) == ["small"])
        #expect(plan.setAside.map(\.group) == [self.group("g")])
        #expect(plan.setAside.flatMap(\.pods).map(\.name) == ["g-0", "g-1"])
        #expect(plan.setAside.flatMap(\.violations) == ["pod ml/g-1, node n1: nodeAffinityMismatch"])
        #expect(plan.pending.map(\.reason) == [.placementRefused, .placementRefused])
        #expect(plan.pending.allSatisfy { $0.evidence.detail?.hasSuffix("node n1: nodeAffinityMismatch") == true })
    }

    @Test(
        "sets aside the pod that preempts if a violation names its victims",
        arguments: [
            Violation(.gangTorn(left: 1, minMember: 2), group: PodGroupKey(namespace: "ml", name: "v")),
            Violation(.victimUntouchable, pod: PodKey(namespace: "ml", name: "v-0")),
            Violation(.budgetExceeded("all", allowed: 0, taken: 1)),
        ])
    func victims(_ violation: Violation) throws {
        let pods: [PodState] = [
            .gpu("v-0", count: 8, on: "n0", group: "v"), .gpu("v-1", count: 1, group: "v"),
            .gpu("firm", count: 4, on: "n1", priority: 9), .gpu("urgent", count: 8, priority: 5),
        ]
        let budget = DisruptionBudget(namespace: "ml", name: "all", selector: LabelSelector([]), disruptionsAllowed: 5)
        let plan = try self.plan(pods, gangs: ["v": 1], budgets: [budget]) { $0.preemptions.isEmpty ? [] : [violation] }
        #expect(plan.setAside.flatMap(\.pods).map(\.name) == ["urgent"])
        #expect(plan.assignments.map(\.pod.name) == ["v-1"])
    }

    @Test("does not stop the others if a long backlog is refused one pod after another")
    func backlog() throws {
        let pods = (0..<100).map { PodState.gpu("odd-\($0)", count: 7) } + [.gpu("small", count: 1)]
        let plan = try self.plan(pods, fault: self.refusing("odd"))
        #expect(plan.assignments.map(\.pod.name) == ["small"])
        #expect(plan.setAside.count == 8)
        #expect(plan.pending.count { $0.reason == .searchLimitReached } == 92)
    }

    @Test("is an error if the violations name no workload")
    func wholePlan() {
        let error = #expect(throws: RefusedPlan.self) {
            try self.plan([.gpu("p", count: 1)]) { _ in [Violation(.pendingUnsorted)] }
        }
        #expect(error?.violations == [Violation(.pendingUnsorted)])
    }
}
