import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

/// Applies every fix that a plan suggests to the cluster of that plan, and checks that it helps.
@Suite("Fixes printed by a plan")
struct FixTests {
    @Test("let the pod be placed that they are for", .longCalculation, arguments: SmallWorld.Demand.allCases)
    func work(_ demand: SmallWorld.Demand) {
        OracleRun(demand: demand, count: 120).expect(Self.everyFixHelps)
    }

    @Test("help pods that claim devices, too", .longCalculation)
    func claims() {
        var fixes: [Fix] = []
        for seed in 1...60 as ClosedRange<UInt64> {
            var maker = ClaimWorldMaker(seed: seed)
            let snapshot = maker.snapshot()
            #expect(Self.everyFixHelps(snapshot) == nil, "seed \(seed)")
            fixes += Self.planner.unverifiedPlan(snapshot).pending.compactMap(\.fix)
        }
        #expect(fixes.contains { if case .lowerDeviceCount = $0 { true } else { false } })
    }

    @Test("lower a claim that is larger than any node, for a pod and for a gang", arguments: [(1, 8), (2, 6), (3, 4)])
    func largeClaim(memberCount: Int, count: Int) {
        let gang = PodGroup(key: PodGroupKey(namespace: "ml", name: "g"), minMember: memberCount)
        let pods = (0..<memberCount).map { index in
            var pod = PodState.claiming("p\(index)", 9)
            if memberCount > 1 { pod.group = gang.key }
            return pod
        }
        let snapshot = ClusterSnapshot(
            nodes: [.claimable("a", .gpus(8)), .claimable("b", .gpus(6))], pods: pods,
            groups: memberCount > 1 ? [gang] : [])
        let fix = Fix.lowerDeviceCount(claim: "gpu", request: "gpu", to: count)
        #expect(Self.planner.unverifiedPlan(snapshot).pending.map(\.fix) == pods.map { _ in fix })
    }

    @Test("are the same beside a pod that is still bound to a deleted node")
    func podOnDeletedNode() throws {
        var running = PodState.gpu("b-running", count: 1, on: "n")
        running.labels = ["app": "x"]
        var pending = PodState.gpu("c-pending", count: 1)
        pending.constraints.requiredPodAntiAffinity = [
            PodAffinityTerm(
                selector: LabelSelector([LabelRequirement(key: "app", .isIn(["x"]))]), namespaces: nil,
                topologyKey: "host")
        ]
        func fix(beside others: [PodState]) -> Fix? {
            let nodes = [NodeState.gpu("n", count: 8, labels: ["host": "n"])]
            let snapshot = ClusterSnapshot(nodes: nodes, pods: others + [running, pending])
            return Self.planner.unverifiedPlan(snapshot).pending.first?.fix
        }
        let expected = try #require(fix(beside: []))
        #expect(fix(beside: [.gpu("a-lost", count: 1, on: "deleted")]) == expected)
    }

    @Test("lower a claim to what the pod's other request leaves", arguments: [12, 40])
    func twoRequests(count: Int) {
        var pod = PodState.claiming("p", 2)
        pod.constraints.deviceClaims[0].requests.append(
            .init(name: "more", alternatives: [.init(selection: .gpu, count: count)]))
        let plan = Self.planner.unverifiedPlan(ClusterSnapshot(nodes: [.claimable("a", .gpus(8))], pods: [pod]))
        #expect(plan.pending.map(\.fix) == [.lowerDeviceCount(claim: "gpu", request: "more", to: 6)])
    }

    @Test("lower the fallback of a prioritized list if none of its alternatives fits")
    func prioritizedList() {
        var pod = PodState.claiming("p", 1)
        pod.constraints.deviceClaims[0].requests[0].alternatives = [
            .init(name: "best", selection: .gpu, count: 16), .init(name: "fallback", selection: .gpu, count: 12),
        ]
        let snapshot = ClusterSnapshot(nodes: [.claimable("a", .gpus(8))], pods: [pod])
        let fix = Fix.lowerDeviceCount(claim: "gpu", request: "gpu/fallback", to: 8)
        #expect(Self.planner.unverifiedPlan(snapshot).pending.map(\.fix) == [fix])
        #expect(Self.everyFixHelps(snapshot) == nil)
    }

    @Test("the reason is about the node with the most matching devices, even if they are in use")
    func tooFewMatching() {
        let snapshot = ClusterSnapshot(
            nodes: [.claimable("a", .gpus(0)), .claimable("a2", .gpus(2)), .claimable("b", .gpus(4))],
            pods: [.claiming("holder", 4, on: "b", holding: [0, 1, 2, 3]), .claiming("p", 16)])
        #expect(Self.planner.unverifiedPlan(snapshot).pending.map(\.evidence.bestNode) == [NodeName("b")])
    }

    private static func everyFixHelps(_ snapshot: ClusterSnapshot) -> String? {
        let plan = Self.planner.unverifiedPlan(snapshot)
        for pending in plan.pending {
            guard let fix = pending.fix else { continue }
            // The fix must work next to the plan's placements, or after a new plan. If it uses capacity that the plan
            // gives to other pods, it must work for this pod or gang alone.
            let worlds =
                pending.fixTakesPlannedRoom
                ? [AppliedFix(snapshot, for: pending)]
                : [AppliedFix(snapshot, for: pending, after: plan), AppliedFix(snapshot)]
            let problems = worlds.compactMap { Self.problem(with: fix, for: pending, in: $0) }
            guard problems.count == worlds.count else { continue }
            return "\(pending.pod) waits for \(pending.reason.rawValue); \(fix) does not help: \(problems)\n"
                + "placed: \(plan.assignments)"
        }
        return nil
    }

    private static let planner = Planner()

    /// Nil if the fix lets the pod be placed, or at least one more member of its gang.
    private static func problem(with fix: Fix, for pending: PendingPod, in world: AppliedFix) -> String? {
        var changed = world
        guard changed.apply(fix, to: { world.isSameWork($0, as: pending) }) else { return nil }
        var withoutMoved = changed
        withoutMoved.remove(changed.moves.map(\.pod))
        let then = Self.planner.unverifiedPlan(withoutMoved.snapshot)
        let isPlaced = then.assignments.contains { assignment in
            changed.pods.contains { $0.key == assignment.pod && changed.isSameWork($0, as: pending) }
        }
        guard isPlaced else { return "it still waits: \(then.pending.map(\.reason.rawValue))" }
        guard !changed.moves.isEmpty else { return nil }
        // The pods that the fix moves must fit on the nodes it names, if they are placed in a suitable order.
        changed.release(changed.moves.map(\.pod))
        return Self.orders(of: changed.moves).contains { Self.fits($0, in: changed.snapshot, beside: then.assignments) }
            ? nil : "the pods do not fit where they are to go"
    }

    private static func fits(
        _ moves: [(pod: PodKey, node: NodeName)], in snapshot: ClusterSnapshot, beside assignments: [Assignment]
    ) -> Bool {
        var assignments = assignments
        for move in moves {
            let choices = BruteForce(snapshot, after: assignments).assignments(of: move.pod)
            guard let choice = choices.first(where: { $0.node == move.node }) else { return false }
            assignments.append(choice)
        }
        return true
    }

    private static func orders<Element>(of elements: [Element]) -> [[Element]] {
        guard !elements.isEmpty else { return [[]] }
        return elements.indices.flatMap { index in
            var others = elements
            let first = others.remove(at: index)
            return Self.orders(of: others).map { [first] + $0 }
        }
    }
}
