import ControlLoop
import LoopTranscripts
import SchedulingModel
import TestSupport
import Testing

@Suite("A victim whose claim outlasts it")
struct VictimClaimTests {
    private static let node = NodeState.claimable("n", .gpus(4))

    private static func observed(_ state: PodState) -> ObservedPod {
        ObservedPod(state: state, uid: state.key.name, version: 1, mechanism: .binding)
    }

    /// `urgent` needs the whole node. Its victim has gone, but the claim still holds two GPUs. `small` would fit on the others.
    private static func world() -> CapacityWorld {
        let victim = Self.observed(.claiming("victim", 2, on: "n", holding: [0, 1]))
        var world = CapacityWorld(
            nodes: [Self.node], pods: [victim, Self.observed(.claiming("urgent", 4, priority: 10))],
            pool: CapacityWorld.pool(maxNodes: 0), configuration: CapacityWorld.configuration(from: .controller))
        world.pass(1000)
        var held = Self.node
        held.heldClaims = [HeldClaim(name: "ml/victim-gpu", devices: victim.state.claimedDevices)]
        world.apply([
            .podRemoved(victim.state.key, uid: victim.uid), .nodeChanged(held),
            .podChanged(Self.observed(.claiming("small", 2))),
        ])
        world.pass(1000)
        return world
    }

    private static func bound(_ world: CapacityWorld) -> [String] {
        world.actions.compactMap { if case .bind(let target, _) = $0.kind { target.key.name } else { nil } }
    }

    @Test("leaves its node to the preemptor")
    func deallocated() {
        var world = Self.world()
        world.apply(.nodeChanged(Self.node))
        #expect(Self.bound(world) == ["urgent"])
    }

    /// A standby that has seen the same as the leader of `world`, the last of it at 2,000 ms.
    private static func standby() -> ControlLoop {
        var configuration = CapacityWorld.configuration(from: .controller)
        (configuration.servesExtender, configuration.storesHolds) = (true, true)
        var victim = PodState.claiming("victim", 2, on: "n", holding: [0, 1])
        var urgent = PodState.claiming("urgent", 4, priority: 10)
        (victim.isTerminating, urgent.nominatedNode) = (true, Self.node.name)
        var loop = ControlLoop(configuration: configuration)
        let cluster = ObservedCluster(nodes: [Self.node], pods: [victim, urgent].map(Self.observed))
        _ = loop.step([.observed(cluster)], atMillis: 0)
        _ = loop.step([.tick], atMillis: 1000)
        var held = Self.node
        held.heldClaims = [HeldClaim(name: "ml/victim-gpu", devices: victim.claimedDevices)]
        let small = Self.observed(.claiming("small", 2))
        _ = loop.step([.podRemoved(victim.key, uid: "victim"), .nodeChanged(held), .podChanged(small)], atMillis: 2000)
        _ = loop.step([.tick], atMillis: 3000)
        return loop
    }

    @Test("leaves its node to the preemptor in a standby's plan too, by which the extender answers")
    func standbyPlan() {
        var loop = Self.standby()
        #expect(loop.placements?.plan.assignments.map(\.pod.name) == [])
        _ = loop.step([.nodeChanged(Self.node)], atMillis: 4000)
        #expect(loop.placements?.plan.assignments.map(\.pod.name) == ["urgent"])
    }

    @Test("leaves no deadline in the past when the standby takes over")
    func takeOver() throws {
        var loop = Self.standby()
        _ = loop.step([.leadershipGained], atMillis: 6500)
        _ = loop.step([.tick], atMillis: 8100)
        let next = try #require(loop.nextDeadlineMillis)
        #expect(next > 8100)
    }

    @Test("holds back the analysis, which would buy a node for the preemptor")
    func analysis() {
        var world = Self.world()
        world.loop.requestAnalysis()
        #expect(!world.loop.wantsAnalysis)
        world.holdsAnalyses = true
        world.apply(.nodeChanged(Self.node))
        #expect(world.loop.wantsAnalysis)
    }

    @Test("holds up other work for five seconds at most")
    func neverDeallocated() {
        var world = Self.world()
        #expect(Self.bound(world) == [])
        world.pass(4000)
        #expect(Self.bound(world) == ["small"])
    }
}
