import ControlLoop
import SchedulingModel
import TestSupport
import Testing

/// What consolidation remembers about nodes that it has examined, and how it continues after a restart.
@Suite("What consolidation remembers")
struct ConsolidationMemoryTests {
    private typealias Moves = ConsolidationTests

    private static func claim(
        _ machine: String, _ offering: OfferingKey, replaces: String? = nil, restsUntilMillis: Int64 = 0
    ) -> LaunchClaim {
        var claim = LaunchClaim(
            token: "t-\(machine)", pool: "gpus", offering: offering, count: 1, sinceMillis: 999_990_000,
            phase: .launched, machines: [.init(id: MachineID(machine), phase: .joined)], version: 5)
        claim.replaces = replaces.map { NodeName($0) }
        claim.restsUntilMillis = restsUntilMillis
        return claim
    }

    /// The nodes of the claims' machines, as a process sees them that has just become the leader.
    private static func restarted(
        _ claims: [LaunchClaim], pods: [ObservedPod], taints: [Taint] = []
    ) -> CapacityWorld {
        let machines = claims.flatMap { claim in claim.machines.map { ($0.id, claim) } }
        return CapacityWorld(
            nodes: machines.map { CapacityWorld.node($0.0.rawValue, taints: $0.0.rawValue == "m1" ? taints : []) },
            pods: pods, claims: claims,
            machines: machines.map { .init(id: $0.0, offering: $0.1.offering, token: $0.1.token) })
    }

    private static func onDemandNode(pods: [ObservedPod]) -> CapacityWorld {
        Self.restarted([Self.claim("m1", CapacityWorld.onDemand)], pods: pods)
    }

    private static func claimableNode(_ name: String, gpus: Int = 2) -> NodeState {
        var node = CapacityWorld.node(name)
        node.claimableDevices = .gpus(gpus)
        return node
    }

    /// The spot node m2 was bought to replace m1. Each has two GPUs for claims.
    private static func replacingClaimableNode(
        pods: [ObservedPod], by offering: OfferingKey = CapacityWorld.spot
    ) -> CapacityWorld {
        let claims = [Self.claim("m1", CapacityWorld.onDemand), Self.claim("m2", offering, replaces: "m1")]
        return CapacityWorld(
            nodes: ["m1", "m2"].map { Self.claimableNode($0) }, pods: pods, claims: claims,
            machines: claims.map { .init(id: $0.machines[0].id, offering: $0.offering, token: $0.token) })
    }

    @Test("the destination of a move stays, although a shared claim keeps the successor from reserving it")
    func sharedClaim() {
        var state = PodState.claiming("a", 1, on: "m1", holding: [0])
        state.constraints.deviceClaims[0].sharedName = "shared"
        state.stopCost = StopCost(.checkpoints(seconds: 60))
        var world = Self.replacingClaimableNode(pods: [
            ObservedPod(state: state, uid: "a", version: 1, mechanism: .binding)
        ])
        world.pass(70_000)
        #expect(world.briefs.contains { $0.hasPrefix("mark a") })
        #expect(!world.briefs.contains("taint m2 berth.dev/giving-back"))
    }

    @Test("replicas that share a claim stay, because no successor could start in its turn", arguments: [false, true])
    func replicasWithSharedClaim(isShared: Bool) {
        let pods = (0..<2).map { index in
            var state = PodState.claiming("r\(index)", 1, on: "m1", holding: [isShared ? 0 : index])
            state.constraints.deviceClaims[0].sharedName = isShared ? "ml/shared" : "ml/own-\(index)"
            (state.stopCost, state.controllerName) = (StopCost(.replica), "web")
            state.replica = Replica(service: ServiceKey(namespace: "ml", name: "Deployment/web"), isReady: true)
            return ObservedPod(state: state, uid: state.key.name, version: 1, mechanism: .binding)
        }
        var world = Self.replacingClaimableNode(pods: pods, by: CapacityWorld.onDemand)
        world.pass(70_000)
        #expect(world.briefs.contains("taint m1 berth.dev/interruption") == !isShared, "\(world.briefs)")
    }

    enum Mishap: CaseIterable { case none, deviceLost, deviceClaimed }

    @Test("a job stays if its destination loses a claimable device during the notice", arguments: Mishap.allCases)
    func claimableDevices(mishap: Mishap) {
        var state = PodState.claiming("a", 2, on: "m1", holding: [0, 1])
        state.stopCost = StopCost(.checkpoints(seconds: 60))
        var world = Self.replacingClaimableNode(pods: [
            ObservedPod(state: state, uid: "a", version: 1, mechanism: .binding)
        ])
        world.pass(70_000)
        #expect(world.briefs.contains { $0.hasPrefix("mark a") })
        switch mishap {
        case .none: break
        case .deviceLost: world.apply(.nodeChanged(Self.claimableNode("m2", gpus: 1)))
        case .deviceClaimed:
            let other = PodState.claiming("other", 1, on: "m2", holding: [0])
            world.apply(.podChanged(ObservedPod(state: other, uid: "other", version: 1, mechanism: .scheduler)))
        }
        world.pass(100_000)
        #expect(world.actions.contains { if case .evict = $0.kind { true } else { false } } == (mishap == .none))
    }

    // MARK: Nodes that could not be emptied

    @Test(
        "a node whose pods could not move is checked again when the annotation is removed that prevented it",
        arguments: [true, false])
    func markGoes(isOnNode: Bool) {
        let marked = Moves.pod("a", on: "m1") { $0.refusesDisruption = !isOnNode }
        var world = CapacityWorld.bought(
            2, pods: [marked, Moves.pod("b", 4, on: "m2") { $0.refusesDisruption = true }])
        var node = CapacityWorld.node("m1")
        node.refusesDisruption = isOnNode
        world.apply(.nodeChanged(node))
        world.pass(600_000)
        world.pass(60_000)
        #expect(world.briefs.isEmpty)
        node.refusesDisruption = false
        world.apply(.nodeChanged(node))
        world.apply(.podChanged(Moves.pod("a", on: "m1", version: 2)))
        world.pass(0)
        #expect(world.briefs == ["taint m1 berth.dev/giving-back"])
    }

    @Test("a sold-out spot offering is tried again after its back-off, even if the cluster has not changed")
    func backOffEnds() {
        var world = Self.onDemandNode(pods: [Moves.pod("a", 8, on: "m1")])
        #expect(world.briefs == ["record t-1 1 in a launching []"])
        world.write()
        world.launch(.refused(.noCapacity))
        world.write()
        world.pass(10_000)
        for action in world.asked { world.answer(action, .succeeded) }
        #expect(!world.briefs.contains { $0.contains("launching") })
        // One minute passes in steps of five seconds.
        for _ in 0..<12 { world.pass(5000) }
        #expect(world.briefs.contains("record t-2 1 in a launching []"))
    }

    @Test("a node is checked again when another one becomes cheaper")
    func priceFalls() {
        var dear = CapacityWorld.pool()
        dear.offerings[0].pricePerHourMicroUSD = 5_000_000
        let claims = [Self.claim("m1", CapacityWorld.onDemand)]
        var world = CapacityWorld(
            nodes: [CapacityWorld.node("m1")], pods: [Moves.pod("a", 8, on: "m1")], pool: dear, claims: claims,
            machines: [.init(id: MachineID("m1"), offering: CapacityWorld.onDemand, token: "t-m1")])
        world.pass(600_000)
        world.pass(60_000)
        #expect(world.briefs.isEmpty)
        world.apply(
            .observed(
                ObservedCluster(
                    nodes: [CapacityWorld.node("m1")], pods: [Moves.pod("a", 8, on: "m1")],
                    pools: [CapacityWorld.pool()], claims: claims)))
        world.pass(10_000)
        #expect(world.briefs == ["record t-1 1 in a launching []"])
    }

    // MARK: After a restart

    @Test("a replacement that is ready is used at once: nothing is bought and nothing removed")
    func replacementStands() {
        var world = Self.restarted(
            [Self.claim("m1", CapacityWorld.onDemand), Self.claim("m2", CapacityWorld.spot, replaces: "m1")],
            pods: [Moves.pod("a", 8, on: "m1")])
        #expect(world.briefs == ["taint m1 berth.dev/interruption", "mark a by 1000090000"])
        world.pass(90_000)
        #expect(Moves.evicted(world) == ["a off m1"])
        #expect(!world.briefs.contains { $0.contains("taint m2") || $0.contains("launching") })
    }

    @Test("a replacement that cannot be used is kept for as long as a machine may take, and then removed")
    func replacementWaits() {
        var world = Self.restarted(
            [Self.claim("m1", CapacityWorld.onDemand), Self.claim("m2", CapacityWorld.spot, replaces: "m1")],
            pods: [Moves.pod("a", 8, on: "m1") { $0.constraints.nodeSelector = ["disk": "gone"] }])
        world.pass(580_000)
        #expect(world.briefs.isEmpty)
        world.pass(10_000)
        world.pass(60_000)
        #expect(world.briefs == ["taint m2 berth.dev/giving-back"])
        world.pass(600_000)
        #expect(!world.briefs.contains { $0.contains("launching") })
    }

    @Test("a replacement that is being bought keeps its token, and no other is bought")
    func replacementIsBought() {
        var replacement = Self.claim("m2", CapacityWorld.spot, replaces: "m1")
        replacement.phase = .launching
        replacement.machines = []
        var world = Self.restarted(
            [Self.claim("m1", CapacityWorld.onDemand), replacement], pods: [Moves.pod("a", 8, on: "m1")])
        #expect(world.briefs == ["launch t-m2 1 in a launching []"])
        world.pass(600_000)
        #expect(!world.briefs.contains { $0.contains("t-1") })
    }

    @Test("an emptied node is opened for the replacement of its pod, even after a restart")
    func emptiedNode() {
        var world = Self.restarted(
            [Self.claim("m1", CapacityWorld.spot), Self.claim("m2", CapacityWorld.spot)],
            pods: [Moves.pod("b", 8, on: "m2")], taints: [Moves.emptying])
        world.pass(1000)
        #expect(world.briefs.isEmpty)
        // There was capacity for the pod when the move began, but there is none now.
        world.apply(.podChanged(Moves.pod("a", on: nil, uid: "a2", version: 9)))
        world.pass(0)
        #expect(world.briefs == ["untaint m1 berth.dev/giving-back"])
    }

    @Test("an emptied node that none of its pods returns to is removed after the wait")
    func emptiedNodeGoes() {
        var world = Self.restarted(
            [Self.claim("m1", CapacityWorld.spot), Self.claim("m2", CapacityWorld.spot)],
            pods: [Moves.pod("b", 8, on: "m2")], taints: [Moves.emptying])
        for _ in 0..<30 { world.pass(5000) }
        #expect(world.briefs == ["record t-m1 1 in a launched [m1 leaving]"])
    }

    @Test("moved workloads are not moved again after a restart")
    func rests() {
        var world = CapacityWorld.bought(2, pods: [Moves.pod("a", on: "m1"), Moves.pod("b", 4, on: "m2")])
        Moves.settle(&world)
        #expect(Moves.evicted(world) == ["a off m1"])
        // The test began at 1,000,000 s and the move was 605 s later. The workload is then not moved for 4 hours.
        world.pass(10_000)
        #expect(Array(world.records.holds.history.pauses.values) == [1_015_005])
        // Earlier releases stored that in a claim.
        var after = Self.restarted(
            [
                Self.claim("m1", CapacityWorld.spot, restsUntilMillis: 1_003_600_000),
                Self.claim("m2", CapacityWorld.spot),
            ],
            pods: [Moves.pod("a", on: "m1"), Moves.pod("b", 4, on: "m2") { $0.refusesDisruption = true }])
        after.pass(3_599_999)
        #expect(after.briefs.isEmpty)
        after.pass(1)
        after.apply(.nodeChanged(.gpu("n1", count: 1)))
        after.pass(10_000)
        #expect(after.briefs == ["taint m1 berth.dev/giving-back"])
    }
}

@Suite("Nodes that were being emptied during a restart")
struct EmptyingRestartTests {
    private static func leaving(_ world: CapacityWorld) -> Bool { world.briefs.contains { $0.contains("m1 leaving") } }

    @Test("an emptied node is removed once its taint has settled, without any other event")
    func empty() {
        var world = CapacityWorld.bought(1, pods: [], taints: [.emptying])
        while let next = world.loop.nextDeadlineMillis, next < 5000 { world.pass(next - world.now) }
        #expect(!Self.leaving(world))
        world.pass(5000 - world.now)
        #expect(Self.leaving(world))
    }

    @Test("pods that were evicted before the restart and are still terminating do not end the move")
    func terminating() {
        var pod = ObservedPod(state: .gpu("a", count: 8, on: "m1"), uid: "a", version: 1, mechanism: .scheduler)
        pod.state.isTerminating = true
        var world = CapacityWorld.bought(1, pods: [pod], taints: [.emptying])
        world.pass(5000)
        world.pass(25_000)
        #expect(!Self.leaving(world) && !world.briefs.contains { $0.hasPrefix("untaint") })
        world.apply(.podRemoved(pod.state.key, uid: "a"))
        #expect(Self.leaving(world))
    }
}
