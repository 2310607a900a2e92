import Simulation
import TestSupport
import Testing

@Suite("Simulation of a spot market that sells out and returns", .longCalculation)
struct SpotShortageTests {
    private static func run(_ seed: UInt64) -> ChaosOutcome {
        var options = ChaosOptions.plain
        (options.hasSpotShortages, options.seller, options.keepsTrace) = (true, .cloud, true)
        (options.nodesFallShort, options.deviceClaims) = (false, false)
        return ChaosRun.run(seed: seed, options: options)
    }

    @Test("the auditor sees a gang move to cheaper machines, and accepts it", .allSeedsOnly)
    func moves() throws {
        let outcome = (UInt64(1)...100).lazy.map { Self.run($0) }.first { outcome in
            outcome.trace.contains { $0.contains("evict ml/w0-") && $0.contains("replaced") }
        }
        #expect(try #require(outcome).finding == nil)
    }
}
