import ControlLoop
import SchedulingModel
import TestSupport
import Testing

@testable import Simulation

@Suite("Simulation beside an autoscaler that has work of its own", .longCalculation)
struct NeighbourWorldTests {
    private static func run(_ seed: UInt64, _ seller: NodeSeller, breaking rule: BrokenRule? = nil) -> ChaosOutcome {
        var options = ChaosOptions.plain
        (options.hasNeighbour, options.seller, options.brokenRule) = (true, seller, rule)
        // Few worlds reach their own limit.
        if rule == .ignoresSpendLimits { options.maxPerHourMicroUSD = 6_000_000 }
        return ChaosRun.run(seed: seed, options: options)
    }

    @Test("every rule holds", arguments: Sample.first(1, of: UInt64(1)...12), [NodeSeller.karpenter, .autoscaler])
    func holds(seed: UInt64, seller: NodeSeller) { #expect(Self.run(seed, seller).finding == nil) }

    @Test(
        "a deliberately broken rule is found", .allSeedsOnly,
        arguments: [
            (BrokenRule.ignoresSpendLimits, NodeSeller.karpenter, "raises the price"),
            (.ignoresPoolLimits, .karpenter, "raises nvidia.com/gpu"),
            (.ignoresExpiry, .karpenter, "without a known end"),
            (.takesThrottlingForFailure, .karpenter, "only throttles"),
            (.writesFormerTaints, .autoscaler, "has copied the taint"),
        ])
    func finds(rule: BrokenRule, seller: NodeSeller, words: String) {
        let found = (UInt64(1)...200).lazy.map { Self.run($0, seller, breaking: rule).finding }
        #expect(found.contains { $0?.contains(words) == true })
    }

    @Test("purchases for the other autoscaler's pods raise the waste", .allSeedsOnly)
    func secondPurchase() {
        var options = ChaosOptions.plain
        (options.hasNeighbour, options.seller) = (true, .karpenter)
        #expect(options.rises(breaking: .ignoresNeighbour, seeds: 1...40).contains("unused machines"))
    }

    @Test("a machine that is kept for a small pod without devices is found", arguments: [0, 1])
    func keptMachine(devices: Int) throws {
        var world = ChaosWorld(seed: 1, options: ChaosOptions.plain)
        world.neighbour = SimulatedNeighbour()
        world.store.put(NodeState.simulated("m0", Hardware(devices: 8), rack: "a"))
        _ = world.store.record(
            LaunchClaim(
                token: "t", pool: "gpus", offering: AuditorEndTests.spot, count: 1, sinceMillis: 0, phase: .launched,
                machines: [.init(id: MachineID("m0"), phase: .joined)]))
        let web = SimulatedWorkload(
            name: "web", podCount: 1, devicesPerPod: devices, priority: 0, mechanism: .scheduler)
        world.store.create(web.pod(0), mechanism: .scheduler)
        let pod = try #require(world.store.podsByKey.first)
        _ = world.store.bind(pod.key, uid: pod.observed.uid, to: NodeName("m0"), isPlacedByBerth: false)
        let expected = devices == 0 ? "machine m0 is kept for ml/web-0, which needs no accelerator" : nil
        #expect(world.auditor.neighbourFinding(of: world) == expected)
    }
}
