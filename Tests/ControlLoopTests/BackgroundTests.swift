import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

@testable import ControlLoop

@Suite("A loop that leaves its slow work to other threads")
struct BackgroundTests {
    private var world: CapacityWorld

    /// One full node, and a pool to buy from.
    init() {
        var configuration = CapacityWorld.configuration()
        configuration.debounceMillis = 50
        self.world = CapacityWorld(
            nodes: [.gpu("n", count: 8)], pods: [Self.pod("runs", 7, on: "n")], holdsAnalyses: true,
            configuration: configuration)
    }

    private static func pod(_ name: String, _ count: Int, on node: String? = nil, group: String? = nil) -> ObservedPod {
        ObservedPod(state: .gpu(name, count: count, on: node, group: group), uid: name, version: 1, mechanism: .binding)
    }

    private mutating func analysis() throws -> Analysis {
        let request = self.world.loop.takeAnalysisRequest(atMillis: self.world.now)
        return try #require(request).run()
    }

    private mutating func receive(_ analysis: Analysis) {
        self.world.loop.receive(analysis)
        self.world.apply(.tick)
    }

    private var bound: [String] {
        self.world.actions.compactMap { if case .bind(let target, _) = $0.kind { target.key.name } else { nil } }
    }

    private var purchaseCount: Int { self.world.asked.count { if case .record = $0.kind { true } else { false } } }

    @Test("binds a pod in the call that shows it, with an audit record, while an analysis is still running")
    mutating func bindsAtOnce() throws {
        self.world.apply(.podChanged(Self.pod("large", 8)))
        _ = try self.analysis()
        self.world.apply(.podChanged(Self.pod("small", 1)))
        #expect(self.bound == ["small"])
        #expect(self.world.loop.published == nil)
        let records = self.world.take(\.decisionRecords)
        #expect(records.map(\.action) == self.world.actions)
        #expect(records.map(\.snapshotDigest) == [self.world.loop.placements?.snapshotDigest])
    }

    @Test("passes on only the groups that have changed, and stands in for one that its pods outlive")
    mutating func changedGroups() throws {
        let groups = (0..<3).map { PodGroup(key: PodGroupKey(namespace: "ml", name: "g\($0)"), minMember: 2) }
        self.world.apply(groups.map(Event.groupChanged) + [.podChanged(Self.pod("member", 0, on: "n", group: "g1"))])
        var loop = self.world.loop
        _ = loop.kept.digest()
        let new = PodGroup(key: PodGroupKey(namespace: "ml", name: "new"), minMember: 1)
        _ = loop.cluster.take(new)
        loop.cluster.remove(groups[0].key)
        loop.cluster.remove(groups[1].key)
        for group in groups + [new] { loop.noteChange(of: group.key) }
        let changes = loop.updateSnapshot(loop.now)
        #expect(changes?.groups == nil && changes?.removedGroups == [groups[0].key])
        #expect(changes?.changedGroups.map(\.key.name).sorted() == ["g1", "new"])
        #expect(loop.kept.snapshot.group(groups[1].key)?.problem == "pod group ml/g1 does not exist")
        #expect(loop.kept.digest() == SnapshotDigest.text(of: loop.kept.snapshot.whole))
    }

    @Test("explains and buys when the analysis comes, and then wants no further one for an idle cluster")
    mutating func buysLater() throws {
        self.world.apply(.podChanged(Self.pod("large", 8)))
        let analysis = try self.analysis()
        #expect(self.purchaseCount == 0)
        self.receive(analysis)
        #expect(self.world.loop.published?.plan.pending.map(\.reason) == [.insufficientGPUs])
        #expect(self.purchaseCount == 1)
        for _ in 0..<3 where self.world.loop.wantsAnalysis { self.receive(try self.analysis()) }
        #expect(!self.world.loop.wantsAnalysis)
        #expect(self.purchaseCount == 1)
    }

    @Test("buys nothing for a pod that was bound while the analysis ran")
    mutating func placedMeanwhile() throws {
        self.world.apply(.podChanged(Self.pod("large", 8)))
        let analysis = try self.analysis()
        self.world.apply(.podRemoved(Self.pod("runs", 7).state.key, uid: "runs"))
        #expect(self.bound == ["large"])
        self.receive(analysis)
        #expect(self.purchaseCount == 0)
        #expect(self.world.loop.wantsAnalysis)
    }

    @Test("uses only the result of the newest request, once, and none from before a change of leader")
    mutating func outdatedResults() throws {
        self.world.apply(.podChanged(Self.pod("large", 8)))
        let (overtaken, newest) = (try self.analysis(), try self.analysis())
        self.receive(overtaken)
        #expect(self.world.loop.published == nil && self.world.loop.wantsAnalysis)
        var deposed = self
        deposed.world.apply([.leadershipLost, .leadershipGained])
        deposed.receive(newest)
        #expect(deposed.world.loop.published == nil && deposed.world.loop.wantsAnalysis)
        self.receive(newest)
        let cycle = self.world.loop.published?.cycle
        self.receive(newest)
        #expect(self.world.loop.published?.cycle == cycle && self.purchaseCount == 1)
    }

    @Test("waits briefly for further members only if the gang can start without them", arguments: [1, 2])
    mutating func growingGang(desired: Int) {
        let group = PodGroup(key: PodGroupKey(namespace: "ml", name: "g"), minMember: 1, desiredMembers: desired)
        self.world.apply([.groupChanged(group), .podChanged(Self.pod("g-0", 1, group: "g"))])
        #expect(self.bound == (desired == 1 ? ["g-0"] : []))
        self.world.pass(50)
        #expect(self.bound == ["g-0"])
    }

    @Test("preempts for a waiting pod once the analysis finds that a budget allows it")
    mutating func preemptsFromBacklog() throws {
        var urgent = Self.pod("urgent", 8)
        urgent.state.priority = 9
        urgent.state.replica = Replica(service: ServiceKey(namespace: "ml", name: "s"), isReady: false)
        func budget(_ allowed: Int) -> Event {
            .budgetsChanged([
                DisruptionBudget(namespace: "ml", name: "b", selector: LabelSelector([]), disruptionsAllowed: allowed)
            ])
        }
        self.world = CapacityWorld(
            nodes: [.gpu("n", count: 8)], pods: [Self.pod("runs", 7, on: "n")], holdsAnalyses: true)
        self.world.apply([budget(0), .podChanged(urgent)])
        self.world.apply(budget(1))
        #expect(self.world.actions.isEmpty)
        self.receive(try self.analysis())
        #expect(self.world.actions.contains { if case .evict(_, .preempted) = $0.kind { true } else { false } })
    }

    @Test("does not spend a budget again before the watch shows the eviction")
    mutating func spendsBudgetOnce() {
        self.world = CapacityWorld(
            nodes: [.gpu("a", count: 8), .gpu("b", count: 8)],
            pods: [Self.pod("one", 8, on: "a"), Self.pod("two", 8, on: "b")], holdsAnalyses: true)
        let budget = DisruptionBudget(namespace: "ml", name: "b", selector: LabelSelector([]), disruptionsAllowed: 1)
        self.world.apply(.budgetsChanged([budget]))
        var victims: Set<PodKey> = []
        for name in ["first", "second"] {
            var urgent = Self.pod(name, 8)
            urgent.state.priority = 9
            urgent.state.replica = Replica(service: ServiceKey(namespace: "ml", name: "s"), isReady: false)
            self.world.apply(.podChanged(urgent))
            for case .evict(let victim, _) in self.world.actions.map(\.kind) { victims.insert(victim.key) }
        }
        #expect(victims.count == 1)
    }
}
