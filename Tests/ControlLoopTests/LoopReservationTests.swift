import ControlLoop
import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

@Suite("Reservations in the running loop")
struct LoopReservationTests {
    private static let epoch: Int64 = 1_000_000
    private static let patience: Int64 = 16 * 3600

    private static func pod(
        _ name: String, _ count: Int, on node: String? = nil, waited: Int64 = 0, limit: Int64? = nil,
        by mechanism: ObservedPod.PlacementMechanism = .gate
    ) -> ObservedPod {
        var state = PodState.gpu(name, count: count, on: node, created: Self.epoch - waited)
        state.runTime = RunTime(startSeconds: node == nil ? nil : Self.epoch, limitSeconds: limit)
        return ObservedPod(state: state, uid: name, version: 1, mechanism: mechanism)
    }

    /// Two nodes with one running pod each. The analyses are held, because reservations must not wait for them.
    private static func world(
        _ waiting: ObservedPod, maxNodes: Int = 0, inBackground: Bool = true, holdsAnalyses: Bool = true
    ) -> CapacityWorld {
        var configuration = CapacityWorld.configuration()
        configuration.worksInBackground = inBackground
        return CapacityWorld(
            nodes: [.gpu("a", count: 8), .gpu("b", count: 8)],
            pods: [Self.pod("few", 2, on: "a", limit: 3600), Self.pod("all", 8, on: "b", limit: 3600), waiting],
            pool: CapacityWorld.pool(maxNodes: maxNodes), holdsAnalyses: holdsAnalyses, configuration: configuration)
    }

    /// The requested actions in words. Nominations succeed, and the watch shows them.
    private static func settle(_ world: inout CapacityWorld) -> [String] {
        var words: [String] = []
        while !world.actions.isEmpty {
            let action = world.actions.removeFirst()
            switch action.kind {
            case .nominate(let target, let node):
                words.append("nominate \(target.key.name) \(node?.rawValue ?? "nowhere")")
                guard var pod = world.loop.pod(target.key) else { continue }
                (pod.state.nominatedNode, pod.version) = (node, pod.version + 1)
                world.apply([.podChanged(pod), .finished(action.id, .succeeded)])
            case .release(let target, let place), .bind(let target, let place):
                words.append("place \(target.key.name) \(place.node)")
            case .evict, .read: words.append("\(action.kind)")
            }
        }
        return words
    }

    @Test("nominates a pod when it has waited too long, without any event", arguments: [true, false])
    func timer(inBackground: Bool) {
        var world = Self.world(Self.pod("large", 8, waited: Self.patience - 10), inBackground: inBackground)
        #expect(Self.settle(&world).isEmpty && world.loop.nextDeadlineMillis == 10_000)
        world.pass(10_000)
        #expect(Self.settle(&world) == ["nominate large a"])
        world.apply(.podChanged(Self.pod("small", 1)))
        #expect(Self.settle(&world).isEmpty)
        world.apply(.podRemoved(PodKey(namespace: "ml", name: "few"), uid: "few"))
        #expect(Self.settle(&world) == ["place large a"])
    }

    @Test("a restarted loop keeps the nodes of the nominations that it finds")
    func restart() {
        var large = Self.pod("large", 8, waited: Self.patience)
        large.state.nominatedNode = NodeName("b")
        var world = Self.world(large)
        #expect(Self.settle(&world).isEmpty)
        #expect(world.loop.placements?.plan.reservations.flatMap(\.nodes) == [NodeName("b")])
    }

    @Test("keeps the nomination while a pod borrows the node")
    func lends() {
        var world = Self.world(Self.pod("large", 8, waited: Self.patience))
        _ = Self.settle(&world)
        world.apply([
            .podChanged(Self.pod("ordinary", 1, by: .scheduler)), .podChanged(Self.pod("short", 1, limit: 60)),
        ])
        #expect(Self.settle(&world) == ["place short a"])
        #expect(world.loop.pod(PodKey(namespace: "ml", name: "large"))?.state.nominatedNode == NodeName("a"))
    }

    @Test("binds a released borrower once, although the pod changes during the call")
    func bindsOnce() {
        var world = Self.world(Self.pod("large", 8, waited: Self.patience))
        var short = Self.pod("short", 1, limit: 60)
        world.apply(.podChanged(short))
        _ = Self.settle(&world)
        (short.mechanism, short.pinnedNode, short.isPinnedByUs) = (.scheduler, NodeName("a"), true)
        for version in UInt64(5)...7 {
            (short.version, short.state.labels["step"]) = (version, "\(version)")
            world.apply(.podChanged(short))
        }
        #expect(Self.settle(&world) == ["place short a"])
    }

    @Test("a pod whose binding is under way keeps its node against the next nominee, and is not evicted as stuck")
    func slowBinding() {
        var short = Self.pod("short", 8, limit: 60)
        var world = Self.world(short, holdsAnalyses: false)
        world.apply(.podRemoved(PodKey(namespace: "ml", name: "few"), uid: "few"))
        #expect(Self.settle(&world) == ["place short a"])
        world.apply(.podChanged(Self.pod("large", 8, waited: Self.patience)))
        #expect(Self.settle(&world) == ["nominate large a"])
        (short.mechanism, short.pinnedNode, short.isPinnedByUs, short.version) = (.scheduler, NodeName("a"), true, 50)
        world.apply(.podChanged(short))
        for _ in 0..<20 { world.pass(60_000) }
        #expect(Self.settle(&world) == ["place short a"])
    }

    @Test("an older pod that kube-scheduler places does not keep a gated pod from reserving")
    func foreignPod() {
        var world = Self.world(Self.pod("ordinary", 8, waited: 2 * Self.patience, by: .scheduler))
        world.apply(.podChanged(Self.pod("large", 8, waited: Self.patience)))
        #expect(Self.settle(&world) == ["nominate large a"])
        world.apply(.podRemoved(PodKey(namespace: "ml", name: "few"), uid: "few"))
        #expect(Self.settle(&world) == ["place large a"])
    }

    @Test("a pod that kube-scheduler places reserves nothing, and its entry says so", arguments: [true, false])
    func foreignPodAlone(inBackground: Bool) throws {
        let pod = Self.pod("ordinary", 8, waited: Self.patience, by: .scheduler)
        let world = Self.world(pod, inBackground: inBackground, holdsAnalyses: false)
        let plan = try #require(world.loop.published?.plan)
        #expect(plan.reservations.isEmpty && plan.queue.map(\.cannotReserve) == [true])
    }

    @Test("ends the reservation when a node is bought for the pod")
    func bought() {
        var world = Self.world(Self.pod("large", 8, waited: Self.patience), maxNodes: 1)
        #expect(Self.settle(&world) == ["nominate large a"])
        world.holdsAnalyses = false
        world.apply(.tick)
        #expect(Self.settle(&world) == ["nominate large nowhere"])
    }
}
