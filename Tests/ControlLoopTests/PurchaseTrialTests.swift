import CapacityPlanner
import ControlLoop
import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

@Suite("Purchases follow the rules of the real plan")
struct PurchaseTrialTests {
    private typealias World = JoiningWorld

    private static func protected(_ pod: PodState) -> PodState {
        var pod = pod
        pod.refusesDisruption = true
        return pod
    }

    @Test("no machine is bought for pods that may not borrow, and they are told so at once")
    func guarantee() {
        var world = World(
            (0..<4).map { Self.protected(World.pod("p\($0)")) }, maxNodes: 4, guarantees: ["ml": 8, "other": 24])
        #expect(world.world.loop.published?.plan.pending.count { $0.reason == .aboveGuarantee } == 3)
        world.joinAll()
        #expect(world.machines.count == 1)
        #expect(world.started.count == 1)
    }

    @Test("a later pod does not use up the guarantee for which a machine is coming")
    func awaitedShare() {
        var world = World([Self.protected(World.pod("large"))], maxNodes: 2, guarantees: ["ml": 8, "other": 9])
        world.add(NodeState.gpu("own", count: 1))
        world.add(Self.protected(World.pod("small", 1)))
        world.joinAll()
        #expect(world.started == ["large"])
    }

    @Test("work that may not borrow does not prevent a purchase for others")
    func refusedRival() throws {
        var (urgent, job) = (Self.protected(World.pod("urgent")), World.pod("job"))
        urgent.priority = 10
        job.stopCost = StopCost(.checkpoints(seconds: 60))
        var configuration = PlannerConfiguration()
        configuration.queue.guarantees = ["ml": 1]
        let snapshot = ClusterSnapshot(nodes: [.gpu("own", count: 1)], pods: [urgent, job])
        let plan = try Planner(configuration: configuration).plan(snapshot, atSeconds: 1_000_000)
        #expect(plan.pending.first { $0.pod == urgent.key }?.reason == .aboveGuarantee)
        let pool = NodePool(name: "gpus", offerings: [World.offering()], minNodes: 0, maxNodes: 1)
        let bought = try CapacityPlanner(configuration: configuration)
            .plan(snapshot, leaving: plan, pools: [pool], atSeconds: 1_000_000)
        #expect(bought.purchases.flatMap(\.pods) == [job.key])
    }

    @Test("the machine has the size of the pods that may start")
    func size() {
        let world = World(
            (0..<8).map { Self.protected(World.pod("p\($0)", 1)) }, offerings: [World.offering(1), World.offering(8)],
            maxNodes: 4, guarantees: ["ml": 1, "other": 31])
        #expect(world.bought == ["box-1 a on-demand"])
    }

    @Test("of two gangs that may not borrow, only the older one gets machines")
    func gangs() {
        var world = World(
            (World.gang("new", 2) + World.gang("old", 2, age: 60)).map(Self.protected), maxNodes: 4,
            guarantees: ["ml": 16, "other": 16])
        world.joinAll()
        #expect(world.machines.count == 2)
        #expect(world.started == ["old-0", "old-1"])
    }

    @Test("the last machines of a pool go to the work that is first in the queue")
    func order() {
        var world = World(World.gang("new", 2) + [World.pod("old", age: 100_000)], maxNodes: 2)
        world.joinAll()
        #expect(world.started == ["old"])
        #expect(world.machines.count == 1)
    }
}
