import ControlLoop
import SchedulingModel
import TestSupport
import Testing

@Suite("Spare nodes")
struct SpareTests {
    private static let rack = TopologyConstraint(axis: .label("rack"), isRequired: true)

    private static func node(_ name: String) -> NodeState {
        var node = CapacityWorld.node(name)
        node.labels["rack"] = String(name.prefix(1))
        return node
    }

    private static func pod(_ name: String, on node: String? = nil, priority: Int32 = 10) -> ObservedPod {
        var state = PodState.gpu(name, count: 8, on: node, group: name.hasPrefix("g-") ? "g" : nil)
        state.priority = priority
        state.constraints.tolerations = [Toleration(key: nil)]
        return ObservedPod(state: state, uid: name, version: 1, mechanism: .binding)
    }

    private static func gang(spares: Int = 1, topology: [TopologyConstraint] = [rack]) -> PodGroup {
        var gang = PodGroup(key: PodGroupKey(namespace: "ml", name: "g"), minMember: 2, topology: topology)
        gang.spareNodes = spares
        return gang
    }

    private static let members = [pod("g-0", on: "b1"), pod("g-1", on: "b2")]

    private static func world(
        _ nodes: [String] = ["b1", "b2", "b3"], pods: [ObservedPod] = members, spares: Int = 1, preempts: Bool = true
    ) -> CapacityWorld {
        CapacityWorld(
            nodes: nodes.map(self.node), pods: pods, groups: [self.gang(spares: spares)],
            pool: CapacityWorld.pool(maxNodes: 0), preempts: preempts)
    }

    private static func spares(_ world: CapacityWorld) -> [String] {
        world.loop.published?.plan.reservations.filter { $0.cause == .spare }.flatMap(\.nodes).map(\.rawValue) ?? []
    }

    private static func actions(_ world: CapacityWorld) -> [String] {
        world.actions.compactMap { action in
            if case .bind(let target, let place) = action.kind { return "\(target.key.name) to \(place.node)" }
            if case .evict(let target, _) = action.kind { return "evict \(target.key.name)" }
            return nil
        }
    }

    @Test(
        "only work that the gang can preempt, or of higher priority, uses a spare",
        arguments: [(Int32(9), true, ["p to b3"]), (10, true, []), (9, false, []), (11, true, ["p to b3"])])
    func borrowing(priority: Int32, preempts: Bool, actions: [String]) {
        let world = Self.world(pods: Self.members + [Self.pod("p", priority: priority)], preempts: preempts)
        #expect(Self.actions(world) == actions)
    }

    @Test("a successor takes the spare from its borrower, although other work has waited longer")
    func successor() {
        var world = Self.world(pods: Self.members + [Self.pod("borrower", on: "b3", priority: 0), Self.pod("a")])
        world.apply([
            .nodeRemoved(NodeName("b1")), .podRemoved(Self.members[0].state.key, uid: "g-0"),
            .podChanged(Self.pod("g-2")),
        ])
        world.apply(.podRemoved(Self.pod("borrower").state.key, uid: "borrower"))
        #expect(Self.actions(world) == ["evict borrower", "g-2 to b3"])
    }

    @Test("spares are in the gang's domain, free ones first, and no more than the gang has nodes")
    func choice() {
        let nodes = ["a1", "b1", "b2", "b3", "b4", "b5"]
        #expect(
            Self.spares(Self.world(nodes, pods: Self.members + [Self.pod("p", on: "b3")], spares: 9)) == ["b4", "b5"])
    }

    @Test("a busy node becomes the spare when its pod ends, and is open again when the gang ends")
    func draining() {
        var world = Self.world(pods: Self.members + [Self.pod("old", on: "b3"), Self.pod("new")])
        world.apply(.podRemoved(Self.pod("old").state.key, uid: "old"))
        #expect(Self.spares(world) == ["b3"] && Self.actions(world).isEmpty)
        world.apply(Self.members.map { .podRemoved($0.state.key, uid: $0.uid) })
        #expect(Self.spares(world).isEmpty)
    }

    @Test("a gang that shares a claim on one node reserves equal devices on its spare")
    func sharedClaim() {
        let members = ["g-0", "g-1"].map { name in
            var state = PodState.claiming(name, 1, on: "b1", holding: [0])
            state.group = Self.gang().key
            state.constraints.deviceClaims[0].sharedName = "ml/shared"
            return ObservedPod(state: state, uid: name, version: 1, mechanism: .binding)
        }
        let world = CapacityWorld(
            nodes: ["b1", "b2"].map { .claimable($0, .gpus(1)) }, pods: members, groups: [Self.gang(topology: [])],
            pool: CapacityWorld.pool(maxNodes: 0))
        #expect(Self.spares(world) == ["b2"])
    }

    @Test("a node that is nominated to a waiting pod does not become a spare")
    func promised() {
        var nominee = Self.pod("p")
        nominee.state.nominatedNode = NodeName("b3")
        #expect(Self.actions(Self.world(pods: Self.members + [nominee])) == ["p to b3"])
    }

    @Test("a gang starts in a domain that also has room for its spare")
    func domain() {
        let world = Self.world(["a1", "a2", "b1", "b2", "b3"], pods: [Self.pod("g-0"), Self.pod("g-1")])
        #expect(Self.actions(world) == ["g-0 to b1", "g-1 to b2"])
    }

    @Test("an idle bought spare is not scaled down", arguments: [0, 1])
    func scaleDown(spares: Int) {
        var world = CapacityWorld.bought(
            3, pods: [Self.pod("g-0", on: "m1"), Self.pod("g-1", on: "m2")],
            groups: [Self.gang(spares: spares, topology: [])])
        world.pass(120_000)
        #expect(world.briefs.contains { $0.hasPrefix("taint m3") } == (spares == 0))
    }

    private static func bought(_ topology: [TopologyConstraint] = [], maxNodes: Int = 10) -> CapacityWorld {
        CapacityWorld.bought(
            2, pods: [Self.pod("g-0", on: "m1"), Self.pod("g-1", on: "m2")], groups: [Self.gang(topology: topology)],
            pool: CapacityWorld.pool(maxNodes: maxNodes))
    }

    @Test("a missing spare is bought once, and a successor starts on it")
    func buying() {
        var world = Self.bought([TopologyConstraint(axis: .label("topology.kubernetes.io/zone"), isRequired: true)])
        #expect(world.briefs == ["record t-1 1 in a launching []"])
        #expect(world.loop.published?.purchases?.purchases.map(\.isForSpares) == [true])
        world.write()
        world.launch(.launched([MachineID("m3")]))
        world.write()
        world.join("m3")
        world.write()
        #expect(Self.spares(world) == ["m3"] && world.written.count == 1)
        world.apply([.podChanged(Self.pod("other")), .podChanged(Self.pod("g-2"))])
        #expect(Self.actions(world) == ["g-2 to m3"])
    }

    @Test("if a bought node turns out to be no spare, no other is bought")
    func unfit() {
        var world = Self.bought()
        world.write()
        world.launch(.launched([MachineID("m3")]))
        world.write()
        var node = CapacityWorld.node("m3")
        node.healthFacts.reports = [HealthReport(.warning, signal: "Upgrade", text: "Upgrade=True")]
        world.apply(.nodeChanged(node))
        world.write()
        world.pass(10_000)
        world.write()
        #expect(Self.spares(world).isEmpty && world.written.count == 1)
    }

    @Test("no spare is bought while the pool's limit keeps a gang waiting")
    func waitingGang() {
        let waiting = (0..<2).map {
            ObservedPod(state: .gpu("w-\($0)", count: 8, group: "w"), uid: "w-\($0)", version: 1, mechanism: .binding)
        }
        let world = CapacityWorld.bought(
            2, pods: [Self.pod("g-0", on: "m1"), Self.pod("g-1", on: "m2")] + waiting,
            groups: [Self.gang(topology: []), PodGroup(key: PodGroupKey(namespace: "ml", name: "w"), minMember: 2)],
            pool: CapacityWorld.pool(maxNodes: 3))
        #expect(world.briefs.isEmpty)
    }

    @Test("no spare is bought beyond the pool's limit, or if it might be outside the gang's domain")
    func notBuying() {
        #expect(Self.bought(maxNodes: 2).briefs.isEmpty)
        var world = Self.bought(maxNodes: 2)
        let racked = ["m1", "m2"].map { Event.nodeChanged(Self.node($0)) }
        world.apply(racked + [.groupChanged(Self.gang()), .poolsChanged([CapacityWorld.pool()])])
        #expect(world.briefs.isEmpty)
    }

    @Test("a loop that works in the background takes its spares from the analysis")
    func background() throws {
        var world = CapacityWorld(
            nodes: ["b1", "b2", "b3"].map(Self.node), pods: [], groups: [Self.gang()], holdsAnalyses: true)
        world.apply(Self.members.map(Event.podChanged))
        let request = world.loop.takeAnalysisRequest(atMillis: 0)
        world.loop.receive(try #require(request).run())
        world.apply(.podChanged(Self.pod("p")))
        #expect(Self.actions(world).isEmpty)
    }
}
