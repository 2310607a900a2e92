import SchedulingModel
import TestSupport
import Testing

@testable import ControlLoop

@Suite("Decisions on pods")
struct PodDecisionsTests {
    private var decisions = PodDecisions(ControlLoopConfiguration())
    private var outbox = Outbox(ControlLoopConfiguration())
    private let pod = ObservedPod(state: .gpu("a", count: 1), uid: "a", version: 1, mechanism: .gate)
    private var key: PodKey { self.pod.state.key }

    private mutating func place(answer: ActionResult) throws {
        self.decisions.place(self.pod, by: Assignment(pod: self.key, node: NodeName("n1")), &self.outbox, 0)
        let actions = self.outbox.takeOutput().actions
        self.decisions.settleCall(self.key, try #require(actions.first).id, answer, &self.outbox, 0)
    }

    @Test("after a conflict the pod is read at once")
    mutating func conflict() throws {
        try self.place(answer: .conflict)
        #expect(self.decisions.due(0) == [self.key])
        _ = self.decisions.resume(on: self.pod, &self.outbox, 0)
        #expect(self.outbox.podActions.map(\.kind) == [.read(self.pod.target)])
    }

    @Test("a decision whose reply was lost stays a fact until the call can no longer arrive")
    mutating func lostReply() throws {
        try self.place(answer: .unknown)
        self.decisions.abandon(on: self.key, knownMillis: 59_999, &self.outbox)
        #expect(self.decisions.assignment(of: self.key) != nil)
        #expect(self.decisions.deadlines == [60_000])
        self.decisions.abandon(on: self.key, knownMillis: 60_000, &self.outbox)
        #expect(self.decisions[self.key] == nil)
    }

    @Test("a decision changes its pod when it begins and when it ends, and not with each call")
    mutating func changedPods() throws {
        try self.place(answer: .conflict)
        #expect(self.decisions.takeChangedPods() == [self.key])
        _ = self.decisions.resume(on: self.pod, &self.outbox, 0)
        #expect(self.decisions.takeChangedPods().isEmpty && self.decisions.deadlines.isEmpty)
        self.decisions.end(on: self.key)
        #expect(self.decisions.takeChangedPods() == [self.key])
    }

    @Test("a refusal ends the decision, and the pod is left alone for a while")
    mutating func refusal() throws {
        try self.place(answer: .rejected("denied"))
        #expect(self.decisions[self.key] == nil)
        #expect(self.decisions.isLeftAlone(self.key, 29_999))
        #expect(!self.decisions.isLeftAlone(self.key, 30_000))
    }

    @Test("a refused repetition does not settle a call without a reply, however old that is")
    mutating func refusalAfterPause() throws {
        try self.place(answer: .unknown)
        self.decisions.retry(on: self.pod, of: nil, &self.outbox, 9_000_000)
        let again = try #require(self.outbox.takeOutput().actions.first)
        self.decisions.settleCall(self.key, again.id, .rejected("denied"), &self.outbox, 9_000_000)
        _ = self.decisions.resume(on: self.pod, &self.outbox, 9_000_000)
        #expect(self.outbox.podActions.map(\.kind) == [.read(self.pod.target)])
    }

    @Test("a replica that steps down keeps a release without a reply that waits for its repetition in a batch")
    mutating func stepDownInBatch() throws {
        try self.place(answer: .unknown)
        self.decisions.openBatches(of: [self.pod], GangDirectory(), cycle: 1, 0)
        self.decisions.stepDown(10)
        #expect(self.decisions.assignment(of: self.key) != nil)
    }

    @Test("a replica that steps down keeps a release as a fact, and drops a nomination", arguments: [false, true])
    mutating func stepDown(isOnlyNominated: Bool) throws {
        if isOnlyNominated { self.decisions.openBatches(of: [self.pod], GangDirectory(), cycle: 1, 0) }
        try self.place(answer: .succeeded)
        self.decisions.stepDown(10)
        #expect((self.decisions[self.key] == nil) == isOnlyNominated)
        self.decisions.expire(&self.outbox, 60_010)
        #expect(self.decisions[self.key] == nil)
    }
}
