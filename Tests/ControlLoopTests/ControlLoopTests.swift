import ControlLoop
import SchedulingModel
import TestSupport
import Testing

private func gated(_ name: String, group: String? = nil, uid: String = "u", version: UInt64 = 1) -> ObservedPod {
    ObservedPod(state: .gpu(name, count: 8, group: group), uid: uid, version: version, mechanism: .gate)
}

private func leader(_ cluster: ObservedCluster) -> (loop: ControlLoop, actions: [Action]) {
    var loop = ControlLoop(configuration: .releasingAtOnce)
    let early = loop.drive(.leadershipGained, atMillis: 0)
    let actions = early + loop.drive(.observed(cluster), atMillis: 0)
    return (loop, actions)
}

extension [Action] {
    fileprivate var released: [String] {
        self.compactMap { if case .release(_, let to) = $0.kind { "\(to.pod.name)>\(to.node)" } else { nil } }
    }
}

private let pair = [PodGroup(key: PodGroupKey(namespace: "ml", name: "pair"), minMember: 2)]

@Suite("The control loop")
struct ControlLoopTests {
    @Test("a gang of 2 stays pending with a reason while only one member fits, and is released as a whole when both do")
    func wholeGang() {
        let members = [gated("a", group: "pair"), gated("b", group: "pair")]
        var (loop, actions) = leader(ObservedCluster(nodes: [.gpu("n1", count: 8)], pods: members, groups: pair))
        #expect(actions.isEmpty)
        #expect(loop.published?.plan.pending.count == 2)
        var records: [DecisionRecord] = []
        actions = loop.drive([.nodeChanged(.gpu("n2", count: 8))], atMillis: 10, recording: &records)
        #expect(Set(actions.released.map { $0.prefix(1) }) == ["a", "b"])
        #expect(Set(actions.released.map { $0.suffix(2) }) == ["n1", "n2"])
        #expect(records.map(\.action) == actions)
    }

    @Test("with the default settings one cycle places, explains, and publishes its decisions with the plan")
    func withoutBackground() {
        var loop = ControlLoop()
        let cluster = ObservedCluster(nodes: [.gpu("n1", count: 8)], pods: [gated("a"), gated("b")])
        #expect(loop.step([.leadershipGained, .observed(cluster)], atMillis: 0).actions.isEmpty)
        let output: Output = loop.step([.tick], atMillis: loop.configuration.debounceMillis)
        let actions: [Action] = output.actions
        #expect(actions.released == ["a>n1"])
        #expect(loop.published?.plan.pending.map(\.reason) == [.insufficientGPUs])
        #expect(loop.published?.decisions.map(\.action) == actions)
        #expect(output.decisionRecords.isEmpty && !loop.wantsAnalysis)
    }

    @Test("a follower publishes the same plan as a leader, and requests no actions")
    func follower() {
        var loop = ControlLoop(configuration: .releasingAtOnce)
        let cluster = ObservedCluster(nodes: [.gpu("n1", count: 8)], pods: [gated("a")])
        #expect(loop.drive(.observed(cluster), atMillis: 0).isEmpty)
        #expect(loop.published?.plan.assignments.count == 1)
        #expect(loop.drive(.leadershipGained, atMillis: 1).released == ["a>n1"])
    }

    @Test("a node's capacity is not used twice while the first pod's patch is in progress, nor if its response is lost")
    func lostReply() {
        var (loop, actions) = leader(ObservedCluster(nodes: [.gpu("n1", count: 8)], pods: [gated("a")]))
        #expect(actions.released == ["a>n1"])
        _ = loop.drive(.finished(actions[0].id, .unknown), atMillis: 5)
        #expect(loop.drive(.podChanged(gated("b", uid: "v", version: 2)), atMillis: 6).released.isEmpty)
        #expect(loop.drive(.tick, atMillis: 1005).released == ["a>n1"])
    }

    @Test("after a conflict the pod is read again, and planned again if the action did not happen")
    func conflict() {
        var (loop, actions) = leader(ObservedCluster(nodes: [.gpu("n1", count: 8)], pods: [gated("a")]))
        actions = loop.drive(.finished(actions[0].id, .conflict), atMillis: 5)
        guard case .read(let target)? = actions.first?.kind else {
            Issue.record("a conflict asks for no read: \(actions)")
            return
        }
        #expect(target.key.name == "a")
        let again = loop.drive(.finished(actions[0].id, .found(gated("a", version: 9))), atMillis: 6)
        #expect(again.released == ["a>n1"])
        #expect(again.first?.target.version == 9)
    }

    @Test("an action that a fresh read has shown not to apply is not repeated")
    func disproved() {
        var (loop, actions) = leader(ObservedCluster(nodes: [.gpu("n1", count: 8)], pods: [gated("a")]))
        _ = loop.drive(.finished(actions[0].id, .unavailable), atMillis: 5)
        actions = loop.drive(.nodeRemoved(NodeName("n1")), atMillis: 6)
        guard let read = actions.first(where: { if case .read = $0.kind { true } else { false } }) else {
            Issue.record("a decision for a lost node asks for no read: \(actions)")
            return
        }
        _ = loop.drive(.finished(read.id, .found(gated("a"))), atMillis: 7)
        #expect(loop.drive(.tick, atMillis: 2000).released.isEmpty)
        #expect(loop.drive(.nodeChanged(.gpu("n2", count: 8)), atMillis: 2001).released == ["a>n2"])
    }

    @Test("a response about a pod does not affect a newer pod with the same name")
    func replaced() {
        var (loop, actions) = leader(ObservedCluster(nodes: [.gpu("n1", count: 8)], pods: [gated("a")]))
        let first = actions[0].id
        actions = loop.drive(.podChanged(gated("a", uid: "new", version: 7)), atMillis: 5)
        #expect(actions.released == ["a>n1"])
        #expect(actions.first?.target.uid == "new")
        #expect(loop.drive(.finished(first, .rejected("gone")), atMillis: 6).isEmpty)
        #expect(loop.drive(.podRemoved(gated("a").state.key, uid: "u"), atMillis: 7).isEmpty)
        #expect(loop.published?.snapshot.pods.count == 1)
    }

    @Test("a deleted pod is ignored, even if an older list still contains it")
    func gone() {
        let cluster = ObservedCluster(nodes: [.gpu("n1", count: 8)], pods: [gated("a")])
        var (loop, actions) = leader(cluster)
        _ = loop.drive(.finished(actions[0].id, .notFound), atMillis: 5)
        #expect(loop.drive(.observed(cluster), atMillis: 6).isEmpty)
        actions = loop.drive(.podChanged(gated("a", uid: "new", version: 2)), atMillis: 7)
        #expect(actions.released == ["a>n1"])
    }

    @Test("an older version from the watch does not replace a newer one")
    func staleWatch() {
        var bound = gated("a", version: 5)
        bound.state.schedulingPhase = .bound(NodeName("n1"))
        var (loop, _) = leader(ObservedCluster(nodes: [.gpu("n1", count: 8)], pods: [bound]))
        #expect(loop.drive(.podChanged(gated("a", version: 4)), atMillis: 5).isEmpty)
        #expect(loop.published?.snapshot.pods.first?.node == NodeName("n1"))
    }

    @Test("a refused pod is retried after a while")
    func refused() {
        var (loop, actions) = leader(ObservedCluster(nodes: [.gpu("n1", count: 8)], pods: [gated("a")]))
        actions = loop.drive(.finished(actions[0].id, .rejected("forbidden")), atMillis: 5)
        #expect(actions.released.isEmpty)
        #expect(loop.nextDeadlineMillis == 30_005)
        #expect(loop.drive(.tick, atMillis: 30_005).released == ["a>n1"])
    }

    @Test(
        "a pod pinned to a deleted node is evicted once, if a controller recreates it",
        arguments: [true, false])
    func lostPin(isRecreated: Bool) {
        var pod = gated("a")
        pod.pinnedNode = NodeName("n1")
        pod.isRecreated = isRecreated
        var (loop, actions) = leader(ObservedCluster(nodes: [.gpu("n1", count: 8)], pods: [pod]))
        #expect(actions.isEmpty)
        actions = loop.drive(.nodeRemoved(NodeName("n1")), atMillis: 5)
        let evictions = actions.filter { if case .evict = $0.kind { true } else { false } }
        #expect(evictions.count == (isRecreated ? 1 : 0))
        #expect(loop.drive(.nodeChanged(.gpu("n2", count: 8)), atMillis: 6).released.isEmpty)
    }

    @Test("without changes there are no actions: the same events again request nothing")
    func fixedPoint() {
        let cluster = ObservedCluster(
            nodes: [.gpu("n1", count: 8)], pods: [gated("a", group: "pair"), gated("b", group: "pair")], groups: pair)
        var (loop, actions) = leader(cluster)
        for action in actions { #expect(loop.drive(.finished(action.id, .succeeded), atMillis: 1).isEmpty) }
        actions = loop.drive(.observed(cluster), atMillis: 2)
        #expect(actions.isEmpty)
        #expect(loop.nextDeadlineMillis == nil)
    }

    @Test("after leadership is lost there are no actions, and a late response is ignored")
    func stepDown() {
        var (loop, actions) = leader(ObservedCluster(nodes: [.gpu("n1", count: 8)], pods: [gated("a")]))
        _ = loop.drive(.leadershipLost, atMillis: 1)
        #expect(loop.drive(.finished(actions[0].id, .unknown), atMillis: 2).isEmpty)
        #expect(loop.drive(.tick, atMillis: 5000).isEmpty)
        // Earlier requests may have succeeded, so the loop reads the pods before it acts.
        actions = loop.drive(.leadershipGained, atMillis: 6000)
        #expect(actions.released.isEmpty)
        guard let read = actions.first, case .read = read.kind else {
            Issue.record("no read of the pod that was decided on before: \(actions)")
            return
        }
        #expect(loop.drive(.finished(read.id, .found(gated("a"))), atMillis: 6001).released == ["a>n1"])
    }
}

@Suite("A partly started gang")
struct BegunGangTests {
    @Test("keeps the capacity of a member whose patch met a changed pod, even against pods that are first in the order")
    func roomIsKept() {
        let members = [gated("a", group: "pair"), gated("b", group: "pair")]
        var (loop, actions) = leader(
            ObservedCluster(nodes: [.gpu("n1", count: 8), .gpu("n2", count: 8)], pods: members, groups: pair))
        #expect(actions.released.count == 2)
        let (first, second) = (actions[0], actions[1])
        _ = loop.drive(.finished(first.id, .succeeded), atMillis: 1)
        actions = loop.drive(.finished(second.id, .conflict), atMillis: 2)
        var rival = gated("rival", uid: "r", version: 3)
        rival.state.creationSeconds = -5
        #expect(loop.drive(.podChanged(rival), atMillis: 3).released.isEmpty)
        let target = second.target
        let changed = gated(target.key.name, group: "pair", version: 9)
        let again = loop.drive(.finished(actions[0].id, .found(changed)), atMillis: 4)
        #expect(again.released.map { String($0.prefix(1)) } == [target.key.name])
        #expect(again.first?.target.version == 9)
    }

    @Test("is completed by a new leader before other pods get the capacity")
    func afterRestart() {
        var running = gated("a", group: "pair")
        running.pinnedNode = NodeName("n1")
        running.mechanism = .scheduler
        let older = (0..<3).map { index in
            var pod = gated("old\(index)", uid: "o\(index)")
            pod.state.creationSeconds = -100
            return pod
        }
        let cluster = ObservedCluster(
            nodes: [.gpu("n1", count: 8), .gpu("n2", count: 8)],
            pods: older + [running, gated("b", group: "pair")], groups: pair)
        #expect(leader(cluster).actions.released == ["b>n2"])
    }
}
