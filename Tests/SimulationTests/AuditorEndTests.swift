import ControlLoop
import SchedulingModel
import Testing

@testable import Simulation

/// Worlds that must not be left as they are, each with what the auditor says of it.
@Suite("The simulation's auditor and the end of a run")
struct AuditorEndTests {
    private static let n0 = NodeName("n0")
    static let spot = OfferingKey(instanceType: "box-8", zone: "a", capacityType: .spot)

    private static func workload(
        _ name: String, devices: Int = 8, priority: Int32 = 0, minMember: Int? = nil
    ) -> SimulatedWorkload {
        SimulatedWorkload(
            name: name, podCount: 2, devicesPerPod: devices, priority: priority, mechanism: .binding,
            minMember: minMember)
    }

    /// A world with one node of 8 devices.
    private static func finding(_ change: (inout ChaosWorld) -> Void) -> String? {
        var world = ChaosWorld(seed: 1, options: ChaosOptions.plain)
        world.store.put(NodeState.simulated("n0", Hardware(devices: 8), rack: "r0"))
        change(&world)
        return world.auditor.finalFinding(of: world)
    }

    @Test("a pod is found that stays pinned, waits for capacity that is never freed, or never terminates")
    func pods() {
        let key = Self.workload("w").podKey(0)
        func finding(
            _ mechanism: ObservedPod.PlacementMechanism, _ change: (inout SimulatedStore, PodTarget) -> Void
        ) -> String? {
            Self.finding { world in
                world.store.create(Self.workload("w").pod(0), mechanism: mechanism)
                let pod = world.store.pods[key]?.observed
                change(&world.store, PodTarget(key: key, uid: pod?.uid ?? "", version: pod?.version ?? 0))
            }
        }
        #expect(finding(.gate) { _ = $0.release($1, to: Self.n0) } == "ml/w-0 is pinned to n0 and not bound")
        #expect(
            finding(.binding) { _ = $0.nominate($1, Self.n0) }
                == "capacity is reserved for ml/w-0 on n0, and no pod leaves it")
        let ending = finding(.binding) { store, target in
            _ = store.bind(target.key, uid: target.uid, to: Self.n0, isPlacedByBerth: true)
            _ = store.delete(target.key, uid: nil)
        }
        #expect(ending == "ml/w-0 never ends")
    }

    @Test("a pod that could be placed, could take the place of a less important one, or waits for half a gang")
    func waiting() {
        func finding(_ holder: SimulatedWorkload?, _ waiting: SimulatedWorkload) -> String? {
            Self.finding { world in
                if let holder {
                    if let group = holder.podGroup { world.store.put(group) }
                    var pod = holder.pod(0)
                    pod.schedulingPhase = .bound(Self.n0)
                    world.store.create(pod, mechanism: .binding)
                }
                world.store.create(waiting.pod(0), mechanism: .binding)
            }
        }
        #expect(finding(nil, Self.workload("w")) == "ml/w-0 fits and still waits")
        #expect(finding(Self.workload("v"), Self.workload("w")) == nil)
        #expect(
            finding(Self.workload("v"), Self.workload("w", priority: 10))
                == "ml/w-0 could preempt lower priorities and still waits")
        #expect(
            finding(Self.workload("v", minMember: 2), Self.workload("w"))
                == "gang ml/v is below its minimum, and keeps ml/w-0 waiting")
    }

    @Test("a gang fits only if all of its minimum does, in one rack if it needs that", arguments: ["r0", "r1"])
    func waitingGang(rack: String) {
        let finding = Self.finding { world in
            var gang = Self.workload("w", minMember: 2)
            gang.requiredLevel = 0
            world.store.put(NodeState.simulated("n1", Hardware(devices: 8), rack: rack))
            if let group = gang.podGroup { world.store.put(group) }
            for index in 0...1 { world.store.create(gang.pod(index), mechanism: .binding) }
        }
        #expect(finding == (rack == "r0" ? "ml/w-0 fits and still waits" : nil))
    }

    @Test("a taint that stays on a node which Berth has not bought")
    func leftTaint() {
        let finding = Self.finding { world in
            var node = NodeState.simulated("n1", Hardware(devices: 8), rack: "r0")
            node.taints = [.emptying]
            world.store.put(node)
        }
        #expect(finding == "n1 keeps \(Taint.scaleDown.key)")
    }

    // MARK: Bought nodes

    static func pool(minNodes: Int = 0) -> NodePool {
        let template = NodeState.simulated("template", Hardware(devices: 8), rack: "a")
        var pool = NodePool(
            name: "gpus",
            offerings: [NodeOffering(pool: "gpus", key: self.spot, pricePerHourMicroUSD: 1, template: template)],
            minNodes: minNodes, maxNodes: 2)
        pool.replacesLostMachines = true
        return pool
    }

    private static func claim(_ machines: [String], token: String = "t") -> LaunchClaim {
        LaunchClaim(
            token: token, pool: "gpus", offering: self.spot, count: 1, sinceMillis: 0, phase: .launched,
            machines: machines.map { .init(id: MachineID($0), phase: .joined) })
    }

    /// A world with one bought machine, its claim, and its node with a pod.
    private static func bought(
        _ seller: NodeSeller = .cloud, minNodes: Int = 0, _ change: (inout ChaosWorld) -> Void
    ) -> String? {
        Self.finding { world in
            world.cloud = SimulatedCloud(pools: [Self.pool(minNodes: minNodes)], seller: seller)
            world.cloud.setCapacity(3, of: Self.spot)
            let machine = world.cloud.make(Self.spot, of: "gpus", token: "t", atMillis: 0)
            _ = world.store.record(Self.claim(["m0"]))
            guard let machine, let node = world.cloud.instances[machine].flatMap(world.cloud.node) else { return }
            world.store.put(node)
            var pod = Self.workload("user").pod(0)
            pod.schedulingPhase = .bound(node.name)
            world.store.create(pod, mechanism: .binding)
            world.autoscaler.protected = [machine]
            change(&world)
        }
    }

    @Test("a machine without a node, a node that stays closed, and a node without a machine")
    func machines() {
        let m0 = NodeName("m0")
        #expect(Self.bought { _ in } == nil)
        #expect(Self.bought { $0.store.remove(m0) } == "machine m0 never became a node")
        let closed = Self.bought { world in
            guard var node = world.store.nodes[m0] else { return }
            node.taints = [.emptying]
            world.store.put(node)
        }
        #expect(closed == "m0 keeps \(Taint.scaleDown.key)")
        let extra = Self.bought { world in
            var node = NodeState.simulated("m9", Hardware(devices: 0), rack: "a")
            node.providerID = "sim:///a/m9"
            world.store.put(node)
        }
        #expect(extra == "node m9 has no machine")
        #expect(
            Self.bought(minNodes: 2) { _ in } == "gpus has 1 nodes, 0 of them empty, and keeps 1")
    }

    @Test("only a machine that is being deleted keeps the taint of its replacement", arguments: [true, false])
    func replacedNode(isLeaving: Bool) {
        let finding = Self.bought { world in
            guard var node = world.store.nodes[NodeName("m0")], var claim = world.store.claims["t"] else { return }
            node.taints = [Taint(key: Taint.interruptionKey, value: "replaced-1", effect: .noSchedule)]
            world.store.put(node)
            if isLeaving { claim.machines[0].phase = .leaving }
            _ = world.store.record(claim)
        }
        #expect(finding == (isLeaving ? nil : "m0 keeps \(Taint.interruptionKey)"))
    }

    @Test("a successor without a claim, unless somebody had removed the claim of the lost machine")
    func successor() {
        func finding(isForgotten: Bool) -> String? {
            let m0 = MachineID("m0")
            return Self.bought { world in
                world.cloud.end(m0)
                _ = world.cloud.replace(m0, atMillis: 1)
                world.store.remove(NodeName("m0"))
                world.store.removeClaim("t")
                world.auditor.hasUnrecordedMachine = isForgotten
            }
        }
        #expect(finding(isForgotten: false) == "machine m1 of  is in no claim")
        #expect(finding(isForgotten: true) == nil)
    }

    @Test("an empty successor that Berth cannot trace, and does not report")
    func unreportedSuccessor() {
        let finding = Self.bought { world in
            let m0 = MachineID("m0")
            world.cloud.end(m0)
            let successor = world.cloud.replace(m0, atMillis: 1).flatMap { world.cloud.instances[$0] }
            if let node = successor.flatMap(world.cloud.node) { world.store.put(node) }
            world.store.remove(NodeName("m0"))
            world.store.removeClaim("t")
            world.auditor.hasUnrecordedMachine = true
        }
        #expect(finding == "machine m1 is empty and in no claim, and no plan says so")
    }

    @Test("a claim without machines, or with one that is gone")
    func claims() {
        #expect(Self.bought { _ = $0.store.record(Self.claim([], token: "u")) } == "claim u stands for nothing")
        #expect(Self.bought { _ = $0.store.record(Self.claim(["m9"], token: "u")) } == "claim u has m9, which is gone")
    }

    @Test("a pod that waits although a node can be bought for it")
    func unbought() {
        let finding = Self.bought { world in
            var pod = Self.workload("v").pod(0)
            pod.schedulingPhase = .bound(Self.n0)
            world.store.create(pod, mechanism: .binding)
            world.store.create(Self.workload("w").pod(0), mechanism: .binding)
        }
        #expect(finding == "box-8 spot in a would serve ml/w-0, which waits")
    }

    @Test("more machines than the pool allows")
    func tooMany() {
        var world = ChaosWorld(seed: 1, options: ChaosOptions.plain)
        world.cloud = SimulatedCloud(pools: [Self.pool()])
        world.cloud.setCapacity(3, of: Self.spot)
        _ = world.store.record(Self.claim(["m0"]))
        for count in 1...3 {
            _ = world.cloud.make(Self.spot, of: "gpus", token: "t", atMillis: 0)
            let before = world
            world.auditor.checkLaunch("t", of: "gpus", before, atMillis: 1)
            #expect((world.auditor.finding == nil) == (count < 3))
        }
        #expect(world.auditor.finding == "t makes 3 machines of at most 2 in gpus at 1")
    }

    @Test("machines above a limit in dollars")
    func tooExpensive() {
        var pool = Self.pool()
        pool.offerings[0].pricePerHourMicroUSD = 7
        pool.spendLimits = [SpendLimit(.total, maxPerHourMicroUSD: 6)]
        var world = ChaosWorld(seed: 1, options: ChaosOptions.plain)
        world.cloud = SimulatedCloud(pools: [pool])
        world.cloud.setCapacity(1, of: Self.spot)
        _ = world.store.record(Self.claim(["m0"]))
        _ = world.cloud.make(Self.spot, of: "gpus", token: "t", atMillis: 0)
        let before = world
        world.auditor.checkLaunch("t", of: "gpus", before, atMillis: 1)
        #expect(world.auditor.finding == "t raises the price of gpus to 7, above 6, at 1")
    }

    /// A machine with a pod, and an unused one of the same kind that was bought to replace it.
    private static func replacing() -> (world: ChaosWorld, claim: LaunchClaim) {
        var world = ChaosWorld(seed: 1, options: ChaosOptions.plain)
        world.cloud = SimulatedCloud(pools: [Self.pool()])
        world.cloud.setCapacity(2, of: Self.spot)
        for token in ["t", "u"] { _ = world.cloud.make(Self.spot, of: "gpus", token: token, atMillis: 0) }
        var claim = Self.claim(["m1"], token: "u")
        claim.replaces = NodeName("m0")
        _ = world.store.record(claim)
        return (world, claim)
    }

    @Test("a replacement that saves nothing")
    func noSaving() {
        let (world, claim) = Self.replacing()
        var auditor = Auditor()
        auditor.checkSaving(of: claim, world)
        #expect(auditor.finding?.contains("saves nothing") == true)
    }

    @Test("a taint that cluster-autoscaler would copy")
    func copiedTaint() {
        var world = ChaosWorld(seed: 1, options: ChaosOptions.plain)
        world.auditor.checkTaint(.scaleDown, on: Self.n0, atMillis: 1)
        #expect(world.auditor.finding == nil)
        world.auditor.checkTaint(Taint(key: "berth.dev/giving-back", effect: .noSchedule), on: Self.n0, atMillis: 1)
        #expect(world.auditor.finding?.contains("would copy") == true)
    }

    @Test("an order that is left at Karpenter or cluster-autoscaler, and a node that the autoscaler may remove")
    func orders() {
        let ending = Self.bought(.karpenter) { world in
            world.karpenter.claims["t-0"] = .init(
                token: "t", pool: "gpus", offering: Self.spot, bornMillis: 0, machine: MachineID("m0"),
                isTerminating: true)
        }
        #expect(ending == "NodeClaim t-0 never ends")
        let request = Self.bought(.autoscaler) { world in
            world.autoscaler.requests["u"] = .init(pool: "gpus", offering: Self.spot, count: 1, before: [])
        }
        #expect(request == "ProvisioningRequest u is left")
        #expect(
            Self.bought(.autoscaler) { $0.autoscaler.protected = [] }
                == "the autoscaler may remove m0, which Berth has")
    }

    // MARK: Claimed devices

    private static func deviceClaim(_ change: (inout SimulatedDeviceClaim) -> Void) -> SimulatedDeviceClaim {
        var claim = SimulatedDeviceClaim(name: "c", node: NodeName("n0"), devices: ["gpu-0"])
        change(&claim)
        return claim
    }

    @Test("a claim that is reserved for a pod which is gone is found, and one that holds devices for no pod")
    func leftClaim() {
        var world = ChaosWorld(seed: 1, options: ChaosOptions.plain)
        #expect(world.auditor.deviceFinding(of: world) == nil)
        world.store.put(Self.deviceClaim { _ in })
        #expect(world.auditor.deviceFinding(of: world) == "ResourceClaim c holds devices for no pod")
        world.store.put(Self.deviceClaim { $0.reservedFor = ["u1"] })
        #expect(world.auditor.deviceFinding(of: world) == "ResourceClaim c is reserved for u1, which is gone")
    }

    @Test("a NodeClaim that waits for its machine for too long is found, and one that is left without")
    func waitingClaim() {
        var world = ChaosWorld(seed: 1, options: ChaosOptions.plain)
        world.leaseHolder = 0
        let offering = OfferingKey(instanceType: "box-8", zone: "a", capacityType: .spot)
        world.karpenter.claims["t-0"] = .init(token: "t", pool: "gpus", offering: offering, bornMillis: 0)
        #expect(world.auditor.orderFinding(of: world) == "NodeClaim t-0 is left without a machine")
        world.now = 60_000
        world.auditor.checkWaitingClaims(world)
        #expect(world.auditor.finding == nil)
        world.now = 600_000
        world.auditor.checkWaitingClaims(world)
        #expect(world.auditor.finding?.hasPrefix("NodeClaim t-0 has had no machine for 600000 ms") == true)
    }
}
