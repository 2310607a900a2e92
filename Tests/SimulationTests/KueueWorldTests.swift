import Simulation
import TestSupport
import Testing

@Suite("Simulated worlds with Kueue", .longCalculation)
struct KueueWorldTests {
    private static var options: ChaosOptions {
        var options = ChaosOptions.plain
        options.hasKueue = true
        return options
    }

    @Test("every rule holds", arguments: Sample.first(1, of: UInt64(1)...30))
    func holds(seed: UInt64) { #expect(ChaosRun.run(seed: seed, options: Self.options).finding == nil) }

    @Test(
        "the auditor finds a second purchase for one request, and nodes that are kept for a deleted one", .allSeedsOnly,
        arguments: [
            (BrokenRule.ignoresPodsOfRequests, "nodes are bought twice for"), (.ignoresDeletedRequests, "is kept for"),
        ])
    func finds(rule: BrokenRule, words: String) {
        var options = Self.options
        (options.seller, options.brokenRule, options.chaosMillis) = (.cloud, rule, 10_000)
        (options.deviceClaims, options.hasDaemonSets, options.nodesFallShort) = (false, false, false)
        #expect(
            (UInt64(1)...100).contains { ChaosRun.run(seed: $0, options: options).finding?.contains(words) == true })
    }
}
