import SchedulingModel
import TestSupport
import Testing

@testable import ControlLoop

/// A loop whose analyses are held: the test takes surveys, changes the cluster, and then lets the loop act.
private struct SurveyWorld {
    var world: CapacityWorld
    /// Whether the last survey made the loop ask for another cycle.
    var asksAgain = false

    /// - Parameter count: The number of bought nodes: `m1`, `m2`, …
    init(bought count: Int = 0, _ pods: [ObservedPod], groups: [PodGroup] = [], pool: NodePool = CapacityWorld.pool()) {
        self.world = .bought(count, pods: pods, groups: groups, pool: pool, holdsAnalyses: true)
    }

    mutating func survey(after millis: Int64 = 0) throws -> CapacitySurvey {
        self.world.pass(millis)
        let request = self.world.loop.takeAnalysisRequest(atMillis: self.world.now)
        return try #require(request?.run().survey)
    }

    @discardableResult
    mutating func act(on survey: CapacitySurvey, after events: [Event] = []) -> CapacityDecision {
        self.world.now += 1000
        self.world.apply(events)
        let decision = self.world.loop.act(on: survey, Instant(millis: self.world.now))
        self.asksAgain = self.world.loop.outbox.takeCycleRequest() != nil
        self.world.apply(.tick)
        return decision
    }

    var boughtCounts: [Int] {
        self.world.asked.compactMap { if case .record(let claim) = $0.kind { claim.count } else { nil } }
    }

    var tainted: [String] {
        self.world.asked.compactMap { if case .taint(let node, _, true) = $0.kind { node.rawValue } else { nil } }
    }

    var evicted: [String] {
        self.world.actions.compactMap { if case .evict(let target, _) = $0.kind { target.key.name } else { nil } }
    }
}

private func pod(
    _ name: String, _ count: Int = 8, on node: String? = nil, group: String? = nil,
    change: (inout PodState) -> Void = { _ in }
) -> ObservedPod {
    ConsolidationTests.pod(name, count, on: node, group: group, change: change)
}

private func removal(_ name: String) -> Event { .podRemoved(PodKey(namespace: "ml", name: name), uid: name) }

private let gang = PodGroup(key: PodGroupKey(namespace: "ml", name: "g"), minMember: 2)

@Suite("Acting on surveys that the cluster has overtaken")
struct StaleSurveyTests {
    // MARK: Purchases

    @Test("a purchase survives the coming and going of other pods")
    func churn() throws {
        var test = SurveyWorld(bought: 1, [pod("old", on: "m1"), pod("a"), pod("b")])
        let survey = try test.survey()
        #expect(test.boughtCounts.isEmpty)
        test.act(on: survey, after: [removal("old"), .podChanged(pod("new", on: "m1"))])
        #expect(test.boughtCounts == [2])
        #expect(!test.asksAgain)
    }

    @Test("a second survey of the same demand buys nothing more")
    func twice() throws {
        var test = SurveyWorld([pod("a")])
        let (first, second) = (try test.survey(), try test.survey())
        test.act(on: first)
        let decision = test.act(on: second)
        #expect(test.boughtCounts == [1])
        #expect(decision.purchases?.purchases == [])
        #expect(test.asksAgain)
    }

    @Test("a purchase for single pods shrinks by those that are gone or placed")
    func shrinks() throws {
        var test = SurveyWorld(["a", "b", "c", "d"].map { pod($0) })
        let survey = try test.survey()
        let decision = test.act(on: survey, after: [removal("a"), .podChanged(pod("b", on: "elsewhere"))])
        #expect(test.boughtCounts == [2])
        #expect(decision.purchases?.pricePerHourMicroUSD == 2_000_000)
        #expect(decision.newNodes.keys.map(\.name).sorted() == ["c", "d"])
        #expect(test.asksAgain)
    }

    @Test("when the large pods are gone, the many small ones do not get their nodes")
    func shrinksBySize() throws {
        var test = SurveyWorld(["a", "b", "c"].map { pod($0) } + (0..<8).map { pod("small-\($0)", 1) })
        test.act(on: try test.survey(), after: ["a", "b", "c"].map(removal))
        #expect(test.boughtCounts == [1])
    }

    @Test(
        "nothing is bought for a gang whose facts have changed",
        arguments: [
            [removal("a")], [removal("a"), removal("b")], [.groupRemoved(gang.key)],
            [.poolsChanged([CapacityWorld.pool(maxNodes: 9)])],
            [
                .claimChanged(
                    LaunchClaim(
                        token: "earlier", pool: "gpus", offering: CapacityWorld.spot, count: 2,
                        sinceMillis: 1_000_000_000, version: 3))
            ],
        ])
    func changedGang(events: [Event]) throws {
        var test = SurveyWorld([pod("a", group: "g"), pod("b", group: "g")], groups: [gang])
        let survey = try test.survey()
        #expect(survey.decision.purchases?.purchases.map(\.nodeCount) == [2])
        test.act(on: survey, after: events)
        #expect(test.boughtCounts.isEmpty)
        #expect(test.asksAgain)
    }

    // MARK: Scale-downs

    @Test(
        "an idle node is scaled down only if it is still empty, and the pool can still spare it",
        arguments: [
            ([Event.podChanged(pod("c", 1, on: "m2"))], ["m1"]),
            ([.podChanged(pod("c", 1, on: "m1"))], []),
            ([.noticed(InterruptionNotice(machine: MachineID("m2"), atMillis: 1_000_180_000))], ["m2"]),
        ])
    func idle(events: [Event], tainted: [String]) throws {
        var test = SurveyWorld(bought: 2, [pod("b", 4, on: "m2")], pool: CapacityWorld.pool(minNodes: 1))
        test.act(on: try test.survey())
        test.act(on: try test.survey(after: 60_000), after: events)
        #expect(test.tainted == tainted)
    }

    @Test(
        "pods are moved only if they may still be evicted and still fit",
        arguments: [
            ([Event](), ["a"]),
            ([.podChanged(pod("c", 2, on: "m2"))], ["a"]),
            ([.podChanged(pod("c", 3, on: "m2"))], []),
            ([.podChanged(pod("c", 1, on: "m1"))], []),
            ([.podChanged(pod("a", 2, on: "m1") { $0.refusesDisruption = true })], []),
            ([.nodeChanged(CapacityWorld.node("m2", taints: [.unschedulable]))], []),
            ([.nodeRemoved(NodeName("m2"))], []),
        ])
    func move(events: [Event], evicted: [String]) throws {
        // The change comes during the survey, or while the node is being closed.
        for isEarly in [true, false] {
            var test = SurveyWorld(bought: 2, [pod("a", 2, on: "m1"), pod("b", 4, on: "m2")])
            test.act(on: try test.survey())
            test.act(on: try test.survey(after: 600_000), after: isEarly ? events : [])
            #expect(test.tainted == (isEarly && evicted.isEmpty ? [] : ["m1"]))
            test.world.apply([.nodeChanged(CapacityWorld.node("m1", taints: [.emptying]))] + (isEarly ? [] : events))
            test.world.pass(5000)
            #expect(test.evicted == evicted)
        }
    }

    // MARK: Capacity that is held without use

    @Test(
        "a pinned pod is evicted only if its node is still full",
        arguments: [
            ([Event.podChanged(pod("c", on: "m2"))], ["pinned"]), ([removal("rival")], []),
            ([.podChanged(pod("pinned", on: "m1"))], []),
        ])
    func pinned(events: [Event], evicted: [String]) throws {
        var pinned = pod("pinned")
        pinned.mechanism = .scheduler
        pinned.pinnedNode = NodeName("m1")
        var test = SurveyWorld(bought: 2, [pinned, pod("rival", on: "m1")])
        test.act(on: try test.survey(after: 30_000), after: events)
        #expect(test.evicted == evicted)
    }

    @Test(
        "an incomplete gang is restarted only if it is still incomplete",
        arguments: [([Event](), ["a"]), ([.podChanged(pod("b", on: "elsewhere", group: "g"))], [])])
    func partialGang(events: [Event], evicted: [String]) throws {
        var member = pod("a", on: "m1", group: "g")
        member.mechanism = .binding
        var test = SurveyWorld(
            bought: 1, [member, pod("b", group: "g")], groups: [gang], pool: CapacityWorld.pool(maxNodes: 1))
        test.act(on: try test.survey())
        test.act(on: try test.survey(after: 60_000), after: events)
        #expect(test.evicted == evicted)
    }
}
