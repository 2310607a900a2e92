import PlacementSolver
import SchedulingModel
import TestSupport
import Testing

@testable import SchedulingCycle

@Suite("The firm pods that are kept between plans")
struct RunningFirmPodsTests {
    private static func pod(_ name: String, group: String? = nil, app: String? = nil) -> PodState {
        var pod = PodState.gpu(name, count: 1, on: "n", group: group)
        pod.labels["app"] = app
        pod.stopCost.hasConsent = true
        return pod
    }

    private static func budget(_ app: String) -> DisruptionBudget {
        DisruptionBudget(
            namespace: "ml", name: "budget", selector: LabelSelector([LabelRequirement(key: "app", .isIn([app]))]),
            disruptionsAllowed: 1)
    }

    @Test("follow a protected member that joins and leaves its gang, and a budget that selects other pods")
    func changes() {
        var policy = QueuePolicy.standard
        policy.guarantees = ["ml": 1]
        let gang = PodGroup(key: PodGroupKey(namespace: "ml", name: "g"), minMember: 2)
        var state = SolverState(
            ClusterSnapshot(
                nodes: [.gpu("n", count: 8)], pods: [Self.pod("worker", group: "g"), Self.pod("single", app: "web")],
                groups: [gang], budgets: [Self.budget("head")]
            ).withFixedSlots)
        let shares = OwnerShares(policy)
        var running = RunningFirmPods(in: state, shares)
        func firm(after change: (inout SnapshotChanges) -> Void) -> [String] {
            var changes = SnapshotChanges()
            change(&changes)
            running.update(&state, with: changes, shares)
            return running.firm.pods.keys.map(\.name).sorted()
        }
        let head = Self.pod("head", group: "g", app: "head")
        #expect(firm { $0.pods = [head] } == ["head", "worker"])
        #expect(firm { $0.removedPods = [head.key] } == [])
        #expect(firm { $0.budgets = [Self.budget("web")] } == ["single"])
    }
}
