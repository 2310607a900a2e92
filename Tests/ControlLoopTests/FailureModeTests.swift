import ControlLoop
import SchedulingModel
import TestSupport
import Testing

/// One test for each known way in which gang schedulers fail in practice, as far as the control loop alone can
/// reproduce it.
@Suite("Failure modes")
struct FailureModeTests {
    private static func pod(
        _ name: String, count: Int = 8, group: String? = nil, uid: String? = nil, version: UInt64 = 1,
        pinned: String? = nil, bound: String? = nil
    ) -> ObservedPod {
        var pod = ObservedPod(
            state: .gpu(name, count: count, on: bound, group: group), uid: uid ?? name, version: version,
            mechanism: pinned == nil && bound == nil ? .gate : .scheduler)
        pod.pinnedNode = pinned.map(NodeName.init)
        pod.isPinnedByUs = pinned != nil || bound != nil
        return pod
    }

    private static func leader(
        nodes: [NodeState], pods: [ObservedPod], gangs: [String: Int] = [:]
    ) -> (loop: ControlLoop, actions: [Action]) {
        var loop = ControlLoop(configuration: .releasingAtOnce)
        _ = loop.drive(.leadershipGained, atMillis: 0)
        let groups = gangs.map { PodGroup(key: PodGroupKey(namespace: "ml", name: $0.key), minMember: $0.value) }
        let cluster = ObservedCluster(nodes: nodes, pods: pods, groups: groups)
        let actions = loop.drive(.observed(cluster), atMillis: 0)
        return (loop, actions)
    }

    @Test("if two gangs hold half of the capacity each, one is gated again and the other starts")
    func halfHolding() {
        let nodes: [NodeState] = [.gpu("n1", count: 8), .gpu("n2", count: 8)]
        let pods = [
            Self.pod("a-0", group: "a", bound: "n1"), Self.pod("a-1", group: "a"),
            Self.pod("b-0", group: "b", bound: "n2"), Self.pod("b-1", group: "b"),
        ]
        var (loop, actions) = Self.leader(nodes: nodes, pods: pods, gangs: ["a": 2, "b": 2])
        #expect(actions.evicted.isEmpty && actions.released.isEmpty)
        actions = loop.drive(.tick, atMillis: 60_000)
        #expect(actions.evicted == ["b-0"])
        let again = Self.pod("b-0", group: "b", uid: "b-0 again", version: 9)
        #expect(loop.drive(.podChanged(again), atMillis: 60_100).released == ["a-1"])
    }

    @Test(
        "an incomplete gang that another scheduler started is left alone, but not one that kube-scheduler started by Berth's plan",
        arguments: [false, true])
    func startedByKubeScheduler(asksExtender: Bool) {
        var running = Self.pod("a-0", group: "a", bound: "n1")
        running.isPinnedByUs = false
        running.asksExtender = asksExtender
        // A pod that can start if the gang is restarted.
        let other = Self.pod("other")
        var (loop, _) = Self.leader(
            nodes: [.gpu("n1", count: 8)], pods: [running, Self.pod("a-1", group: "a"), other], gangs: ["a": 2])
        let evicted = loop.drive(.tick, atMillis: 60_000).evicted + loop.drive(.tick, atMillis: 600_000).evicted
        #expect(evicted == (asksExtender ? ["a-0"] : []))
    }

    @Test("unused reserved capacity stays reserved until a pod appears that can use it")
    func helpsNobody() {
        let pods = [Self.pod("a-0", group: "a", bound: "n1"), Self.pod("a-1", group: "a")]
        var (loop, _) = Self.leader(nodes: [.gpu("n1", count: 8)], pods: pods, gangs: ["a": 2])
        #expect(loop.drive(.tick, atMillis: 60_000).evicted.isEmpty)
        #expect(loop.drive(.tick, atMillis: 120_000).evicted.isEmpty)
        #expect(loop.published?.idleHolders.map(\.stall.cause) == [.lacksMembers])
        // The report is news, so the gang is looked at once more.
        #expect(loop.drive(.tick, atMillis: 180_000).evicted.isEmpty)
        #expect(loop.nextDeadlineMillis == nil)
        _ = loop.drive(.podChanged(Self.pod("b")), atMillis: 200_000)
        #expect(loop.drive(.tick, atMillis: 260_000).evicted == ["a-0"])
    }

    @Test("a gang that was complete is not evicted because its size was increased")
    func growing() {
        var (loop, _) = Self.leader(
            nodes: [.gpu("n1", count: 8)], pods: [Self.pod("a-0", group: "a", bound: "n1")], gangs: ["a": 1])
        let larger = PodGroup(key: PodGroupKey(namespace: "ml", name: "a"), minMember: 2)
        _ = loop.drive(
            [.groupChanged(larger), .podChanged(Self.pod("a-1", group: "a")), .podChanged(Self.pod("b"))],
            atMillis: 1000)
        for minute in 1...5 { #expect(loop.drive(.tick, atMillis: Int64(minute) * 60_000 + 1000).evicted.isEmpty) }
    }

    @Test("running members are not evicted because others have finished")
    func finishedAndGone() {
        let pods = [
            Self.pod("a-0", group: "a", bound: "n1"), Self.pod("a-1", group: "a", bound: "n2"), Self.pod("b"),
        ]
        var (loop, _) = Self.leader(
            nodes: [.gpu("n1", count: 8), .gpu("n2", count: 8)], pods: pods, gangs: ["a": 2])
        _ = loop.drive(
            [.podRemoved(pods[1].state.key, uid: pods[1].uid), .nodeRemoved(NodeName("n2"))], atMillis: 1000)
        for minute in 1...5 { #expect(loop.drive(.tick, atMillis: Int64(minute) * 60_000 + 1000).evicted.isEmpty) }
    }

    @Test("a gang without a known size waits for its starting members, not for a declared number")
    func gathering() {
        var (loop, _) = Self.leader(nodes: (1...4).map { .gpu("n\($0)", count: 8) }, pods: [])
        var group = PodGroup(key: PodGroupKey(namespace: "ml", name: "a"), minMember: 1)
        group.isMinimumDeclared = false
        var released = loop.drive([.podChanged(Self.pod("a-0", group: "a")), .groupChanged(group)], atMillis: 100)
            .released
        released += loop.drive(.podChanged(Self.pod("a-1", group: "a")), atMillis: 3000).released
        released += loop.drive(.tick, atMillis: 7999).released
        #expect(released.isEmpty)
        #expect(loop.nextDeadlineMillis == 8000)
        var declared = loop
        #expect(loop.drive(.tick, atMillis: 8000).released.sorted() == ["a-0", "a-1"])
        // The PodGroup was created after its pods.
        group.isMinimumDeclared = true
        group.minMember = 3
        #expect(declared.drive(.groupChanged(group), atMillis: 7999).released.isEmpty)
        #expect(declared.drive(.tick, atMillis: 60_000).released.isEmpty)
        #expect(
            declared.drive(.podChanged(Self.pod("a-2", group: "a")), atMillis: 60_001).released.sorted() == [
                "a-0", "a-1", "a-2",
            ])
    }

    @Test("if the rest of a gang fits in time, the gang is completed and no member is evicted")
    func completed() {
        let pods = [Self.pod("a-0", group: "a", bound: "n1"), Self.pod("a-1", group: "a")]
        var (loop, _) = Self.leader(nodes: [.gpu("n1", count: 8)], pods: pods, gangs: ["a": 2])
        #expect(loop.drive(.nodeChanged(.gpu("n2", count: 8)), atMillis: 30_000).released == ["a-1"])
        #expect(loop.drive(.tick, atMillis: 200_000).evicted.isEmpty)
    }

    @Test("a pin to a node that other pods have filled is given up after a while")
    func lostRoom() {
        let pods = [Self.pod("a", pinned: "n1"), Self.pod("other", bound: "n1")]
        var (loop, actions) = Self.leader(nodes: [.gpu("n1", count: 8)], pods: pods)
        #expect(actions.evicted.isEmpty)
        actions = loop.drive(.tick, atMillis: 30_000)
        #expect(actions.evicted == ["a"])
        #expect(loop.drive(.tick, atMillis: 90_000).evicted.isEmpty)
    }

    @Test("a pin that a slow scheduler will still use is kept")
    func slowScheduler() {
        var (loop, _) = Self.leader(nodes: [.gpu("n1", count: 8)], pods: [Self.pod("a", pinned: "n1")])
        #expect(loop.drive(.tick, atMillis: 30_000).evicted.isEmpty)
        #expect(loop.drive(.tick, atMillis: 300_000).evicted.isEmpty)
    }

    @Test("a terminating pod does not count as a member, so no other member starts because of it")
    func terminatingPeer() {
        var leaving = Self.pod("a-0", group: "a", bound: "n1")
        leaving.state.isTerminating = true
        let nodes: [NodeState] = [.gpu("n1", count: 8), .gpu("n2", count: 8)]
        let (_, actions) = Self.leader(nodes: nodes, pods: [leaving, Self.pod("a-1", group: "a")], gangs: ["a": 2])
        #expect(actions.released.isEmpty)
    }

    @Test("the waits between attempts grow, and after the last one the pod is read again")
    func retryStorm() {
        var (loop, actions) = Self.leader(nodes: [.gpu("n1", count: 8)], pods: [Self.pod("a")])
        var (waits, now) = ([Int64](), Int64(0))
        while let action = actions.first, case .release = action.kind {
            #expect(loop.drive(.finished(action.id, .unavailable), atMillis: now).isEmpty)
            let due = loop.nextDeadlineMillis ?? now
            waits.append(due - now)
            now = due
            actions = loop.drive(.tick, atMillis: now)
        }
        #expect(waits.count == 6)
        #expect(zip(waits, waits.dropFirst(2)).allSatisfy { $0 < $1 })
        guard case .read? = actions.first?.kind else {
            Issue.record("no read after \(waits.count) tries: \(actions)")
            return
        }
    }

    @Test("a deleted group whose pods still exist does not affect other pods")
    func lostGroup() {
        let nodes: [NodeState] = [.gpu("n1", count: 8), .gpu("n2", count: 8)]
        let (loop, actions) = Self.leader(nodes: nodes, pods: [Self.pod("a-0", group: "gone"), Self.pod("b")])
        #expect(actions.released == ["b"])
        #expect(loop.published?.isAccepted == true)
    }

    @Test(
        "a release without a response keeps its capacity while it may still take effect, also if the next attempt is refused"
    )
    func doubtOutlivesARefusal() {
        var (loop, actions) = Self.leader(nodes: [.gpu("n1", count: 8)], pods: [Self.pod("a")])
        #expect(actions.released == ["a"])
        _ = loop.drive(.finished(actions[0].id, .unknown), atMillis: 20)
        actions = loop.drive(.tick, atMillis: 1020)
        #expect(actions.released == ["a"])
        // The first request may have succeeded, even if the second one is rejected.
        _ = loop.drive(.finished(actions[0].id, .rejected("denied by a policy")), atMillis: 1030)
        #expect(loop.drive(.podChanged(Self.pod("b", version: 2)), atMillis: 1040).released.isEmpty)
    }

    @Test(
        "nothing is placed on a recreated node while a release to its predecessor may still take effect",
        arguments: [true, false])
    func nodeComesBack(isLost: Bool) throws {
        var (loop, actions) = Self.leader(nodes: [.gpu("n1", count: 8)], pods: [Self.pod("a")])
        let release = try #require(actions.first)
        if isLost { _ = loop.drive(.finished(release.id, .unknown), atMillis: 5) }
        actions = loop.drive(.nodeRemoved(NodeName("n1")), atMillis: 10)
        let read = actions.first { if case .read = $0.kind { true } else { false } }
        #expect((read != nil) == isLost, "one call is under way for a pod at a time")
        if let read { _ = loop.drive(.finished(read.id, .found(Self.pod("a"))), atMillis: 20) }
        actions = loop.drive(.nodeChanged(.gpu("n1", count: 8)), atMillis: 1300)
        actions += loop.drive(.podChanged(Self.pod("b", version: 2)), atMillis: 1400)
        #expect(actions.released.isEmpty)
        // The first request did succeed.
        _ = loop.drive(.podChanged(Self.pod("a", version: 3, pinned: "n1")), atMillis: 2000)
        actions = loop.drive(.tick, atMillis: 61_000)
        #expect(actions.released.isEmpty)
        #expect(loop.drive(.nodeChanged(.gpu("n1", count: 16)), atMillis: 61_100).released == ["b"])
    }

    @Test("a clock that jumps back changes nothing; one that jumps ahead triggers what is due, once")
    func clockJumps() {
        var (loop, actions) = Self.leader(nodes: [.gpu("n1", count: 8)], pods: [Self.pod("a")])
        _ = loop.drive(.finished(actions[0].id, .unknown), atMillis: 5000)
        #expect(loop.drive(.tick, atMillis: 1).isEmpty)
        actions = loop.drive(.tick, atMillis: 9_000_000)
        #expect(actions.released == ["a"])
        #expect(loop.drive(.tick, atMillis: 9_000_001).isEmpty)
    }

    @Test("after a long pause, a release without a response is not given up before its pod is read")
    func pauseAfterLostReply() {
        var (loop, actions) = Self.leader(nodes: [.gpu("n1", count: 8)], pods: [Self.pod("a")])
        _ = loop.drive(.finished(actions[0].id, .unknown), atMillis: 5)
        // The release cannot be repeated on this node. It may have arrived, although the watch does not show that yet.
        _ = loop.drive(.nodeChanged(.gpu("n1", count: 4)), atMillis: 10)
        actions = loop.drive(.nodeChanged(.gpu("n2", count: 8)), atMillis: 20)
        actions += loop.drive(.tick, atMillis: 9_000_000)
        actions += loop.drive(.tick, atMillis: 9_000_001)
        #expect(actions.map { if case .read = $0.kind { true } else { false } } == [true])
    }

    @Test("if a list lacks a node, decisions for that node are checked again")
    func lostInAList() {
        var (loop, actions) = Self.leader(nodes: [.gpu("n1", count: 8)], pods: [Self.pod("a")])
        #expect(actions.released == ["a"])
        _ = loop.drive(.finished(actions[0].id, .unknown), atMillis: 8)
        actions = loop.drive(
            .observed(ObservedCluster(nodes: [.gpu("n2", count: 8)], pods: [Self.pod("a")])), atMillis: 9)
        guard case .read? = actions.first?.kind else {
            Issue.record("no read of the pod that was decided on: \(actions)")
            return
        }
    }

    @Test("equal clusters have equal digests; one more label, device or condition changes the digest")
    func digests() {
        func digest(_ node: NodeState, _ pod: PodState) -> String? {
            Self.leader(nodes: [node], pods: [ObservedPod(state: pod, uid: "u", version: 1, mechanism: .gate)]).loop
                .published?
                .snapshotDigest
        }
        var selective = PodState.gpu("a", count: 8)
        selective.constraints.nodeSelector = ["disk": "ssd"]
        let digests = [
            digest(.gpu("n1", count: 8), .gpu("a", count: 8)), digest(.gpu("n1", count: 4), .gpu("a", count: 8)),
            digest(.gpu("n1", count: 8, labels: ["x": "y"]), .gpu("a", count: 8)),
            digest(.gpu("n1", count: 8), selective),
        ]
        #expect(Set(digests).count == 4)
        #expect(digests[0] == digest(.gpu("n1", count: 8), .gpu("a", count: 8)))
    }
}

extension [Action] {
    fileprivate var released: [String] {
        self.compactMap { if case .release(_, let to) = $0.kind { to.pod.name } else { nil } }.sorted()
    }

    fileprivate var evicted: [String] {
        self.compactMap { if case .evict(let target, _) = $0.kind { target.key.name } else { nil } }.sorted()
    }
}
