import ControlLoop
import LoopTranscripts
import SchedulingModel
import TestSupport
import Testing

@Suite("Moving pods off under-used nodes")
struct ConsolidationTests {
    static func pod(
        _ name: String, _ count: Int = 2, on node: String?, group: String? = nil, uid: String? = nil,
        version: UInt64 = 1,
        change: (inout PodState) -> Void = { _ in }
    ) -> ObservedPod {
        var state = PodState.gpu(name, count: count, on: node, group: group)
        state.labels = ["app": name]
        change(&state)
        return ObservedPod(
            state: state, uid: uid ?? name, version: version, mechanism: node == nil ? .gate : .scheduler)
    }

    static let emptying = Taint(key: Taint.scaleDown.key, value: "emptying", effect: .noSchedule)

    static func evicted(_ world: CapacityWorld) -> [String] {
        world.actions.compactMap { action -> String? in
            switch action.kind {
            case .evict(let target, .consolidated(let node)), .evict(let target, .replaced(let node)):
                "\(target.key.name) off \(node)"
            default: nil
            }
        }.sorted()
    }

    /// Passes enough time for the delay before a move, the taint, and the delay after it.
    static func settle(_ world: inout CapacityWorld) {
        if !world.briefs.contains(where: { $0.hasPrefix("taint") }) { world.pass(600_000) }
        guard let action = world.asked.first(where: { $0.kind.brief.hasPrefix("taint") }) else { return }
        guard case .taint(let name, _, _) = action.kind else { return }
        world.answer(action, .succeeded)
        world.apply(.nodeChanged(CapacityWorld.node(name.rawValue, taints: [Self.emptying])))
        world.pass(5000)
        // Runs the planning cycle that the change has requested.
        world.pass(0)
        world.write()
    }

    @Test("the node takes no new pods, its pod is moved, and its machine is deleted when the pod runs elsewhere")
    func story() {
        var world = CapacityWorld.bought(2, pods: [Self.pod("a", on: "m1"), Self.pod("b", 4, on: "m2")])
        world.pass(599_999)
        #expect(world.briefs.isEmpty)
        world.pass(1)
        #expect(world.briefs == ["taint m1 berth.dev/giving-back"])
        #expect(Self.evicted(world).isEmpty)
        Self.settle(&world)
        #expect(Self.evicted(world) == ["a off m1"])
        let key = PodKey(namespace: "ml", name: "a")
        world.apply(.podRemoved(key, uid: "a"))
        world.pass(5000)
        #expect(world.briefs.isEmpty)
        // The replacement pod is released to the other node, and only then the machine is deleted.
        var successor = Self.pod("a", on: nil, uid: "a2", version: 9)
        world.apply(.podChanged(successor))
        world.pass(0)
        #expect(
            world.actions.contains {
                if case .release(_, let place) = $0.kind { place.node == NodeName("m2") } else { false }
            })
        successor = Self.pod("a", on: "m2", uid: "a2", version: 10)
        world.apply(.podChanged(successor))
        world.pass(1000)
        #expect(world.briefs == ["record t-m1 1 in a launched [m1 leaving]"])
        world.write()
        #expect(world.briefs == ["delete m1"])
    }

    @Test("pods move from a bought node to an empty cloud node that Berth did not buy")
    func foreignTarget() {
        var world = CapacityWorld.bought(1, pods: [Self.pod("a", on: "m1")])
        world.apply(.nodeChanged(CapacityWorld.node("reserved")))
        Self.settle(&world)
        #expect(Self.evicted(world) == ["a off m1"])
    }

    @Test("a launch that waits in its cloud's queue does not prevent consolidation")
    func queuedLaunch() {
        var pool = CapacityWorld.pool()
        pool.launchWaitSeconds = 7 * 86_400
        var world = CapacityWorld.bought(
            2, pods: [Self.pod("a", on: "m1"), Self.pod("b", 4, on: "m2"), Self.pod("c", 8, on: nil)], pool: pool)
        world.write()
        world.launch(.underWay)
        for _ in 0..<30 {
            world.pass(60_000)
            world.launch(.underWay)
        }
        #expect(world.briefs.contains("taint m1 berth.dev/giving-back"))
    }

    @Test("of nodes with equal costs the one with the fewest pods is emptied")
    func fewestPods() {
        let pods = [Self.pod("a", 1, on: "m1"), Self.pod("b", 1, on: "m1"), Self.pod("c", on: "m2")]
        var world = CapacityWorld.bought(2, pods: pods)
        Self.settle(&world)
        #expect(Self.evicted(world) == ["c off m2"])
    }

    @Test("a replacement pod in another zone is recognized, although the API server adds the node's labels to it")
    func otherZone() {
        var world = CapacityWorld.bought(
            2,
            pods: [
                Self.pod("a", on: "m1") { $0.labels["topology.kubernetes.io/zone"] = "a" }, Self.pod("b", 4, on: "m2"),
            ])
        Self.settle(&world)
        #expect(Self.evicted(world) == ["a off m1"])
        world.apply(.podRemoved(PodKey(namespace: "ml", name: "a"), uid: "a"))
        world.apply(
            .podChanged(
                Self.pod("a", on: "m2", uid: "a2", version: 10) { $0.labels["topology.kubernetes.io/zone"] = "b" }))
        world.pass(1000)
        #expect(world.briefs == ["record t-m1 1 in a launched [m1 leaving]"])
    }

    @Test(
        "a node is kept if its pods fit nowhere else, forbid disruption, have no controller, or have a budget",
        arguments: ["room", "mark", "owner", "system", "node", "pool", "window", "budget", "minimum"])
    func stays(why: String) {
        var pool = CapacityWorld.pool(minNodes: why == "minimum" ? 2 : 0)
        pool.movesPods = why != "pool"
        if why == "window" { pool.disruptionBudgets = [.init(limit: .count(0))] }
        var moved = Self.pod("a", on: "m1") { state in
            state.refusesDisruption = why == "mark"
            state.isProtected = why == "system"
        }
        moved.isRecreated = why != "owner"
        // The pod on the other node cannot move either, because it is too large for the remaining capacity.
        var world = CapacityWorld.bought(
            2, pods: [moved, Self.pod("b", why == "room" ? 7 : 6, on: "m2") { $0.refusesDisruption = true }], pool: pool
        )
        if why == "node" {
            var node = CapacityWorld.node("m1")
            node.refusesDisruption = true
            world.apply(.nodeChanged(node))
        }
        if why == "budget" {
            let selector = LabelSelector([LabelRequirement(key: "app", .isIn(["a"]))])
            world.apply(.budgetsChanged([.init(namespace: "ml", name: "x", selector: selector, disruptionsAllowed: 0)]))
        }
        Self.settle(&world)
        world.pass(600_000)
        #expect(world.briefs.isEmpty)
        #expect(Self.evicted(world).isEmpty)
    }

    @Test("a gang is moved as a whole, with its members on other nodes")
    func gang() {
        let group = PodGroup(key: PodGroupKey(namespace: "ml", name: "pair"), minMember: 2)
        var world = CapacityWorld.bought(
            3,
            pods: [
                Self.pod("a", on: "m1", group: "pair"), Self.pod("b", on: "m2", group: "pair"),
                Self.pod("c", 4, on: "m3"), Self.pod("d", 4, on: "m2"),
            ], groups: [group])
        Self.settle(&world)
        #expect(Self.evicted(world) == ["a off m1", "b off m1"])
    }

    @Test("of two under-used nodes only one is emptied at a time")
    func oneAtATime() {
        var world = CapacityWorld.bought(
            3, pods: [Self.pod("a", on: "m1"), Self.pod("b", on: "m2"), Self.pod("c", 4, on: "m3")])
        Self.settle(&world)
        world.pass(60_000)
        #expect(Self.evicted(world) == ["a off m1"])
        #expect(world.briefs.isEmpty)
    }

    @Test(
        "a new pod that fits nowhere else reopens the node, and nothing is bought")
    func wanted() {
        var world = CapacityWorld.bought(2, pods: [Self.pod("a", on: "m1"), Self.pod("b", 4, on: "m2")])
        world.pass(600_000)
        world.answer(world.asked[0], .succeeded)
        world.apply(.nodeChanged(CapacityWorld.node("m1", taints: [Self.emptying])))
        world.apply(.podChanged(Self.pod("big", 6, on: nil)))
        world.pass(2000)
        #expect(world.briefs == ["untaint m1 berth.dev/giving-back"])
        #expect(Self.evicted(world).isEmpty)
    }

    @Test("if the free capacity is used before the pods have moved, none is evicted")
    func overtaken() {
        var world = CapacityWorld.bought(2, pods: [Self.pod("a", on: "m1"), Self.pod("b", 4, on: "m2")])
        world.pass(600_000)
        world.apply(.podChanged(Self.pod("late", 4, on: "m2")))
        world.answer(world.asked[0], .succeeded)
        world.apply(.nodeChanged(CapacityWorld.node("m1", taints: [Self.emptying])))
        world.pass(5000)
        #expect(Self.evicted(world).isEmpty)
        world.pass(1000)
        #expect(world.briefs == ["untaint m1 berth.dev/giving-back"])
    }

    @Test("a moved pod that fits nowhere else gets its node back")
    func back() {
        var world = CapacityWorld.bought(2, pods: [Self.pod("a", on: "m1"), Self.pod("b", 4, on: "m2")])
        Self.settle(&world)
        #expect(Self.evicted(world) == ["a off m1"])
        world.apply(.podRemoved(PodKey(namespace: "ml", name: "a"), uid: "a"))
        world.apply(.podChanged(Self.pod("late", 4, on: "m2")))
        world.apply(.podChanged(Self.pod("a", on: nil, uid: "a2", version: 9)))
        world.pass(2000)
        #expect(world.briefs == ["untaint m1 berth.dev/giving-back"])
    }

    @Test(
        "if a moved pod takes a warm node, the emptied node replaces that, and the pod is not moved again"
    )
    func savedNothing() {
        var pool = CapacityWorld.pool()
        pool.warmNodes = 1
        var world = CapacityWorld.bought(3, pods: [Self.pod("a", on: "m1"), Self.pod("b", 4, on: "m2")], pool: pool)
        world.pass(599_999)
        world.pass(1)
        Self.settle(&world)
        #expect(Self.evicted(world) == ["a off m1"])
        world.actions = []
        // Another pod takes the capacity that the moved pod was to use.
        world.apply(.podChanged(Self.pod("c", 4, on: "m2")))
        world.apply(.podRemoved(PodKey(namespace: "ml", name: "a"), uid: "a"))
        world.apply(.podChanged(Self.pod("a", on: "m3", uid: "a2", version: 9)))
        world.pass(0)
        #expect(!world.briefs.contains { $0.contains("leaving") })
        #expect(world.briefs.contains("untaint m1 berth.dev/giving-back"))
        world.apply(.nodeChanged(CapacityWorld.node("m1")))
        for _ in 0..<6 { world.pass(3_600_000) }
        #expect(!world.briefs.contains { $0.hasPrefix("taint") })
        #expect(Self.evicted(world).isEmpty)
    }

    @Test("a moved workload stays for as long as its savings were calculated for")
    func rests() {
        var world = CapacityWorld.bought(
            3,
            pods: [
                Self.pod("a", on: "m1"), Self.pod("b", 4, on: "m2"),
                Self.pod("c", 4, on: "m3") { $0.refusesDisruption = true },
            ])
        Self.settle(&world)
        #expect(Self.evicted(world) == ["a off m1"])
        world.apply(.podRemoved(PodKey(namespace: "ml", name: "a"), uid: "a"))
        world.apply(.podChanged(Self.pod("a", on: "m2", uid: "a2", version: 9)))
        world.pass(2000)
        world.apply(.podRemoved(PodKey(namespace: "ml", name: "b"), uid: "b"))
        world.apply(.nodeRemoved(NodeName("m1")))
        world.actions = []
        for _ in 0..<12 { world.pass(600_000) }
        #expect(Self.evicted(world).isEmpty)
        #expect(!world.briefs.contains { $0.hasPrefix("taint m2") })
        world.pass(2 * 3_600_000)
        // After any change of the cluster the node is examined again.
        world.apply(.nodeChanged(.gpu("n1", count: 1)))
        world.pass(600_000)
        #expect(world.briefs.contains { $0.hasPrefix("taint m2") })
    }

    @Test("a preemption does not spend the disruption budget that a move is using", arguments: [1, 2])
    func budgetOfMove(allowed: Int) {
        var world = CapacityWorld.bought(2, pods: [Self.pod("a", on: "m1"), Self.pod("b", 4, on: "m2")])
        world.apply(
            .budgetsChanged([.init(namespace: "ml", name: "x", selector: .init([]), disruptionsAllowed: allowed)]))
        Self.settle(&world)
        #expect(Self.evicted(world) == ["a off m1"])
        let replica = Replica(service: ServiceKey(namespace: "ml", name: "s"), isReady: false)
        world.apply(.podChanged(Self.pod("urgent", 8, on: nil) { ($0.priority, $0.replica) = (9, replica) }))
        world.pass(1000)
        let preempts = world.actions.contains { if case .evict(_, .preempted) = $0.kind { true } else { false } }
        #expect(preempts == (allowed == 2))
    }

    @Test("a refused eviction ends the move")
    func refused() throws {
        var world = CapacityWorld.bought(2, pods: [Self.pod("a", on: "m1"), Self.pod("b", 4, on: "m2")])
        Self.settle(&world)
        let eviction = try #require(world.actions.last { if case .evict = $0.kind { true } else { false } })
        world.apply(.finished(eviction.id, .rejected("budget")))
        world.pass(0)
        #expect(world.briefs == ["untaint m1 berth.dev/giving-back"])
        world.answer(world.asked[0], .succeeded)
        world.apply(.nodeChanged(CapacityWorld.node("m1")))
        world.pass(300_000)
        #expect(world.briefs.isEmpty)
    }

    @Test("after a restart, a node that was being emptied is opened if it still has running work")
    func restart() {
        var world = CapacityWorld.bought(
            2, pods: [Self.pod("a", on: "m1"), Self.pod("b", 4, on: "m2")], taints: [Self.emptying])
        world.pass(5000)
        #expect(Self.evicted(world).isEmpty)
        #expect(world.briefs == ["untaint m1 berth.dev/giving-back"])
    }

    @Test(
        "a pod that Berth released to its node can be moved, one that was placed there by others cannot",
        arguments: [true, false])
    func pinned(byUs: Bool) {
        var pod = Self.pod("a", on: "m1") { state in
            let field = LabelRequirement(key: "metadata.name", .isIn(["m1"]))
            state.constraints.requiredNodeAffinity = NodeSelector([NodeSelectorTerm(fields: [field])])
        }
        pod.pinnedNode = NodeName("m1")
        pod.isPinnedByUs = byUs
        var world = CapacityWorld.bought(2, pods: [pod, Self.pod("b", 4, on: "m2") { $0.refusesDisruption = true }])
        Self.settle(&world)
        #expect(Self.evicted(world) == (byUs ? ["a off m1"] : []))
    }
}
