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
        #expect(outcome.finding == nil, "berth simulate chaos --seeds 1 --from \(seed) --trace")
    }

    /// Seeds that failed with the current simulation. A change of the simulation changes what a seed does, so each
    /// repaired fault also has a smaller test of its own.
    @Test(
        "seeds that once failed", .allSeedsOnly,
        arguments: [
            (
                seed: UInt64(2_000_919),
                why: "beside room kept on time-sliced cards other cards were named than the plugin would give"
            ),
            (1_798_809_000_196, "a take-back counted pods that were not released yet"),
            (1_798_809_000_125, "a budget covered one member of a gang, and the auditor wanted the others to borrow"),
            (1_798_825_986_070, "members that had taken their held nodes were also refused a loan"),
            (1_798_838_905_160, "an overdue gang that no node suited kept its team's guarantee"),
            (65, "one preemptor shrank a gang and another took the rest, although the first eviction was refused"),
            (558, "a pod was moved although its new node had gone during the notice"),
            (2_809, "two workloads whose replacement did not fit woke each other for ever"),
            (5_074, "an elastic gang with reserved nodes was assigned twice when it gave up a member"),
            (2_002_110, "room that kube-scheduler had made for a pod of its own was filled with less important work"),
            (4_000_038, "the extender kept a pod off its planned node, since room was kept there for another"),
            (7_000_666, "room kept for a pod was given to another of equal priority that came first"),
            (7_005_011, "a member was let stay while the rest of its gang went"),
            (20_261_222_741, "pins that kube-scheduler would never honour held room that it had made for another pod"),
            (1_798_229_893_162, "a gang was released after the successor of its victim had taken the claimed devices"),
            (20_261_230_505, "a node that was to be scaled down and is wanted again opened without a new plan"),
            (61_003_736, "the same, where both pods are equally important"),
            (
                61_001_901,
                "the answer to a claim's removal was taken for that of the claim that a late write had made anew"
            ),
            (880_021_514, "a node was bought for the rest of a gang that was about to leave as a whole"),
            (71_000_070, "the claim of a lost machine was deleted before that of its successor was written"),
            (71_000_192, "a claim without machines was deleted by the next leader, while a successor was on its way"),
            (2_004_686, "a purchase counted as made twice although others were served by it: the auditor"),
            (1_798_331_825_174, "a released gang that stayed unbound for ten minutes still held its node: the auditor"),
            (80_000_150, "a replica did not count devices that it had just allocated for a pod: the simulation"),
            (280_001_402, "pods were released again and again to room that is kept for one that never fits"),
            (931_001_824, "the port of a DaemonSet pod was forgotten while that pod was replaced"),
            (931_002_667, "a reservation for a shared claim hid the devices of its terminating pod"),
            (931_002_691, "a claim that had lost one device seemed to hold none"),
            (940_001_151, "a machine that was considered gone registered again and was in no claim"),
            (941_001_153, "two pods without a node kept each other's shared claim allocated"),
            (712_345_683, "a label that had returned to the pool's only node was not expected on the next"),
            (1_226_000_249, "a restart forgot that a machine which had never joined might get a successor"),
            (868, "a released member was bound beside a reservation although its gang was below its minimum"),
            (1_798_542_672_167, "each deletion in progress asked for a list of its own"),
            (1_798_581_372_013, "the new node of an extra member could not go to another gang's minimum: the auditor"),
            (1_798_581_372_122, "after a pause, a binding whose reply was lost was given up without a read"),
            (5_000_189, "a machine that would expire before it joined still counted: the auditor"),
            (5_000_621, "the rest of a gang was evicted after its preemptor had been bound: the auditor"),
            (5_000_967, "a missing DaemonSet pod counted on a node that had started long ago: the auditor"),
            (7_000_639, "a shared claim whose devices were gone was planned on another node"),
            (7_000_778, "a lost machine did not count, although Berth could not know of the loss: the auditor"),
            (1_798_600_000_730, "the successor of a machine without a claim was credited to another launch"),
            (1_798_699_225_020, "the run ended before the day for which a replica stays off spot: the simulation"),
            (1_798_620_000_182, "a former leader closed the claim of a new order, whose machine was then forgotten"),
        ])
    func onceFailed(seed: UInt64, why: String) {
        #expect(
            ChaosRun.run(seed: seed, options: .plain).finding == nil, "\(why)")
    }

    @Test("no reservation waits for the end of a pod that has only a reservation itself", .allSeedsOnly)
    func awaitsReservedPod() {
        var options = ChaosOptions.plain
        options.hasEverything = true
        #expect(ChaosRun.run(seed: 133, options: options).finding == nil)
    }

    @Test("new nodes may be kept for a request of Kueue, whose gang has no pods yet", .allSeedsOnly)
    func keptForRequest() {
        var options = ChaosOptions.plain
        options.hasEverything = true
        #expect(ChaosRun.run(seed: 92081, options: options).finding == nil)
    }

    @Test("a node near its known end may be replaced before the watch shows its taint", .allSeedsOnly)
    func replacedBeforeTaint() {
        var options = ChaosOptions.plain
        options.hasEverything = true
        #expect(ChaosRun.run(seed: 92116, options: options).finding == nil)
    }
}

extension ChaosOptions {
    /// Without guarantees, and with ranks that outlive a peer. The seeds that tests name were found in such worlds.
    static var plain: ChaosOptions {
        var options = ChaosOptions()
        (options.hasTeams, options.peersExit) = (false, false)
        return options
    }
}
