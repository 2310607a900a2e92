import ControlLoop
import LoopTranscripts
import SchedulingModel
import TestSupport
import Testing

@Suite("A gated leader with a member that is not created yet")
struct LateMemberTests {
    private var loop: ControlLoop = ControlLoop(configuration: .controller)
    private var now: Int64 = 0
    private var leader: ObservedPod = ObservedPod(
        state: .gpu("leader", count: 8, group: "g"), uid: "leader", version: 1, mechanism: .gate)
    private let worker: ObservedPod = ObservedPod(lateMember: .gpu("worker", count: 8, group: "g"))

    private var workerNode: NodeName? { self.loop.pod(self.worker.state.key)?.state.node }

    /// Applies the events and lets five seconds pass. No action is answered.
    private mutating func run(_ events: [Event]) -> [Action] {
        let end: Int64 = self.now + 5000
        var outputs: [Output] = [self.loop.step(events, atMillis: self.now)]
        while let due = self.loop.nextDeadlineMillis, due <= end, self.now < end {
            self.now = max(self.now + 1, due)
            outputs.append(self.loop.step([.tick], atMillis: self.now))
        }
        let actions: [Action] = outputs.flatMap(\.actions)
        let recorded: [Action] = outputs.flatMap(\.decisionRecords).map(\.action)
        let key: PodKey = self.worker.state.key
        #expect(!(actions + recorded).contains { $0.target.key == key })
        return actions
    }

    @Test("keeps the member's node only if the leader is released", arguments: [false, true])
    mutating func allOrNothing(isNodeTaken: Bool) throws {
        let cluster: ObservedCluster = ObservedCluster(
            nodes: [.gpu("a", count: 8), .gpu("b", count: 8)], pods: [self.leader, self.worker],
            groups: [PodGroup(key: PodGroupKey(namespace: "ml", name: "g"), minMember: 2, desiredMembers: 2)])
        let first: [Action] = self.run([.observed(cluster), .leadershipGained])
        guard let nomination = first.first, case .nominate(_, let node?) = nomination.kind else {
            Issue.record("the leader was not nominated: \(first)")
            return
        }
        #expect(self.workerNode == nil)

        let other: String = node == NodeName("a") ? "b" : "a"
        (self.leader.state.nominatedNode, self.leader.version) = (node, 2)
        let rival: ObservedPod = ObservedPod(
            state: .gpu("rival", count: 8, on: other), uid: "rival", version: 3, mechanism: .scheduler)
        let shown: [Event] = [.finished(nomination.id, .succeeded), .podChanged(self.leader)]
        let actions: [Action] = self.run((isNodeTaken ? [.podChanged(rival)] : []) + shown)
        let isReleased: Bool = actions.contains { if case .release = $0.kind { true } else { false } }
        #expect(isReleased == !isNodeTaken)
        #expect(self.workerNode == (isNodeTaken ? nil : NodeName(other)))
    }
}
