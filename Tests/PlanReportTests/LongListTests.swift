import PlanReport
import SchedulingModel
import Testing

@Suite("Plans of large gangs")
struct LongListTests {
    /// The JSON of a gang whose members each evict one pod.
    private func json(members: Int) -> String {
        let victims = (0..<members).map { PodKey(namespace: "ml", name: "victim-\($0)") }
        let fix = Fix.preempt(pods: victims, nodes: (0..<members).map { NodeName("n\($0)") })
        let pending = (0..<members).map {
            PendingPod(
                pod: PodKey(namespace: "ml", name: "g-\($0)"), group: PodGroupKey(namespace: "ml", name: "g"),
                reason: .insufficientGPUs, fix: fix)
        }
        return PlanReport(plan: Plan(pending: pending), snapshot: ClusterSnapshot(nodes: [], pods: [])).json()
    }

    @Test("a long list of victims is written once, and the other members refer to it")
    func victims() {
        let lines = self.json(members: 100).split(separator: "\n")
        #expect(lines.count { $0.contains(#""ml/victim-99"]"#) } == 1)
        #expect(lines.count { $0.contains(#""listedFor":"ml/g-0""#) } == 99)
        #expect(self.json(members: 200).utf8.count < 3 * self.json(members: 100).utf8.count)
    }

    @Test("a short list is written for every member")
    func few() {
        #expect(self.json(members: 8).split(separator: "\n").count { $0.contains(#""ml/victim-7"]"#) } == 8)
    }
}
