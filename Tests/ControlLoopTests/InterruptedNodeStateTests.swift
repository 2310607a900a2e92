import SchedulingModel
import Testing

@testable import ControlLoop

@Suite("Interrupted nodes, and what their pods are told")
struct InterruptedNodeStateTests {
    private static let node = NodeName("n")
    private static let gang = PodGroupKey(namespace: "ml", name: "g")

    private static func announcement(_ millis: Instant) -> AnnouncedNotices.Announcement {
        .init(atMillis: millis, comesBack: false, source: "cloud")
    }

    private static func target(_ name: String, uid: String = "1") -> PodTarget {
        PodTarget(key: PodKey(namespace: "ml", name: name), uid: uid, version: 1)
    }

    @Test("a notice in effect takes precedence over an announcement; after it is cancelled, announcements count again")
    func announcing() {
        var state = InterruptedNodes()
        let first = [100, 100].map { state.announce(Self.announcement($0), of: Self.node) }
        #expect(first == [true, false])
        state.act(on: InterruptedNodes.Notice(takenMillis: 100, sinceMillis: 0), of: Self.node)
        let isNews = state.announce(Self.announcement(50), of: Self.node)
        #expect(!isNews)
        state.lift(Self.node)
        #expect(state.isEmpty)
        #expect(state.lifted == [Self.node])
        #expect(state.taintedNodes == [Self.node])
        let isAnnounced = state.announce(Self.announcement(200), of: Self.node)
        #expect(isAnnounced && state.lifted.isEmpty)
    }

    @Test("evictions start once, and nothing is kept about a deleted node")
    func eviction() {
        var state = InterruptedNodes()
        let early = state.beginEvicting(from: Self.node)
        state.act(on: InterruptedNodes.Notice(takenMillis: 100, sinceMillis: 0), of: Self.node)
        state.recommend(Self.node)
        let begun = (0..<2).map { _ in state.beginEvicting(from: Self.node) }
        #expect([early] + begun == [false, true, false])
        let notice = state.nodeRemoved(Self.node)
        #expect(notice?.isEvicting == true)
        #expect(state.isEmpty && state.taintedNodes.isEmpty && state.recommended.isEmpty)
    }

    @Test("a gang that has to move keeps that result; only changed results are returned")
    func answers() {
        var state = InterruptedNodes()
        let first = (0..<2).map { _ in state.answer([Self.gang: .replace]) }
        #expect(first == [[Self.gang], []])
        state.decide(.move, for: Self.gang)
        let changed = state.answer([Self.gang: .shrink])
        #expect(changed.isEmpty && state.answers == [Self.gang: .move])
        state.moved(Self.gang)
        let afterwards = state.answer([Self.gang: .shrink])
        #expect(afterwards == [Self.gang])
    }

    @Test("a pod is told the earliest time once, and the time of another node if the first notice is cancelled")
    func marks() {
        var marks = CheckpointMarks()
        var outbox = Outbox(ControlLoopConfiguration())
        marks.tell(Self.target("a"), CheckpointMark(node: Self.node, byMillis: 500))
        marks.tell(Self.target("a"), CheckpointMark(node: NodeName("later"), byMillis: 900))
        let first = CheckpointMark(node: Self.node, byMillis: 500)
        #expect(marks.written(&outbox, at: 0) == [first])
        marks.finish(Self.target("a"), first, .succeeded, &outbox, 0)
        #expect(marks.written(&outbox, at: 0).isEmpty)
        marks.noticeEnded(of: Self.node)
        marks.tell(Self.target("a"), CheckpointMark(node: NodeName("later"), byMillis: 900))
        #expect(marks.written(&outbox, at: 0).map(\.node) == [NodeName("later")])
        marks.podRemoved(Self.target("a").key)
        #expect(marks.isEmpty)
    }

    @Test("a failed write is repeated after a wait, and a response about an older annotation is ignored")
    func writes() {
        var marks = CheckpointMarks()
        var outbox = Outbox(ControlLoopConfiguration())
        let (pod, mark) = (Self.target("a"), CheckpointMark(node: Self.node, byMillis: 500))
        marks.tell(pod, mark)
        #expect(marks.written(&outbox, at: 0) == [mark])
        #expect(marks.written(&outbox, at: 0).isEmpty)
        marks.finish(pod, CheckpointMark(node: Self.node, byMillis: 400), .unavailable, &outbox, 0)
        #expect(marks.deadlines.isEmpty)
        marks.finish(pod, mark, .unavailable, &outbox, 0)
        let retry = marks.deadlines.first ?? 0
        #expect((500...1000).contains(retry))
        #expect(marks.written(&outbox, at: retry - 1).isEmpty)
        #expect(marks.written(&outbox, at: retry) == [mark])
    }
}

extension CheckpointMarks {
    fileprivate mutating func written(_ outbox: inout Outbox, at now: Instant) -> [CheckpointMark] {
        self.step(&outbox, now)
        return outbox.takeOutput().poolActions.compactMap { if case .mark(_, let mark) = $0.kind { mark } else { nil } }
    }
}
