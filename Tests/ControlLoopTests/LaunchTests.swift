import ControlLoop
import LoopTranscripts
import SchedulingModel
import TestSupport
import Testing

private func gated(_ name: String, group: String? = "pair", on node: String? = nil, version: UInt64 = 1) -> ObservedPod
{
    ObservedPod(
        state: .gpu(name, count: 8, on: node, group: group), uid: name, version: version,
        mechanism: node == nil ? .gate : .scheduler)
}

private let pair = [PodGroup(key: PodGroupKey(namespace: "ml", name: "pair"), minMember: 2)]

@Suite("Buying nodes")
struct LaunchTests {
    private static func world(maxNodes: Int = 10) -> CapacityWorld {
        CapacityWorld(pods: [gated("a"), gated("b")], groups: pair, pool: CapacityWorld.pool(maxNodes: maxNodes))
    }

    @Test(
        "a gang that does not fit: a claim is written, nodes are launched with its token, they join, and the gang is released"
    )
    func story() {
        var world = Self.world()
        let promised = Dictionary(uniqueKeysWithValues: ["a", "b"].map { (gated($0).state.key, CapacityWorld.spot) })
        #expect(world.briefs == ["record t-1 2 in a launching []"])
        #expect(world.loop.published?.newNodes == promised)
        world.write()
        #expect(world.briefs == ["launch t-1 2 in a launching []"])
        world.launch(.launched([MachineID("m1"), MachineID("m2")]))
        #expect(world.briefs == ["record t-1 2 in a launched [m1 expected, m2 expected]"])
        world.write()
        world.pass(5000)
        #expect(world.briefs.isEmpty)
        #expect(world.loop.published?.newNodes == promised)
        // The node has registered but does not report its GPUs yet. It still counts as the bought node.
        var bare = NodeState.gpu("m1", count: 0, labels: ["topology.kubernetes.io/zone": "a"])
        bare.providerID = "sim:///a/m1"
        world.apply(.nodeChanged(bare))
        #expect(world.briefs.isEmpty)
        world.join("m1")
        world.write()
        #expect(world.actions.allSatisfy { if case .release = $0.kind { false } else { true } })
        world.join("m2")
        world.write()
        #expect(world.actions.count { if case .release = $0.kind { true } else { false } } == 2)
        #expect(world.briefs.isEmpty)
    }

    @Test("a replica that does not lead shows what a leader would buy, and buys nothing")
    func follower() {
        var loop = ControlLoop(configuration: CapacityWorld.configuration())
        let cluster = ObservedCluster(
            nodes: [], pods: [gated("a"), gated("b")], groups: pair, pools: [CapacityWorld.pool()])
        let outputs: [Output] = loop.drive([.observed(cluster)], atMillis: 0) { [$0.step($1, atMillis: 0)] }
        #expect(outputs.allSatisfy { $0.actions.isEmpty && $0.poolActions.isEmpty })
        #expect(loop.published?.purchases?.purchases.map(\.nodeCount) == [2])
        #expect(loop.published?.newNodes.count == 2)
        #expect(!loop.isLeader && loop.heldMachines.isEmpty)
    }

    @Test("nothing is bought before the provider has listed its machines")
    func listsFirst() {
        var world = CapacityWorld(pods: [gated("a"), gated("b")], groups: pair, listed: false)
        #expect(world.briefs == ["list gpus"])
        world.answerList([])
        #expect(world.briefs == ["record t-1 2 in a launching []"])
    }

    @Test("pods with time to spare wait for sold-out spot nodes, until their deadline leaves no time for it")
    func deadline() {
        // The pods must start within 10,000 s, and two interruptions take 3240 s.
        let pods = ["a", "b"].map { name in
            var pod = gated(name)
            pod.state.deadline = WorkDeadline(finishBySeconds: 1_000_000 + 13_600, runSeconds: 3600)
            return pod
        }
        var world = CapacityWorld(pods: pods, groups: pair)
        for _ in 0..<20 {
            world.write()
            world.launch(.refused(.noCapacity))
            world.write()
            for action in world.asked { if case .forget = action.kind { world.answer(action, .succeeded) } }
            #expect(!world.briefs.contains { $0.contains(" in b ") })
            world.pass(300_000)
        }
        world.pass(6_760_000 - world.now - 1)
        #expect(!world.briefs.contains { $0.contains(" in b ") })
        world.write()
        world.launch(.refused(.noCapacity))
        world.write()
        for action in world.asked { if case .forget = action.kind { world.answer(action, .succeeded) } }
        world.pass(1)
        #expect(world.briefs.contains { $0.hasPrefix("record") && $0.contains(" in b launching") })
    }

    @Test("after a lost response the same launch is repeated, never a different one")
    func lostReply() {
        var world = Self.world()
        world.write()
        world.launch(.unknown)
        #expect(world.briefs.isEmpty)
        world.pass(1000)
        #expect(world.briefs == ["launch t-1 2 in a launching []"])
        world.launch(.launched([MachineID("m1"), MachineID("m2")]))
        #expect(world.briefs == ["record t-1 2 in a launched [m1 expected, m2 expected]"])
    }

    @Test("while the provider launches, its list is not requested again and again")
    func listWhileLaunching() {
        var world = CapacityWorld.bought(1, pods: [gated("a"), gated("b")], groups: pair)
        world.write()
        world.apply(.nodeRemoved(NodeName("m1")))
        #expect(world.briefs.contains("launch t-1 1 in a launching []"))
        #expect(world.briefs.contains("list gpus"))
        world.answerList([ListedMachine(id: MachineID("m1"), offering: CapacityWorld.spot, token: "t-m1")])
        #expect(!world.briefs.contains("list gpus"))
    }

    @Test("capacity that is being freed for one pod is not used for another, which gets a node of its own")
    func roomBeingMade() {
        func pod(_ name: String, count: Int, on node: String? = nil, priority: Int32 = 0) -> ObservedPod {
            ObservedPod(
                state: .gpu(name, count: count, on: node, priority: priority), uid: name, version: 1,
                mechanism: node == nil ? .gate : .scheduler)
        }
        var pods = [
            pod("low", count: 4, on: "n1"), pod("high", count: 8, priority: 9), pod("small", count: 4),
        ]
        pods[0].state.stopCost.hasConsent = true
        let world = CapacityWorld(nodes: [.gpu("n1", count: 8)], pods: pods)
        #expect(world.actions.contains { if case .evict = $0.kind { true } else { false } })
        #expect(world.briefs == ["record t-1 1 in a launching []"])
    }

    @Test("a deleted claim of an earlier process is written again, because its launch may still create a machine")
    func removedWhileUncertain() {
        let claim = LaunchClaim(
            token: "old-1", pool: "gpus", offering: CapacityWorld.spot, count: 1, sinceMillis: 1_000_000_000,
            phase: .closing, version: 7)
        var world = CapacityWorld(pods: [], claims: [claim], machines: [])
        #expect(world.briefs.isEmpty)
        world.apply(.claimRemoved(token: "old-1"))
        #expect(world.briefs == ["record old-1 1 in a closing []"])
    }

    @Test("a machine whose claim was deleted still belongs to Berth, also if the claim cannot be written again")
    func removedAndRefused() {
        let machine = LaunchClaim.Machine(id: MachineID("m1"), phase: .joined)
        let claim = LaunchClaim(
            token: "old-1", pool: "gpus", offering: CapacityWorld.spot, count: 1, sinceMillis: 1_000_000_000,
            phase: .launched, machines: [machine], version: 7)
        let listed = ListedMachine(id: machine.id, offering: CapacityWorld.spot, token: "old-1")
        var world = CapacityWorld(pods: [], claims: [claim], machines: [listed])
        world.join("m1")
        world.apply(.claimRemoved(token: "old-1"))
        #expect(world.briefs == ["record old-1 1 in a launched [m1 joined]"])
        world.answer(world.asked[0], .rejected("denied by a policy"))
        #expect(world.briefs.isEmpty)
        world.pass(1000)
        #expect(world.briefs == ["record old-1 1 in a launched [m1 joined]"])
    }

    @Test("a claim that a late write recreates during its removal is removed again")
    func lateWrite() {
        var world = Self.world()
        guard case .record(var late) = world.asked[0].kind else { return }
        world.write()
        world.launch(.refused(.noCapacity))
        let removal = world.asked[0]
        #expect(removal.kind.brief == "forget t-1")
        world.apply(.claimRemoved(token: "t-1"))
        late.version = 1000
        world.apply(.claimChanged(late))
        world.answer(removal, .succeeded)
        for _ in 0..<10 {
            world.write()
            world.answerList([])
            world.pass(60_000)
        }
        #expect(world.briefs.contains("forget t-1"))
    }

    @Test("a claim whose write had no response is found by the watch")
    func lostWrite() {
        var world = Self.world()
        guard let action = world.asked.first, case .record(var claim) = action.kind else { return }
        world.answer(action, .unknown)
        claim.version = 7
        world.apply(.claimChanged(claim))
        world.pass(1000)
        #expect(world.briefs == ["launch t-1 2 in a launching []"])
    }

    @Test(
        "a refusal ends the claim, and the next offering is tried",
        arguments: [LaunchRefusal.noCapacity, .quota, .invalid])
    func nextOffering(refusal: LaunchRefusal) {
        var world = Self.world()
        world.write()
        world.launch(.refused(refusal))
        #expect(world.briefs.sorted() == ["forget t-1", "record t-2 2 in b launching []"])
    }

    @Test(
        "a launch that is abandoned while in progress is only forgotten when the provider lists no machine of it",
        arguments: [PoolResult.refused(.denied), .unavailable])
    func givenUpUnderWay(answer: PoolResult) {
        var world = Self.world()
        world.write()
        world.launch(.underWay)
        for _ in 0..<12 {
            world.pass(60_000)
            world.launch(answer)
        }
        world.write()
        #expect(world.briefs.contains("list gpus"))
        world.answerList([ListedMachine(id: MachineID("t-1-0"), offering: CapacityWorld.spot, token: "t-1")])
        world.write()
        #expect(world.briefs.contains("delete t-1-0"))
    }

    @Test("a pool that refuses a machine type does not close it in other pools")
    func otherPool() {
        var second = CapacityWorld.pool()
        second.name = "second"
        for index in second.offerings.indices { second.offerings[index].pool = "second" }
        var first = CapacityWorld.pool()
        first.offerings = [first.offerings[0]]
        second.offerings = [second.offerings[0]]
        var world = CapacityWorld(pods: [gated("a"), gated("b")], groups: pair, pool: first)
        world.apply(.poolsChanged([first, second]))
        world.answerList([])
        world.write()
        world.launch(.refused(.invalid))
        world.answerList([])
        let pools = world.asked.compactMap { if case .record(let claim) = $0.kind { claim.pool } else { nil } }
        #expect(pools == ["second"])
    }

    @Test("while the provider cannot be asked about an order in progress, nothing else is bought")
    func unansweredPolls() {
        var world = Self.world()
        world.write()
        world.launch(.underWay)
        for _ in 0..<8 {
            world.pass(5000)
            #expect(world.briefs == ["launch t-1 2 in a launching []"])
            world.launch(.unavailable)
        }
        world.pass(5000)
        world.launch(.launched([MachineID("m1"), MachineID("m2")]))
        #expect(world.briefs == ["record t-1 2 in a launched [m1 expected, m2 expected]"])
    }

    @Test("a new leader waits for an order that an earlier one may never have placed")
    func orderAfterLapse() {
        let claim = LaunchClaim(
            token: "old", pool: "gpus", offering: CapacityWorld.spot, count: 2, group: pair[0].key,
            sinceMillis: CapacityWorld.configuration().epochMillis - 3_600_000, version: 1)
        var world = CapacityWorld(pods: [gated("a"), gated("b")], groups: pair, claims: [claim])
        for _ in 0..<3 {
            #expect(world.briefs == ["launch old 2 in a launching []"])
            world.launch(.underWay)
            world.pass(5000)
        }
    }

    @Test("a machine that registers after it was given up is deleted only when no binding can be in progress")
    func lateRegistration() {
        let claim = LaunchClaim(
            token: "old", pool: "gpus", offering: CapacityWorld.spot, count: 1, sinceMillis: 0, phase: .launched,
            machines: [.init(id: MachineID("m1"), phase: .leaving)], version: 1)
        var world = CapacityWorld(
            nodes: [CapacityWorld.node("m1")], pods: [], claims: [claim],
            machines: [ListedMachine(id: MachineID("m1"), offering: CapacityWorld.spot, token: "old")])
        #expect(world.briefs == ["taint m1 berth.dev/giving-back"])
        world.answer(world.asked[0], .succeeded)
        world.apply(.nodeChanged(CapacityWorld.node("m1", taints: [.scaleDown])))
        world.pass(4999)
        #expect(world.briefs.isEmpty)
        world.pass(1)
        #expect(world.briefs == ["delete m1"])
    }

    @Test("a pool without permission is not tried again until its back-off ends")
    func denied() {
        var world = Self.world()
        world.write()
        world.launch(.refused(.denied))
        #expect(world.briefs == ["forget t-1"])
        world.answer(world.asked[0], .succeeded)
        world.pass(70_000)
        #expect(world.briefs.count { $0.hasPrefix("record t-2") } == 1)
    }

    @Test("a partial launch is undone at once, and another offering is tried")
    func partial() {
        var world = Self.world()
        world.write()
        world.launch(.launched([MachineID("m1")]))
        #expect(
            world.briefs.sorted() == ["record t-1 2 in a closing [m1 leaving]", "record t-2 2 in b launching []"])
        world.write()
        #expect(world.briefs.contains("delete m1"))
        for action in world.asked { if case .delete = action.kind { world.answer(action, .succeeded) } }
        #expect(world.briefs.contains("forget t-1"))
    }

    @Test(
        "the room that a partial launch leaves is used once its claim says so, or after a minute",
        arguments: [true, false])
    func partialUnwritten(isWritten: Bool) throws {
        var world = Self.world()
        world.write()
        world.launch(.launched([MachineID("m1")]))
        let old = try #require(world.asked.first { $0.kind.brief.hasPrefix("record t-1") })
        world.asked.removeAll { $0.id == old.id }
        world.write()
        #expect(!world.briefs.contains { $0.hasPrefix("launch t-2") })
        if isWritten {
            world.asked.append(old)
            world.write()
        } else {
            world.pass(60_000)
        }
        #expect(world.briefs.contains { $0.hasPrefix("launch t-2") })
    }

    @Test("machines that never join are deleted after the delay, and their offering gets a back-off")
    func neverJoins() {
        var world = Self.world()
        world.write()
        world.launch(.launched([MachineID("m1"), MachineID("m2")]))
        world.write()
        let present = ["m1", "m2"].map { ListedMachine(id: MachineID($0), offering: CapacityWorld.spot, token: "t-1") }
        for _ in 0..<9 {
            world.pass(60_000)
            // Meanwhile the loop lists the machines, to find out whether these still exist.
            #expect(world.briefs == ["list gpus"])
            world.answerList(present)
        }
        world.pass(59_999)
        #expect(world.briefs.isEmpty)
        world.pass(1)
        world.pass(0)
        #expect(
            world.briefs.sorted() == [
                "record t-1 2 in a launched [m1 leaving, m2 leaving]", "record t-2 2 in b launching []",
            ])
        world.write()
        #expect(world.briefs.contains("delete m1 m2"))
    }

    @Test("a pool at its limit is not exceeded")
    func limit() {
        #expect(Self.world(maxNodes: 1).briefs.isEmpty)
    }

    @Test("a pool is filled up to its minimum, once")
    func minimum() {
        var world = CapacityWorld(pods: [], pool: CapacityWorld.pool(minNodes: 2))
        #expect(world.briefs == ["record t-1 2 in a launching []"])
        world.write()
        world.launch(.launched([MachineID("m1"), MachineID("m2")]))
        world.write()
        for machine in ["m1", "m2"] {
            world.join(machine)
            world.write()
        }
        world.pass(3_600_000)
        #expect(world.briefs.isEmpty)
    }

    @Test("nodes that are on their way are not bought again, whatever else changes")
    func notTwice() {
        var world = Self.world()
        world.write()
        world.launch(.launched([MachineID("m1"), MachineID("m2")]))
        world.write()
        for second in 1...5 {
            world.now += 1000
            world.apply(.podChanged(gated("a", version: UInt64(10 + second))))
        }
        #expect(world.briefs.isEmpty)
    }

    // MARK: Restart

    private static let launching = LaunchClaim(
        token: "old-1", pool: "gpus", offering: CapacityWorld.spot, count: 2, sinceMillis: 999_990_000, version: 5)

    @Test("a claim of an earlier process is launched with its own token if it is still needed")
    func resumes() {
        let world = CapacityWorld(pods: [gated("a"), gated("b")], groups: pair, claims: [Self.launching])
        #expect(world.briefs == ["launch old-1 2 in a launching []"])
    }

    @Test("an unneeded claim is closed: its machines are searched until none can appear any more, and deleted")
    func unwanted() {
        var world = CapacityWorld(pods: [], claims: [Self.launching])
        #expect(world.briefs == ["record old-1 2 in a closing []"])
        world.write()
        #expect(world.briefs.isEmpty)
        world.pass(60_000)
        #expect(world.briefs == ["list gpus"])
        world.answerList(
            ["m1", "m2"].map {
                ListedMachine(id: MachineID($0), offering: CapacityWorld.spot, token: "old-1")
            })
        #expect(world.briefs == ["record old-1 2 in a closing [m1 leaving, m2 leaving]"])
        world.write()
        #expect(world.briefs == ["delete m1 m2"])
        world.answer(world.asked[0], .succeeded)
        #expect(world.briefs == ["forget old-1"])
    }

    @Test("a machine with Berth's token but without a claim is deleted if a second list contains it a minute later")
    func orphan() {
        let orphan = ListedMachine(id: MachineID("m9"), offering: CapacityWorld.spot, token: "lost-1")
        let foreign = ListedMachine(id: MachineID("x1"), offering: CapacityWorld.spot, token: nil)
        var world = CapacityWorld(pods: [], machines: [orphan, foreign])
        #expect(world.briefs.isEmpty)
        world.pass(60_000)
        #expect(world.briefs == ["list gpus"])
        world.answerList([orphan, foreign])
        #expect(world.briefs == ["record lost-1 1 in a closing [m9 leaving]"])
        world.write()
        #expect(world.briefs.contains("delete m9"))
    }

    @Test("all machines of a launch without a claim count towards the pool's limit until they are deleted")
    func orphansOfOneLaunch() {
        let orphans = ["m8", "m9"].map {
            ListedMachine(id: MachineID($0), offering: CapacityWorld.spot, token: "lost-1")
        }
        var world = CapacityWorld(
            pods: [gated("single", group: nil)], pool: CapacityWorld.pool(maxNodes: 2), machines: orphans)
        world.pass(60_000)
        world.answerList(orphans)
        #expect(world.briefs == ["record lost-1 2 in a closing [m8 leaving, m9 leaving]"])
    }

    @Test("a launch that a node group has begun is finished after a restart, even if no pod waits for it")
    func begunInGroup() {
        var pool = CapacityWorld.pool()
        pool.replacesLostMachines = true
        var world = CapacityWorld(pods: [], pool: pool, claims: [Self.launching], listed: false)
        #expect(world.briefs == ["list gpus"])
        world.answerList([ListedMachine(id: MachineID("m1"), offering: CapacityWorld.spot, token: "old-1")])
        world.write()
        #expect(world.briefs == ["launch old-1 2 in a launching []"])
    }
}
