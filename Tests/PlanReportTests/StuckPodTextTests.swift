import PlanReport
import SchedulingModel
import Testing

@Suite("Pods that wait behind a stuck pod")
struct StuckPodTextTests {
    @Test("are told which pod holds the capacity")
    func named() {
        let (stuck, other) = (PodKey(namespace: "a", name: "stuck"), PodKey(namespace: "b", name: "other"))
        let node = NodeState(name: NodeName("n1"), allocatable: ResourceAmounts([.cpu: 1000]))
        var waiting = PendingPod(pod: other, reason: .insufficientCPU)
        waiting.evidence.bestNode = node.name
        let report = PlanReport(
            plan: Plan(pending: [PendingPod(pod: stuck, reason: .pinnedNodeUnavailable), waiting]),
            snapshot: ClusterSnapshot(
                nodes: [node], pods: [PodState(key: stuck, schedulingPhase: .bound(node.name)), PodState(key: other)]))
        #expect(report.sentence(for: waiting).contains("pending pod a/stuck holds capacity on n1"))
    }
}
