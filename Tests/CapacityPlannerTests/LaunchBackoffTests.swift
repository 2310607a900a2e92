import CapacityPlanner
import SchedulingModel
import Testing

@Suite("Launch back-off")
struct LaunchBackoffTests {
    let key = OfferingKey(instanceType: "box", zone: "a", capacityType: .spot)

    @Test("waits grow with each failure up to the maximum, with jitter in the upper half")
    func growth() {
        var backoff = LaunchBackoff(seed: 1)
        var now: Int64 = 1000
        for failures in 0..<12 {
            let until = backoff.launchFailed(self.key, atSeconds: now)
            let wait = min(1800, Int64(60) << Int64(failures))
            #expect((now + wait / 2...now + wait).contains(until))
            now = until
        }
    }

    @Test("a success ends the wait, and other zones are not affected")
    func success() {
        var backoff = LaunchBackoff(seed: 1)
        backoff.launchFailed(self.key, atSeconds: 0)
        #expect(backoff.blocked(atSeconds: 10) == [self.key])
        #expect(!backoff.isBlocked(OfferingKey(instanceType: "box", zone: "b", capacityType: .spot), atSeconds: 10))
        backoff.launchSucceeded(self.key)
        #expect(backoff.blocked(atSeconds: 10) == [])
    }

    @Test("if a smaller launch is dropped, the back-off is as long as the last one")
    func droppedSmallerLaunch() {
        var backoff = LaunchBackoff(seed: 1)
        var now: Int64 = 0
        for _ in 0..<4 { now = backoff.launchFailed(self.key, atSeconds: now) }
        backoff.awaitSmallerLaunch(self.key, atSeconds: now)
        #expect(backoff.nextEnd(atSeconds: now) == now + 240)
    }

    @Test("refusals during a back-off do not lengthen it")
    func oneShortage() {
        var backoff = LaunchBackoff(seed: 1)
        for second in Int64(0)..<7 { backoff.launchFailed(self.key, atSeconds: second) }
        #expect(!backoff.isBlocked(self.key, atSeconds: 60))
        #expect(backoff.launchFailed(self.key, atSeconds: 60) <= 180)
    }
}
