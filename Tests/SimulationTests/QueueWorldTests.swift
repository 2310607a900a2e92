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

    @Test("the auditor finds work that waits past its bound", .allSeedsOnly)
    func findsOverdueWork() {
        var options = ChaosOptions.plain
        (options.hasStreams, options.brokenRule) = (true, .reservesNothing)
        let findings = (UInt64(1)...200).lazy.compactMap { ChaosRun.run(seed: $0, options: options).finding }
        #expect(findings.contains { $0.contains("waits past its bound") })
    }
}
