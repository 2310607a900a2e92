import SchedulingModel
import TestSupport
import Testing

@testable import ControlLoop

/// The parts of the control loop that track capacity reserved for pods that do not use it, and for pods that others are
/// evicted for.
@Suite("Reserved capacity")
struct HeldCapacityTests {
    private static let pod = PodKey(namespace: "ml", name: "p")
    private static let gang = PodGroupKey(namespace: "ml", name: "g")

    private static func pinned(to node: String?, on bound: String? = nil) -> ObservedPod {
        ObservedPod(
            state: .gpu("p", count: 1, on: bound), uid: "u", version: 1, mechanism: .gate,
            pinnedNode: node.map { NodeName($0) })
    }

    @Test(
        "a released pod's node is checked until the pod is bound, and a stuck pod is not checked again until the cluster changes"
    )
    func pinnedPods() {
        var pods = PinnedPods(lookMillis: 100)
        pods.note(Self.pinned(to: "a"), 0)
        #expect(pods.deadlines(after: 0) == [100])
        let due = [99, 100].map { pods.takeDue($0) }
        #expect(due == [[], [Self.pod]])
        #expect(pods.deadlines(after: 100) == [200])
        pods.noteLook(at: Self.pod, isStuck: true)
        pods.rest(Self.pod, patienceMillis: 50, 100)
        #expect(pods.stuck == [Self.pod])
        #expect(pods.deadlines(after: 100) == [.max])
        pods.lookAtStuck(300)
        #expect(pods.deadlines(after: 100) == [400])
        pods.note(Self.pinned(to: "a", on: "a"), 400)
        #expect(pods.holds.isEmpty)
    }

    @Test(
        "an incomplete gang is checked after its patience ends, then again after a change, or when a disruption budget allows it"
    )
    func partialGangs() {
        var gangs = PartialGangs(patienceMillis: 100)
        gangs.note([Self.gang], isNews: true, 0)
        let due = gangs.takeDue(100)
        #expect(due == [Self.gang])
        gangs.leave(Self.gang, isFutile: true)
        gangs.note([Self.gang], isNews: false, 200)
        #expect(gangs.deadlines == [.max])
        gangs.note([Self.gang], isNews: true, 300)
        #expect(gangs.deadlines == [400])
        #expect(gangs.holds[Self.gang]?.sinceMillis == 0)
        gangs.leave(Self.gang, isFutile: false)
        gangs.budgetsChanged(500)
        #expect(gangs.deadlines == [600])
        gangs.note([], isNews: true, 700)
        #expect(gangs.isEmpty)
    }

    @Test("a nomination is repeated until the watch shows it")
    func nominations() throws {
        var (nominations, outbox, loop) = (Nominations(), Outbox(ControlLoopConfiguration()), ControlLoop())
        var pod: PodState = .gpu(Self.pod.name, count: 1)
        _ = loop.step([.podChanged(ObservedPod(state: pod, uid: "p", version: 1, mechanism: .gate))], atMillis: 0)
        let places: [Assignment] = [Assignment(pod: Self.pod, node: NodeName("a"))]
        nominations.replace(by: places, reserved: [], loop.view, &outbox)
        nominations.replace(by: places, reserved: [], loop.view, &outbox)
        let first: [Action] = outbox.takeOutput().actions
        try #require(first.count == 1)
        nominations.finishWrite(ActionID(rawValue: 99), of: pod, &outbox, 0)
        #expect(nominations.writeDeadlines.isEmpty)
        var twin: Outbox = outbox
        let due: Instant = Instant(millis: twin.waitMillis(after: 0))
        nominations.finishWrite(first[0].id, of: pod, &outbox, 0)
        #expect(nominations.writeDeadlines == [due])
        let areDue = nominations.takeDueWrites(due)
        #expect(areDue)
        nominations.replace(by: places, reserved: [], loop.view(at: due), &outbox)
        let second: [Action] = outbox.takeOutput().actions
        try #require(second.count == 1)
        pod.nominatedNode = places[0].node
        nominations.finishWrite(second[0].id, of: pod, &outbox, due)
        #expect(nominations.writeDeadlines.isEmpty)
    }

    @Test("a preemptor waits longer each time before it chooses victims again, and finally gives up")
    func pauses() {
        var (preemptions, configuration) = (Preemptions(), ControlLoopConfiguration())
        configuration.preemptionMillis = 10
        configuration.preemptionLimit = 3
        preemptions.pause([Self.pod], configuration, 0)
        #expect(preemptions.pauseEnds == [10])
        preemptions.pause([Self.pod], configuration, 10)
        #expect(preemptions.pauseEnds == [30])
        #expect(preemptions.isPaused(Self.pod, 29) && !preemptions.isPaused(Self.pod, 30))
        preemptions.pause([Self.pod], configuration, 30)
        #expect(preemptions.hasGivenUp(Self.pod))
        #expect(preemptions.pauseEnds.isEmpty)
    }
}
