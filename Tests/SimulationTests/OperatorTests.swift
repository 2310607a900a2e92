import Testing

@testable import Simulation

@Suite("Worlds in which an operator pauses Berth and drains nodes")
struct OperatorTests {
    @Test("pauses and drains break no rule", arguments: [0, 1, 23, 24] as [UInt64])
    func noFinding(seed: UInt64) {
        let outcome = ChaosRun.run(seed: seed)
        #expect(outcome.finding == nil)
        #expect(outcome.faults["pause", default: 0] + outcome.faults["drain", default: 0] > 0)
    }

    @Test("the auditor notices a Berth that ignores the pause")
    func ignoredPause() {
        var options = ChaosOptions()
        (options.hasOperator, options.ignoresPause) = (true, true)
        #expect((0..<12).contains { ChaosRun.run(seed: $0, options: options).finding?.contains("in a pause") == true })
    }
}
