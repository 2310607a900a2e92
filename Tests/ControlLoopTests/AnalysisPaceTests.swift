import ControlLoop
import SchedulingModel
import TestSupport
import Testing

@Suite("The pause after an analysis")
struct AnalysisPaceTests {
    private static let newNode: Event = .nodeChanged(.gpu("new", count: 8))
    private static let otherPod: Event = .podChanged(
        ObservedPod(state: .gpu("web", count: 0, on: "cpu"), uid: "web", version: 1, mechanism: .binding))

    private static func arrival(_ name: String, count: Int = 8) -> Event {
        .podChanged(ObservedPod(state: .gpu(name, count: count), uid: name, version: 1, mechanism: .binding))
    }

    private static func analyze(_ loop: inout ControlLoop, cpuMillis: Int, atMillis time: Int64) -> Analysis.Scope? {
        guard let request = loop.takeAnalysisRequest(atMillis: time) else { return nil }
        loop.receive(request.run())
        _ = loop.step([.tick], atMillis: time)
        loop.noteAnalysis(took: .milliseconds(cpuMillis), untilMillis: time)
        return loop.analysisScope
    }

    /// A loop whose analysis has ended at second 1, and which has then seen the event.
    private static func loop(
        after event: Event, cpuMillis: Int = 100, leads: Bool = true, isDryRun: Bool = false, hasWork: Bool = false
    ) -> ControlLoop {
        var configuration: ControlLoopConfiguration = .releasingAtOnce
        configuration.isDryRun = isDryRun
        var loop: ControlLoop = ControlLoop(configuration: configuration)
        let waiting: ObservedPod = ObservedPod(state: .gpu("w", count: 8), uid: "w", version: 1, mechanism: .binding)
        let cluster: ObservedCluster = ObservedCluster(nodes: [.gpu("cpu", count: 0)], pods: hasWork ? [waiting] : [])
        _ = loop.drive((leads ? [.leadershipGained] : []) + [.observed(cluster)], atMillis: 0)
        #expect(loop.nextAnalysisMillis == nil)
        loop.noteAnalysis(took: .milliseconds(cpuMillis), untilMillis: 1000)
        _ = loop.step([event], atMillis: 1000)
        return loop
    }

    @Test(
        "is thirty times its CPU time, up to a second, and at least five times that time",
        arguments: [(1, Int64(30)), (100, 1000), (3000, 15_000)])
    func usual(cpuMillis: Int, pauseMillis: Int64) {
        #expect(Self.loop(after: Self.newNode, cpuMillis: cpuMillis).nextAnalysisMillis == 1000 + pauseMillis)
    }

    @Test(
        "is a hundred times that time, up to 30 s, if nothing has changed for a waiting pod",
        arguments: [(1, Int64(100)), (3000, 30_000), (10_000, 50_000)])
    func routine(cpuMillis: Int, pauseMillis: Int64) {
        #expect(Self.loop(after: Self.otherPod, cpuMillis: cpuMillis).nextAnalysisMillis == 1000 + pauseMillis)
    }

    @Test("does not hold up a new pod that needs a node, until such pods have used up 30 s of pauses")
    func arrivals() {
        var loop: ControlLoop = Self.loop(after: Self.arrival("first"), cpuMillis: 20_000)
        for name in ["second", "third", "fourth", "fifth"] {
            #expect(loop.nextAnalysisMillis ?? .max <= 1000)
            #expect(Self.analyze(&loop, cpuMillis: 3000, atMillis: 1000) == .purchases)
            _ = loop.step([Self.arrival(name)], atMillis: 1000)
        }
        #expect(loop.nextAnalysisMillis == 7000)
    }

    @Test("of a slow analysis goes on after a pass for purchases, which does not replace it")
    func wholeFollows() {
        var loop: ControlLoop = Self.loop(after: Self.arrival("new"), cpuMillis: 2000)
        #expect(Self.analyze(&loop, cpuMillis: 300, atMillis: 1300) == .purchases)
        #expect(loop.published?.plan.pending.map(\.pod.name) == ["new"])
        #expect(loop.nextAnalysisMillis == 11_000)
        #expect(Self.analyze(&loop, cpuMillis: 2000, atMillis: 11_000) == .whole)
        #expect(loop.nextAnalysisMillis == nil)
    }

    @Test("is prolonged by a stream of new pods for at most 30 s")
    func stream() {
        var loop: ControlLoop = Self.loop(after: Self.newNode, cpuMillis: 2000)
        let scopes = [1000, 30_999, 31_000, 31_001].map { (millis: Int64) in
            _ = loop.step([Self.arrival("p\(millis)", count: 16)], atMillis: millis)
            return Self.analyze(&loop, cpuMillis: 2000, atMillis: millis)
        }
        #expect(scopes == [.purchases, .purchases, .whole, .purchases])
    }

    @Test("leaves gathered pods to a pass for purchases, also if its timer comes before the loop's")
    func gatheredPods() {
        var configuration = CapacityWorld.configuration()
        configuration.purchaseDelayMillis = 2000
        var world = CapacityWorld(pods: [], configuration: configuration)
        world.loop.noteAnalysis(took: .seconds(2), untilMillis: -60_000)
        world.holdsAnalyses = true
        world.apply(Self.arrival("new"))
        #expect(Self.analyze(&world.loop, cpuMillis: 300, atMillis: 0) == .purchases)
        #expect(world.loop.nextAnalysisMillis == 400 && world.loop.published?.newNodes.isEmpty == true)
        #expect(Self.analyze(&world.loop, cpuMillis: 300, atMillis: 400) == .purchases)
        #expect(world.loop.published?.newNodes.count == 1)
    }

    @Test("needs no pass for purchases if a whole analysis is quick")
    func quickAnalysis() {
        var loop: ControlLoop = Self.loop(after: Self.arrival("new"), cpuMillis: 100)
        #expect(Self.analyze(&loop, cpuMillis: 100, atMillis: 1000) == .whole)
    }

    @Test("is long on a standby until it leads, but not in a dry run")
    func standby() {
        var loop: ControlLoop = Self.loop(after: Self.newNode, leads: false)
        #expect(loop.nextAnalysisMillis == 11_000)
        _ = loop.step([.leadershipGained], atMillis: 1000)
        #expect(loop.nextAnalysisMillis == 2000)
        #expect(Self.loop(after: Self.newNode, leads: false, isDryRun: true).nextAnalysisMillis == 2000)
    }

    @Test("stays short if the result of an urgent analysis is lost")
    func lostResult() {
        var loop: ControlLoop = Self.loop(after: Self.newNode)
        _ = loop.takeAnalysisRequest(atMillis: 2000)
        loop.noteAnalysis(took: .milliseconds(100), untilMillis: 3000)
        #expect(loop.nextAnalysisMillis == 4000)
    }

    @Test(
        "is cut to the usual one by a reader, if work waits and the usual one is over",
        arguments: [(true, Int64(2000), true), (true, 1999, false), (false, 2000, false)])
    func reader(hasWork: Bool, millis: Int64, isCut: Bool) {
        var loop: ControlLoop = Self.loop(after: Self.otherPod, hasWork: hasWork)
        #expect(loop.hastenAnalysisForReader(atMillis: millis) == isCut)
        #expect(loop.nextAnalysisMillis == (isCut ? 2000 : 11_000))
    }

    @Test("is cut by the reader of a standby, whose last analysis may not know the waiting work")
    func readerOfStandby() {
        var loop: ControlLoop = Self.loop(after: Self.newNode, leads: false)
        #expect(loop.hastenAnalysisForReader(atMillis: 2000) == true)
        #expect(loop.nextAnalysisMillis == 2000)
    }

    @Test("ends with an interruption notice, and does not return before the replacement is bought")
    func interruption() {
        var world: CapacityWorld = CapacityWorld.bought(1, pods: [ConsolidationTests.pod("a", on: "m1")])
        func isPaused(afterMillis millis: Int64) -> Bool {
            var loop: ControlLoop = world.loop
            loop.noteAnalysis(took: .seconds(1), untilMillis: world.now + millis)
            _ = loop.step([.tick], atMillis: world.now + millis)
            loop.requestAnalysis()
            return loop.nextAnalysisMillis != .min
        }
        world.loop.noteAnalysis(took: .seconds(1), untilMillis: world.now)
        let end: Int64 = world.loop.configuration.epochMillis + 120_000
        world.holdsAnalyses = true
        world.apply(.noticed(InterruptionNotice(machine: MachineID("m1"), atMillis: end)))
        #expect(!isPaused(afterMillis: 17_000))
        world.holdsAnalyses = false
        world.apply(.tick)
        #expect(world.loop.published?.newNodes.count == 1 && !isPaused(afterMillis: 17_000))
        world.apply(.nodeRemoved(NodeName("m1")))
        #expect(!isPaused(afterMillis: 14_999) && isPaused(afterMillis: 15_000))
    }
}
