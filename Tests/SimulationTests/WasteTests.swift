import SchedulingModel
import TestSupport
import Testing

@testable import Simulation

@Suite("The sums of waste", .longCalculation)
struct WasteTests {
    /// `docs/designs/simulation.md` says how to record these figures again.
    @Test("no sum of the fixed seeds rises by more than 5 %", .allSeedsOnly)
    func fixedSeeds() {
        let recorded = Waste(unusedMachineSeconds: 2033 * 60, vainEvictionCount: 579, overdueSeconds: 3719 * 60)
        let first: UInt64 = 2_701_081_900_000
        var sum = Waste()
        for (isCrowded, count) in [(true, 300), (false, 200)] as [(Bool, UInt64)] {
            var options = ChaosOptions()
            options.isCrowded = isCrowded
            for seed in first..<first + count {
                let outcome: ChaosOutcome = StateChecks.run(enabled: false) {
                    ChaosRun.run(seed: seed, options: options.inBatch(seed: seed))
                }
                sum.add(outcome.waste)
            }
        }
        #expect(sum.rises(over: recorded) == [], "\(sum), against \(recorded)")
    }

    @Test("a sum may rise by 5 %")
    func tolerance() {
        let recorded = Waste(unusedMachineSeconds: 100, vainEvictionCount: 100, overdueSeconds: 100)
        let waste = Waste(unusedMachineSeconds: 105, vainEvictionCount: 106, overdueSeconds: 0)
        #expect(waste.rises(over: recorded) == ["vain evictions"])
    }

    @Test("a machine is unused while it starts, and again when its work has ended")
    func unusedMachine() {
        var world = ChaosWorld(calmWith: .cloud, breaking: .keepsIdleNodes)
        world.add("job")
        world.pass(seconds: 100)
        let started: Int64 = world.auditor.meter.waste.unusedMachineSeconds
        #expect((1..<60).contains(started))
        world.pass(seconds: 100)
        #expect(world.auditor.meter.waste.unusedMachineSeconds == started)
        world.delete(0)
        world.store.remove(world.workloads[0].podKey(0))
        world.pass(seconds: 100)
        #expect(world.auditor.meter.waste.unusedMachineSeconds == started + 100)
    }

    @Test("a preemption helps only if the preemptor starts", arguments: [true, false])
    func vainEviction(starts: Bool) {
        var world = ChaosWorld(calmWith: .cloud, breaking: nil)
        world.add("gang", members: 3)
        world.pass(seconds: 60)
        world.add("urgent") { $0.priority = 10 }
        while world.store.evictedUIDs.isEmpty, world.now < 200_000 { world.pass(seconds: 1) }
        if !starts { world.delete(1) }
        world.pass(seconds: 100)
        #expect(world.auditor.meter.waste.vainEvictionCount == (starts ? 0 : 3))
    }

    @Test("a machine that is kept for a request which Kueue has deleted is unused")
    func deletedRequest() {
        let sums: [Waste] = [nil, BrokenRule.ignoresDeletedRequests].map { planted in
            var world = ChaosWorld(calmWith: .cloud, breaking: planted)
            world.kueue = SimulatedKueue()
            world.kueue?.jobs[0] = SimulatedKueue.Job()
            world.add("job")
            world.wakeKueue(for: 0)
            while world.cloud.living.isEmpty, world.now < 60_000 { world.pass(seconds: 1) }
            world.delete(0)
            world.pass(seconds: 300)
            return world.auditor.meter.waste
        }
        #expect(sums[1].unusedMachineSeconds > 2 * sums[0].unusedMachineSeconds, "\(sums)")
    }

    @Test("a gang that is torn because a policy refuses one eviction holds a machine in vain")
    func tornGang() {
        let sums: [Waste] = [nil, BrokenRule.skipsDryRuns].map { planted in
            var world = ChaosWorld(calmWith: .cloud, breaking: planted)
            world.add("gang", members: 3)
            world.store.guards[world.workloads[0].podKey(2)] = .policy
            world.pass(seconds: 60)
            world.add("urgent") { $0.priority = 10 }
            world.pass(seconds: 300)
            #expect(world.auditor.finding == nil)
            #expect(world.store.evictedUIDs.isEmpty == (planted == nil))
            return world.auditor.meter.waste
        }
        #expect(sums[1].rises(over: sums[0]).contains("unused machines"), "\(sums)")
    }
}

extension ChaosOptions {
    /// The sums that rise over these seeds if the fault is planted.
    func rises(breaking rule: BrokenRule, seeds: ClosedRange<UInt64>) -> [String] {
        let sums: [Waste] = [nil, rule].map { planted in
            var options: ChaosOptions = self
            options.brokenRule = planted
            return StateChecks.run(enabled: false) {
                seeds.reduce(into: Waste()) { $0.add(ChaosRun.run(seed: $1, options: options).waste) }
            }
        }
        return sums[1].rises(over: sums[0])
    }
}
