import LoopTranscripts
import SchedulingModel
import TestSupport
import Testing

@testable import ControlLoop

@Suite("A cluster in which nothing changes")
struct RestingLoopTests {
    private static func pod(_ name: String, gpus: Int, on node: String) -> ObservedPod {
        var state: PodState = .gpu(name, count: gpus, on: node)
        state.stopCost = StopCost(.safeToEvict)
        return ObservedPod(state: state, uid: name, version: 1, mechanism: .binding)
    }

    /// Passes the deadlines of the next hours, and returns their number.
    private static func wake(_ world: inout CapacityWorld, forHours hours: Int64) -> Int {
        let end: Int64 = world.now + hours * 3_600_000
        var count: Int = 0
        while let next = world.loop.nextDeadlineMillis, next <= end {
            world.pass(next - world.now)
            count += 1
        }
        world.now = end
        return count
    }

    @Test("gets no timer for another try of a move that has saved nothing")
    func futileMove() {
        let pod: ObservedPod = Self.pod("a", gpus: 2, on: "m1")
        var world: CapacityWorld = CapacityWorld.bought(1, pods: [pod])
        world.loop.history.pause(
            [.controller(pod.state.controller)], from: .emptying,
            until: world.loop.configuration.wallTime(at: Instant(millis: 28 * 3_600_000)))
        world.apply(.nodeChanged(CapacityWorld.node("free")))
        _ = Self.wake(&world, forHours: 1)
        #expect(Self.wake(&world, forHours: 48) == 0)
    }
}
