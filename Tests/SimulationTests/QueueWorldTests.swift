import Simulation
import TestSupport
import Testing

@Suite("Simulated worlds with streams of work and reservations", .longCalculation)
struct QueueWorldTests {
    @Test("every rule holds", arguments: Sample.first(3, of: UInt64(1)...30))
    func holds(seed: UInt64) {
        var options = ChaosOptions()
        options.hasQueue = true
        #expect(ChaosRun.run(seed: seed, options: options).finding == nil)
    }
}
