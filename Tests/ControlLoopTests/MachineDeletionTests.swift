import ControlLoop
import SchedulingModel
import TestSupport
import Testing

@Suite("Proofs for deleting a machine")
struct MachineDeletionTests {
    private static let unreachable: Taint = Taint(key: Taint.unreachableKey, effect: .noExecute)

    /// Lets time pass, and writes the taints and claims that the loop asks for.
    private static func pass(_ millis: Int64, in world: inout CapacityWorld) {
        for step in [millis, 0, 5000] {
            world.pass(step)
            for action in world.asked {
                guard case .taint(let name, let taint, let isPresent) = action.kind, var node = world.loop.node(name)
                else { continue }
                node.taints = node.taints.filter { $0.key != taint.key } + (isPresent ? [taint] : [])
                world.apply(.nodeChanged(node))
                world.answer(action, .succeeded)
            }
            world.write()
        }
    }

    private static func proofs(_ world: CapacityWorld) -> [String] {
        world.asked.flatMap(\.deletions).map { "\($0.machine) \($0.proof)" }.sorted()
    }

    @Test("a blind leader neither begins nor continues a scale-down", arguments: [[], [Taint.scaleDown]])
    func blind(taints: [Taint]) {
        var world = CapacityWorld.bought(1, pods: [], taints: taints)
        world.loop.noteWatches(areFailing: true)
        world.pass(3_600_000)
        #expect(world.briefs.isEmpty)
        world.loop.noteWatches(areFailing: false)
        Self.pass(0, in: &world)
        #expect(Self.proofs(world) == ["m1 empty"])
    }

    @Test("a blind leader does not retry a deletion")
    func retry() throws {
        var world = CapacityWorld.bought(1, pods: [])
        Self.pass(60_000, in: &world)
        world.loop.noteWatches(areFailing: true)
        world.answer(try #require(world.asked.first { !$0.deletions.isEmpty }), .unavailable)
        world.pass(600_000)
        #expect(Self.proofs(world).isEmpty)
        world.loop.noteWatches(areFailing: false)
        world.pass(0)
        #expect(Self.proofs(world) == ["m1 empty"])
    }

    @Test("a blind leader does not conclude that a machine has never joined")
    func joining() {
        var world = CapacityWorld(pods: [], pool: CapacityWorld.pool(minNodes: 1))
        world.write()
        world.launch(.launched([MachineID("m1")]))
        world.loop.noteWatches(areFailing: true)
        Self.pass(3_600_000, in: &world)
        #expect(world.written["t-1"]?.machines(.expected) == [MachineID("m1")])
        world.loop.noteWatches(areFailing: false)
        Self.pass(0, in: &world)
        #expect(Self.proofs(world) == ["m1 unregistered"])
    }

    @Test("no machine is deleted while many nodes are down", arguments: [unreachable, .notReady], [0, 5])
    func outage(taint: Taint, minNodes: Int) {
        var world = CapacityWorld.bought(5, pods: [], pool: CapacityWorld.pool(minNodes: minNodes))
        world.apply((1...5).map { .nodeChanged(CapacityWorld.node("m\($0)", taints: [taint])) })
        Self.pass(3_600_000, in: &world)
        #expect(world.briefs.isEmpty)
        #expect(world.loop.nodeCountKeptInOutage == 5)
    }

    @Test("the last node of an outage has ten minutes to return")
    func endOfOutage() {
        var world = CapacityWorld.bought(5, pods: [], pool: CapacityWorld.pool(minNodes: 5))
        world.apply((1...5).map { .nodeChanged(CapacityWorld.node("m\($0)", taints: [Self.unreachable])) })
        world.pass(3_600_000)
        world.apply((1...4).map { .nodeChanged(CapacityWorld.node("m\($0)")) })
        Self.pass(590_000, in: &world)
        #expect(Self.proofs(world).isEmpty)
        Self.pass(5000, in: &world)
        #expect(Self.proofs(world) == ["m5 dead"])
    }

    @Test("a dead node that returns before its deletion keeps its terminating pod")
    func returns() throws {
        var pod = ObservedPod(state: .gpu("a", count: 8, on: "m1"), uid: "a", version: 1, mechanism: .scheduler)
        pod.state.isTerminating = true
        var world = CapacityWorld.bought(1, pods: [pod], taints: [Self.unreachable])
        Self.pass(1_200_000, in: &world)
        world.answer(try #require(world.asked.first { !$0.deletions.isEmpty }), .conflict)
        world.apply(.nodeChanged(CapacityWorld.node("m1", taints: [.scaleDown])))
        world.pass(60_000)
        #expect(Self.proofs(world).isEmpty)
    }
}
