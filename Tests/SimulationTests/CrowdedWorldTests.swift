import Simulation
import TestSupport
import Testing

@Suite("Simulated worlds in which evictions meet on the same gangs", .longCalculation)
struct CrowdedWorldTests {
    @Test("every rule holds", arguments: Sample.first(1, of: UInt64(1)...20))
    func holds(seed: UInt64) {
        var options = ChaosOptions()
        options.isCrowded = true
        let outcome = ChaosRun.run(seed: seed, options: options)
        #expect(outcome.finding == nil, "berth-loop seeds --seeds 1 --from \(seed) --crowded --trace")
    }
}
