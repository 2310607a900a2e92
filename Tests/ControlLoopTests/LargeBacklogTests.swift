import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

@testable import ControlLoop

@Suite("A backlog that is too large for an analysis to explain")
struct LargeBacklogTests {
    private var world: CapacityWorld

    /// The pod `old` lacks GPUs on the only node, and nothing that can be bought has enough.
    init() {
        var configuration = CapacityWorld.configuration()
        configuration.explainedPairLimit = 0
        self.world = CapacityWorld(
            nodes: [.gpu("n", count: 16)], pods: [Self.pod("runs", 12, on: "n"), Self.pod("old", 16)],
            configuration: configuration)
    }

    private static func pod(_ name: String, _ count: Int, on node: String? = nil) -> ObservedPod {
        ObservedPod(state: .gpu(name, count: count, on: node), uid: name, version: 1, mechanism: .binding)
    }

    private func pending(_ name: String) -> PendingPod? {
        self.world.loop.published?.plan.pending.first { $0.pod.name == name }
    }

    private mutating func cordon() {
        self.world.apply(.nodeChanged(.gpu("n", count: 16, taints: [Taint(key: "closed", effect: .noSchedule)])))
    }

    @Test("a new pod gets its reason and its machine while no explanation runs")
    mutating func newPod() {
        self.world.apply(.podChanged(Self.pod("new", 8)))
        #expect(self.pending("new")?.reason == .insufficientGPUs)
        #expect(self.world.loop.published?.newNodes.keys.map(\.name) == ["new"])
    }

    @Test("a pass for purchases buys for a new pod, and leaves the victims of an old one to the whole analysis")
    mutating func purchasePass() throws {
        var (runs, old) = (Self.pod("runs", 12, on: "n"), Self.pod("old", 16))
        (runs.state.labels, runs.version, old.state.priority, old.version) = (["app": "runs"], 2, 10, 2)
        func budgets(allowing count: Int) -> Event {
            .budgetsChanged([
                DisruptionBudget(
                    namespace: runs.state.key.namespace, name: "runs", selector: LabelSelector([]),
                    disruptionsAllowed: count)
            ])
        }
        self.world.apply([budgets(allowing: 0), .podChanged(runs), .podChanged(old)])
        self.world.loop.noteAnalysis(took: .seconds(2), untilMillis: self.world.now)
        self.world.holdsAnalyses = true
        self.world.apply([budgets(allowing: 1), .podChanged(Self.pod("new", 8))])
        let request = self.world.loop.takeAnalysisRequest(atMillis: self.world.now)
        self.world.loop.receive(try #require(request).run())
        self.world.apply(.tick)
        #expect(self.world.loop.published?.newNodes.keys.map(\.name) == ["new"])
        let plan = try #require(self.world.loop.published?.plan)
        #expect(plan.preemptions.isEmpty && plan.deferredPreemptors.isEmpty && self.pending("old") != nil)
        self.world.holdsAnalyses = false
        self.world.apply(.tick)
        #expect(self.world.actions.contains { if case .evict = $0.kind { true } else { false } })
    }

    @Test("an old pod keeps its reason until an explanation renews it")
    mutating func renewal() throws {
        self.cordon()
        #expect(self.pending("old")?.reason == .insufficientGPUs)
        let request = self.world.loop.takeExplanationRequest()
        self.world.loop.receive(try #require(request).run(), took: .seconds(1), untilMillis: self.world.now)
        self.world.apply(.tick)
        #expect(self.pending("old")?.reason == .untoleratedTaint)
        #expect(self.world.loop.nextExplanationMillis == nil)
    }

    @Test("an analysis that ran beside an explanation does not bring the old reason back")
    mutating func overlap() throws {
        self.cordon()
        self.world.loop.requestAnalysis()
        let (analysis, explanation) = (
            self.world.loop.takeAnalysisRequest(atMillis: self.world.now), self.world.loop.takeExplanationRequest()
        )
        self.world.loop.receive(try #require(explanation).run(), took: .seconds(1), untilMillis: self.world.now)
        self.world.loop.receive(try #require(analysis).run())
        self.world.apply(.tick)
        #expect(self.pending("old")?.reason == .untoleratedTaint)
    }

    @Test("explanations pause for thirty times their CPU time")
    mutating func pause() throws {
        self.cordon()
        let request = self.world.loop.takeExplanationRequest()
        self.world.loop.receive(try #require(request).run(), took: .seconds(2), untilMillis: 1000)
        self.world.apply(.nodeChanged(.gpu("n", count: 16)))
        #expect(self.world.loop.nextExplanationMillis == 61_000)
    }
}
