import SchedulingModel
import TestSupport
import Testing

@testable import SchedulingCycle

@Suite("A preemptor that has found no victims")
struct FailedSearchesTests {
    /// The budget covers the only victim. The other nodes have no GPUs.
    private static func cluster(nodeCount: Int, allowed: Int) -> ClusterSnapshot {
        var (victim, urgent) = (PodState.gpu("victim", count: 8, on: "gpu"), PodState.gpu("urgent", count: 8))
        (victim.labels["app"], urgent.priority, urgent.nominatedNode) = ("victim", 100, NodeName("gpu"))
        let selector = LabelSelector([LabelRequirement(key: "app", .isIn(["victim"]))])
        return ClusterSnapshot(
            nodes: [.gpu("gpu", count: 8)] + (1..<nodeCount).map { .gpu("cpu-\($0)", count: 0) },
            pods: [victim, urgent],
            budgets: [DisruptionBudget(namespace: "ml", name: "b", selector: selector, disruptionsAllowed: allowed)])
    }

    @Test("searches in each cycle of a small cluster, and in a large one when it is retried", arguments: [255, 256])
    func again(nodeCount: Int) throws {
        var configuration = PlannerConfiguration()
        configuration.preempts = true
        var placer = Placer(configuration: configuration)
        placer.take(Self.cluster(nodeCount: nodeCount, allowed: 0), after: nil)
        #expect(try placer.place().preemptions.isEmpty)
        placer.take(Self.cluster(nodeCount: nodeCount, allowed: 1), after: nil)
        #expect(try placer.place().preemptions.count == (nodeCount < 256 ? 1 : 0))
        placer.retry([PodKey(namespace: "ml", name: "urgent")])
        #expect(placer.hasWork || nodeCount < 256)
        #expect(try placer.place().preemptions.flatMap(\.victims).map(\.name) == ["victim"])
    }
}
