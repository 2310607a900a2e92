import SchedulingModel
import Testing

@testable import ControlLoop

@Suite("Scale-down state, and lists of machines")
struct ScaleDownStateTests {
    private static let node = NodeName("n")

    @Test("the delay starts when the taint is first seen, and again if it was removed")
    func taint() {
        var state = ScaleDowns()
        let before = state.noteTaint(of: Self.node, isTainted: true, 5)
        state.drain(Self.node)
        let times = [(true, 10), (true, 20), (false, 30), (true, 40)].map { isTainted, now in
            state.noteTaint(of: Self.node, isTainted: isTainted, now)
        }
        #expect([before] + times == [nil, 10, 10, nil, 40])
    }

    @Test("a cancelled scale-down allows new pods once the taint is seen to be removed")
    func cancelled() {
        var state = ScaleDowns()
        state.drain(Self.node)
        #expect(state.closedNodes == [Self.node])
        state.cancel(Self.node)
        #expect(state.closedNodes.isEmpty)
        #expect(state[Self.node] == .cancelled)
        state.finish(Self.node)
        #expect(state[Self.node] == nil)
    }

    @Test("a pool is listed once at first, then as often as requested, with one call at a time")
    func lists() {
        var lists = PoolLists()
        let pools = [NodePool(name: "a", offerings: []), NodePool(name: "b", offerings: [])]
        lists.requestFirst(of: pools, 0)
        #expect(lists.due(0) == ["a", "b"])
        lists.begin(ActionID(rawValue: 1), of: "a", 0)
        lists.request("a", atMillis: 5)
        #expect(lists.due(10) == ["b"])
        lists.succeeded("a")
        #expect(lists.due(10) == ["a", "b"])
        #expect(lists.has("a") && !lists.isComplete(for: pools))
    }

    @Test("a pool that cannot be listed does not block the others for ever")
    func unlisted() {
        var lists = PoolLists()
        let pools = [NodePool(name: "a", offerings: [])]
        lists.requestFirst(of: pools, 0)
        for _ in 0..<3 {
            #expect(!lists.isComplete(for: pools))
            lists.failed("a", retryAtMillis: 100, 0)
        }
        #expect(lists.isComplete(for: pools) && !lists.has("a"))
        #expect(lists.due(99).isEmpty)
        #expect(lists.deadlines == [100])
    }

    @Test("consolidation waits longer after each failure")
    func consolidation() {
        var state = ConsolidationState()
        state.failed(waitMillis: 10, 0)
        #expect(state.notBeforeMillis == 10)
        // Another node of the same attempt.
        state.failed(waitMillis: 10, 1)
        #expect(state.notBeforeMillis == 10)
        state.failed(waitMillis: 10, 10)
        #expect(state.notBeforeMillis == 30)
        state.succeeded()
        state.failed(waitMillis: 10, 100)
        #expect(state.notBeforeMillis == 110)
    }
}
