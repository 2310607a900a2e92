import ControlLoop
import SchedulingModel
import TestSupport
import Testing

@Suite("Broken nodes")
struct NodeHealthTests {
    private static let day: Int64 = 86_400_000
    private static let unreachable = Taint(key: Taint.unreachableKey, effect: .noExecute)
    private static let gang = PodGroup(key: PodGroupKey(namespace: "ml", name: "g"), minMember: 2)

    private static func node(_ name: String, _ kind: HealthReport.Kind? = nil, signal: String = "XID") -> NodeState {
        var node = CapacityWorld.node(name)
        node.healthFacts.reports = kind.map { [HealthReport($0, signal: signal, text: "\(signal)=True")] } ?? []
        return node
    }

    private static func pod(
        _ name: String, on node: String? = nil, group: String? = nil, isTerminating: Bool = false
    ) -> ObservedPod {
        var state = PodState.gpu(name, count: 8, on: node, group: group)
        state.isTerminating = isTerminating
        return ObservedPod(state: state, uid: name, version: isTerminating ? 2 : 1, mechanism: .binding)
    }

    private static func configuration(_ change: (inout HealthPolicy) -> Void) -> ControlLoopConfiguration {
        var configuration = CapacityWorld.configuration()
        change(&configuration.health)
        return configuration
    }

    /// A cluster in which nothing can be bought.
    private static func world(
        _ nodes: [NodeState], pods: [ObservedPod] = [], _ change: (inout HealthPolicy) -> Void = { _ in }
    ) -> CapacityWorld {
        CapacityWorld(
            nodes: nodes, pods: pods, groups: [self.gang], pool: CapacityWorld.pool(maxNodes: 0),
            configuration: self.configuration(change))
    }

    // MARK: A broken agent

    @Test("three nodes with one fault are closed; with a fourth the agent is doubted, and no fault is remembered")
    func brokenAgent() {
        let names = ["a", "b", "c", "d"]
        var world = Self.world(names.map { Self.node($0) })
        world.apply(names.prefix(3).map { .nodeChanged(Self.node($0, .fault)) })
        world.apply([.podChanged(Self.pod("p")), .podChanged(Self.pod("q"))])
        #expect(world.boundNodes == ["d"])
        world.apply(.nodeChanged(Self.node("d", .fault)))
        #expect(world.boundNodes == ["d", "a"])
        #expect(world.node("a")?.health.state == .degraded)
        world.apply(names.map { .nodeChanged(Self.node($0)) })
        #expect(names.allSatisfy { world.node($0)?.faultRisk == .usual })
    }

    @Test("when an agent is no longer doubted, the fault of a starting node counts again too")
    func doubtEndsDuringStart() {
        var new = Self.node("new", .fault)
        new.creationSeconds = 1_000_000
        var bare = new
        (bare.devicePools, bare.unreportedDevices) = ([], .nvidiaGPU)
        var world = Self.world(["a", "b", "c", "d"].map { Self.node($0, .fault) } + [bare])
        world.apply(.nodeChanged(new))
        #expect(world.node("new")?.health.state == .degraded)
        world.apply(.nodeChanged(Self.node("a")))
        #expect(world.node("new")?.health.state == .faulty)
    }

    @Test("maintenance closes any number of nodes")
    func maintenance() {
        let world = Self.world(["a", "b", "c", "d"].map { Self.node($0, .maintenance) }, pods: [Self.pod("p")])
        #expect(world.loop.published?.plan.pending.map(\.reason) == [.nodeUnhealthy])
    }

    // MARK: Memory

    @Test("a repaired node's risk falls after a day, a week and a month")
    func risk() {
        var world = Self.world([Self.node("a", .fault)])
        world.apply(.nodeChanged(Self.node("a")))
        var risks = [world.node("a")?.faultRisk]
        for days: Int64 in [1, 7, 30] {
            #expect(world.loop.nextDeadlineMillis ?? .max <= days * Self.day)
            world.pass(days * Self.day - world.now)
            risks.append(world.node("a")?.faultRisk)
        }
        #expect(risks == [.repairedToday, .repairedThisWeek, .repairedThisMonth, .usual])
    }

    @Test("the memory can be turned off")
    func withoutMemory() {
        var world = Self.world([Self.node("a", .fault)]) { $0.remembersFaults = false }
        world.apply(.nodeChanged(Self.node("a")))
        #expect(world.node("a")?.faultRisk == .usual)
        #expect(world.take(\.recordCalls).filter { !world.answers($0) } == [.market(.read)])
    }

    @Test("a flapping condition is one fault")
    func flapping() {
        var world = Self.world([Self.node("a")])
        for _ in 0..<5 {
            world.apply(.nodeChanged(Self.node("a", .fault)))
            world.pass(10_000)
            world.apply(.nodeChanged(Self.node("a")))
            world.pass(10_000)
        }
        let fault = MachineFault(signal: "XID", startSeconds: 1_000_000, endSeconds: 1_000_090)
        #expect(world.node("a")?.healthFacts.faults == [fault])
    }

    @Test("faults belong to the machine, not to the node's name")
    func machines() {
        var world = Self.world([Self.node("a", .fault)])
        var (renamed, other) = (Self.node("b"), Self.node("a"))
        (renamed.providerID, other.providerID) = (other.providerID, "sim:///a/new")
        world.apply([.nodeChanged(other), .nodeChanged(renamed)])
        #expect(world.node("a")?.faultRisk == .usual)
        #expect(world.node("b")?.faultRisk == .repairedToday)
    }

    @Test(
        "a dead kubelet is remembered, a reboot after a cordon is not",
        arguments: [([unreachable], FaultRisk.repairedToday), ([unreachable, .unschedulable], .usual)])
    func deadKubelet(taints: [Taint], risk: FaultRisk) {
        var world = Self.world([Self.node("a")])
        world.apply(.nodeChanged(CapacityWorld.node("a", taints: taints)))
        // The kubelet reports its new boot ID before Kubernetes removes the taints.
        for taints in [taints, []] {
            var node = CapacityWorld.node("a", taints: taints)
            node.healthFacts.bootID = "second"
            world.apply(.nodeChanged(node))
        }
        #expect(world.node("a")?.faultRisk == risk)
    }

    @Test("a node that returns without a restart was not repaired", arguments: [false, true])
    func lostConnection(wasDownAtStart: Bool) {
        var up = Self.node("a")
        up.healthFacts.bootID = "first"
        var down = up
        down.taints = [Self.unreachable]
        var world = Self.world([wasDownAtStart ? down : up])
        world.apply(.nodeChanged(down))
        world.pass(20_000)
        world.apply(.nodeChanged(up))
        #expect(world.node("a")?.faultRisk == .usual)
        #expect(world.node("a")?.isOnProbation == false)
    }

    @Test("a leader writes nothing until it has read the stored memory, and then writes both")
    func store() {
        var world = Self.world([Self.node("a", .fault), Self.node("b")])
        #expect(world.take(\.recordCalls).filter { !world.answers($0) } == [.faults(.read), .market(.read)])
        world.loop.receive(.faults(.failed), atMillis: 0)
        #expect(world.loop.step([], atMillis: 1000).recordCalls.isEmpty)
        #expect(world.loop.step([], atMillis: 60_000).recordCalls == [.faults(.read)])
        // The earlier leader saw this fault begin. It has ended since.
        var old = MachineFault(signal: "Old", startSeconds: 900_000)
        world.loop.receive(.faults(.read(FaultMemory([MachineID("b"): [old]]))), atMillis: 60_000)
        old.endSeconds = 1_000_060
        let both = [MachineID("a"): [MachineFault(signal: "XID", startSeconds: 1_000_000)], MachineID("b"): [old]]
        #expect(world.loop.step([], atMillis: 60_000).recordCalls == [.faults(.write(FaultMemory(both)))])
        #expect(world.node("b")?.faultRisk == .repairedToday)
        world.loop.receive(.faults(.written), atMillis: 60_000)
        #expect(world.loop.step([], atMillis: 120_000).recordCalls.isEmpty)
    }

    @Test("a fault while a new node gets its drivers counts only if it outlasts the start", arguments: [false, true])
    func starting(lasts: Bool) {
        var node = Self.node("a", .fault)
        node.creationSeconds = 1_000_000
        var bare = node
        (bare.devicePools, bare.unreportedDevices) = ([], .nvidiaGPU)
        var world = Self.world([bare]) { $0.repairs = true }
        world.pass(120_000)
        world.apply(.nodeChanged(node))
        world.pass(120_000)
        #expect(world.node("a")?.health.state == .faulty && world.node("a")?.healthFacts.isDueForRepair == false)
        if !lasts { node.healthFacts.reports = [] }
        world.apply(.nodeChanged(node))
        world.pass(360_000)
        #expect(world.node("a")?.healthFacts.faults.count == (lasts ? 1 : 0))
    }

    @Test("a new machine that reports a fault does not cause another purchase at once")
    func faultyPurchase() {
        var world = CapacityWorld(pods: [Self.pod("p")])
        world.write()
        world.launch(.launched([MachineID("m1")]))
        world.write()
        world.apply(.nodeChanged(Self.node("m1", .fault)))
        world.pass(60_000)
        world.write()
        #expect(world.written.values.map { $0.machines.map(\.phase) } == [[.expected]])
    }

    // MARK: Gangs

    private static let members = [pod("g-0", on: "m1", group: "g"), pod("g-1", on: "m2", group: "g")]

    @Test("a gang is reported from the fault under it until its successor has a node")
    func impairedGang() {
        var world = Self.world([Self.node("m1"), Self.node("m2")], pods: Self.members)
        var reports = [world.impairment]
        for event: Event in [
            .nodeChanged(Self.node("m1", .lostDevices)),
            .nodeChanged(CapacityWorld.node("m1", taints: [Self.unreachable])),
            .podChanged(Self.pod("g-0", on: "m1", group: "g", isTerminating: true)),
            .podRemoved(Self.members[0].state.key, uid: "g-0"), .podChanged(Self.pod("g-2", group: "g")),
            .nodeChanged(Self.node("m3")),
        ] {
            world.pass(1000)
            world.apply(event)
            reports.append(world.impairment)
        }
        #expect(
            reports == [
                "", "atRisk onFaultyNode m1", "stalled onDownNode m1", "stalled stuckTerminating m1", "stalled gone m1",
                "stalled gone m1", "",
            ])
    }

    @Test(
        "a gang whose member stays Terminating on a dead node yields its other node, but only to waiting work",
        arguments: [(true, true, ["g-1"]), (true, false, []), (false, true, [])])
    func stalledGang(isTerminating: Bool, hasWaitingPod: Bool, evicted: [String]) {
        let lost = Self.pod("g-0", on: "m1", group: "g", isTerminating: isTerminating)
        var world = Self.world(
            [CapacityWorld.node("m1", taints: [Self.unreachable]), Self.node("m2")],
            pods: [lost, Self.members[1]] + (hasWaitingPod ? [Self.pod("waits")] : []))
        world.pass(59_000)
        #expect(world.evictedPods.isEmpty)
        world.pass(1000)
        #expect(world.evictedPods == evicted)
    }

    @Test("a member that has not been created does not make up for one on a dead node")
    func stalledWithLateMember() {
        let late = ObservedPod(lateMember: .gpu("g-2", count: 8, group: "g"))
        var world = Self.world(["m1", "m2", "m3"].map { Self.node($0) }, pods: Self.members + [late])
        world.pass(1000)
        world.apply(.nodeChanged(CapacityWorld.node("m1", taints: [Self.unreachable])))
        world.pass(1000)
        #expect(world.impairment == "stalled onDownNode m1")
    }

    @Test("a gang that came after a node lost a GPU is not reported")
    func afterLostDevice() {
        var world = Self.world([Self.node("m1"), Self.node("m2")])
        world.apply(.nodeChanged(Self.node("m1", .lostDevices)))
        var members = Self.members
        members[0].state.creationSeconds = 1_000_001
        world.apply(members.map(Event.podChanged))
        #expect(world.impairment.isEmpty)
    }

    // MARK: Repair

    @Test("a fault evicts no pod by default")
    func noRepair() {
        var world = Self.world([Self.node("m1", .fault), Self.node("m2")], pods: Self.members)
        for _ in 0..<10 { world.pass(60_000) }
        #expect(world.evictedPods.isEmpty)
    }

    @Test("with repair, the gang is told to checkpoint after a minute, and the member is evicted later")
    func repair() {
        var world = Self.world([Self.node("m1", .fault), Self.node("m2")], pods: Self.members) { $0.repairs = true }
        world.pass(59_000)
        #expect(!world.briefs.contains { $0.hasPrefix("mark") })
        world.pass(1000)
        let marks = world.asked.compactMap { if case .mark(_, let mark) = $0.kind { mark } else { nil } }
        #expect(marks.map(\.fault) == ["XID=True", "XID=True"])
        #expect(marks.map(\.byMillis) == [1_000_330_000, 1_000_330_000])
        world.pass(270_000)
        #expect(world.evictedPods == ["g-0"])
    }

    @Test("a machine that stays keeps its pods without devices, its hardware tests, and pods that come later")
    func repairInPlace() {
        var (plain, test, late) = (Self.pod("plain", on: "m1"), Self.pod("test", on: "m1"), Self.pod("late", on: "m1"))
        plain.state.deviceRequests = []
        test.state.constraints.tolerations = [.faults]
        late.state.creationSeconds = 1_000_100
        var world = Self.world([Self.node("m1", .fault)], pods: [Self.pod("early", on: "m1"), plain, test]) {
            $0.repairs = true
        }
        world.pass(60_000)
        world.pass(40_000)
        world.apply(.podChanged(late))
        world.pass(230_000)
        #expect(world.evictedPods == ["early"])
    }

    @Test("a repair ends if the fault goes away, or if the agent turns out to be broken", arguments: [true, false])
    func withdrawnRepair(isAgentBroken: Bool) {
        let others = ["m2", "m3", "m4"]
        var world = Self.world([Self.node("m1", .fault)] + others.map { Self.node($0) }, pods: Self.members) {
            $0.repairs = true
        }
        world.pass(60_000)
        world.apply(
            isAgentBroken ? others.map { .nodeChanged(Self.node($0, .fault)) } : [.nodeChanged(Self.node("m1"))])
        for _ in 0..<10 { world.pass(60_000) }
        #expect(world.evictedPods.isEmpty)
    }

    @Test("a new leader continues a repair only if the fault is still there", arguments: [true, false])
    func restoredRepair(isFaulty: Bool) {
        var node = Self.node("m1", isFaulty ? .fault : nil)
        node.taints = [Taint(key: Taint.interruptionKey, value: "fault-1000040", effect: .noSchedule)]
        var world = Self.world([node, Self.node("m2")], pods: Self.members) { $0.repairs = true }
        world.pass(30_000)
        #expect(world.evictedPods == (isFaulty ? ["g-0"] : []))
    }

    @Test("no repair begins if all nodes of a very small cluster report the fault")
    func allNodesFaulty() {
        var world = Self.world([Self.node("m1", .fault), Self.node("m2", .fault)], pods: Self.members) {
            $0.repairs = true
        }
        for _ in 0..<10 { world.pass(60_000) }
        #expect(world.evictedPods.isEmpty)
    }

    @Test("only three repairs begin in an hour in a small cluster")
    func repairLimit() {
        let names = ["a", "b", "c", "d"]
        var world = Self.world(names.map { Self.node($0, .fault, signal: $0) }) { $0.repairs = true }
        world.pass(60_000)
        #expect(names.filter { world.node($0)?.healthFacts.isDueForRepair == true } == ["a", "b", "c"])
        world.pass(3_600_000)
        #expect(world.node("d")?.healthFacts.isDueForRepair == true)
    }

    @Test(
        "a faulty machine is deleted, unless it is reserved or another tool repairs it",
        arguments: [
            (CapacityType.onDemand, HealthReport.Kind.fault, true), (.reserved, .fault, false),
            (.onDemand, .repairing, false),
        ])
    func replacement(type: CapacityType, kind: HealthReport.Kind, isDeleted: Bool) {
        let offering = OfferingKey(instanceType: "box-8", zone: "b", capacityType: type)
        let claim = LaunchClaim(
            token: "t-m1", pool: "gpus", offering: offering, count: 1, sinceMillis: 999_990_000, phase: .launched,
            machines: [.init(id: MachineID("m1"), phase: .joined)], version: 5)
        var node = Self.node("m1", kind)
        var world = CapacityWorld(
            nodes: [node], pods: [Self.pod("p", on: "m1")], claims: [claim],
            machines: [.init(id: MachineID("m1"), offering: offering, token: "t-m1")],
            configuration: Self.configuration { $0.repairs = true })
        world.pass(60_000)
        world.write()
        #expect(world.briefs.contains { $0.hasPrefix("launch") }, "the replacement is bought first")
        for action in world.asked { if case .taint(_, let taint, true) = action.kind { node.taints.append(taint) } }
        world.apply(.nodeChanged(node))
        world.pass(270_000)
        world.apply(.podRemoved(Self.pod("p").state.key, uid: "p"))
        world.write()
        world.write()
        #expect((world.written["t-m1"]?.machines.first?.phase == .leaving) == isDeleted)
    }
}

extension CapacityWorld {
    fileprivate func node(_ name: String) -> NodeState? { self.loop.node(NodeName(name)) }

    fileprivate var boundNodes: [String] {
        self.actions.compactMap { if case .bind(_, let assignment) = $0.kind { assignment.node.rawValue } else { nil } }
    }

    fileprivate var evictedPods: [String] {
        self.actions.compactMap { if case .evict(let target, _) = $0.kind { target.key.name } else { nil } }
    }

    fileprivate var impairment: String {
        self.loop.published?.impairedGangs.map { "\($0.state) \($0.worst.fate) \($0.worst.node)" }.joined() ?? ""
    }
}
