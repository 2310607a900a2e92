import ControlLoop
import SchedulingModel
import TestSupport
import Testing

/// Times are relative to the start of the test, which is 1,000,000 seconds after 1970-01-01.
@Suite("Announced machine changes")
struct AnnouncementTests {
    private static let epoch: Int64 = 1_000_000_000
    private static let twoWeeks: Int64 = 14 * 86_400_000
    /// 600 s for a machine to join, and 30 s for pods to leave before the end.
    private static let lead: Int64 = 630_000

    private static func notice(
        _ machine: String = "m1", after millis: Int64, comesBack: Bool = false, said: Int64? = nil
    ) -> InterruptionNotice {
        InterruptionNotice(
            machine: MachineID(machine), atMillis: Self.epoch + millis, comesBack: comesBack,
            saidMillis: said.map { Self.epoch + $0 })
    }

    private static func announcement(_ value: String) -> Taint {
        Taint(key: Taint.interruptionKey, value: value, effect: .preferNoSchedule)
    }

    private static func world(taints: [Taint] = []) -> CapacityWorld {
        CapacityWorld.bought(1, pods: [ConsolidationTests.pod("a", 8, on: "m1")], taints: taints)
    }

    /// Writes the requested taint to the node, and passes the changed node to the loop.
    private static func write(_ taint: Taint, in world: inout CapacityWorld) {
        for action in world.asked where action.kind == .taint(NodeName("m1"), taint, isPresent: true) {
            world.answer(action, .succeeded)
            world.apply(.nodeChanged(CapacityWorld.node("m1", taints: [taint])))
        }
    }

    @Test("a cancelled change is removed from the node, and nothing happens at its time")
    func withdrawn() {
        var world = Self.world()
        world.apply(.noticed(Self.notice(after: Self.twoWeeks)))
        let taint = Self.announcement("2209600")
        Self.write(taint, in: &world)
        var closed = Self.notice(after: Self.twoWeeks)
        closed.isWithdrawn = true
        world.apply(.noticed(closed))
        world.pass(2000)
        #expect(world.asked.map(\.kind) == [.taint(NodeName("m1"), taint, isPresent: false)])
        for action in world.asked { world.answer(action, .succeeded) }
        world.apply(.nodeChanged(CapacityWorld.node("m1")))
        world.pass(Self.twoWeeks)
        #expect(world.briefs.isEmpty)
    }

    @Test("a machine that ends in two weeks is replaced shortly before that, not now")
    func farAway() {
        var world = Self.world()
        world.apply(.noticed(Self.notice(after: Self.twoWeeks)))
        let taint = Self.announcement("2209600")
        #expect(world.asked.map(\.kind) == [.taint(NodeName("m1"), taint, isPresent: true)])
        #expect(!world.loop.isSettled(Self.notice(after: Self.twoWeeks)))
        Self.write(taint, in: &world)
        #expect(world.loop.isSettled(Self.notice(after: Self.twoWeeks)))
        world.pass(Self.twoWeeks - Self.lead - 1)
        #expect(world.briefs.isEmpty)
        #expect(world.loop.nextDeadlineMillis == Self.twoWeeks - Self.lead)
        world.pass(1)
        world.pass(0)
        #expect(
            world.briefs.sorted() == [
                "mark a by 2209570000", "record t-1 1 in a launching []", "taint m1 berth.dev/interruption",
            ])
        #expect(world.actions.isEmpty)
        world.pass(600_000)
        #expect(world.actions.count { if case .evict(_, .interrupted) = $0.kind { true } else { false } } == 1)
    }

    @Test("a pod that lands on an idle node with a far-off notice gets its replacement later, not at once")
    func usedAfterAll() {
        var world = CapacityWorld.bought(1, pods: [])
        world.pass(1000)
        world.apply(.noticed(Self.notice(after: Self.twoWeeks)))
        world.apply(.podChanged(ConsolidationTests.pod("a", 8, on: "m1")))
        world.pass(1000)
        world.pass(1000)
        #expect(!world.briefs.contains { $0.hasPrefix("record") })
        world.pass(Self.twoWeeks - Self.lead)
        world.pass(0)
        #expect(world.briefs.contains("record t-1 1 in a launching []"))
    }

    @Test("the next leader reads the announcement from the node")
    func restart() {
        var world = Self.world(taints: [Self.announcement("1007200")])
        world.pass(7_200_000 - Self.lead - 1)
        #expect(world.briefs.isEmpty)
        world.pass(1)
        world.pass(0)
        #expect(world.briefs.contains("record t-1 1 in a launching []"))
    }

    @Test("a later message from the cloud moves the time")
    func moved() {
        var world = Self.world()
        world.apply(.noticed(Self.notice(after: 7_200_000, said: 0)))
        world.apply(.noticed(Self.notice(after: 9_000_000, said: 1000)))
        // The first notice is delivered again.
        world.apply(.noticed(Self.notice(after: 7_200_000, said: 0)))
        world.pass(7_200_000)
        #expect(!world.briefs.contains { $0.hasPrefix("record") })
        world.pass(9_000_000 - Self.lead - 7_200_000)
        world.pass(0)
        #expect(world.briefs.contains("record t-1 1 in a launching []"))
    }

    @Test("pods are told of a reboot in time; nothing is bought or evicted for it, and afterwards the taint is removed")
    func reboot() {
        var world = Self.world()
        world.apply(.noticed(Self.notice(after: 7_200_000, comesBack: true)))
        let taint = Self.announcement("maintenance-1007200")
        Self.write(taint, in: &world)
        world.pass(7_200_000 - Self.lead - 1)
        #expect(world.briefs.isEmpty)
        world.pass(1)
        #expect(world.briefs == ["mark a by 1007200000"])
        world.answer(world.asked[0], .succeeded)
        world.pass(Self.lead + 299_999)
        #expect(world.briefs.isEmpty)
        world.pass(1)
        #expect(world.briefs == ["untaint m1 berth.dev/interruption"])
        #expect(world.actions.isEmpty)
    }

    @Test("a reboot announced by an agent on the node does not count as the end of the machine")
    func rebootOnAzure() {
        var world = Self.world()
        world.apply(.nodeChanged(CapacityWorld.node("m1", taints: [.scheduledEvent("Reboot", atSeconds: 1_000_600)])))
        world.pass(10_000)
        #expect(world.briefs.contains("mark a by 1000600000"))
        #expect(!world.briefs.contains { $0.hasPrefix("record") })
    }

    @Test(
        "a machine that will be reclaimed while it boots is replaced at once, and its node takes no pods when it joins")
    func beforeJoining() {
        var world = CapacityWorld(pods: [ConsolidationTests.pod("a", 8, on: nil)])
        world.write()
        world.launch(.launched([MachineID("m7")]))
        world.write()
        let notice = Self.notice("m7", after: 120_000)
        world.apply(.noticed(notice))
        #expect(!world.loop.isSettled(notice))
        // With two minutes' notice it counts as a spot interruption: the replacement is bought in another zone.
        #expect(world.briefs == ["record t-2 1 in b launching []"])
        world.pass(50_000)
        world.join("m7")
        #expect(world.loop.isSettled(notice))
        #expect(world.briefs.contains("taint m7 berth.dev/interruption"))
        world.pass(0)
        #expect(!world.actions.contains { if case .release = $0.kind { true } else { false } })
        #expect(!world.briefs.contains { $0.hasPrefix("record t-3") })
    }

    @Test("a machine that ends as announced long before does not put its offering in back-off")
    func retired() {
        for (notice, zone) in [(Int64(1_200_000), "a"), (120_000, "b")] {
            var world = Self.world()
            world.apply(.noticed(Self.notice(after: notice)))
            world.pass(max(0, notice - Self.lead))
            world.pass(0)
            #expect(world.briefs.contains("record t-1 1 in \(zone) launching []"))
            // The node is deleted while its pod is still there; then another pod is created.
            world.pass(notice - world.now)
            world.apply(.nodeRemoved(NodeName("m1")))
            world.pass(10_000)
            world.answerList([])
            let pods = ["b", "c"].map { ConsolidationTests.pod($0, 8, on: nil) }
            for pod in pods { world.apply(.podChanged(pod)) }
            world.pass(0)
            #expect(world.briefs.contains { $0.hasPrefix("record t-2 ") && $0.contains(" in \(zone) launching") })
        }
    }

    @Test("a notice for an unknown machine is kept for as long as a machine may take to join")
    func foreignMachine() {
        var world = Self.world()
        let notice = Self.notice("i-other", after: Self.twoWeeks, said: 0)
        world.apply(.noticed(notice))
        #expect(!world.loop.isSettled(notice))
        world.pass(600_000)
        #expect(world.loop.isSettled(notice))
        world.apply(.leadershipLost)
        #expect(!world.loop.isSettled(notice))
    }

    @Test("consolidation continues if a machine ends later, or if nothing runs on it")
    func consolidation() {
        let pods = [ConsolidationTests.pod("a", on: "m1"), ConsolidationTests.pod("b", 4, on: "m2")]
        for notice in [Self.notice("m2", after: Self.twoWeeks), Self.notice("m3", after: 620_000)] {
            var world = CapacityWorld.bought(3, pods: pods)
            world.apply(.noticed(notice))
            world.pass(600_000)
            #expect(
                world.asked.contains { $0.kind == .taint(NodeName("m1"), ConsolidationTests.emptying, isPresent: true) }
            )
        }
    }

    /// - Parameters:
    ///   - work: The pod on `m3`, which is reclaimed ten minutes later.
    ///   - nodeCount: Nodes beyond the third are empty.
    /// - Returns: The node that is emptied.
    private static func emptied(
        beside work: ObservedPod, nodeCount: Int = 3, machine: String = "m3", groups: [PodGroup] = [],
        group: String? = nil
    ) -> String? {
        let pods = [
            ConsolidationTests.pod("a", on: "m1", group: group),
            ConsolidationTests.pod("b", 5, on: "m2") { $0.refusesDisruption = true }, work,
        ]
        var world = CapacityWorld.bought(nodeCount, pods: pods, groups: groups)
        world.pass(599_000)
        world.apply(.noticed(Self.notice(machine, after: 1_200_000)))
        world.pass(1000)
        return world.asked.compactMap { action -> String? in
            guard case .taint(let node, ConsolidationTests.emptying, isPresent: true) = action.kind else { return nil }
            return node.rawValue
        }.first
    }

    @Test("a node is emptied while another one is about to be reclaimed, whose pod has a place elsewhere")
    func consolidationBesideNotice() {
        #expect(Self.emptied(beside: ConsolidationTests.pod("c", 8, on: "m3"), nodeCount: 4) == "m1")
    }

    @Test("a notice stops consolidation of its own node, of its gangs, and of nodes that its pods will need")
    func consolidationUnderNotice() {
        let single = ConsolidationTests.pod("c", 8, on: "m3")
        #expect(Self.emptied(beside: single, machine: "m1") == nil)
        let group = PodGroup(key: PodGroupKey(namespace: "ml", name: "pair"), minMember: 2)
        let member = ConsolidationTests.pod("c", 8, on: "m3", group: "pair")
        #expect(Self.emptied(beside: member, nodeCount: 4, groups: [group], group: "pair") == nil)
        // `c` needs the capacity beside `b`, where `a` would go.
        #expect(Self.emptied(beside: ConsolidationTests.pod("c", 3, on: "m3")) == nil)
    }
}
