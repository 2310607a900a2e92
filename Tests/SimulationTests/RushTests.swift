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

    @Test("every rule holds, and without faults every machine is used", arguments: Sample.first(1, of: UInt64(3)...32))
    func holds(seed: UInt64) {
        #expect(ChaosRun.run(seed: seed, options: Self.options.inBatch(seed: seed)).finding == nil)
    }

    @Test("without faults, a machine that is bought twice is found", .allSeedsOnly)
    func boughtTwice() {
        var options = Self.options
        (options.brokenRule, options.hasTeams, options.isFaultless) = (.forgetsJoiningNodes, false, true)
        #expect(
            (UInt64(1)...200).contains {
                ChaosRun.run(seed: $0, options: options).finding?.contains("no pod has used") == true
            })
    }

    @Test("machines for pods that may not start raise the waste", .allSeedsOnly)
    func boughtInVain() {
        var options = Self.options
        options.hasTeams = true
        #expect(options.rises(breaking: .buysWithoutGuarantees, seeds: 1...60).contains("unused machines"))
    }
}
