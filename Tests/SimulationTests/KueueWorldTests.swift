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

    @Test("a second purchase for one request raises the waste", .allSeedsOnly)
    func secondPurchase() {
        var options = Self.options
        (options.seller, options.chaosMillis) = (.cloud, 10_000)
        (options.deviceClaims, options.hasDaemonSets, options.nodesFallShort) = (false, false, false)
        #expect(options.rises(breaking: .ignoresPodsOfRequests, seeds: 1...60).contains("unused machines"))
    }
}
