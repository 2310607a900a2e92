import ControlLoop
import LoopTranscripts
import SchedulingModel
import TestSupport
import Testing

@Suite("Lost machines")
struct LostMachineTests {
    private static func running(_ name: String, isTerminating: Bool = false, version: UInt64 = 1) -> ObservedPod {
        var pod = ObservedPod(state: .gpu(name, count: 8, on: "m1"), uid: name, version: version, mechanism: .scheduler)
        pod.state.isTerminating = isTerminating
        return pod
    }

    private static func unreachable(_ name: String) -> NodeState {
        CapacityWorld.node(name, taints: [Taint(key: Taint.unreachableKey, effect: .noExecute)])
    }

    // MARK: Unreachable nodes

    @Test("a claim of an earlier release finds its machine of an Azure scale set again")
    func scaleSet() {
        var node = CapacityWorld.node("aks-gpu-0")
        node.providerID = "azure:///subscriptions/s/virtualMachineScaleSets/gpu/virtualMachines/0"
        let claim = LaunchClaim(
            token: "t-0", pool: "gpus", offering: CapacityWorld.spot, count: 1, sinceMillis: 999_990_000,
            phase: .launched, machines: [.init(id: MachineID("0"), phase: .joined)], version: 5)
        var world = CapacityWorld(
            nodes: [node], pods: [ConsolidationTests.pod("a", on: "aks-gpu-0")], claims: [claim],
            machines: [.init(id: MachineID("gpu/0"), offering: CapacityWorld.spot, token: "t-0")])
        #expect(world.take(\.machineEvents).isEmpty)
        #expect(world.briefs == ["record t-0 1 in a launched [gpu/0 joined]"])
    }

    @Test("a node that has been unreachable for long is scaled down, even if a pod is still terminating there")
    func unreachable() {
        var world = CapacityWorld.bought(1, pods: [Self.running("a")])
        world.apply(.nodeChanged(Self.unreachable("m1")))
        world.apply(.podChanged(Self.running("a", isTerminating: true, version: 2)))
        world.pass(1_199_999)
        #expect(world.briefs.isEmpty)
        world.pass(1)
        #expect(world.briefs == ["taint m1 berth.dev/giving-back"])
        world.answer(world.asked[0], .succeeded)
        world.apply(.nodeChanged(Self.tainted(Self.unreachable("m1"))))
        world.pass(5000)
        world.write()
        #expect(world.briefs.contains("delete m1"))
    }

    private static func tainted(_ node: NodeState) -> NodeState {
        var node = node
        node.taints.append(.scaleDown)
        return node
    }

    @Test("a restarted controller knows since when a node is unreachable")
    func unreachableBefore() {
        var node = Self.unreachable("m1")
        node.notReadySinceSeconds = 1_000_000 - 1100
        var world = CapacityWorld.bought(1, pods: [Self.running("a", isTerminating: true)])
        world.apply(.nodeChanged(node))
        world.pass(99_999)
        #expect(world.briefs.isEmpty)
        world.pass(1)
        #expect(world.briefs == ["taint m1 berth.dev/giving-back"])
    }

    @Test("a node that becomes ready again is kept, and so is one with a pod that tolerates the state")
    func reachableAgain() {
        var world = CapacityWorld.bought(1, pods: [Self.running("a", isTerminating: true)])
        world.apply(.nodeChanged(Self.unreachable("m1")))
        world.pass(1_000_000)
        world.apply(.nodeChanged(CapacityWorld.node("m1")))
        world.apply(.nodeChanged(Self.unreachable("m1")))
        world.pass(1_000_000)
        #expect(world.briefs.isEmpty)
        var tolerated = CapacityWorld.bought(1, pods: [Self.running("a")])
        tolerated.apply(.nodeChanged(Self.unreachable("m1")))
        tolerated.pass(10_000_000)
        #expect(tolerated.briefs.isEmpty)
    }

    // MARK: Groups that replace lost machines themselves

    private static func listed(_ id: String, token: String? = nil) -> ListedMachine {
        ListedMachine(id: MachineID(id), offering: CapacityWorld.spot, token: token)
    }

    private static var groupPool: NodePool {
        var pool = CapacityWorld.pool()
        pool.replacesLostMachines = true
        return pool
    }

    /// The loop has just asked to delete `m1`.
    private static func deletingIdleMachine() -> CapacityWorld {
        var world = CapacityWorld.bought(1, pods: [], pool: Self.groupPool)
        world.pass(60_000)
        world.pass(0)
        world.apply(.nodeChanged(Self.tainted(CapacityWorld.node("m1"))))
        world.pass(5000)
        world.write()
        return world
    }

    @Test("the machine that a group creates to replace a lost one is adopted, and scaled down when it is idle")
    func successor() {
        var world = CapacityWorld.bought(1, pods: [], pool: Self.groupPool)
        world.apply(.nodeRemoved(NodeName("m1")))
        world.answerList([])
        #expect(!world.briefs.contains("forget t-m1"))
        world.write()
        world.pass(10_000)
        world.answerList([Self.listed("new")])
        #expect(world.briefs.contains("record t-1 1 in a launched [new expected]"))
        world.pass(1000)
        #expect(world.briefs.allSatisfy { !$0.contains("t-m1") }, "a crash before the write would lose the machine")
        world.write()
        #expect(world.briefs == ["forget t-m1"])
        world.join("new")
        world.write()
        world.pass(60_000)
        #expect(world.briefs.contains("taint new berth.dev/giving-back"))
    }

    @Test("a machine that existed before the loss, or that appears without one, is not adopted")
    func unrelatedMachines() {
        var world = CapacityWorld.bought(1, pods: [Self.running("a")], pool: Self.groupPool)
        world.apply(.leadershipLost)
        world.apply(.leadershipGained)
        world.answerList([Self.listed("m1", token: "t-m1"), Self.listed("other")])
        #expect(world.briefs.isEmpty)
        world.apply(.nodeRemoved(NodeName("m1")))
        world.answerList([Self.listed("other")])
        world.write()
        world.pass(10_000)
        world.answerList([Self.listed("other")])
        #expect(!world.briefs.contains { $0.contains("other") })
    }

    @Test("a replacement that is listed before the loss is certain is adopted")
    func earlySuccessor() {
        var world = CapacityWorld(pods: [ConsolidationTests.pod("a", 8, on: nil)], pool: Self.groupPool)
        world.write()
        world.launch(.launched([MachineID("m1")]))
        world.write()
        world.apply(.leadershipLost)
        world.apply(.leadershipGained)
        world.answerList([Self.listed("new")])
        #expect(!world.briefs.contains { $0.contains("new") }, "the list may be behind the launch")
        world.pass(60_000)
        world.answerList([Self.listed("new")])
        #expect(world.briefs.contains { $0.hasSuffix("launched [new expected]") })
    }

    @Test("a machine that the cloud may have reclaimed before Berth deleted it gets a replacement")
    func takenBeforeItWasDeleted() {
        var world = CapacityWorld.bought(1, pods: [], pool: Self.groupPool)
        world.answerList([Self.listed("m1", token: "t-m1")])
        world.apply(.noticed(InterruptionNotice(machine: MachineID("m1"), atMillis: 5000)))
        var node = CapacityWorld.node("m1")
        node.taints.append(.interruption(atSeconds: 1_000_005))
        world.apply(.nodeChanged(node))
        world.pass(5000)
        world.write()
        node.taints.append(.scaleDown)
        world.apply(.nodeChanged(node))
        for action in world.asked where action.kind.brief == "delete m1" { world.answer(action, .succeeded) }
        world.write()
        world.pass(10_000)
        world.answerList([Self.listed("new")])
        #expect(world.briefs.contains { $0.hasSuffix("launched [new expected]") })
    }

    @Test("replacements are found for machines that were lost while they had no claim", arguments: [["m2"], []])
    func lostWithoutClaim(left: [String]) {
        func listed(_ names: [String]) -> [ListedMachine] { names.map { Self.listed($0, token: "old-1") } }
        var world = CapacityWorld(
            nodes: [CapacityWorld.node("m1"), CapacityWorld.node("m2")], pods: [], pool: Self.groupPool,
            machines: listed(["m1", "m2"]) + [Self.listed("other")])
        for name in ["m1", "m2"] where !left.contains(name) { world.apply(.nodeRemoved(NodeName(name))) }
        world.pass(60_000)
        world.answerList(listed(left) + [Self.listed("other")])
        world.write()
        world.pass(10_000)
        world.answerList(listed(left) + [Self.listed("new"), Self.listed("other")])
        #expect(world.briefs.contains { $0.hasSuffix("launched [new expected]") })
        #expect(!world.briefs.contains { $0.contains("other") })
    }

    @Test("a replacement counts for the lost machine, not for one that was deleted before it joined")
    func certainLossFirst() {
        var claim = LaunchClaim(
            token: "old-1", pool: "gpus", offering: CapacityWorld.spot, count: 2, sinceMillis: 999_990_000,
            phase: .launched,
            machines: [.init(id: MachineID("m1"), phase: .leaving), .init(id: MachineID("m2"), phase: .joined)],
            version: 5)
        claim.unrelatedMachines = []
        var world = CapacityWorld(
            nodes: [CapacityWorld.node("m2")], pods: [Self.running("a")], pool: Self.groupPool, claims: [claim],
            machines: [Self.listed("m1", token: "old-1"), Self.listed("m2", token: "old-1")])
        for action in world.asked where action.kind.brief == "delete m1" { world.answer(action, .succeeded) }
        world.apply(.nodeRemoved(NodeName("m2")))
        world.pass(10_000)
        world.answerList([])
        world.write()
        world.pass(30_000)
        world.answerList([Self.listed("new")])
        let adopted = world.asked.compactMap { action in
            if case .record(let claim) = action.kind { claim.succeeds } else { nil }
        }
        #expect(adopted == [MachineID("m2")])
    }

    @Test("a replacement counts for a lost machine without a claim, not for a launch that may have had no machine")
    func lossWithoutClaimFirst() {
        var claim = LaunchClaim(
            token: "old-1", pool: "gpus", offering: CapacityWorld.spot, count: 1, sinceMillis: 999_990_000,
            phase: .closing, version: 5)
        claim.unrelatedMachines = []
        var world = CapacityWorld(
            nodes: [CapacityWorld.node("m1")], pods: [], pool: Self.groupPool, claims: [claim],
            machines: [Self.listed("m1", token: "old-2")])
        world.apply(.nodeRemoved(NodeName("m1")))
        world.pass(10_000)
        world.answerList([Self.listed("new")])
        let adopted = world.asked.compactMap { action in
            if case .record(let claim) = action.kind { claim.succeeds } else { nil }
        }
        #expect(adopted == [MachineID("m1")])
    }

    @Test("the machines of an abandoned launch are listed soon, so that the loss of one is noticed")
    func abandonedLaunch() {
        var world = CapacityWorld(pods: [ConsolidationTests.pod("a", 8, on: nil)], pool: Self.groupPool)
        world.write()
        world.launch(.unknown)
        world.loop.use(isPaused: true, atMillis: world.nowMillis)
        world.pass(5000)
        world.write()
        world.pass(5000)
        #expect(world.briefs == ["list gpus"])
    }

    @Test("a refused order keeps its claim while an earlier call may still order again")
    func refusalAfterLostReply() {
        var world = CapacityWorld(pods: [ConsolidationTests.pod("a", 8, on: nil)])
        world.write()
        for answer in [PoolResult.underWay, .unknown, .refused(.noCapacity)] {
            world.pass(2000)
            world.launch(answer)
        }
        #expect(world.briefs.contains("record t-1 1 in a closing []"))
        world.write()
        #expect(!world.briefs.contains("forget t-1"))
    }

    @Test("a machine that is lost after a failed deletion gets a replacement")
    func lostAfterFailedDeletion() throws {
        var world = Self.deletingIdleMachine()
        world.answer(try #require(world.asked.first { $0.kind.brief == "delete m1" }), .unavailable)
        world.apply(.nodeRemoved(NodeName("m1")))
        world.answerList([Self.listed("new")])
        #expect(world.briefs.contains { $0.hasSuffix("launched [new expected]") })
    }

    @Test("a machine that is lost after a failed deletion gets a replacement in a leader's first minute too")
    func lostAfterFailedDeletionOfNewLeader() throws {
        let claim = LaunchClaim(
            token: "old-1", pool: "gpus", offering: CapacityWorld.spot, count: 1, sinceMillis: 999_990_000,
            phase: .launched, machines: [.init(id: MachineID("m1"), phase: .leaving)], version: 5)
        var world = CapacityWorld(
            nodes: [Self.tainted(CapacityWorld.node("m1"))], pods: [], pool: Self.groupPool, claims: [claim],
            machines: [Self.listed("m1", token: "old-1")])
        world.pass(5000)
        world.answer(try #require(world.asked.first { $0.kind.brief == "delete m1" }), .unavailable)
        world.apply(.nodeRemoved(NodeName("m1")))
        world.pass(2000)
        world.answer(try #require(world.asked.first { $0.kind.brief == "delete m1" }), .succeeded)
        world.answerList([Self.listed("new")])
        #expect(world.briefs.contains { $0.hasSuffix("launched [new expected]") })
    }

    @Test("a stranger's machine is not taken for the replacement of one that an earlier leader has deleted")
    func deletedByEarlierLeader() throws {
        var claim = LaunchClaim(
            token: "old-1", pool: "gpus", offering: CapacityWorld.spot, count: 1, sinceMillis: 999_990_000,
            phase: .launched, machines: [.init(id: MachineID("m1"), phase: .leaving)], version: 5)
        claim.unrelatedMachines = []
        var world = CapacityWorld(
            nodes: [Self.tainted(CapacityWorld.node("m1"))], pods: [], pool: Self.groupPool, claims: [claim],
            machines: [Self.listed("other")])
        world.pass(5000)
        world.answer(try #require(world.asked.first { $0.kind.brief == "delete m1" }), .unavailable)
        world.apply(.nodeRemoved(NodeName("m1")))
        world.pass(2000)
        world.answer(try #require(world.asked.first { $0.kind.brief == "delete m1" }), .succeeded)
        world.answerList([Self.listed("other")])
        #expect(world.briefs == ["forget old-1"])
    }

    @Test("no replacement is expected for a machine whose node existed when it was deleted")
    func scaledDown() {
        var world = Self.deletingIdleMachine()
        // The node object is deleted before the provider answers.
        let deletion = world.asked.first { $0.kind.brief == "delete m1" }
        world.apply(.nodeRemoved(NodeName("m1")))
        if let deletion { world.answer(deletion, .succeeded) }
        world.write()
        #expect(world.briefs.contains("forget t-m1"))
    }

    @Test("after a restart the claim tells that a replacement is expected")
    func restart() {
        var claim = LaunchClaim(
            token: "old-1", pool: "gpus", offering: CapacityWorld.spot, count: 1, sinceMillis: 999_990_000,
            phase: .launched, version: 5)
        claim.lost = [MachineID("m1")]
        claim.unrelatedMachines = [MachineID("other")]
        let world = CapacityWorld(
            pods: [], pool: Self.groupPool, claims: [claim], machines: [Self.listed("new"), Self.listed("other")])
        #expect(world.briefs.contains("record t-1 1 in a launched [new expected]"))
    }

    @Test("a machine that vanished before it joined gets a replacement, also if the controller restarts in between")
    func restartAfterUncertainLoss() throws {
        var claim = LaunchClaim(
            token: "old-1", pool: "gpus", offering: CapacityWorld.spot, count: 2, sinceMillis: 999_990_000,
            phase: .launched,
            machines: [.init(id: MachineID("m1"), phase: .leaving), .init(id: MachineID("m2"), phase: .joined)],
            version: 5)
        claim.unrelatedMachines = []
        func world(_ claim: LaunchClaim, besides other: ListedMachine) -> CapacityWorld {
            CapacityWorld(
                nodes: [CapacityWorld.node("m2")], pods: [], pool: Self.groupPool, claims: [claim],
                machines: [other, Self.listed("m2", token: "old-1")])
        }
        var first = world(claim, besides: Self.listed("m1", token: "old-1"))
        for action in first.asked where action.kind.brief == "delete m1" { first.answer(action, .succeeded) }
        first.write()
        let restarted = world(try #require(first.written["old-1"]), besides: Self.listed("new"))
        #expect(restarted.briefs.contains { $0.hasSuffix("launched [new expected]") })
    }

    @Test("a claim that an earlier leader has left without machines may still get a replacement")
    func claimWithoutMachines() {
        var claim = LaunchClaim(
            token: "old-1", pool: "gpus", offering: CapacityWorld.spot, count: 1, sinceMillis: 999_990_000,
            phase: .launched, version: 5)
        claim.unrelatedMachines = []
        var world = CapacityWorld(pods: [], pool: Self.groupPool, claims: [claim])
        #expect(!world.briefs.contains("forget old-1"))
        world.write()
        world.pass(10_000)
        world.answerList([Self.listed("new")])
        #expect(world.briefs.contains { $0.hasSuffix("launched [new expected]") })
    }

    @Test("a machine that was considered gone and registers again returns to its claim")
    func returningMachine() {
        let claim = LaunchClaim(
            token: "old-1", pool: "gpus", offering: CapacityWorld.spot, count: 2, sinceMillis: 999_990_000,
            phase: .launched, machines: [.init(id: MachineID("m1"), phase: .joined)], version: 5)
        let world = CapacityWorld(
            nodes: [CapacityWorld.node("m1"), CapacityWorld.node("m2")], pods: [], claims: [claim],
            machines: ["m1", "m2"].map { Self.listed($0, token: "old-1") })
        #expect(world.briefs == ["record old-1 2 in a launched [m1 joined, m2 joined]"])
    }

    @Test("a machine whose launch the provider has forgotten still counts")
    func forgottenToken() {
        var world = CapacityWorld.bought(1, pods: [Self.running("a")])
        world.apply(.leadershipLost)
        world.apply(.leadershipGained)
        world.answerList([Self.listed("m1")])
        #expect(world.briefs.isEmpty)
    }
}
