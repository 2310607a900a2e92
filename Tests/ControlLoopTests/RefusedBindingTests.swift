import ControlLoop
import SchedulingModel
import TestSupport
import Testing

@Suite("Released pods that their scheduler does not bind")
struct RefusedBindingTests {
    private static func released(_ verdict: ObservedPod.SchedulerVerdict?, group: String? = nil) -> ObservedPod {
        var pod = ObservedPod(
            state: .gpu("doomed", count: 8, group: group), uid: "doomed", version: verdict == nil ? 2 : 3,
            mechanism: .scheduler, pinnedNode: NodeName("n"), isRecreated: false)
        (pod.isPinnedByUs, pod.schedulerVerdict, pod.state.nominatedNode) = (true, verdict, NodeName("n"))
        return pod
    }

    /// One node, the released pod, and the pod `good`, which waits for that node.
    private static func world(
        _ verdict: ObservedPod.SchedulerVerdict?, group: String? = nil, isCopy: Bool = false, rivalGPUs: Int = 0
    ) -> CapacityWorld {
        let rival = ObservedPod(
            state: .gpu("rival", count: rivalGPUs, on: "n"), uid: "r", version: 1, mechanism: .scheduler)
        var world = CapacityWorld(
            nodes: [CapacityWorld.node("n")], pods: rivalGPUs > 0 ? [rival] : [],
            groups: group.map { [PodGroup(key: PodGroupKey(namespace: "ml", name: $0), minMember: 1)] } ?? [],
            pool: CapacityWorld.pool(maxNodes: 0))
        let gated = ObservedPod(
            state: .gpu("doomed", count: 8, group: group), uid: "doomed", version: 1, mechanism: .gate)
        world.apply(((isCopy ? [] : [gated]) + [Self.released(nil, group: group)]).map(Event.podChanged))
        if let verdict { world.apply(.podChanged(Self.released(verdict, group: group))) }
        world.apply(
            .podChanged(ObservedPod(state: .gpu("good", count: 4), uid: "good", version: 1, mechanism: .binding)))
        return world
    }

    private static func startsGood(_ world: CapacityWorld) -> Bool {
        world.actions.contains { if case .bind(let pod, _) = $0.kind { pod.uid == "good" } else { false } }
    }

    @Test(
        "after 30 s the pod loses its capacity and its nomination, and its reason quotes the scheduler",
        arguments: [ObservedPod.SchedulerVerdict.error(message: "denied"), .unschedulable(message: "denied")],
        [nil, "g"])
    func frees(verdict: ObservedPod.SchedulerVerdict, group: String?) {
        var world = Self.world(verdict, group: group)
        world.pass(29_000)
        #expect(!Self.startsGood(world))
        #expect(world.loop.nextDeadlineMillis ?? .max <= 30_000)
        world.pass(1000)
        #expect(Self.startsGood(world))
        #expect(world.actions.contains { $0.kind == .nominate($0.target, nil) && $0.target.uid == "doomed" })
        world.apply(
            .podChanged(
                ObservedPod(state: .gpu("good", count: 4, on: "n"), uid: "good", version: 2, mechanism: .binding)))
        let pending = world.loop.published?.plan.pending.first { $0.pod.name == "doomed" }
        #expect(pending?.reason == .placementRefused)
        #expect(pending?.evidence.detail?.hasSuffix(": denied") == true)
    }

    @Test("a pod that its scheduler has not tried yet keeps its capacity")
    func slowScheduler() {
        var world = Self.world(nil)
        world.pass(120_000)
        #expect(!Self.startsGood(world))
    }

    @Test("after a restart, a released member is not taken for a copy")
    func restart() {
        let rival = ObservedPod(state: .gpu("rival", count: 4, on: "n"), uid: "r", version: 1, mechanism: .scheduler)
        var world = CapacityWorld(
            nodes: [CapacityWorld.node("n")],
            pods: [rival, Self.released(.unschedulable(message: "full"), group: "g")],
            groups: [PodGroup(key: PodGroupKey(namespace: "ml", name: "g"), minMember: 1)],
            pool: CapacityWorld.pool(maxNodes: 0))
        world.apply(
            .podChanged(ObservedPod(state: .gpu("good", count: 4), uid: "good", version: 1, mechanism: .binding)))
        world.pass(30_000)
        #expect(!Self.startsGood(world))
    }

    @Test("a member waits for a rival to end, unless it was copied with its pin", arguments: [false, true])
    func copy(isCopy: Bool) {
        var world = Self.world(.unschedulable(message: "full"), group: "g", isCopy: isCopy, rivalGPUs: 4)
        world.pass(30_000)
        #expect(Self.startsGood(world) == isCopy)
    }

    @Test("a pod whose shared card is refused gets two successors, each on another node")
    func refusedCards() {
        let nodes = ["a", "b", "c"].map {
            NodeState.shared(
                $0, cards: 1, slots: 10, isolation: .declared, memoryMiBPerDevice: 16_000, chooser: .planner)
        }
        var world = CapacityWorld(nodes: nodes, pods: [], groups: [], pool: CapacityWorld.pool(maxNodes: 0))
        var story: [String] = []
        for name in ["p0", "p1", "p2"] {
            var pod = ObservedPod(
                state: .pod(name, requests: [.fraction(memoryMiB: 2000)]), uid: name, version: 1, mechanism: .gate,
                isRecreated: true)
            pod.state.controllerName = "job"
            world.apply(.podChanged(pod))
            for action in exchange(&world.actions, with: []) {
                if case .release(_, let place) = action.kind { pod.pinnedNode = place.node }
            }
            (pod.mechanism, pod.isPinnedByUs, pod.version) = (.scheduler, true, 2)
            pod.schedulerVerdict = .unschedulable(message: "node unregistered")
            world.apply(.podChanged(pod))
            for _ in 0..<5 { world.pass(world.loop.configuration.pinMillis) }
            let isEvicted = world.actions.contains { if case .evict = $0.kind { true } else { false } }
            story.append("\(pod.pinnedNode?.rawValue ?? "nowhere") \(isEvicted ? "evicted" : "stays")")
            world.apply(.podRemoved(pod.state.key, uid: name))
        }
        #expect(story.prefix(2) == ["a evicted", "b evicted"])
        #expect(["a stays", "c stays"].contains(story[2]))
    }
}
