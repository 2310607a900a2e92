import ControlLoop
import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

@Suite("Releases without a nomination")
struct DirectReleaseTests {
    private var loop: ControlLoop

    /// A leader that has placed twenty pods and met no rival.
    init() {
        var configuration = ControlLoopConfiguration.releasingAtOnce
        configuration.nominatesReleases = true
        self.loop = ControlLoop(configuration: configuration)
        let gang = PodGroup(key: PodGroupKey(namespace: "ml", name: "gang"), minMember: 2)
        let cluster = ObservedCluster(nodes: (10..<30).map { .gpu("n\($0)", count: 8) }, pods: [], groups: [gang])
        _ = self.loop.drive([.leadershipGained, .observed(cluster)], atMillis: 0)
        #expect(self.pass(20, "first", atMillis: 0) == ["nominate": 20])
    }

    private static func arrivals(_ count: Int, _ name: String, group: String? = nil) -> [Event] {
        (0..<count).map {
            .podChanged(
                ObservedPod(
                    state: .gpu("\(name)\($0)", count: 1, group: group), uid: "\(name)\($0)", version: 1,
                    mechanism: .gate))
        }
    }

    private static let rival = Event.podChanged(
        ObservedPod(state: .gpu("rival", count: 1, on: "n29"), uid: "rival", version: 1, mechanism: .scheduler))

    private static func verbs(_ actions: [Action]) -> [String: Int] {
        Dictionary(actions.map { (String("\($0.kind)".prefix(while: \.isLetter)), 1) }, uniquingKeysWith: +)
    }

    /// Lets pods arrive and go, and counts their first calls.
    private mutating func pass(
        _ count: Int, _ name: String, group: String? = nil, atMillis time: Int64
    ) -> [String: Int] {
        let actions = self.loop.drive(Self.arrivals(count, name, group: group), atMillis: time)
        let ends = actions.flatMap {
            [Event.finished($0.id, .succeeded), .podRemoved($0.target.key, uid: $0.target.uid)]
        }
        _ = self.loop.drive(ends, atMillis: time)
        return Self.verbs(actions)
    }

    @Test("a single pod is released at once, and the audit log has its digest")
    mutating func single() {
        var records: [DecisionRecord] = []
        let actions: [Action] = self.loop.drive(Self.arrivals(1, "p", group: nil), atMillis: 1000, recording: &records)
        #expect(Self.verbs(actions) == ["release": 1])
        #expect(records.map(\.snapshotDigest.isEmpty) == [false])
    }

    @Test("a gang is still nominated")
    mutating func gang() { #expect(self.pass(2, "member", group: "gang", atMillis: 1000) == ["nominate": 2]) }

    @Test("a GPU pod without the gate brings the nominations back for an hour")
    mutating func afterRival() {
        _ = self.loop.drive(Self.rival, atMillis: 1000)
        #expect(self.pass(25, "soon", atMillis: 3_600_000) == ["nominate": 25])
        #expect(self.pass(1, "later", atMillis: 3_601_000) == ["release": 1])
    }

    @Test("the rest of a burst is nominated once a rival appears", arguments: [false, true])
    mutating func burst(hasRival: Bool) {
        let first = self.loop.drive(Self.arrivals(50, "p"), atMillis: 1000)
        #expect(Self.verbs(first) == ["release": 32])
        let events = (hasRival ? [Self.rival] : []) + first.map { .finished($0.id, .succeeded) }
        #expect(Self.verbs(self.loop.drive(events, atMillis: 1010)) == [hasRival ? "nominate" : "release": 18])
    }
}
