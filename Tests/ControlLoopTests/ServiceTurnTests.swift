import ControlLoop
import SchedulingModel
import TestSupport
import Testing

@Suite("Moves keep services up")
struct ServiceTurnTests {
    private typealias Moves = ConsolidationTests

    private static func replica(
        _ name: String, on node: String, gpus: Int = 1, isReady: Bool = true, isSafe: Bool = false
    ) -> ObservedPod {
        var pod = Moves.pod(name, gpus, on: node, version: isReady ? 2 : 1) {
            ($0.labels, $0.controllerName, $0.stopCost) = (["app": "chat"], "chat", StopCost(.replica))
            $0.runTime.isService = true
        }
        pod.state.replica = Replica(
            service: ServiceKey(namespace: "ml", name: "chat"), isReady: isReady, isSafeToEvict: isSafe)
        pod.owner = Self.owner
        return pod
    }

    private static let owner = OwnerKey(namespace: "ml", name: "chat")
    /// The claim of `m1`.
    private static let onDemandClaim = LaunchClaim(
        token: "t-old", pool: "gpus", offering: CapacityWorld.onDemand, count: 1, sinceMillis: 999_990_000,
        phase: .launched, machines: [.init(id: MachineID("m1"), phase: .joined)], version: 5)

    /// The replicas on `m1` would fit on `m2`.
    private static func consolidation(
        _ replicas: [ObservedPod], budget: Int? = nil, wanted: Int? = nil
    ) -> CapacityWorld {
        var world = CapacityWorld.bought(
            2, pods: replicas + [Moves.pod("fixed", 0, on: "m2") { $0.refusesDisruption = true }])
        if let budget { world.apply(Self.budget(budget)) }
        if let wanted {
            world.loop.receive(OwnerUpdate([Self.owner: OwnerState(uid: "u", wantedPods: wanted)]), atMillis: 0)
        }
        Moves.settle(&world)
        return world
    }

    private static func budget(_ allowed: Int) -> Event {
        .budgetsChanged([
            DisruptionBudget(
                namespace: "ml", name: "chat", selector: LabelSelector([LabelRequirement(key: "app", .isIn(["chat"]))]),
                disruptionsAllowed: allowed)
        ])
    }

    /// Lets time pass, removes the pods that were evicted, and returns their names.
    private static func evicted(in world: inout CapacityWorld, after minutes: Int) -> [String] {
        var names: [String] = []
        for _ in 0..<minutes * 2 {
            for action in exchange(&world.actions, with: []) {
                guard case .evict(let pod, _) = action.kind else { continue }
                names.append(pod.key.name)
                world.apply([.finished(action.id, .succeeded), .podRemoved(pod.key, uid: pod.uid)])
            }
            world.pass(30_000)
        }
        return names
    }

    private static func expectTurns(_ names: [String], to node: String, in world: inout CapacityWorld) {
        for name in names {
            #expect(Self.evicted(in: &world, after: 3) == [name])
            world.apply(.podChanged(Self.replica("\(name)2", on: node, isReady: false)))
            #expect(Self.evicted(in: &world, after: 12).isEmpty)
            world.apply(.podChanged(Self.replica("\(name)2", on: node)))
        }
        #expect(world.briefs.contains { $0.contains("m1 leaving") })
    }

    @Test("a node is emptied in turns, each after the last successor is ready")
    func turns() {
        var world = Self.consolidation(["a", "b", "c"].map { Self.replica($0, on: "m1") })
        Self.expectTurns(["a", "b", "c"], to: "m2", in: &world)
    }

    @Test("no move puts a whole service on one spot machine")
    func staysOffSpot() {
        let claim = Self.onDemandClaim
        let world = CapacityWorld(
            nodes: [CapacityWorld.node("m1")], pods: ["a", "b"].map { Self.replica($0, on: "m1") }, claims: [claim],
            machines: [.init(id: MachineID("m1"), offering: claim.offering, token: claim.token)])
        #expect(!world.briefs.contains { $0.contains("launching") })
    }

    @Test("a service with a replica elsewhere returns to spot in turns")
    func backToSpot() {
        let claim = Self.onDemandClaim
        var world = CapacityWorld(
            nodes: [CapacityWorld.node("m1"), .gpu("own", count: 1)],
            pods: ["a", "b", "c"].map { Self.replica($0, on: "m1") } + [Self.replica("z", on: "own")], claims: [claim],
            machines: [.init(id: MachineID("m1"), offering: claim.offering, token: claim.token)])
        world.write()
        world.launch(.launched([MachineID("s1")]))
        world.write()
        world.join("s1")
        world.write()
        for action in world.asked {
            guard case .taint(_, let taint, true) = action.kind else { continue }
            world.answer(action, .succeeded)
            world.join("m1", taints: [taint])
        }
        Self.expectTurns(["a", "b", "c"], to: "s1", in: &world)
    }

    @Test("replicas for which two machines were bought wait a minute for the second", arguments: [true, false])
    func spreadWait(secondJoins: Bool) {
        let pods = ["a", "b"].map { name in
            var pod = ObservedPod(state: .replica(name), uid: name, version: 1, mechanism: .binding)
            let own = LabelSelector([LabelRequirement(key: "app", .isIn(["chat"]))])
            pod.state.constraints.topologySpread = [
                .init(maxSkew: 1, topologyKey: "kubernetes.io/hostname", isRequired: false, selector: own)
            ]
            return pod
        }
        var world = CapacityWorld(pods: pods)
        var bound: [String] {
            world.actions.compactMap { if case .bind(_, let place) = $0.kind { place.node.rawValue } else { nil } }
                .sorted()
        }
        world.write()
        world.launch(.launched([MachineID("s1"), MachineID("s2")]))
        world.write()
        world.join("s1")
        #expect(bound.isEmpty)
        if secondJoins { world.join("s2") } else { world.pass(61_000) }
        #expect(bound == ["s1", secondJoins ? "s2" : "s1"])
    }

    @Test("a replica is not the only one while the other is terminating")
    func terminating() {
        var other = Self.replica("b", on: "m2")
        other.state.isTerminating = true
        var world = Self.consolidation([Self.replica("a", on: "m1", isSafe: true), other])
        #expect(Self.evicted(in: &world, after: 1).isEmpty)
    }

    @Test("a move goes on after its service has scaled in")
    func scaleIn() {
        let extra = Self.replica("x", on: "m2", gpus: 0)
        var world = Self.consolidation(["a", "b"].map { Self.replica($0, on: "m1") } + [extra], wanted: 3)
        world.loop.receive(OwnerUpdate([Self.owner: OwnerState(uid: "u", wantedPods: 2)]), atMillis: 0)
        world.apply(.podRemoved(extra.state.key, uid: extra.uid))
        Self.expectTurns(["a", "b"], to: "m2", in: &world)
    }

    @Test("the last successor is named if it never gets ready")
    func lastTurnStalls() {
        var world = Self.consolidation([Self.replica("a", on: "m1"), Self.replica("b", on: "m2", gpus: 0)])
        #expect(Self.evicted(in: &world, after: 1) == ["a"])
        world.apply(.podChanged(Self.replica("a2", on: "m2", isReady: false)))
        #expect(Self.evicted(in: &world, after: 35).isEmpty)
        #expect(world.take(\.stalledMoves).map(\.key.name) == ["a2"])
    }

    @Test("the other replicas stay if the node for their successors is lost")
    func lostDestination() {
        var world = Self.consolidation((0..<8).map { Self.replica("r\($0)", on: "m1") })
        #expect(Self.evicted(in: &world, after: 1).count == 2)
        world.apply(
            [.nodeRemoved(NodeName("m2")), .nodeChanged(.gpu("small", count: 2))]
                + ["x", "y"].map { .podChanged(Self.replica($0, on: "small")) })
        #expect(Self.evicted(in: &world, after: 2).isEmpty)
    }

    @Test("a quarter of the replicas go at once")
    func quarter() {
        var world = Self.consolidation((0..<8).map { Self.replica("r\($0)", on: "m1") })
        #expect(Self.evicted(in: &world, after: 1) == ["r0", "r1"])
    }

    @Test("a service's own budget sets the pace, also if the node has more replicas than it allows")
    func ownBudget() {
        let world = Self.consolidation(["a", "b", "c"].map { Self.replica($0, on: "m1") }, budget: 2)
        #expect(Moves.evicted(world) == ["a off m1", "b off m1"])
    }

    @Test("an only replica moves only if it is safe to evict", arguments: [false, true])
    func only(isSafe: Bool) {
        var world = Self.consolidation([Self.replica("a", on: "m1", isSafe: isSafe)])
        #expect(Self.evicted(in: &world, after: 1) == (isSafe ? ["a"] : []))
    }

    @Test("the last ready replica stays")
    func lastReady() {
        var world = Self.consolidation([
            Self.replica("a", on: "m1", isSafe: true), Self.replica("b", on: "m2", isReady: false),
        ])
        #expect(Self.evicted(in: &world, after: 1).isEmpty)
    }

    @Test("the move stops and says so if a successor never comes")
    func stalls() {
        var world = Self.consolidation(["a", "b", "c"].map { Self.replica($0, on: "m1") })
        #expect(Self.evicted(in: &world, after: 40) == ["a"])
        #expect(world.briefs.contains("untaint m1 berth.dev/giving-back"))
        #expect(world.take(\.stalledMoves).map(\.key.name) == ["b", "c"])
    }

    @Test("a successor without a probe gets ten minutes to load")
    func withoutProbe() {
        var world = Self.consolidation(["a", "b", "c"].map { Self.replica($0, on: "m1") })
        #expect(Self.evicted(in: &world, after: 3) == ["a"])
        var successor = Self.replica("a2", on: "m2")
        successor.state.replica?.lacksProbe = true
        successor.state.runTime.startSeconds = (world.loop.configuration.epochMillis + world.now) / 1000
        world.apply(.podChanged(successor))
        #expect(Self.evicted(in: &world, after: 9).isEmpty)
        #expect(Self.evicted(in: &world, after: 3) == ["b"])
    }

    @Test("replicas leave an expiring node in turns, once its replacement is ready", arguments: [false, true])
    func expiry(lacksLabel: Bool) {
        var claim = LaunchClaim(
            token: "old", pool: "gpus", offering: CapacityWorld.spot, count: 1, sinceMillis: 999_990_000,
            phase: .launched, machines: [.init(id: MachineID("m1"), phase: .joined)], version: 5)
        claim.endMillis = 1_003_600_000
        var pool = CapacityWorld.pool()
        pool.launchesFailLate = true
        for index in pool.offerings.indices where lacksLabel { pool.offerings[index].template.labels["agent"] = "set" }
        var old = CapacityWorld.node("m1")
        old.labels["agent"] = "set"
        var world = CapacityWorld(
            nodes: [old], pods: ["a", "b"].map { Self.replica($0, on: "m1") }, pool: pool,
            claims: [claim], machines: [.init(id: MachineID("m1"), offering: claim.offering, token: "old")])
        world.pass(3_000_000)
        world.write()
        world.launch(.launched([MachineID("m2")]))
        world.write()
        #expect(Self.evicted(in: &world, after: 1).isEmpty)
        world.join("m2")
        world.write()
        #expect(Self.evicted(in: &world, after: 2) == ["a"])
        world.apply(.podChanged(Self.replica("a2", on: "m2", isReady: false)))
        #expect(Self.evicted(in: &world, after: 2).isEmpty)
        world.apply(.podChanged(Self.replica("a2", on: "m2")))
        #expect(Self.evicted(in: &world, after: 2) == ["b"])
    }

    @Test("no spot GPUs are bought for replicas that fit on a node without GPUs", arguments: [false, true])
    func withoutGPUs(hasPlainNode: Bool) {
        let claim = Self.onDemandClaim
        var plain = NodeState.gpu("cpu", count: 0)
        plain.devicePools = []
        let world = CapacityWorld(
            nodes: [CapacityWorld.node("m1")] + (hasPlainNode ? [plain] : []),
            pods: ["a", "b"].map { Self.replica($0, on: "m1", gpus: 0) }, claims: [claim],
            machines: [.init(id: MachineID("m1"), offering: claim.offering, token: claim.token)])
        #expect(world.briefs.contains { $0.contains("launching") } != hasPlainNode)
    }

    @Test("spot is tried again after its back-off, although the trial of a smaller type has failed meanwhile")
    func retryAfterBackOff() {
        var pool = CapacityWorld.pool()
        var small = pool.offerings[0]
        small.key = OfferingKey(instanceType: "small", zone: "a", capacityType: .spot)
        small.template.allocatable[.nvidiaGPU] = 0
        small.template.devicePools = []
        pool.offerings.append(small)
        let claim = Self.onDemandClaim
        var world = CapacityWorld(
            nodes: [CapacityWorld.node("m1")],
            pods: [Self.replica("a", on: "m1"), Self.replica("b", on: "m1", gpus: 0)], pool: pool,
            claims: [claim], machines: [.init(id: MachineID("m1"), offering: claim.offering, token: claim.token)])
        world.write()
        world.launch(.refused(.noCapacity))
        for action in world.asked { if case .forget = action.kind { world.answer(action, .succeeded) } }
        world.write()
        #expect(!world.briefs.contains { $0.contains("launching") })
        for _ in 0..<3 { world.pass(25_000) }
        #expect(world.briefs.contains { $0.contains("launching") })
    }
}
