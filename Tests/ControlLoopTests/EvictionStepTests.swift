import ControlLoop
import SchedulingModel
import TestSupport
import Testing

@Suite("The steps of an eviction")
struct EvictionStepTests {
    private typealias Moves = ConsolidationTests

    private static let gang = PodGroup(key: PodGroupKey(namespace: "ml", name: "g"), minMember: 2)

    private static var configuration: ControlLoopConfiguration {
        var configuration = CapacityWorld.configuration()
        configuration.triesEvictions = true
        return configuration
    }

    /// A gang holds the only node, and a pod with a higher priority needs it.
    private static func preemption(isBlind: Bool = false) -> CapacityWorld {
        var world = CapacityWorld(
            nodes: [CapacityWorld.node("n1")], pods: [0, 1].map { Moves.pod("g-\($0)", 4, on: "n1", group: "g") },
            groups: [self.gang], pool: CapacityWorld.pool(maxNodes: 0), configuration: self.configuration)
        world.loop.noteWatches(areFailing: isBlind)
        world.apply(.podChanged(Moves.pod("urgent", 8, on: nil) { $0.priority = 1 }))
        return world
    }

    /// The pod `a` would fit beside another one that cannot move.
    private static func move(_ edit: (inout PodState) -> Void) -> CapacityWorld {
        let pods = [
            Moves.pod("a", on: "m1", change: edit), Moves.pod("b", 4, on: "m2") { $0.refusesDisruption = true },
        ]
        var world = CapacityWorld.bought(2, pods: pods, configuration: self.configuration)
        Moves.settle(&world)
        return world
    }

    private static func resumes(_ pod: inout PodState) { pod.stopCost = StopCost(.checkpoints(seconds: 1800)) }

    @Test("a gang is evicted only after all its dry runs have passed")
    func dryRuns() {
        var world = Self.preemption()
        #expect(world.answerEvictions() == ["try g-0", "try g-1"])
        #expect(world.answerEvictions() == ["evict g-0", "evict g-1"])
    }

    @Test(
        "one dry run that is refused or never answered keeps the gang whole",
        arguments: [ActionResult.rejected("webhook"), .unavailable])
    func refusedDryRun(result: ActionResult) {
        var world = Self.preemption()
        var calls: Set<String> = []
        for _ in 0..<60 {
            calls.formUnion(world.answerEvictions(["g-1": result]))
            world.pass(10_000)
        }
        #expect(calls == ["try g-0", "try g-1"])
    }

    @Test("the rest of a gang stays if a member that leaves for another preemptor cannot be evicted")
    func shrunkBefore() {
        var world = CapacityWorld(
            nodes: [CapacityWorld.node("n1"), CapacityWorld.node("n2")],
            pods: [0, 1].map { Moves.pod("g-\($0)", 4, on: "n1", group: "g") } + [
                Moves.pod("g-2", 4, on: "n2", group: "g")
            ],
            groups: [Self.gang], pool: CapacityWorld.pool(maxNodes: 0), configuration: Self.configuration)
        for name in ["first", "second"] { world.apply(.podChanged(Moves.pod(name, 8, on: nil) { $0.priority = 1 })) }
        var calls: Set<String> = []
        for _ in 0..<30 {
            calls.formUnion(world.answerEvictions(["g-2": .rejected("webhook")]))
            world.pass(10_000)
        }
        #expect(calls.filter { $0.hasPrefix("evict") } == ["evict g-2"])
    }

    @Test("a call that is refused after another member has gone is repeated")
    func lateRefusal() {
        var world = Self.preemption()
        world.answerEvictions()
        world.answerEvictions(["g-1": .rejected("budget")])
        world.pass(60_000)
        #expect(world.answerEvictions() == ["evict g-1"])
    }

    @Test("a gang stays if the preemptor is deleted during the dry runs")
    func unwanted() {
        var world = Self.preemption()
        world.apply(.podRemoved(PodKey(namespace: "ml", name: "urgent"), uid: "urgent"))
        world.answerEvictions()
        #expect(world.answerEvictions().isEmpty)
    }

    enum Change: CaseIterable { case none, preemptorDeleted, blind, leaseLost, leaseRegained }

    @Test(
        "an eviction that has waited in the queue is sent only if it would be decided now", arguments: Change.allCases)
    func queued(change: Change) {
        var world = Self.preemption()
        world.answerEvictions()
        let evictions: [Action] = world.actions.filter { if case .evict = $0.kind { true } else { false } }
        switch change {
        case .none: break
        case .preemptorDeleted: world.apply(.podRemoved(PodKey(namespace: "ml", name: "urgent"), uid: "urgent"))
        case .blind: world.loop.noteWatches(areFailing: true)
        case .leaseLost: world.apply(.leadershipLost)
        case .leaseRegained: world.apply([.leadershipLost, .leadershipGained])
        }
        world.pass(5000)
        #expect(
            evictions.map { world.loop.mayStillSend($0, atMillis: world.now) } == [change == .none, change == .none])
    }

    @Test("the queued eviction of a gang's last member is sent although the preemptor has gone")
    func queuedRest() throws {
        var world = Self.preemption()
        world.answerEvictions()
        let evictions: [Action] = world.actions.filter { if case .evict = $0.kind { true } else { false } }
        try #require(evictions.count == 2)
        world.apply(.finished(evictions[0].id, .succeeded))
        world.apply(.podRemoved(PodKey(namespace: "ml", name: "urgent"), uid: "urgent"))
        world.pass(5000)
        #expect(world.loop.mayStillSend(evictions[1], atMillis: world.now))
    }

    @Test("a deletion that has waited in the queue is not sent if a pod has come")
    func queuedDeletion() throws {
        var world = CapacityWorld.bought(1, pods: [], taints: [.scaleDown])
        for _ in 0..<3 {
            world.pass(world.loop.configuration.settleMillis)
            world.write()
        }
        let deletion: PoolAction = try #require(world.asked.first { !$0.deletions.isEmpty })
        #expect(world.loop.mayStillSend(deletion))
        world.apply(.podChanged(Moves.pod("late", on: "m1")))
        #expect(!world.loop.mayStillSend(deletion))
    }

    @Test("a blind leader evicts nothing until it sees again", arguments: [false, true])
    func blind(fromTheStart: Bool) {
        var world = Self.preemption(isBlind: fromTheStart)
        world.loop.noteWatches(areFailing: true)
        #expect(world.answerEvictions() == (fromTheStart ? [] : ["try g-0", "try g-1"]))
        world.pass(60_000)
        #expect(world.answerEvictions().isEmpty)
        world.loop.noteWatches(areFailing: false)
        world.pass(60_000)
        #expect(world.answerEvictions() == ["try g-0", "try g-1"])
    }

    @Test("a job is moved 90 seconds after its checkpoint notice")
    func notice() {
        var world = Self.move(Self.resumes)
        #expect(world.answerEvictions() == ["try a"])
        #expect(world.briefs == ["mark a by \(1_000_000_000 + world.now + 90_000)"])
        world.pass(89_999)
        #expect(world.answerEvictions().isEmpty)
        world.pass(1)
        #expect(world.answerEvictions() == ["evict a"])
    }

    @Test("a job whose eviction would be refused gets no notice, and its node is opened again")
    func noNotice() {
        var world = Self.move(Self.resumes)
        world.answerEvictions(["a": .rejected("webhook")])
        world.pass(1000)
        #expect(world.briefs == ["untaint m1 berth.dev/giving-back"])
    }

    @Test("a job that is protected during its notice stays")
    func protectedMeanwhile() {
        var world = Self.move(Self.resumes)
        #expect(world.answerEvictions() == ["try a"])
        world.apply(.podChanged(Moves.pod("a", on: "m1", version: 2) { $0.refusesDisruption = true }))
        world.pass(90_000)
        #expect(world.answerEvictions().isEmpty)
    }

    @Test("if the cloud reclaims the node during the notice, the job is evicted in time")
    func reclaimedMeanwhile() {
        var world = Self.move(Self.resumes)
        world.answerEvictions()
        let signal = Taint(key: "cloud.google.com/impending-node-termination", effect: .noSchedule)
        world.apply(.nodeChanged(CapacityWorld.node("m1", taints: [Moves.emptying, signal])))
        world.pass(20_000)
        #expect(world.answerEvictions() == ["evict a"])
    }

    @Test("a replica is moved without a notice")
    func replica() {
        var world = Self.move { $0.stopCost = StopCost(.replica) }
        #expect(world.answerEvictions() == ["evict a"])
    }

    @Test(
        "no move ends work",
        arguments: [
            StopCost.Cause.noController, .noRetries, .session, .unknownOwner(kind: "Workflow"),
            .ownerFails(kind: "TFJob", remedy: ""),
        ])
    func ends(cause: StopCost.Cause) {
        var world = Self.move { $0.stopCost = StopCost(cause) }
        #expect(world.answerEvictions().isEmpty)
    }

    @Test("a job is moved to save money only if it resumes", arguments: [true, false])
    func repeats(resumes: Bool) {
        var world = Self.move {
            $0.stopCost = StopCost(resumes ? .checkpoints(seconds: 1800) : .noCheckpoints)
            $0.runTime = RunTime(startSeconds: 1_000_000 - 3600, estimateSeconds: 22 * 3600)
        }
        #expect(world.answerEvictions() == (resumes ? ["try a"] : []))
    }
}

extension CapacityWorld {
    /// Answers the open evictions and dry runs, by default with success, and returns them in short form.
    @discardableResult
    mutating func answerEvictions(_ results: [String: ActionResult] = [:]) -> [String] {
        let calls = exchange(&self.actions, with: []).filter { if case .evict = $0.kind { true } else { false } }
        self.apply(calls.map { .finished($0.id, results[$0.target.key.name] ?? .succeeded) })
        return calls.map { "\($0.isDryRun ? "try" : "evict") \($0.target.key.name)" }.sorted()
    }

}
