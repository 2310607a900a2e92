import ControlLoop
import SchedulingModel
import TestSupport
import Testing

@testable import Simulation

@Suite("The simulation's auditor", .longCalculation)
struct AuditorTests {
    /// - Returns: Whether the auditor reports the broken rule for at least one of several seeds.
    private static func finds(_ rule: BrokenRule, _ words: String, _ change: (inout ChaosOptions) -> Void) -> Bool {
        var options = ChaosOptions.plain
        options.brokenRule = rule
        change(&options)
        let found = (UInt64(1)...200).lazy.compactMap { ChaosRun.run(seed: $0, options: options).finding }
        return found.contains { $0.contains(words) }
    }

    @Test(
        "a deliberately broken rule is found", .allSeedsOnly,
        arguments: [
            (BrokenRule.forgetsRefusals, "calls about the refused offering"),
            (.keepsIdleNodes, "is empty and was not scaled down"),
            (.ignoresSuccessors, "is in no claim"),
        ])
    func finds(rule: BrokenRule, words: String) {
        #expect(Self.finds(rule, words) { $0.seller = .cloud })
    }

    @Test("NodeClaims that stay after one of their gang was lost are found", .allSeedsOnly)
    func restOfGang() {
        #expect(Self.finds(.keepsRestOfGang, "is launched without a launch claim") { $0.seller = .karpenter })
    }

    @Test("a ProvisioningRequest that brings nodes after it was abandoned is found", .allSeedsOnly)
    func request() {
        #expect(Self.finds(.keepsRequests, "is launched without a launch claim") { $0.seller = .autoscaler })
    }

    @Test("a device in two claims is found", .allSeedsOnly)
    func device() {
        #expect(Self.finds(.takesDevicesOfOthers, "is allocated to") { $0.deviceClaims = true })
    }

    @Test("an answer of the extender that a question in between has changed is found", .allSeedsOnly)
    func extender() {
        #expect(Self.finds(.forgetsPlanWhenAsked, "changed the answer") { _ in })
    }

    @Test(
        "nodes with less than their pool promises are not bought again and again",
        arguments: Sample.first(1, of: UInt64(1)...12))
    func nodesFallShort(seed: UInt64) {
        var options = ChaosOptions.plain
        (options.seller, options.nodesFallShort) = (.cloud, true)
        #expect(ChaosRun.run(seed: seed, options: options).finding == nil)
    }

    @Test("a machine that is deleted while pods run on it is found, and an incomplete gang that no plan explains")
    func placedPod() throws {
        var world = ChaosWorld(seed: 1, options: ChaosOptions.plain)
        let workload = SimulatedWorkload(
            name: "w", podCount: 2, devicesPerPod: 1, priority: 0, mechanism: .binding, minMember: 2)
        world.store.put(NodeState.simulated("m1", Hardware(devices: 8), rack: "a"))
        world.store.put(try #require(workload.podGroup))
        world.store.create(workload.pod(0), mechanism: workload.mechanism)
        let pod = try #require(world.store.podsByKey.first)
        #expect(
            world.store.bind(pod.key, uid: pod.observed.uid, to: NodeName("m1"), isPlacedByBerth: true) == .succeeded)
        #expect(
            world.auditor.finalFinding(of: world)
                == "gang ml/w stands with 1 of at least 2 members, and no plan says why")
        let before = world
        world.auditor.checkDeletion(MachineID("m1"), before, atMillis: 1)
        #expect(world.auditor.finding == "m1 is deleted under ml/w-0 at 1")
    }
}
