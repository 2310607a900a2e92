import Simulation
import TestSupport
import Testing

@Suite("Simulated worlds with streams of work and reservations", .longCalculation)
struct QueueWorldTests {
    @Test("every rule holds", arguments: Sample.first(3, of: UInt64(1)...30))
    func holds(seed: UInt64) {
        var options = ChaosOptions()
        options.hasQueue = true
        #expect(ChaosRun.run(seed: seed, options: options).finding == nil)
    }

    @Test(
        "the auditor finds work that waits past its bound, and nodes that are reserved for nobody", .allSeedsOnly,
        arguments: [
            (BrokenRule.reservesNothing, "waits past its bound"), (.reservesForDeletedPods, "which is gone"),
        ])
    func finds(rule: BrokenRule, words: String) {
        var options = ChaosOptions()
        (options.hasQueue, options.brokenRule) = (true, rule)
        #expect(
            (UInt64(1)...100).contains { ChaosRun.run(seed: $0, options: options).finding?.contains(words) == true })
    }
}
