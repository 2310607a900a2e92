import SchedulingModel
import Testing

@testable import ControlLoop

@Suite("Pods in the order in which they entered a state")
struct PodTimelineTests {
    private static func key(_ number: Int64) -> PodKey { PodKey(namespace: "ml", name: "pod-\(number)") }

    /// Pod 0 terminates since 0 ms, pod 1 since 10 ms, and so on.
    private static func terminations(count: Int64) -> PodTimeline {
        var terminations = PodTimeline()
        for number in 0..<count { terminations.begin(Self.key(number), Instant(millis: 10 * number)) }
        return terminations
    }

    @Test("only pods that have yet to reach the duration are listed")
    func later() {
        let found = Array(Self.terminations(count: 4).reaching(100, after: 110))
        #expect(found.map(\.pod) == [Self.key(2), Self.key(3)] && found.map(\.time) == [120, 130])
    }

    @Test("the other pods have reached it, unless they have ended")
    func earlier() {
        var terminations = Self.terminations(count: 4)
        terminations.end(Self.key(1))
        #expect(terminations.pods(olderThan: 100, at: 120) == [Self.key(0), Self.key(2)])
    }

    @Test("pods may end in any order", arguments: [[0, 1, 2, 3], [4, 3, 2, 1], [1, 3, 2, 4]] as [[Int64]])
    func ends(order: [Int64]) {
        var terminations = Self.terminations(count: 5)
        var left = (0..<5).map(Self.key)
        for ended in order.map(Self.key) {
            terminations.end(ended)
            left.removeAll { $0 == ended }
            #expect(terminations.reaching(100, after: 0).map(\.pod) == left)
        }
    }

    @Test("a further event keeps a pod's time, and a successor with its name gets a new one")
    func successor() {
        var terminations = Self.terminations(count: 3)
        terminations.begin(Self.key(0), 50)
        terminations.end(Self.key(1))
        terminations.begin(Self.key(1), 60)
        #expect(terminations.reaching(100, after: 0).map(\.time) == [100, 120, 160])
    }
}
