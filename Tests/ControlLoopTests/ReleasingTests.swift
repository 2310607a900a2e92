import ControlLoop
import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

/// All pods of a gang are nominated before the first of them is released.
@Suite("Releases")
struct ReleasingTests {
    private static func pod(
        _ name: String, count: Int = 8, group: String? = "gang", nominated: String? = nil, version: UInt64 = 1
    ) -> ObservedPod {
        var pod = ObservedPod(
            state: .gpu(name, count: count, group: group), uid: name, version: version, mechanism: .gate)
        pod.state.nominatedNode = nominated.map { NodeName($0) }
        return pod
    }

    /// A pod that Berth does not manage, bound by kube-scheduler.
    private static func rival(on node: String) -> ObservedPod {
        ObservedPod(state: .gpu("rival", count: 1, on: node), uid: "rival", version: 50, mechanism: .scheduler)
    }

    private static func leader(
        _ pods: [ObservedPod], nodes: [String] = ["n1", "n2"], minMember: Int = 2, planned preempts: Bool = true,
        node: (String) -> NodeState = { .gpu($0, count: 8) }
    ) -> (loop: ControlLoop, actions: [Action]) {
        var configuration = ControlLoopConfiguration.releasingAtOnce
        configuration.nominatesReleases = true
        configuration.planner.preempts = preempts
        var loop = ControlLoop(configuration: configuration)
        _ = loop.drive(.leadershipGained, atMillis: 0)
        let gang = PodGroup(key: PodGroupKey(namespace: "ml", name: "gang"), minMember: minMember)
        let cluster = ObservedCluster(nodes: nodes.map(node), pods: pods, groups: [gang])
        let actions = loop.drive(.observed(cluster), atMillis: 0)
        return (loop, actions)
    }

    /// Confirms that the nominations were written, by reply and as observed changes.
    private static func confirm(
        _ actions: [Action], in loop: inout ControlLoop, atMillis time: Int64
    ) -> [Action] {
        var further: [Action] = []
        for action in actions {
            guard case .nominate(let target, let node) = action.kind, var pod = loop.pod(target.key) else { continue }
            pod.version += 1
            pod.state.nominatedNode = node
            further += loop.drive([.finished(action.id, .succeeded), .podChanged(pod)], atMillis: time)
        }
        return further
    }

    @Test("all members are nominated first, and released together once the watch has shown it")
    func nominatesFirst() {
        var loop: ControlLoop = Self.leader([]).loop
        var records: [DecisionRecord] = []
        var actions: [Action] = loop.drive(
            ["a", "b"].map { .podChanged(Self.pod($0)) }, atMillis: 0, recording: &records)
        #expect(Set(actions.steps) == ["nominate a n1", "nominate b n2"])
        #expect(records.map(\.action) == actions)
        let cycle: UInt64? = records.first?.cycle
        #expect(Self.confirm([actions[0]], in: &loop, atMillis: 10).isEmpty)
        #expect(loop.drive(.tick, atMillis: 5000).isEmpty)
        #expect(Self.confirm([actions[1]], in: &loop, atMillis: 5010).isEmpty)
        #expect(loop.nextDeadlineMillis == 5110)
        records = []
        actions = loop.drive([.tick], atMillis: 5110, recording: &records)
        #expect(actions.steps == ["release a n1", "release b n2"])
        #expect(records.map(\.action) == actions)
        #expect(records.allSatisfy { $0.cycle == cycle && !$0.snapshotDigest.isEmpty })
        #expect(loop.step([.tick], atMillis: 5110).decisionRecords.isEmpty)
    }

    @Test("if one nomination is refused, no member of the gang is released, and the other nominations are removed")
    func refused() {
        var (loop, actions) = Self.leader([Self.pod("a"), Self.pod("b")])
        _ = Self.confirm([actions[0]], in: &loop, atMillis: 10)
        actions = loop.drive(.finished(actions[1].id, .rejected("denied by a policy")), atMillis: 20)
        actions += loop.drive(.tick, atMillis: 1000)
        #expect(actions.steps == ["nominate a -"])
        #expect(loop.published?.plan.pending.contains { $0.pod.name == "b" } == true)
        // The gang is not retried for a while, and then as a whole.
        actions = loop.drive(.tick, atMillis: 30_020)
        #expect(Set(actions.steps) == ["nominate a n1", "nominate b n2"])
    }

    @Test(
        "a nomination that failed or got no response is repeated before any pod is released",
        arguments: [.unknown, .unavailable] as [ActionResult])
    func repeated(result: ActionResult) {
        var (loop, actions) = Self.leader([Self.pod("a"), Self.pod("b")])
        _ = Self.confirm([actions[0]], in: &loop, atMillis: 10)
        #expect(loop.drive(.finished(actions[1].id, result), atMillis: 20).isEmpty)
        actions = loop.drive(.tick, atMillis: 1020)
        #expect(actions.steps == ["nominate b n2"])
        #expect(Self.confirm(actions, in: &loop, atMillis: 1030).isEmpty)
        #expect(loop.drive(.tick, atMillis: 1130).steps == ["release a n1", "release b n2"])
    }

    @Test(
        "a gang is not released if another claim has taken its devices, whether or not its own claims have names",
        arguments: [true, false])
    func lostDevices(hasNamedClaims: Bool) {
        let pods = ["a", "b"].map { name in
            var state = PodState.claiming(name, 8, isAllocatedByPlanner: false)
            state.group = PodGroupKey(namespace: "ml", name: "gang")
            if hasNamedClaims { state.constraints.deviceClaims[0].sharedName = "ml/\(name)" }
            return ObservedPod(state: state, uid: name, version: 1, mechanism: .gate)
        }
        var (loop, actions) = Self.leader(pods) { .claimable($0, .gpus(8)) }
        #expect(actions.count == 2)
        _ = Self.confirm(actions, in: &loop, atMillis: 10)
        var undisturbed = loop
        #expect(undisturbed.drive(.tick, atMillis: 110).steps == ["release a n1", "release b n2"])
        let rival = ObservedPod(
            state: .claiming("rival", 1, on: "n2", holding: [0]), uid: "rival", version: 50, mechanism: .scheduler)
        actions = loop.drive(.podChanged(rival), atMillis: 50) + loop.drive(.tick, atMillis: 110)
        #expect(!actions.steps.contains { $0.hasPrefix("release") })
    }

    @Test("if a gang's node is taken before the nomination, the gang is planned again, and no member is released")
    func overtaken() {
        var (loop, actions) = Self.leader([Self.pod("a"), Self.pod("b")])
        _ = Self.confirm(actions, in: &loop, atMillis: 10)
        _ = loop.drive(.podChanged(Self.rival(on: "n2")), atMillis: 50)
        actions = loop.drive(.tick, atMillis: 110)
        #expect(Set(actions.steps) == ["nominate a -", "nominate b -"])
        actions = loop.drive(.nodeChanged(.gpu("n3", count: 8)), atMillis: 200)
        #expect(actions.steps.contains("nominate b n3") || actions.steps.contains("nominate a n3"))
    }

    @Test("while kube-scheduler still binds older pods, a gang waits for what it may bind next")
    func backlog() {
        var (loop, actions) = Self.leader([Self.pod("a"), Self.pod("b")], nodes: ["n1", "n2", "n3"])
        func bind(_ name: String, to node: String?, version: UInt64, atMillis now: Int64) {
            var pod = ObservedPod(
                state: .gpu(name, count: 0, on: node), uid: name, version: version, mechanism: .scheduler)
            pod.state.creationSeconds = 0
            actions += loop.drive(.podChanged(pod), atMillis: now)
        }
        for name in ["old-0", "old-1"] { bind(name, to: nil, version: 1, atMillis: 1) }
        _ = Self.confirm(actions, in: &loop, atMillis: 10)
        actions = []
        bind("old-0", to: "n3", version: 2, atMillis: 50)
        actions += loop.drive(.tick, atMillis: 110)
        bind("old-1", to: "n3", version: 2, atMillis: 180)
        actions += loop.drive(.tick, atMillis: 210)
        #expect(actions.steps.isEmpty)
        #expect(loop.drive(.tick, atMillis: 310).steps == ["release a n1", "release b n2"])
    }

    @Test("a gang is not released onto a node that was cordoned or lost after the nomination")
    func cordoned() {
        for taint in [Taint.unschedulable, Taint.notReady] {
            var (loop, actions) = Self.leader([Self.pod("a"), Self.pod("b")])
            _ = Self.confirm(actions, in: &loop, atMillis: 10)
            _ = loop.drive(.nodeChanged(.gpu("n2", count: 8, taints: [taint])), atMillis: 50)
            actions = loop.drive(.tick, atMillis: 110)
            #expect(Set(actions.steps) == ["nominate a -", "nominate b -"])
        }
    }

    @Test("a gang is not released onto a node that was drained after the nomination")
    func drained() {
        var (loop, actions) = Self.leader([Self.pod("a"), Self.pod("b")])
        _ = Self.confirm(actions, in: &loop, atMillis: 10)
        var node = NodeState.gpu("n2", count: 8)
        node.drainSeconds = NodeDeparture.whenFree
        _ = loop.drive(.nodeChanged(node), atMillis: 50)
        #expect(Set(loop.drive(.tick, atMillis: 110).steps) == ["nominate a -", "nominate b -"])
    }

    @Test("a member that is deleted in the meantime stops the gang only if it is needed", arguments: [1, 2])
    func deleted(minMember: Int) {
        var (loop, actions) = Self.leader([Self.pod("a"), Self.pod("b")], minMember: minMember)
        _ = Self.confirm([actions[0]], in: &loop, atMillis: 10)
        actions = loop.drive(.podRemoved(Self.pod("b").state.key, uid: "b"), atMillis: 20)
        actions += loop.drive(.tick, atMillis: 200)
        #expect(actions.steps == (minMember == 1 ? ["release a n1"] : ["nominate a -"]))
    }

    @Test("a member that appears later joins those that are not released yet, without releasing them")
    func joins() {
        var (loop, actions) = Self.leader([Self.pod("a"), Self.pod("b")], nodes: ["n1", "n2", "n3"])
        let refused = actions[1]
        _ = Self.confirm([actions[0]], in: &loop, atMillis: 10)
        actions = loop.drive(.podChanged(Self.pod("c")), atMillis: 20)
        #expect(actions.steps == ["nominate c n3"])
        #expect(loop.drive(.finished(refused.id, .rejected("denied by a policy")), atMillis: 30).steps.isEmpty)
        #expect(loop.drive(.tick, atMillis: 500).steps.isEmpty)
        _ = Self.confirm(actions, in: &loop, atMillis: 510)
        #expect(loop.drive(.tick, atMillis: 610).steps == ["release a n1", "release c n3"])
    }

    @Test("a release without a response is repeated together with recreated members, not alone")
    func repeatedWithOthers() {
        var (loop, actions) = Self.leader([Self.pod("a"), Self.pod("b")])
        _ = Self.confirm(actions, in: &loop, atMillis: 10)
        actions = loop.drive(.tick, atMillis: 110)
        #expect(actions.steps == ["release a n1", "release b n2"])
        _ = loop.drive([.finished(actions[0].id, .succeeded), .finished(actions[1].id, .unknown)], atMillis: 120)
        _ = loop.drive(.podRemoved(Self.pod("a").state.key, uid: "a"), atMillis: 130)
        var successor = Self.pod("a", version: 20)
        successor.uid = "a2"
        actions = loop.drive(.podChanged(successor), atMillis: 140)
        #expect(actions.steps == ["nominate a n1"])
        let repeated = loop.drive(.tick, atMillis: 2000)
        #expect(!repeated.steps.contains("release b n2"), "a is not ready yet")
        _ = Self.confirm(actions + repeated, in: &loop, atMillis: 2010)
        #expect(loop.drive(.tick, atMillis: 2110).steps == ["release a n1", "release b n2"])
    }

    @Test("a release without a response keeps its node if the batch of its repetition fails")
    func repetitionFails() {
        var (loop, actions) = Self.leader([Self.pod("a"), Self.pod("b")])
        _ = Self.confirm(actions, in: &loop, atMillis: 10)
        actions = loop.drive(.tick, atMillis: 110)
        _ = loop.drive([.finished(actions[0].id, .succeeded), .finished(actions[1].id, .unknown)], atMillis: 120)
        _ = loop.drive(.podRemoved(Self.pod("a").state.key, uid: "a"), atMillis: 130)
        var successor = Self.pod("a", version: 20)
        successor.uid = "a2"
        actions = loop.drive(.podChanged(successor), atMillis: 140) + loop.drive(.tick, atMillis: 2000)
        _ = Self.confirm(actions, in: &loop, atMillis: 2010)
        _ = loop.drive(.podChanged(Self.rival(on: "n1")), atMillis: 2020)
        _ = loop.drive(.tick, atMillis: 2500)
        actions = loop.drive(.podChanged(Self.pod("other", group: nil)), atMillis: 2600)
        #expect(!actions.steps.contains("nominate other n2"))
    }

    @Test("a node that is lost before the release stops the gang")
    func nodeLost() {
        var (loop, actions) = Self.leader([Self.pod("a"), Self.pod("b")])
        _ = Self.confirm(actions, in: &loop, atMillis: 10)
        actions = loop.drive(.nodeRemoved(NodeName("n2")), atMillis: 20)
        guard let read = actions.first(where: { if case .read = $0.kind { true } else { false } }) else {
            Issue.record("the state of b is not read again: \(actions.steps)")
            return
        }
        #expect(loop.drive(.tick, atMillis: 500).steps.isEmpty)
        actions = loop.drive(.finished(read.id, .found(Self.pod("b", nominated: "n2", version: 9))), atMillis: 600)
        actions += loop.drive(.tick, atMillis: 800)
        #expect(Set(actions.steps) == ["nominate a -", "nominate b -"])
    }

    @Test("a controller without the lease releases no nominated pod, and starts over when it leads again")
    func leadershipLost() {
        var (loop, actions) = Self.leader([Self.pod("a"), Self.pod("b")])
        _ = Self.confirm(actions, in: &loop, atMillis: 10)
        #expect(loop.drive(.leadershipLost, atMillis: 20).isEmpty)
        #expect(loop.drive(.tick, atMillis: 500).isEmpty)
        actions = loop.drive(.leadershipGained, atMillis: 1000)
        // The nominations are written again, because kube-scheduler may have lost them.
        #expect(Set(actions.steps) == ["nominate a n1", "nominate b n2"])
        _ = loop.drive(actions.map { .finished($0.id, .succeeded) }, atMillis: 1010)
        #expect(loop.drive(.tick, atMillis: 1110).steps == ["release a n1", "release b n2"])
    }

    @Test("nominations of an earlier process are removed, also if preemption is disabled")
    func leftOver() {
        let (_, actions) = Self.leader([Self.pod("a", nominated: "n1")], planned: false)
        #expect(actions.steps == ["nominate a -"])
    }

    @Test("a single pod that kube-scheduler places is nominated if that is configured", arguments: [true, false])
    func planned(isConfigured: Bool) {
        var configuration = ControlLoopConfiguration.releasingAtOnce
        configuration.nominatesPlannedPods = isConfigured
        var loop = ControlLoop(configuration: configuration)
        _ = loop.drive(.leadershipGained, atMillis: 0)
        var pod = Self.pod("a", group: nil)
        pod.mechanism = .scheduler
        // kube-scheduler has nominated a node for this pod, where it evicts others.
        var other = Self.pod("b", count: 9, group: nil, nominated: "n1")
        other.mechanism = .scheduler
        let cluster = ObservedCluster(nodes: [.gpu("n1", count: 8)], pods: [pod, other])
        var actions = loop.drive(.observed(cluster), atMillis: 0)
        #expect(actions.steps == (isConfigured ? ["nominate a n1"] : []))
        _ = Self.confirm(actions, in: &loop, atMillis: 10)
        actions = loop.drive(.nodeRemoved(NodeName("n1")), atMillis: 20)
        #expect(actions.steps == (isConfigured ? ["nominate a -"] : []))
    }

    @Test("single pods do not wait for each other")
    func single() {
        var (loop, actions) = Self.leader([Self.pod("a", group: nil), Self.pod("b", group: nil)])
        #expect(actions.count == 2)
        actions = Self.confirm([actions[0]], in: &loop, atMillis: 10)
        #expect(actions.steps == ["release a n1"])
    }

    @Test(
        "a single pod waits after its nomination only if a pod of another scheduler fits on its node",
        arguments: [0, 9])
    func singleBesideRival(gpus: Int) {
        let rival = ObservedPod(state: .gpu("rival", count: gpus), uid: "rival", version: 1, mechanism: .scheduler)
        var (loop, actions) = Self.leader([Self.pod("a", group: nil), rival])
        actions = Self.confirm(actions, in: &loop, atMillis: 10)
        #expect(actions.isEmpty == (gpus == 0))
        actions += loop.drive(.tick, atMillis: 110)
        #expect(actions.steps == ["release a n1"])
    }

    @Test("a pod is released to a node on which a DeviceClass serves its nvidia.com/gpu")
    func servedByClaim() {
        var state = PodState.claiming("p", 2, isAllocatedByPlanner: false)
        state.requests[.nvidiaGPU] = 2
        state.constraints.deviceClaims[0].replacedResource = .nvidiaGPU
        var configuration = ControlLoopConfiguration.releasingAtOnce
        configuration.nominatesReleases = true
        var loop = ControlLoop(configuration: configuration)
        _ = loop.drive(.leadershipGained, atMillis: 0)
        let pod = ObservedPod(state: state, uid: "p", version: 1, mechanism: .gate)
        let nominations = loop.drive(
            .observed(ObservedCluster(nodes: [.claimable("a", .gpus(4))], pods: [pod])), atMillis: 0)
        let actions = Self.confirm(nominations, in: &loop, atMillis: 1) + loop.drive(.tick, atMillis: 1_000)
        #expect(actions.steps == ["release p a"])
    }
}

extension [Action] {
    fileprivate var steps: [String] {
        self.compactMap { action in
            switch action.kind {
            case .release(let target, let to): "release \(target.key.name) \(to.node)"
            case .nominate(let target, let node): "nominate \(target.key.name) \(node?.rawValue ?? "-")"
            case .bind, .evict, .read: nil
            }
        }
    }
}
