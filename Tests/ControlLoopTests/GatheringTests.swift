import ControlLoop
import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

@Suite("Moves for a gang that would start spread")
struct GatheringTests {
    private static func pod(
        _ name: String, on node: String? = nil, group: String? = nil, priority: Int32 = 0
    ) -> ObservedPod {
        ObservedPod(
            state: .gpu(name, count: 8, on: node, priority: priority, created: 999_000, group: group), uid: name,
            version: 1, mechanism: .binding, isRecreated: true)
    }

    private static func node(_ name: String) -> NodeState {
        var node = NodeState.gpu(name, count: 8)
        node.nvlinkDomain = String(name.prefix(1))
        return node
    }

    /// Each of four cliques has one free node. Only `small` has checkpoints.
    private static func world(holdsAnalyses: Bool = false) -> CapacityWorld {
        var configuration = CapacityWorld.configuration()
        configuration.triesEvictions = true
        var small = Self.pod("small", on: "a1")
        small.state.stopCost = StopCost(.checkpoints(seconds: 1800))
        return CapacityWorld(
            nodes: ["a", "b", "c", "d"].flatMap { [Self.node($0 + "1"), Self.node($0 + "2")] },
            pods: [small] + ["b", "c", "d"].map { Self.pod($0, on: $0 + "1") }
                + ["g-0", "g-1"].map { Self.pod($0, group: "g") },
            groups: [PodGroup(key: PodGroupKey(namespace: "ml", name: "g"), minMember: 2)],
            holdsAnalyses: holdsAnalyses, configuration: configuration)
    }

    private static func gangNodes(_ world: CapacityWorld) -> [String] {
        world.actions.compactMap {
            if case .bind(let pod, let place) = $0.kind, pod.key.name.hasPrefix("g-") {
                place.node.rawValue
            } else {
                nil
            }
        }.sorted()
    }

    @Test("the gang waits for the cleared clique, and nothing is bought for it")
    func gathers() {
        var world = Self.world()
        #expect(Self.gangNodes(world).isEmpty)
        #expect(world.answerEvictions() == ["try small"])
        world.pass(90_000)
        #expect(Self.gangNodes(world).isEmpty)
        #expect(world.answerEvictions() == ["evict small"])
        world.apply(.podRemoved(PodKey(namespace: "ml", name: "small"), uid: "small"))
        #expect(Self.gangNodes(world) == ["a1", "a2"])
        #expect(!world.asked.contains { if case .record = $0.kind { true } else { false } })
    }

    @Test("the gang starts spread if the eviction is refused")
    func refused() {
        var world = Self.world()
        #expect(world.answerEvictions(["small": .rejected("webhook")]) == ["try small"])
        #expect(Self.gangNodes(world).count == 2)
    }

    @Test("nothing is evicted if a planned node is lost during the notice", arguments: ["a2", "b2"], [false, true])
    func lostRoom(node: String, isCordoned: Bool) {
        var world = Self.world()
        #expect(world.answerEvictions() == ["try small"])
        var cordoned = Self.node(node)
        cordoned.taints = [.unschedulable]
        world.apply(isCordoned ? .nodeChanged(cordoned) : .podChanged(Self.pod("intruder", on: node)))
        world.pass(90_000)
        #expect(Self.gangNodes(world).count == 2)
        #expect(world.answerEvictions().isEmpty)
    }

    @Test("the gang starts spread if no search answers within 15 seconds")
    func noAnswer() {
        var world = Self.world(holdsAnalyses: true)
        world.pass(14_000)
        #expect(Self.gangNodes(world).isEmpty)
        world.pass(1000)
        #expect(Self.gangNodes(world).count == 2)
    }
}
