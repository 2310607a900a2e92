import Simulation
import TestSupport
import Testing

@Suite("Simulated worlds whose kubelets refuse pods or cannot start them", .longCalculation)
struct FailingKubeletTests {
    private static func run(_ seed: UInt64, breaking rule: BrokenRule? = nil) -> ChaosOutcome {
        var options = ChaosOptions.plain
        options.hasFailingKubelets = true
        options.brokenRule = rule
        return ChaosRun.run(seed: seed, options: options)
    }

    @Test("every rule holds", arguments: Sample.first(1, of: UInt64(1)...100))
    func holds(seed: UInt64) { #expect(Self.run(seed).finding == nil) }

    @Test("the worlds have refusals, idle holders and start timeouts", .allSeedsOnly)
    func reach() {
        let outcomes = (UInt64(1)...60).map { Self.run($0) }
        #expect(
            outcomes.contains { $0.faults["device plugin that fails"] != nil && $0.faults["kubelet refuses"] != nil })
        for use: KeyPath<HealthCounts, Int> in [\.idleHolders, \.evictionsForStartTimeouts] {
            #expect(outcomes.contains { $0.healthCounts[keyPath: use] > 0 }, "\(use)")
        }
    }

    @Test(
        "the auditor finds pods that keep going to a node that refuses them, and a holder that is not named",
        .allSeedsOnly, arguments: ["keeps refusing such pods", "held GPUs without starting"])
    func finds(words: String) {
        #expect(
            (UInt64(1)...100).contains { Self.run($0, breaking: .ignoresKubelets).finding?.contains(words) == true })
    }
}
