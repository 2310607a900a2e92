import ControlLoop
import LoopTranscripts
import SchedulingModel
import Testing

@Suite("Signals on nodes")
struct NodeSignalTests {
    private static let disrupted = Taint(key: "karpenter.sh/disrupted", effect: .noSchedule)
    private static let reclaimed = Taint(key: "aws-node-termination-handler/spot-itn", effect: .noSchedule)

    private static func world(_ taints: [Taint]) -> CapacityWorld {
        CapacityWorld.bought(1, pods: [ConsolidationTests.pod("a", on: "m1")], taints: taints)
    }

    private static func isEvicted(_ world: CapacityWorld) -> Bool {
        world.actions.contains { if case .evict = $0.kind { true } else { false } }
    }

    @Test("a node that Karpenter wants to replace keeps its pods until Karpenter deletes it")
    func karpenter() {
        var world = Self.world([Self.disrupted])
        world.pass(3_600_000)
        #expect(!Self.isEvicted(world))
        world.apply(.nodeChanged(CapacityWorld.node("m1", taints: [Self.disrupted, .beingDeleted])))
        world.pass(90_000)
        #expect(Self.isEvicted(world))
    }

    @Test("a node that Berth scales down is not treated as interrupted when Karpenter drains it")
    func givenBack() {
        let world = Self.world([Self.disrupted, .beingDeleted, .scaleDown])
        #expect(!world.briefs.contains("taint m1 berth.dev/interruption"))
    }

    @Test("a signal that is removed ends the notice: the pods stay, and Berth's taint is removed")
    func takenBack() {
        var world = Self.world([Self.reclaimed])
        #expect(world.briefs.contains("taint m1 berth.dev/interruption"))
        let taint = world.asked.lazy.compactMap { action -> Taint? in
            if case .taint(_, let taint, true) = action.kind { taint } else { nil }
        }.first
        for action in world.asked where action.kind.brief.hasPrefix("taint") { world.answer(action, .succeeded) }
        world.apply(.nodeChanged(CapacityWorld.node("m1", taints: [Self.reclaimed] + [taint].compactMap(\.self))))
        world.apply(.nodeChanged(CapacityWorld.node("m1", taints: [taint].compactMap(\.self))))
        world.pass(1000)
        #expect(world.briefs.contains("untaint m1 berth.dev/interruption"))
        world.pass(600_000)
        #expect(!Self.isEvicted(world))
    }
}
