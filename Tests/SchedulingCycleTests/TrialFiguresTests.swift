import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

@Suite("The figures of a trial")
struct TrialFiguresTests {
    @Test("only the plan that is shown counts the fragmented GPUs")
    func fragmentation() throws {
        let snapshot = ClusterSnapshot(
            nodes: [.gpu("a", count: 8)], pods: [.gpu("runs", count: 1, on: "a"), .gpu("waits", count: 8)])
        #expect(try Planner().plan(snapshot).summary.fragmentedAccelerators > 0)
        #expect(try Trial(snapshot, PlannerConfiguration(), atSeconds: 0).plan().summary.fragmentedAccelerators == 0)
    }
}
