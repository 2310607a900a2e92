import ControlLoop
import SchedulingModel
import TestSupport
import Testing

/// Pods that were released to a node and cannot be bound there.
@Suite("Released pods that cannot start")
struct StuckPodTests {
    private static let nodes: [NodeState] = [.gpu("n1", count: 8), .gpu("n2", count: 8)]

    private static func pod(
        _ name: String, bound: String? = nil, pinned: String? = nil, group: String? = "g", isRecreated: Bool = false,
        evictionsLeft: Int? = nil
    ) -> ObservedPod {
        var state = PodState.gpu(name, count: 8, on: bound, group: group)
        if isRecreated { state.jobRetries = JobRetries(job: "train", evictionsLeft: evictionsLeft) }
        var pod = ObservedPod(state: state, uid: name, version: 1, mechanism: .scheduler, isRecreated: isRecreated)
        pod.pinnedNode = (pinned ?? bound).map(NodeName.init)
        pod.isPinnedByUs = pod.pinnedNode != nil
        return pod
    }

    /// A leading loop with a gang of two and the given pods.
    private static func leader(_ pods: [ObservedPod], nodes: [NodeState] = nodes) -> ControlLoop {
        var loop = ControlLoop(configuration: .releasingAtOnce)
        _ = loop.drive(.leadershipGained, atMillis: 0)
        let gang = PodGroup(key: PodGroupKey(namespace: "ml", name: "g"), minMember: 2)
        _ = loop.drive(.observed(ObservedCluster(nodes: nodes, pods: pods, groups: [gang])), atMillis: 0)
        return loop
    }

    /// All evictions until `end`, with a planning cycle at every deadline.
    private static func evictions(_ loop: inout ControlLoop, untilMillis end: Int64) -> [String] {
        var evicted: [String] = []
        while let next = loop.nextDeadlineMillis, next <= end {
            for action in loop.drive(.tick, atMillis: next) {
                if case .evict(let target, let reason) = action.kind { evicted.append("\(target.key.name) \(reason)") }
            }
        }
        return evicted
    }

    private static func pending(_ loop: ControlLoop, _ name: String) -> PendingPod? {
        loop.published?.plan.pending.first { $0.pod.name == name }
    }

    private static let rival = pod("web", bound: "n2", group: nil, isRecreated: true)

    @Test("a pod is evicted if kube-scheduler keeps its node for a more important one", arguments: [Int32(10), -10])
    func behindNomination(priority: Int32) {
        var theirs = Self.pod("theirs", group: nil)
        theirs.state.schedulingPhase = .foreignScheduler("default-scheduler")
        (theirs.state.priority, theirs.state.nominatedNode) = (priority, NodeName("n2"))
        var loop = Self.leader([Self.pod("a", pinned: "n2", group: nil, isRecreated: true), theirs])
        #expect(Self.evictions(&loop, untilMillis: 40_000) == (priority > 0 ? ["a pinnedWithoutRoom(n2)"] : []))
    }

    @Test(
        "a bought node that stays empty for such a pod is reported")
    func keptNode() {
        var world = CapacityWorld.bought(
            1, pods: [Self.pod("a", pinned: "m1", group: nil)], taints: [Taint(key: "closed", effect: .noSchedule)])
        for _ in 0..<20 { world.pass(30_000) }
        let reason = KeptNode.Reason(.pinnedPod, pod: PodKey(namespace: "ml", name: "a"))
        #expect(world.loop.published?.keptNodes == [KeptNode(node: NodeName("m1"), pool: "gpus", reasons: [reason])])
    }

    @Test(
        "a pod without a controller whose node was filled by another pod reports that pod, and does not count as bound")
    func fullNode() throws {
        var loop = Self.leader([Self.pod("g-0", bound: "n1"), Self.pod("g-1", pinned: "n2"), Self.rival])
        #expect(loop.published?.unbound == [PodKey(namespace: "ml", name: "g-1")])
        #expect(Self.evictions(&loop, untilMillis: 60_000).isEmpty)
        let pending = try #require(Self.pending(loop, "g-1"))
        #expect(pending.reason == .pinnedNodeUnavailable)
        #expect(pending.group?.name == "g")
        #expect(pending.fix == .createAgain(pods: [pending.pod]))
        let detail = try #require(pending.evidence.detail)
        #expect(detail.contains("released to node n2") && detail.contains("ml/web"))
        #expect(detail.contains("needs 2 bound pods and has 1"))
    }

    @Test("its tenant is not told the name of another team's pod on that node")
    func foreignHolder() throws {
        var rival: ObservedPod = Self.rival
        rival.state.key = PodKey(namespace: "secret", name: "web")
        var loop: ControlLoop = Self.leader([Self.pod("g-0", bound: "n1"), Self.pod("g-1", pinned: "n2"), rival])
        #expect(Self.evictions(&loop, untilMillis: 60_000).isEmpty)
        let evidence: Evidence = try #require(Self.pending(loop, "g-1")).evidence
        #expect(evidence.detail?.contains("the node runs secret/web;") == true)
        #expect(evidence.tenantDetail?.contains("the node runs pods of other namespaces;") == true)
    }

    @Test("a pod without a controller whose node was deleted gets advice that its user can follow")
    func lostNode() throws {
        let loop = Self.leader([Self.pod("g-0", bound: "n1"), Self.pod("g-1", pinned: "gone")])
        let pending = try #require(Self.pending(loop, "g-1"))
        #expect(pending.fix == .createAgain(pods: [pending.pod]))
        #expect(pending.evidence.detail?.contains("node gone, which is gone") == true)
    }

    @Test("an incomplete gang of pods without a controller keeps its nodes until other pods need them")
    func freed() {
        let gang = [Self.pod("g-0", bound: "n1"), Self.pod("g-1", pinned: "gone")]
        var alone = Self.leader(gang, nodes: [.gpu("n1", count: 8)])
        #expect(Self.evictions(&alone, untilMillis: 1_200_000).isEmpty)
        var waiting = Self.pod("next", group: nil, isRecreated: true)
        waiting.mechanism = .gate
        var loop = Self.leader(gang + [waiting], nodes: [.gpu("n1", count: 8)])
        #expect(Self.evictions(&loop, untilMillis: 120_000) == ["g-0 gangBroken(ml/g)"])
    }

    @Test("an incomplete gang stays on a cloud node that Berth did not buy, if no pending pod could use the node")
    func foreignCloudNode() {
        var node = NodeState.gpu("n1", count: 8)
        node.providerID = "aws:///us-east-1a/i-0abc"
        let gang = [Self.pod("g-0", bound: "n1"), Self.pod("g-1", pinned: "gone")]
        let tooLarge = ObservedPod(state: .gpu("large", count: 16), uid: "large", version: 1, mechanism: .gate)
        var loop = Self.leader(gang + [tooLarge], nodes: [node])
        #expect(Self.evictions(&loop, untilMillis: 1_200_000).isEmpty)
    }

    @Test("if the node is only full, the gang may still be completed: its members stay for ten minutes")
    func patient() {
        var waiting = Self.pod("next", group: nil, isRecreated: true)
        waiting.mechanism = .gate
        let gang = [Self.pod("g-0", bound: "n1"), Self.pod("g-1", pinned: "n2")]
        var loop = Self.leader(gang + [Self.rival, waiting])
        #expect(Self.evictions(&loop, untilMillis: 590_000).isEmpty)
        #expect(Self.evictions(&loop, untilMillis: 800_000).first == "g-0 gangBroken(ml/g)")
    }

    @Test("a member that its gang's rack cannot take is told that Berth will restart the gang, and gets no other fix")
    func restartInAnotherRack() throws {
        var loop = ControlLoop(configuration: .releasingAtOnce)
        var waiting = Self.pod("g-1", isRecreated: true)
        waiting.mechanism = .gate
        var gang = PodGroup(key: PodGroupKey(namespace: "ml", name: "g"), minMember: 2)
        gang.topology = [TopologyConstraint(axis: .level(0), isRequired: true)]
        let cluster = ObservedCluster(
            nodes: [.gpu("n1", count: 8, rack: "a"), .gpu("n2", count: 8, rack: "b"), .gpu("n3", count: 8, rack: "b")],
            pods: [Self.pod("g-0", bound: "n1", isRecreated: true), waiting], groups: [gang],
            topology: Topology(levels: [TopologyLevel(name: "rack", labelKey: "rack")]))
        _ = loop.drive([.leadershipGained, .observed(cluster)], atMillis: 0)
        let pending = try #require(Self.pending(loop, "g-1"))
        #expect(pending.fix == nil && pending.evidence.detail?.contains("After 60 s below its minimum") == true)
        #expect(Self.evictions(&loop, untilMillis: 60_000) == ["g-0 gangIncomplete(ml/g)"])
    }

    @Test("a Job's pod is replaced, unless the Job would fail", arguments: [nil, 1, 0])
    func job(evictionsLeft: Int?) {
        let stuck = Self.pod("t-0", pinned: "n2", group: nil, isRecreated: true, evictionsLeft: evictionsLeft)
        var loop = Self.leader([stuck, Self.rival])
        let evicted = Self.evictions(&loop, untilMillis: 300_000)
        #expect(evicted == (evictionsLeft == 0 ? [] : ["t-0 pinnedWithoutRoom(n2)"]))
        if evictionsLeft == 0 { #expect(Self.pending(loop, "t-0")?.fix == .raiseBackoffLimit(job: "ml/train")) }
    }

    @Test("a failed eviction is repeated only if the Job still has a retry", arguments: [0, 1])
    func lossBeforeRetry(evictionsLeft: Int) throws {
        var stuck = Self.pod("t-0", pinned: "n2", group: nil, isRecreated: true, evictionsLeft: 1)
        var loop = Self.leader([stuck, Self.rival])
        var calls: [Action] = []
        while let next = loop.nextDeadlineMillis, next <= 32_000 { calls += loop.drive(.tick, atMillis: next) }
        let failure = Event.finished(try #require(calls.last).id, .unavailable)
        (stuck.version, stuck.state.jobRetries) = (2, JobRetries(job: "train", evictionsLeft: evictionsLeft))
        #expect(loop.drive([.podChanged(stuck), failure], atMillis: 32_000).isEmpty)
        #expect(Self.evictions(&loop, untilMillis: 70_000).count == evictionsLeft)
    }
}
