import Simulation
import TestSupport
import Testing

@Suite("Simulated worlds with Kueue", .longCalculation)
struct KueueWorldTests {
    private static func run(_ seed: UInt64, seller: NodeSeller? = nil, breaking rule: BrokenRule? = nil) -> ChaosOutcome
    {
        var options = ChaosOptions()
        (options.hasKueue, options.seller, options.brokenRule) = (true, seller, rule)
        return ChaosRun.run(seed: seed, options: options)
    }

    @Test("every rule holds", arguments: Sample.first(2, of: UInt64(1)...30))
    func holds(seed: UInt64) { #expect(Self.run(seed).finding == nil) }

    @Test(
        "the auditor finds a second purchase for one request, and nodes that are kept for a deleted one", .allSeedsOnly,
        arguments: [
            (BrokenRule.ignoresPodsOfRequests, "nodes are bought twice for"), (.ignoresDeletedRequests, "is kept for"),
        ])
    func finds(rule: BrokenRule, words: String) {
        #expect(
            (UInt64(1)...40).contains { Self.run($0, seller: .cloud, breaking: rule).finding?.contains(words) == true })
    }
}
