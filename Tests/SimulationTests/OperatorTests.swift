import Testing

@testable import Simulation

@Suite("Worlds in which an operator pauses Berth and drains nodes")
struct OperatorTests {
    private static var options: ChaosOptions {
        var options = ChaosOptions()
        (options.hasOperator, options.seller) = (true, .cloud)
        return options
    }

    @Test("pauses and drains break no rule", arguments: [0, 1, 23, 24] as [UInt64])
    func noFinding(seed: UInt64) {
        let outcome = ChaosRun.run(seed: seed)
        #expect(outcome.finding == nil)
        #expect(outcome.faults["pause", default: 0] + outcome.faults["drain", default: 0] > 0)
    }

    @Test("the auditor notices a Berth that ignores the pause")
    func ignoredPause() {
        var options = Self.options
        options.ignoresPause = true
        #expect((0..<40).contains { ChaosRun.run(seed: $0, options: options).finding?.contains("in a pause") == true })
    }
}
