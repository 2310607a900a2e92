import ControlLoop
import SchedulingModel
import TestSupport
import Testing

@Suite("Work returns to spot")
struct BackToSpotTests {
    private typealias Moves = ConsolidationTests

    private static let gang = PodGroup(key: PodGroupKey(namespace: "ml", name: "g"), minMember: 2)
    private static let claim = LaunchClaim(
        token: "t-old", pool: "gpus", offering: CapacityWorld.onDemand, count: 2, sinceMillis: 999_990_000,
        phase: .launched, machines: ["m1", "m2"].map { .init(id: MachineID($0), phase: .joined) }, version: 5)

    private static func member(
        _ rank: Int, version: UInt64 = 1, _ edit: (inout PodState) -> Void = { _ in }
    ) -> ObservedPod {
        Moves.pod("g-\(rank)", 8, on: "m\(rank + 1)", group: "g", version: version, change: edit)
    }

    /// A gang on two on-demand nodes.
    private static func world(
        pool: NodePool = CapacityWorld.pool(), _ edit: (inout PodState) -> Void = { _ in }
    ) -> CapacityWorld {
        CapacityWorld(
            nodes: ["m1", "m2"].map { CapacityWorld.node($0) }, pods: [0, 1].map { self.member($0, edit) },
            groups: [self.gang],
            pool: pool, claims: [self.claim],
            machines: self.claim.machines.map { .init(id: $0.id, offering: CapacityWorld.onDemand, token: "t-old") })
    }

    private static func launch(_ world: inout CapacityWorld, joining names: [String] = ["s1", "s2"]) {
        world.write()
        world.launch(.launched([MachineID("s1"), MachineID("s2")]))
        world.write()
        for name in names { world.join(name) }
        world.write()
        world.pass(1000)
    }

    @Test("a gang's new nodes are kept for it, and it moves as a whole after a notice when all are there")
    func whole() {
        var world = Self.world()
        #expect(world.briefs == ["record t-1 2 in a launching []"])
        Self.launch(&world, joining: ["s1"])
        world.apply(.podChanged(Moves.pod("other", 1, on: nil)))
        world.pass(1000)
        #expect(world.actions.isEmpty)
        #expect(world.briefs == ["record t-2 1 in a launching []"])
        world.asked = []
        world.join("s2")
        world.write()
        world.pass(1000)
        #expect(world.briefs.count { $0.hasPrefix("mark g-") } == 2)
        #expect(world.briefs.count { $0.hasSuffix("berth.dev/interruption") } == 2)
        world.pass(80_000)
        #expect(world.actions.isEmpty)
        world.pass(10_000)
        #expect(Moves.evicted(world) == ["g-0 off m1", "g-1 off m2"])
    }

    @Test("if spot returns just after it has refused the gang, all nodes are still replaced in one move")
    func returnsAfterRefusal() {
        var pool = CapacityWorld.pool()
        // A part of a gang can be replaced only within its zone.
        pool.offerings[0].key = OfferingKey(instanceType: "box-8", zone: "b", capacityType: .spot)
        var world = Self.world(pool: pool)
        world.write()
        world.launch(.refused(.noCapacity))
        for action in world.asked { if case .forget = action.kind { world.answer(action, .succeeded) } }
        world.apply(.claimRemoved(token: "t-1"))
        world.pass(1000)
        #expect(world.briefs == ["record t-2 2 in b launching []"])
        Self.launch(&world)
        #expect(world.briefs.count { $0.hasSuffix("berth.dev/interruption") } == 2)
    }

    @Test("a gang that is partly on spot moves as a whole if only another zone has more")
    func otherZone() {
        var pool = CapacityWorld.pool()
        var soldOut = pool.offerings[0]
        (soldOut.key, soldOut.supplyLimit) = (OfferingKey(instanceType: "box-8", zone: "b", capacityType: .spot), 0)
        pool.offerings.append(soldOut)
        let claims = [("m1", CapacityWorld.onDemand), ("m2", soldOut.key)].map { name, offering in
            LaunchClaim(
                token: "t-\(name)", pool: "gpus", offering: offering, count: 1, sinceMillis: 999_990_000,
                phase: .launched, machines: [.init(id: MachineID(name), phase: .joined)], version: 5)
        }
        var nodes = ["m1", "m2"].map { CapacityWorld.node($0) }
        for index in nodes.indices { nodes[index].labels["topology.kubernetes.io/zone"] = "b" }
        var world = CapacityWorld(
            nodes: nodes, pods: [0, 1].map { Self.member($0) }, groups: [Self.gang], pool: pool, claims: claims,
            machines: claims.map { .init(id: $0.machines[0].id, offering: $0.offering, token: $0.token) })
        #expect(world.briefs == ["record t-1 2 in a launching []"])
        Self.launch(&world)
        world.pass(90_000)
        #expect(Moves.evicted(world) == ["g-0 off m1", "g-1 off m2"])
    }

    enum Change: CaseIterable { case reclaimed, protected, protectedNode }

    @Test(
        "the gang stays if a new node is reclaimed, or a pod is protected, during the notice",
        arguments: Change.allCases)
    func calledOff(change: Change) {
        var world = Self.world()
        Self.launch(&world)
        #expect(world.briefs.contains("taint m2 berth.dev/interruption"))
        switch change {
        case .reclaimed: world.apply(.noticed(InterruptionNotice(machine: MachineID("s2"), atMillis: 1_000_121_000)))
        case .protected: world.apply(.podChanged(Self.member(1, version: 2) { $0.refusesDisruption = true }))
        case .protectedNode:
            var node = CapacityWorld.node("m2")
            node.refusesDisruption = true
            world.apply(.nodeChanged(node))
        }
        world.pass(100_000)
        #expect(Moves.evicted(world).isEmpty)
    }

    @Test("the new nodes of a gang that has become protected go like other empty ones")
    func unused() {
        var world = Self.world()
        Self.launch(&world, joining: ["s1"])
        world.apply(.podChanged(Self.member(1, version: 2) { $0.refusesDisruption = true }))
        world.join("s2")
        world.write()
        for _ in 0..<7 {
            world.pass(60_000)
            world.answerList(
                ["s1", "s2"].map { .init(id: MachineID($0), offering: CapacityWorld.spot, token: "t-1") }
                    + Self.claim.machines.map { .init(id: $0.id, offering: CapacityWorld.onDemand, token: "t-old") })
        }
        #expect(world.briefs.contains { $0.hasPrefix("taint s1") })
    }

    @Test("a new process opens the nodes of a move, and begins it again on the nodes that were bought")
    func restart() {
        var new = LaunchClaim(
            token: "t-new", pool: "gpus", offering: CapacityWorld.spot, count: 2, sinceMillis: 999_990_000,
            phase: .launched,
            machines: ["s1", "s2"].map { .init(id: MachineID($0), phase: .joined) }, version: 6)
        new.replaces = NodeName("m1")
        let taint = Taint(key: Taint.interruptionKey, value: "replaced-1000100", effect: .noSchedule)
        var world = CapacityWorld(
            nodes: ["m1", "m2"].map { CapacityWorld.node($0, taints: [taint]) }
                + ["s1", "s2"].map { CapacityWorld.node($0) },
            pods: [0, 1].map { Self.member($0) }, groups: [Self.gang], claims: [Self.claim, new],
            machines: [Self.claim, new].flatMap { claim in
                claim.machines.map { .init(id: $0.id, offering: claim.offering, token: claim.token) }
            })
        #expect(world.briefs == ["m1", "m2"].map { "untaint \($0) berth.dev/interruption" })
        for action in exchange(&world.asked, with: []) { world.answer(action, .succeeded) }
        world.apply(["m1", "m2"].map { .nodeChanged(CapacityWorld.node($0)) })
        world.pass(1000)
        world.pass(90_000)
        #expect(Moves.evicted(world) == ["g-0 off m1", "g-1 off m2"])
        #expect(!world.briefs.contains { $0.contains("launching") })
    }

    @Test("pods that are no gang share their budget, so only one of them gets a new node", arguments: [1, 2])
    func sharedBudget(allowed: Int) {
        var world = Self.world { ($0.group, $0.runTime.startSeconds) = (nil, 1_000_000 - 900) }
        let budget = DisruptionBudget(
            namespace: "ml", name: "b", selector: LabelSelector([]), disruptionsAllowed: allowed)
        world.apply(.budgetsChanged([budget]))
        world.pass(3_600_000)
        #expect(world.briefs.count { $0.contains("launching") } == allowed)
    }

    enum Obstacle: CaseIterable { case annotation, young, endsSoon, deadline, whenEmpty, nodeLimit, spendLimit }

    @Test("nothing is bought for a gang that must stay, or whose move would not pay", arguments: Obstacle.allCases)
    func stays(obstacle: Obstacle) {
        var pool = CapacityWorld.pool(maxNodes: obstacle == .nodeLimit ? 3 : 10)
        pool.movesPods = obstacle != .whenEmpty
        if obstacle == .spendLimit { pool.spendLimits = [SpendLimit(.pool, maxPerHourMicroUSD: 7_500_000)] }
        let world = Self.world(pool: pool) { pod in
            pod.refusesDisruption = obstacle == .annotation
            if obstacle == .young { pod.runTime.startSeconds = 1_000_000 - 900 }
            if obstacle == .endsSoon { pod.runTime.stopSeconds = 1_000_000 + 1200 }
            if obstacle == .deadline { pod.deadline = WorkDeadline(finishBySeconds: 1_003_700, runSeconds: 3600) }
        }
        #expect(world.briefs.isEmpty)
    }

    @Test("a young gang returns when it has run long enough, without any event")
    func ages() {
        var world = Self.world { $0.runTime.startSeconds = 1_000_000 - 900 }
        while world.briefs.isEmpty, let next = world.loop.nextDeadlineMillis, next < 3_600_000 {
            world.pass(next - world.now)
        }
        #expect(world.briefs == ["record t-1 2 in a launching []"])
    }

    @Test("a replica that should stay off spot goes there if its claim is allocated there")
    func anchorWithClaim() {
        var pool = CapacityWorld.pool()
        for index in pool.offerings.indices {
            pool.offerings[index].template.claimableDevices = NodeState.claimable("template", .gpus(4)).claimableDevices
        }
        var node = NodeState.claimable("n", .gpus(4))
        node.isSpot = true
        node.heldClaims = [
            HeldClaim(name: "ml/shared", devices: PodState.claiming("old", 2, on: "n", holding: [0, 1]).claimedDevices)
        ]
        var world = CapacityWorld(nodes: [node, .claimable("other", .gpus(4))], pods: [], pool: pool)
        let evidence = MarketEvidence(hours: 10, machineHours: 20, shortages: 40)
        let memory = MarketMemory([.init(pool: "gpus", key: CapacityWorld.spot): evidence], atSeconds: 1_000_000)
        world.loop.receive(.market(.read(memory)), atMillis: 0)
        world.pass(1000)
        var state = PodState.claiming("chat", 2)
        state.constraints.deviceClaims[0].sharedName = "ml/shared"
        (state.stopCost, state.runTime.isService) = (StopCost(.replica), true)
        state.replica = Replica(service: ServiceKey(namespace: "ml", name: "Deployment/chat"), isReady: false)
        let pod = ObservedPod(state: state, uid: "chat", version: 1, mechanism: .binding)
        world.apply(.podChanged(pod))
        world.pass(10_000)
        #expect(world.actions.contains { if case .bind = $0.kind { true } else { false } })
    }

    @Test("a stored memory of a stormy market keeps the gang where it is")
    func stormy() {
        var world = Self.world { $0.runTime.startSeconds = 1_000_000 - 900 }
        let evidence = MarketEvidence(hours: 10, machineHours: 20, shortages: 40)
        let memory = MarketMemory([.init(pool: "gpus", key: CapacityWorld.spot): evidence], atSeconds: 1_000_000)
        world.loop.receive(.market(.read(memory)), atMillis: 0)
        for _ in 0..<12 { world.pass(600_000) }
        #expect(world.briefs.isEmpty)
    }

    @Test("evidence counts half after a day, and a machine adds its hours")
    func fading() throws {
        let spot = NodeOffering.ID(pool: "gpus", key: CapacityWorld.spot)
        var memory = MarketMemory([spot: MarketEvidence(shortages: 8)], atSeconds: 1000)
        memory.advance(toSeconds: 1000 + 86_400, holding: [spot: 2])
        let evidence = try #require(memory.evidence[spot])
        #expect(abs(evidence.shortages - 4) < 0.01)
        #expect(abs(evidence.machineHours - 34.6) < 0.1)
    }
}
