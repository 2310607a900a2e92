import Simulation
import TestSupport
import Testing

@Suite("Simulated worlds with streams of work and reservations", .longCalculation)
struct QueueWorldTests {
    @Test("every rule holds", arguments: Sample.first(1, of: UInt64(1)...30))
    func holds(seed: UInt64) {
        var options = ChaosOptions.plain
        options.hasStreams = true
        #expect(ChaosRun.run(seed: seed, options: options).finding == nil)
    }

    @Test(
        "every rule holds beside broken hardware, buying, moves, Kueue and late pods",
        arguments: Sample.first(1, of: UInt64(1)...100))
    func together(seed: UInt64) {
        var options = ChaosOptions.plain
        options.hasEverything = true
        #expect(ChaosRun.run(seed: seed, options: options).finding == nil)
    }

    @Test("work that reserves nothing raises the overdue waits", .allSeedsOnly)
    func findsOverdueWork() {
        var options = ChaosOptions.plain
        options.hasStreams = true
        #expect(options.rises(breaking: .reservesNothing, seeds: 1...60).contains("overdue waits"))
    }
}
