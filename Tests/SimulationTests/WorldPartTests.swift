import ControlLoop
import SchedulingModel
import TestSupport
import Testing

@testable import Simulation

@Suite("The parts and scenes of the simulated worlds", .longCalculation)
struct WorldPartTests {
    @Test("every rule holds", arguments: Sample.first(1, of: WorldPart.allCases), Sample.first(1, of: UInt64(1)...4))
    func holds(part: WorldPart, seed: UInt64) {
        var options: ChaosOptions = ChaosOptions()
        (options.parts, options.seller) = ([part], .cloud)
        #expect(ChaosRun.run(seed: seed, options: options).finding == nil)
    }

    @Test("the scenes lead to every kind of eviction and move but preemption, and to spares", .allSeedsOnly)
    func scenes() {
        var census: Census = Census()
        let common: [String] = ["preempt", "poolMinimum", "autoscaler"]
        var missing: [String] { census.missingKinds.filter { kind in !common.contains { kind.contains($0) } } }
        for seed in UInt64(1)...1500 where !missing.isEmpty {
            var options: ChaosOptions = ChaosOptions()
            options.scene = Scene(seed: seed)
            guard options.scene != nil else { continue }
            let outcome: ChaosOutcome = ChaosRun.run(seed: seed, options: options)
            #expect(outcome.finding == nil, "berth-loop seeds --seeds 1 --from \(seed) --trace")
            census.add(outcome.census)
        }
        #expect(missing == [])
    }

    @Test("a purchase beyond the monthly limit is found", arguments: [true, false])
    func monthlyLimit(isKnown: Bool) {
        var world: ChaosWorld = ChaosWorld(calmWith: .cloud, breaking: nil)
        // Without the part's stream, the least amount is left: $5, and a machine costs $8.
        world.setMonthlyLimit()
        if isKnown { world.relist(0) }
        world.add("job")
        world.pass(seconds: 60)
        #expect(world.auditor.finding?.contains("left for the month") == (isKnown ? nil : true))
    }

    @Test("a move under a full quota is found", arguments: [true, false])
    func quota(isKnown: Bool) {
        var world: ChaosWorld = ChaosWorld(calmWith: .cloud, breaking: nil)
        world.quota.limit = 1
        world.add("job") { $0.devicesPerPod = 1 }
        world.pass(seconds: 60)
        if !isKnown { world.replicas[0].loop.use(quotaRoom: [:]) }
        world.store.put(NodeState.simulated("n0", Hardware(devices: 8), rack: "a"))
        world.pass(seconds: 200)
        #expect(world.auditor.finding?.contains("its quota has 0") == (isKnown ? nil : true))
    }

    @Test("a move or a scale-down against the pool's budget is found", arguments: [true, false], [true, false])
    func poolBudget(isKnown: Bool, isEmpty: Bool) {
        var world: ChaosWorld = ChaosWorld(calmWith: .cloud, breaking: nil)
        world.add("job") { $0.devicesPerPod = 1 }
        world.pass(seconds: 60)
        world.store.pools[0].disruptionBudgets = [NodeDisruptionBudget(limit: .count(0))]
        world.replicas[0].view.pools = world.store.pools
        if isKnown { world.relist(0) }
        if isEmpty {
            world.delete(0)
        } else {
            world.store.put(NodeState.simulated("n0", Hardware(devices: 8), rack: "a"))
        }
        world.pass(seconds: 200)
        #expect(world.auditor.finding?.contains("against the pool's budget") == (isKnown ? nil : true))
    }
}
