import ControlLoop
import SchedulingModel
import Testing

@Suite("The month's limit in the loop")
struct MonthlyLimitTests {
    private static let start: Int64 = 86_400

    /// A leader that may spend 100 USD in the month.
    private static func loop() -> ControlLoop {
        var configuration = ControlLoopConfiguration()
        (configuration.spendingIntervalMillis, configuration.epochMillis) = (30_000, Self.start * 1000)
        var pool = CapacityWorld.pool()
        pool.spendLimits = [SpendLimit(.month, maxPerHourMicroUSD: 100_000_000)]
        var loop = ControlLoop(configuration: configuration)
        _ = loop.step([.leadershipGained, .observed(ObservedCluster(nodes: [], pools: [pool]))], atMillis: 0)
        return loop
    }

    private static func left(_ loop: ControlLoop) -> Int64? {
        loop.declaredPools.first?.spendLimits.first?.maxPerHourMicroUSD
    }

    @Test("nothing is left before the first read, or while the record makes no sense")
    func unknown() {
        var loop = Self.loop()
        #expect(Self.left(loop) == 0)
        loop.receive(.spending(.read(MonthlySpending(atSeconds: Self.start, spentMicroUSD: 40_000_000))), atMillis: 0)
        #expect(Self.left(loop) == 60_000_000)
        loop.receive(.spending(.read(nil)), atMillis: 30_000)
        #expect(Self.left(loop) == 0)
    }

    @Test("a lower sum counts only if the last write has succeeded", arguments: [false, true])
    func lowerSum(isWritten: Bool) {
        var loop = Self.loop()
        loop.receive(.spending(.read(MonthlySpending(atSeconds: Self.start, spentMicroUSD: 40_000_000))), atMillis: 0)
        loop.receive(.spending(isWritten ? .written : .failed), atMillis: 0)
        loop.receive(.spending(.read(MonthlySpending(atSeconds: Self.start + 30))), atMillis: 30_000)
        #expect(Self.left(loop) == (isWritten ? 100_000_000 : 60_000_000))
    }

    @Test("the record is not written before the machines are known", arguments: [false, true])
    func earlyRead(hasListed: Bool) {
        var loop = Self.loop()
        if !hasListed {
            loop = ControlLoop(configuration: loop.configuration)
            _ = loop.step([.leadershipGained], atMillis: 0)
        }
        loop.receive(.spending(.read(MonthlySpending(atSeconds: Self.start - 3600))), atMillis: 0)
        #expect(loop.step([], atMillis: 0).recordCalls.contains { $0.failure == .spending(.failed) } == hasListed)
    }

    @Test("the record is renewed soon after a launch")
    func afterLaunch() {
        var configuration = CapacityWorld.configuration()
        configuration.spendingIntervalMillis = 30_000
        var pool = CapacityWorld.pool()
        pool.spendLimits = [SpendLimit(.month, maxPerHourMicroUSD: 100_000_000)]
        var world = CapacityWorld(
            pods: [ConsolidationTests.pod("a", 8, on: nil)], pool: pool, configuration: configuration)
        world.loop.receive(.spending(.read(MonthlySpending(atSeconds: 1_000_000))), atMillis: 0)
        world.loop.receive(.spending(.written), atMillis: 0)
        world.pass(1)
        world.write()
        world.launch(.launched([MachineID("m1")]))
        _ = world.take(\.recordCalls)
        world.pass(2000)
        #expect(world.take(\.recordCalls).contains { $0.failure == .spending(.failed) })
    }

    @Test("a new leader renews the record at once, and soon again after a failure")
    func newLeader() {
        var loop = Self.loop()
        func reads(_ events: [Event], atMillis now: Int64) -> Bool {
            loop.step(events, atMillis: now).recordCalls.contains(.spending(.read))
        }
        let pools = loop.declaredPools
        loop = ControlLoop(configuration: loop.configuration)
        #expect(reads([.observed(ObservedCluster(nodes: [], pools: pools))], atMillis: 0))
        loop.receive(.spending(.read(MonthlySpending(atSeconds: Self.start))), atMillis: 0)
        #expect(!reads([], atMillis: 1000))
        #expect(reads([.leadershipGained, .observed(ObservedCluster(nodes: [], pools: pools))], atMillis: 2000))
        loop.receive(.spending(.failed), atMillis: 2000)
        #expect(!reads([], atMillis: 6999))
        #expect(reads([], atMillis: 7000))
    }

    @Test("a record from the future does not stop the count")
    func future() {
        var record = MonthlySpending(atSeconds: 4_000_000_000)
        for hour: Int64 in 0...1 { record.advance(toSeconds: Self.start + hour * 3600, perHourMicroUSD: 10) }
        #expect(record.spentMicroUSD == 10)
    }
}
