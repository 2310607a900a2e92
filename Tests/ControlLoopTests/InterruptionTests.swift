import ControlLoop
import SchedulingModel
import TestSupport
import Testing

@Suite("Gangs that lose members with a node")
struct InterruptionTests {
    private static let group = PodGroupKey(namespace: "ml", name: "pair")
    private static let noticed = Event.noticed(InterruptionNotice(machine: MachineID("m1"), atMillis: 1_000_120_000))

    private static func node(_ name: String, zone: String = "a", taints: [Taint] = []) -> NodeState {
        var node = NodeState.gpu(
            name, count: 8, path: [zone], labels: ["topology.kubernetes.io/zone": zone], taints: taints)
        node.providerID = "sim:///\(zone)/\(name)"
        return node
    }

    private static func member(
        _ name: String, on node: String?, uid: String? = nil, version: UInt64 = 1, restartsWithGang: Bool = false,
        isRecreated: Bool = true
    ) -> ObservedPod {
        var pod = ObservedPod(
            state: .gpu(name, count: 8, on: node, group: "pair"), uid: uid ?? name, version: version,
            mechanism: node == nil ? .gate : .scheduler, isRecreated: isRecreated)
        pod.restartsWithGang = restartsWithGang
        pod.isPinnedByUs = node != nil
        return pod
    }

    private static func claim(_ machine: String) -> LaunchClaim {
        LaunchClaim(
            token: "t-\(machine)", pool: "gpus", offering: CapacityWorld.spot, count: 1, sinceMillis: 999_990_000,
            phase: .launched, machines: [.init(id: MachineID(machine), phase: .joined)], version: 5)
    }

    /// A gang with member `a` on `m1` and member `b` on `m2`; each fills its node.
    private static func world(
        _ pods: [ObservedPod]? = nil, minMember: Int = 2, pool: NodePool = CapacityWorld.pool(),
        topology: [TopologyConstraint] = []
    ) -> CapacityWorld {
        let pods = pods ?? [Self.member("a", on: "m1"), Self.member("b", on: "m2")]
        var group = PodGroup(key: Self.group, minMember: minMember)
        group.topology = topology
        let cluster = ObservedCluster(
            nodes: [Self.node("m1"), Self.node("m2")], pods: pods, groups: [group],
            topology: Topology(levels: [TopologyLevel(name: "zone", labelKey: "topology.kubernetes.io/zone")]),
            pools: [pool], claims: [Self.claim("m1"), Self.claim("m2")])
        var world = CapacityWorld(
            nodes: cluster.nodes, pods: pods, groups: cluster.groups, pool: pool, claims: cluster.claims,
            machines: ["m1", "m2"].map { .init(id: MachineID($0), offering: CapacityWorld.spot, token: "t-\($0)") })
        world.apply(.observed(cluster))
        return world
    }

    private static func answers(_ world: inout CapacityWorld) -> [InterruptionAnswer] {
        world.take(\.noticeRecords).compactMap { if case .answered(let answer) = $0.kind { answer } else { nil } }
    }

    /// Deletes the interrupted node with its pod, which is then recreated.
    private static func take(_ world: inout CapacityWorld) {
        world.apply(.podRemoved(PodKey(namespace: "ml", name: "a"), uid: "a"))
        world.apply(.podChanged(Self.member("a", on: nil, uid: "a again", version: 9)))
        world.apply(.nodeRemoved(NodeName("m1")))
    }

    @Test("an elastic gang above its minimum continues, and only the pods on the node are evicted")
    func elastic() {
        var world = Self.world(minMember: 1)
        world.apply(Self.noticed)
        #expect(Self.answers(&world) == [.shrink])
        world.pass(90_000)
        #expect(world.actions.evicted == ["a"])
    }

    @Test("the remaining members stay while the replacement is on its way, but not longer")
    func patience() {
        var world = Self.world()
        world.apply(Self.noticed)
        #expect(Self.answers(&world) == [.replace])
        world.write()
        world.launch(.launched([MachineID("m3")]))
        world.write()
        world.pass(90_000)
        #expect(world.actions.evicted == ["a"])
        Self.take(&world)
        // Machines take longer to start than a gang below its minimum may hold capacity in other cases.
        world.pass(100_000)
        world.pass(100_000)
        #expect(world.actions.evicted == ["a"])
        world.join("m3")
        #expect(world.actions.released == ["a"])
        #expect(world.actions.evicted == ["a"])
    }

    @Test("the remaining members of a gang without an available replacement are evicted")
    func noReplacement() {
        var pool = CapacityWorld.pool()
        pool.maxNodes = 2
        var world = Self.world(pool: pool)
        world.apply(.nodeChanged(Self.node("m1", taints: [.notReady])))
        world.apply(.podRemoved(PodKey(namespace: "ml", name: "a"), uid: "a"))
        world.apply(.podChanged(Self.member("a", on: nil, uid: "a again", version: 9)))
        world.pass(60_000)
        #expect(world.actions.evicted == ["b"])
    }

    @Test("pods that have lost one node are told about the next one too")
    func secondNotice() {
        func told(_ world: CapacityWorld) -> [String] {
            world.asked.compactMap { action in
                if case .mark(let target, let mark) = action.kind { "\(target.key.name): \(mark.node)" } else { nil }
            }
        }
        var world = Self.world(minMember: 1)
        world.apply(Self.noticed)
        #expect(told(world) == ["a: m1", "b: m1"])
        for action in world.asked { if case .mark = action.kind { world.answer(action, .succeeded) } }
        world.pass(90_000)
        Self.take(&world)
        world.apply(.noticed(InterruptionNotice(machine: MachineID("m2"), atMillis: 1_000_400_000)))
        #expect(told(world) == ["b: m2"])
    }

    @Test("a gang that cannot continue with a replaced member ends as a whole, in time")
    func moved() {
        var world = Self.world([
            Self.member("a", on: "m1", restartsWithGang: true), Self.member("b", on: "m2", restartsWithGang: true),
        ])
        world.apply(Self.noticed)
        #expect(Self.answers(&world) == [.move])
        // The gang's remaining nodes count as capacity for it.
        #expect(world.briefs.contains("record t-1 1 in a launching []"))
        world.pass(90_000)
        #expect(world.actions.evicted == ["a", "b"])
        world.pass(1000)
        #expect(world.actions.evicted == ["a", "b"])
    }

    @Test("a gang that moves includes the member that was just placed, and no extra node is bought")
    func movedWithNewMember() {
        var group = PodGroup(key: Self.group, minMember: 2)
        group.topology = [TopologyConstraint(axis: .level(0), isRequired: true)]
        let pods = [Self.member("a", on: "m1", restartsWithGang: true), Self.member("b", on: nil)]
        let cluster = ObservedCluster(
            nodes: [Self.node("m1"), Self.node("m2"), Self.node("n1", zone: "b"), Self.node("n2", zone: "b")],
            pods: pods, groups: [group],
            topology: Topology(levels: [TopologyLevel(name: "zone", labelKey: "topology.kubernetes.io/zone")]),
            pools: [CapacityWorld.pool()], claims: [Self.claim("m1"), Self.claim("m2")])
        var world = CapacityWorld(
            nodes: [], pods: [], pool: CapacityWorld.pool(), claims: cluster.claims,
            machines: ["m1", "m2"].map { .init(id: MachineID($0), offering: CapacityWorld.spot, token: "t-\($0)") })
        world.apply([.observed(cluster), Self.noticed])
        #expect(Self.answers(&world) == [.move])
        #expect(!world.briefs.contains { $0.hasPrefix("record") }, "zone b has room for both")
    }

    @Test("a gang that has to share a zone moves to another one if its own has no capacity left")
    func soldOut() {
        var pool = CapacityWorld.pool()
        for index in pool.offerings.indices {
            pool.offerings[index].template.topologyPath = [pool.offerings[index].key.zone]
        }
        var world = Self.world(pool: pool, topology: [TopologyConstraint(axis: .level(0), isRequired: true)])
        world.apply(Self.noticed)
        #expect(Self.answers(&world) == [.replace])
        world.write()
        world.launch(.refused(.noCapacity))
        #expect(Self.answers(&world) == [.move])
        #expect(world.briefs.contains("record t-2 2 in b launching []"))
        world.pass(90_000)
        #expect(world.actions.evicted == ["a", "b"])
    }

    @Test("the replacement is bought in the zone of the other members, even if another one is cheaper")
    func nearby() {
        var pool = CapacityWorld.pool()
        for index in pool.offerings.indices where pool.offerings[index].key == CapacityWorld.onDemand {
            pool.offerings[index].pricePerHourMicroUSD = 1000
        }
        pool.movesPods = false
        var world = Self.world(pool: pool)
        world.apply(Self.noticed)
        #expect(world.briefs.contains("record t-1 1 in a launching []"))
    }

    @Test("the pin of a released member does not keep its replacement from a new node")
    func pinned() {
        var lost = Self.member("a", on: "m1")
        lost.state.constraints.requiredNodeAffinity = NodeSelector([
            NodeSelectorTerm(fields: [LabelRequirement(key: "metadata.name", .isIn(["m1"]))])
        ])
        var world = Self.world([lost, Self.member("b", on: "m2")])
        world.apply(Self.noticed)
        #expect(world.briefs.contains("record t-1 1 in a launching []"))
    }

    @Test("nothing is bought for a pod without a controller that recreates it")
    func bare() {
        var world = Self.world([
            Self.member("a", on: "m1", isRecreated: false), Self.member("b", on: "m2", isRecreated: false),
        ])
        world.apply(Self.noticed)
        world.pass(10_000)
        #expect(!world.briefs.contains { $0.hasPrefix("record") })
    }

    @Test("a node that still exists long after its time is used again")
    func lifted() {
        var world = Self.world()
        world.apply(Self.noticed)
        let taint = Taint.interruption(atSeconds: 1_000_120)
        world.apply(.nodeChanged(Self.node("m1", taints: [taint])))
        for action in world.asked { if case .taint = action.kind { world.answer(action, .succeeded) } }
        world.pass(419_999)
        #expect(!world.briefs.contains { $0.hasPrefix("untaint") })
        world.pass(1)
        #expect(world.briefs.contains("untaint m1 berth.dev/interruption"))
        world.apply(.nodeChanged(Self.node("m1")))
        #expect(world.take(\.noticeRecords).last?.kind == .lifted)
    }

    @Test(
        "a pod that appears on a node after the notice is told too, before it is evicted",
        arguments: ["node.kubernetes.io/out-of-service", "aws-node-termination-handler/rebalance-recommendation"])
    func toldLate(taint: String) {
        var world = Self.world([])
        let node = Self.node("m1", taints: [Taint(key: taint, effect: .noSchedule)])
        let pods = [Self.member("a", on: "m1"), Self.member("b", on: "m2")]
        // All changes in one batch, as in a busy cluster.
        world.apply([.nodeChanged(node)] + pods.map(Event.podChanged))
        #expect(world.briefs.filter { $0.hasPrefix("mark") }.count == 2)
    }

    @Test("an interruption is recognized by what others write on the node")
    func signals() {
        let taints = [
            Taint(key: "cloud.google.com/impending-node-termination", effect: .noSchedule),
            .scheduledEvent("Preempt", atSeconds: 1_000_020),
        ]
        for taint in taints {
            var world = Self.world()
            world.apply(.nodeChanged(Self.node("m1", taints: [taint])))
            #expect(world.briefs.contains { $0.hasPrefix("mark b by") })
            #expect(world.briefs.contains("taint m1 berth.dev/interruption"))
            world.pass(9_000)
            #expect(world.actions.evicted.isEmpty)
            world.pass(4_000)
            #expect(world.actions.evicted == ["a"])
        }
    }
}

extension [Action] {
    fileprivate var evicted: [String] {
        self.compactMap { if case .evict(let target, _) = $0.kind { target.key.name } else { nil } }
    }

    fileprivate var released: [String] {
        self.compactMap { if case .release(let target, _) = $0.kind { target.key.name } else { nil } }
    }
}
