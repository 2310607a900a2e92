import Simulation
import TestSupport
import Testing

@Suite("Simulated worlds with broken hardware", .longCalculation)
struct BrokenHardwareTests {
    private static func run(_ seed: UInt64, breaking rule: BrokenRule? = nil) -> ChaosOutcome {
        var options = ChaosOptions.plain
        options.hasBrokenHardware = true
        options.brokenRule = rule
        return ChaosRun.run(seed: seed, options: options)
    }

    @Test("every rule holds", arguments: Sample.first(1, of: UInt64(1)...30))
    func holds(seed: UInt64) { #expect(Self.run(seed).finding == nil) }

    @Test("the worlds have every kind of fault, repairs and spares", .allSeedsOnly)
    func reach() {
        let outcomes = (UInt64(1)...100).map { Self.run($0) }
        #expect(outcomes.compactMap(\.finding) == [])
        for fault in [
            "hardware fault", "flapping condition", "dead kubelet", "agent that reports a fault on every node",
        ] {
            #expect(outcomes.contains { $0.faults[fault] != nil }, "\(fault)")
        }
        let uses: [KeyPath<HealthCounts, Int>] = [\.repairs, \.evictionsForRepairs, \.placementsOnSpares]
        for use in uses { #expect(outcomes.contains { $0.healthCounts[keyPath: use] > 0 }, "\(use)") }
    }

    @Test(
        "the auditor finds work on a faulty node, and a stalled gang that is not reported", .allSeedsOnly,
        arguments: [(BrokenRule.ignoresFaults, "which reports"), (.hidesStalledGangs, "no plan says so")])
    func finds(rule: BrokenRule, words: String) {
        #expect((UInt64(1)...100).contains { Self.run($0, breaking: rule).finding?.contains(words) == true })
    }
}
