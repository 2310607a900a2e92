import ControlLoop
import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

/// The control loop evicts pods for pods with a higher priority.
@Suite("Preemption in the control loop")
struct LoopPreemptionTests {
    private static let nodes: [NodeState] = [.gpu("n1", count: 8)]

    private static func pod(
        _ name: String, count: Int = 8, priority: Int32 = 0, bound: String? = nil, group: String? = nil,
        uid: String? = nil, version: UInt64 = 1
    ) -> ObservedPod {
        ObservedPod(
            state: .gpu(name, count: count, on: bound, priority: priority, group: group), uid: uid ?? name,
            version: version, mechanism: bound == nil ? .gate : .scheduler)
    }

    private static func leader(
        _ pods: [ObservedPod], gangs: [String: Int] = [:]
    ) -> (loop: ControlLoop, actions: [Action]) {
        var loop = ControlLoop(configuration: .releasingAtOnce)
        _ = loop.drive(.leadershipGained, atMillis: 0)
        let groups = gangs.map { PodGroup(key: PodGroupKey(namespace: "ml", name: $0.key), minMember: $0.value) }
        let cluster = ObservedCluster(nodes: Self.nodes, pods: pods, groups: groups)
        let actions = loop.drive(.observed(cluster), atMillis: 0)
        return (loop, actions)
    }

    @Test("the victim is evicted once, the node is nominated, and the preemptor is released when the capacity is free")
    func story() {
        var (loop, actions) = Self.leader([Self.pod("old", bound: "n1"), Self.pod("new", priority: 1)])
        #expect(actions.briefs.sorted() == ["evict old", "nominate new n1"])
        var leaving = Self.pod("old", bound: "n1", version: 2)
        leaving.state.isTerminating = true
        actions = loop.drive(.podChanged(leaving), atMillis: 10)
        #expect(actions.briefs.isEmpty)
        actions = loop.drive(.podRemoved(leaving.state.key, uid: "old"), atMillis: 20)
        #expect(actions.briefs == ["release new n1"])
        // The evicted pod is recreated and waits for capacity after the pod that replaced it.
        #expect(loop.drive(.podChanged(Self.pod("old", uid: "again", version: 9)), atMillis: 30).briefs.isEmpty)
    }

    @Test("after a restart the nomination reserves the capacity: no further pod is evicted, and no other pod gets it")
    func restart() {
        var leaving = Self.pod("old", bound: "n1")
        leaving.state.isTerminating = true
        var new = Self.pod("new", priority: 1)
        new.state.nominatedNode = NodeName("n1")
        let (loop, actions) = Self.leader([leaving, new, Self.pod("low")])
        #expect(actions.briefs.isEmpty)
        #expect(loop.published?.plan.preemptions.map(\.reservations.count) == [1])
    }

    @Test("a victim whose eviction is refused is left alone, and the nomination is removed")
    func refused() {
        var (loop, actions) = Self.leader([Self.pod("old", bound: "n1"), Self.pod("new", priority: 1)])
        for action in actions {
            if case .evict = action.kind {
                _ = loop.drive(.finished(action.id, .rejected("the budget is spent")), atMillis: 10)
            } else {
                _ = loop.drive(.finished(action.id, .succeeded), atMillis: 9)
            }
        }
        #expect(loop.published?.plan.preemptions.isEmpty == true)
        var shown = Self.pod("new", priority: 1, version: 3)
        shown.state.nominatedNode = NodeName("n1")
        actions = loop.drive(.podChanged(shown), atMillis: 20)
        #expect(actions.briefs.isEmpty || actions.briefs == ["nominate new nowhere"])
        // The eviction is repeated after half a minute.
        #expect(loop.drive(.tick, atMillis: 31_000).briefs.contains("evict old"))
    }

    @Test("a nomination for a different node than the pod's pin is removed, also after a restart")
    func nominationBesidesThePin() {
        func letGo(_ name: String, pinned: String, nominated: String) -> ObservedPod {
            var pod = Self.pod(name, count: 4)
            pod.mechanism = .scheduler
            pod.pinnedNode = NodeName(pinned)
            pod.state.nominatedNode = NodeName(nominated)
            return pod
        }
        let (_, actions) = Self.leader([
            letGo("elsewhere", pinned: "n1", nominated: "n2"), letGo("there", pinned: "n1", nominated: "n1"),
        ])
        #expect(actions.briefs == ["nominate elsewhere nowhere"])
    }

    @Test(
        "Berth preempts for the gangs of a kube-scheduler only if that asks the extender, and never for its single pods"
    )
    func nominationOfTheSchedulersPods() {
        func waiting(_ name: String, group: String?, asksExtender: Bool = false) -> ObservedPod {
            var pod = Self.pod(name, count: 4, priority: 1, group: group)
            pod.mechanism = .scheduler
            pod.asksExtender = asksExtender
            return pod
        }
        let old = Self.pod("old", count: 8, bound: "n1")
        func gang(asksExtender: Bool) -> [String] {
            let members = ["g-0", "g-1"].map { waiting($0, group: "g", asksExtender: asksExtender) }
            return Self.leader([old] + members, gangs: ["g": 2]).actions.briefs.sorted()
        }
        #expect(gang(asksExtender: true) == ["evict old", "nominate g-0 n1", "nominate g-1 n1"])
        #expect(gang(asksExtender: false) == [])
        #expect(Self.leader([old, waiting("single", group: nil)]).actions.briefs.isEmpty)
    }

    @Test("a pod whose eviction was refused remains a member of its gang")
    func refusedPin() throws {
        var pinned = Self.pod("g-2", count: 4, group: "g")
        pinned.mechanism = .scheduler
        pinned.pinnedNode = NodeName("n1")
        let gang = (0...1).map { Self.pod("g-\($0)", count: 2, bound: "n1", group: "g") }
        let keeper = Self.pod("keeper", count: 2, priority: 9, bound: "n1")
        var (loop, actions) = Self.leader(gang + [keeper, pinned], gangs: ["g": 3])
        #expect(actions.briefs.isEmpty)
        actions = loop.drive(.tick, atMillis: 30_000)
        let eviction = try #require(actions.first)
        #expect(actions.briefs == ["evict g-2"])
        _ = loop.drive(.finished(eviction.id, .rejected("denied by a policy")), atMillis: 30_010)
        pinned.state.schedulingPhase = .bound(NodeName("n1"))
        pinned.version = 2
        actions = loop.drive(.podChanged(pinned), atMillis: 30_020)
        actions += loop.drive(.podChanged(Self.pod("new", count: 4, priority: 1)), atMillis: 30_030)
        // After the rejected eviction, neither this pod nor its gang is evicted for a while.
        #expect(!actions.briefs.contains { $0.hasPrefix("evict") })
    }

    /// A gang of three with a minimum of two loses a member to `new`, and the reply to the last eviction request is
    /// lost.
    private static func lostShrink() throws -> ControlLoop {
        let gang = (0...2).map { Self.pod("g-\($0)", count: 2, bound: "n1", group: "g") }
        let keeper = Self.pod("keeper", count: 2, priority: 9, bound: "n1")
        var (loop, actions) = Self.leader(
            gang + [keeper, Self.pod("new", count: 2, priority: 1)], gangs: ["g": 2])
        #expect(actions.briefs.sorted() == ["evict g-2", "nominate new n1"])
        let eviction = try #require(actions.first { if case .evict = $0.kind { true } else { false } })
        _ = loop.drive(.finished(eviction.id, .unknown), atMillis: 10)
        return loop
    }

    @Test(
        "if an eviction is refused while an earlier attempt may still take effect, no other member is evicted for it"
    )
    func refusedAfterALostTry() throws {
        var loop = try Self.lostShrink()
        let again = try #require(loop.drive(.tick, atMillis: 1100).first)
        #expect([again].briefs == ["evict g-2"])
        _ = loop.drive(.finished(again.id, .rejected("denied by a policy")), atMillis: 1200)
        #expect(loop.drive(.tick, atMillis: 40_000).briefs.isEmpty)
        // The lost reply can no longer arrive.
        let read = try #require(loop.drive(.tick, atMillis: 60_100).first)
        #expect([read].briefs == ["read g-2"])
        let found = Self.pod("g-2", count: 2, bound: "n1", group: "g")
        #expect(loop.drive(.finished(read.id, .found(found)), atMillis: 60_110).briefs == ["evict g-2"])
    }

    @Test("the capacity of a pod whose eviction may still take effect is not used, also after leadership was lost")
    func evictionAfterStepDown() throws {
        var loop = try Self.lostShrink()
        func isCountedOn(atMillis time: Int64) -> Bool {
            _ = loop.drive(
                .groupChanged(PodGroup(key: PodGroupKey(namespace: "ml", name: "\(time)"), minMember: 1)),
                atMillis: time)
            return loop.published?.snapshot.pods.first { $0.key.name == "g-2" }?.isTerminating == false
        }
        _ = loop.drive(.leadershipLost, atMillis: 20)
        #expect(!isCountedOn(atMillis: 30))
        #expect(isCountedOn(atMillis: 60_030))
    }

    @Test("an eviction without a response is not repeated if the gang has lost other members in the meantime")
    func lostTryOfATornGang() throws {
        var loop = try Self.lostShrink()
        _ = loop.drive(.podRemoved(PodKey(namespace: "ml", name: "g-1"), uid: "g-1"), atMillis: 500)
        #expect(!loop.drive(.tick, atMillis: 1100).briefs.contains("evict g-2"))
    }

    @Test("a preemptor waits for the call about a member of its victims' gang, and takes that member too if it stays")
    func goesWithItsGang() {
        let gang = (0...2).map { Self.pod("g-\($0)", count: 2, bound: "n1", group: "g") }
        let pods = [Self.pod("keeper", count: 2, priority: 9, bound: "n1"), Self.pod("small", count: 2, priority: 2)]
        var (loop, actions) = Self.leader(gang + pods, gangs: ["g": 2])
        actions += loop.drive(.podChanged(Self.pod("large", count: 4, priority: 1)), atMillis: 1)
        #expect(actions.briefs.filter { $0.hasPrefix("evict") } == ["evict g-2"])
        for action in actions { _ = loop.drive(.finished(action.id, .unavailable), atMillis: 5) }
        _ = loop.drive(.podRemoved(PodKey(namespace: "ml", name: "small"), uid: "small"), atMillis: 6)
        var again = loop.drive(.tick, atMillis: 5000)
        for action in again { _ = loop.drive(.finished(action.id, .succeeded), atMillis: 5005) }
        again += loop.drive(.tick, atMillis: 35_000)
        #expect(again.briefs.filter { $0.hasPrefix("evict") }.sorted() == ["evict g-0", "evict g-1", "evict g-2"])
    }

    @Test("if a preemptor is deleted, its remaining victims are not evicted")
    func deleted() {
        var (loop, actions) = Self.leader([Self.pod("old", bound: "n1"), Self.pod("new", priority: 1)])
        guard let eviction = actions.first(where: { if case .evict = $0.kind { true } else { false } }) else {
            Issue.record("no eviction")
            return
        }
        _ = loop.drive(.finished(eviction.id, .unavailable), atMillis: 5)
        _ = loop.drive(.podRemoved(PodKey(namespace: "ml", name: "new"), uid: "new"), atMillis: 6)
        actions = loop.drive(.tick, atMillis: 5000)
        #expect(actions.briefs.isEmpty)
    }

    @Test("nor are they if kube-scheduler binds the preemptor just before the eviction is repeated")
    func boundElsewhere() throws {
        var (loop, actions) = Self.leader([Self.pod("old", bound: "n1"), Self.pod("new", priority: 1)])
        let eviction = try #require(actions.first { if case .evict = $0.kind { true } else { false } })
        _ = loop.drive(.finished(eviction.id, .unavailable), atMillis: 5)
        actions = loop.drive(.podChanged(Self.pod("new", priority: 1, bound: "n2", version: 5)), atMillis: 5000)
        #expect(actions.briefs.isEmpty)
    }

    @Test("with preemption disabled no pod is evicted, and the pod of higher priority reserves the node")
    func off() {
        var configuration = ControlLoopConfiguration.releasingAtOnce
        configuration.planner.preempts = false
        var loop = ControlLoop(configuration: configuration)
        _ = loop.drive(.leadershipGained, atMillis: 0)
        let pods = [Self.pod("old", bound: "n1"), Self.pod("new", priority: 1)]
        let cluster = ObservedCluster(nodes: Self.nodes, pods: pods)
        #expect(loop.drive(.observed(cluster), atMillis: 0).briefs == ["nominate new n1"])
    }
}

extension [Action] {
    fileprivate var briefs: [String] {
        self.map { action in
            switch action.kind {
            case .release(let target, let to), .bind(let target, let to): "release \(target.key.name) \(to.node)"
            case .evict(let target, _): "evict \(target.key.name)"
            case .nominate(let target, let node): "nominate \(target.key.name) \(node?.rawValue ?? "nowhere")"
            case .read(let target): "read \(target.key.name)"
            }
        }
    }
}
