import Simulation
import TestSupport
import Testing

@Suite("Simulated worlds in which work arrives together", .longCalculation)
struct RushTests {
    private static var options: ChaosOptions {
        var options = ChaosOptions()
        options.isRush = true
        return options
    }

    @Test("every machine is used", arguments: Sample.first(1, of: UInt64(1)...30))
    func holds(seed: UInt64) { #expect(ChaosRun.run(seed: seed, options: Self.options).finding == nil) }

    @Test(
        "the auditor finds a machine that is bought twice, and one for a pod that may not start", .allSeedsOnly,
        arguments: [(BrokenRule.forgetsJoiningNodes, "had other nodes"), (.buysWithoutGuarantees, "did not start")])
    func finds(rule: BrokenRule, words: String) {
        var options = Self.options
        (options.brokenRule, options.hasTeams) = (rule, rule == .buysWithoutGuarantees)
        #expect(
            (UInt64(1)...200).contains { ChaosRun.run(seed: $0, options: options).finding?.contains(words) == true })
    }
}
