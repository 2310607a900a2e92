import SchedulingModel
import Simulation
import TestSupport
import Testing

@Suite("Simulation", .longCalculation)
struct ChaosTests {
    @Test("the same seed gives the same outcome, step by step, with and without the checks of the state")
    func repeats() {
        var options = ChaosOptions.plain
        options.keepsTrace = true
        options.chaosMillis = 60_000
        let unchecked: ChaosOutcome = StateChecks.run(enabled: false) { ChaosRun.run(seed: 7, options: options) }
        #expect(StateChecks.areEnabled)
        #expect(ChaosRun.run(seed: 7, options: options) == unchecked)
    }

    @Test("every rule holds under faults", arguments: Sample.first(2, of: UInt64(1)...20))
    func holds(seed: UInt64) {
        let outcome = ChaosRun.run(seed: seed)
        #expect(outcome.finding == nil, "berth-loop seeds --seeds 1 --from \(seed) --trace")
    }

    @Test("the loop comes to rest if a node that is being emptied gets a notice while no call succeeds")
    func noticeWhileBlind() {
        var options = ChaosOptions()
        (options.hasEverything, options.stepLimit) = (true, 4000)
        let seed: UInt64 = 2_701_091_000_006
        #expect(ChaosRun.run(seed: seed, options: options.inBatch(seed: seed)).finding == nil)
    }
}

extension ChaosOptions {
    /// Without guarantees and parts, and with ranks that outlive a peer.
    static var plain: ChaosOptions {
        var options = ChaosOptions()
        (options.hasTeams, options.peersExit, options.parts) = (false, false, [])
        return options
    }
}
