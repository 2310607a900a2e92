import PlacementVerifier
import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

/// Which pods are evicted for which others, and which are not.
@Suite("Preemption")
struct PreemptionTests {
    static func plan(
        _ nodes: [NodeState], _ pods: [PodState], gangs: [String: Int] = [:], budgets: [DisruptionBudget] = [],
        levels: [TopologyLevel] = []
    ) throws -> Plan {
        var configuration = PlannerConfiguration()
        configuration.preempts = true
        let groups = gangs.map { PodGroup(key: PodGroupKey(namespace: "ml", name: $0.key), minMember: $0.value) }
        let snapshot = ClusterSnapshot(
            nodes: nodes, pods: pods, groups: groups, topology: Topology(levels: levels), budgets: budgets)
        return try Planner(configuration: configuration).strictPlan(snapshot)
    }

    @Test("a gang that lacks a subgroup may lose a member above another subgroup's minimum")
    func incompleteGang() throws {
        let top = PodGroupKey(namespace: "ml", name: "serve")
        let leaves = ["decode", "prefill"].map {
            PodGroup(key: PodGroupKey(namespace: "ml", name: $0), parent: top, minMember: 1)
        }
        let pods: [PodState] = [
            .gpu("decode-0", count: 4, on: "a", group: "decode"), .gpu("decode-1", count: 4, on: "a", group: "decode"),
            .gpu("prefill-0", count: 8, group: "prefill"), .gpu("urgent", count: 4, priority: 5),
        ]
        var configuration = PlannerConfiguration()
        configuration.preempts = true
        let plan = try Planner(configuration: configuration).strictPlan(
            ClusterSnapshot(
                nodes: [.gpu("a", count: 8)], pods: pods, groups: leaves + [PodGroup(key: top, minMember: 2)]))
        #expect(Self.victims(plan) == ["decode-1"])
    }

    @Test("a member that another scheduler has nominated does not count towards its gang's minimum")
    func foreignMember() throws {
        var foreign = PodState.gpu("g-0", count: 1, group: "g")
        foreign.schedulingPhase = .foreignScheduler("other")
        foreign.nominatedNode = NodeName("a")
        let plan = try Self.plan([.gpu("a", count: 8)], [foreign, .gpu("g-1", count: 1, group: "g")], gangs: ["g": 2])
        #expect(plan.pending.map(\.reason) == [.tooFewMembers])
    }

    private static func victims(_ plan: Plan) -> [String] { plan.preemptions.flatMap(\.victims).map(\.name) }

    private static let node: [NodeState] = [.gpu("n1", count: 8)]

    @Test("pods of the lowest priority are evicted, and no more than needed")
    func fewest() throws {
        let running: [PodState] = [
            .gpu("a", count: 4, on: "n1", priority: 5), .gpu("b", count: 2, on: "n1", priority: 1),
            .gpu("c", count: 2, on: "n1", priority: 1),
        ]
        let plan = try Self.plan(Self.node, running + [.gpu("new", count: 2, priority: 10)])
        #expect(Self.victims(plan).count == 1)
        #expect(plan.preemptions.first?.disruptions.first?.priority == 1)
        #expect(plan.preemptions.first?.reservations.map(\.node.rawValue) == ["n1"])
        #expect(plan.assignments.isEmpty && plan.pending.map(\.pod.name) == ["new"])
    }

    @Test("long searches leave steps for later ones, so that one plan serves all pods", .longCalculation)
    func manyPreemptors() throws {
        let nodes = (0..<60).map { NodeState.gpu("n\($0)", count: 8) }
        let running = (0..<480).map { PodState.gpu("old-\($0)", count: 1, on: "n\($0 / 8)", priority: 1) }
        let big = (0..<40).map { PodState.gpu("big-\($0)", count: 8, priority: 10) }
        let small = (0..<10).map { PodState.gpu("small-\($0)", count: 1, priority: 10) }
        let plan = try Self.plan(nodes, running + big + small)
        #expect(plan.preemptions.count == 50)
        #expect(Set(Self.victims(plan)).count == 330)
    }

    struct Refusal: CustomTestStringConvertible {
        var testDescription: String
        var change: @Sendable (inout PodState, inout PodState) -> Void
    }

    @Test(
        "no pod is evicted",
        arguments: [
            Refusal(testDescription: "for a pod of equal priority") { $1.priority = $0.priority },
            Refusal(testDescription: "for a pod of lower priority") { $1.priority = $0.priority - 1 },
            Refusal(testDescription: "for a pod whose policy is Never") { $1.mayPreempt = false },
            Refusal(testDescription: "for a pod that would not fit either way") {
                $1 = .gpu("new", count: 9, priority: 9)
            },
            Refusal(testDescription: "where the only victim belongs to its node") { old, _ in
                old.isDaemonOrStaticPod = true
            },
            Refusal(testDescription: "where the only victim is protected") { old, _ in old.isProtected = true },
            Refusal(testDescription: "where the only victim is leaving anyway") { old, _ in old.isTerminating = true },
        ])
    func nobody(_ refusal: Refusal) throws {
        var old = PodState.gpu("old", count: 8, on: "n1", priority: 1)
        var new = PodState.gpu("new", count: 8, priority: 2)
        refusal.change(&old, &new)
        let plan = try Self.plan(Self.node, [old, new])
        #expect(plan.preemptions.flatMap(\.disruptions).isEmpty)
    }

    @Test("a budget is never exceeded, counting all victims of one plan")
    func budgets() throws {
        let nodes: [NodeState] = [.gpu("n1", count: 8), .gpu("n2", count: 8)]
        var running: [PodState] = [.gpu("a", count: 8, on: "n1"), .gpu("b", count: 8, on: "n2")]
        for index in running.indices { running[index].labels = ["app": "web"] }
        let selector = LabelSelector([LabelRequirement(key: "app", .isIn(["web"]))])
        let new: [PodState] = [.gpu("x", count: 8, priority: 1), .gpu("y", count: 8, priority: 1)]
        for allowed in 0...2 {
            let budget = DisruptionBudget(
                namespace: "ml", name: "web", selector: selector, disruptionsAllowed: allowed)
            let plan = try Self.plan(nodes, running + new, budgets: [budget])
            #expect(Self.victims(plan).count == allowed)
        }
    }

    @Test("a budget's only eviction goes to the victim that is large enough")
    func largeVictimWithinBudget() throws {
        let running: [PodState] = [
            .gpu("a", count: 1, on: "n"), .gpu("b", count: 1, on: "n"), .gpu("large", count: 4, on: "n"),
        ]
        let budget = DisruptionBudget(namespace: "ml", name: "all", selector: LabelSelector([]), disruptionsAllowed: 1)
        let plan = try Self.plan(
            [.gpu("n", count: 6)], running + [.gpu("new", count: 4, priority: 1)], budgets: [budget])
        #expect(Self.victims(plan) == ["large"])
    }

    @Test("a gang above its minimum is shrunk, last member first, before a smaller pod is evicted")
    func shrinkFirst() throws {
        let gang = (0..<4).map { PodState.gpu("g-\($0 as Int)", count: 2, on: "n1", group: "g", rank: $0) }
        let nodes: [NodeState] = [.gpu("n1", count: 8), .gpu("n2", count: 8)]
        let pods = gang + [.gpu("small", count: 8, on: "n2"), .gpu("new", count: 4, priority: 1)]
        let plan = try Self.plan(nodes, pods, gangs: ["g": 2])
        #expect(Self.victims(plan) == ["g-2", "g-3"])
        #expect(plan.preemptions.first?.disruptions.map(\.kind) == [.shrink])
    }

    @Test("a gang at its minimum is evicted as a whole, from every node, or not at all")
    func wholeGang() throws {
        let nodes: [NodeState] = [.gpu("n1", count: 8), .gpu("n2", count: 8)]
        let gang: [PodState] = [
            .gpu("g-0", count: 8, on: "n1", group: "g"), .gpu("g-1", count: 8, on: "n2", group: "g"),
        ]
        let plan = try Self.plan(nodes, gang + [.gpu("new", count: 1, priority: 1)], gangs: ["g": 2])
        #expect(Self.victims(plan) == ["g-0", "g-1"])
        #expect(plan.preemptions.first?.disruptions.map(\.kind) == [.gang])
        var important = gang
        important[1].priority = 1
        let spared = try Self.plan(nodes, important + [.gpu("new", count: 1, priority: 1)], gangs: ["g": 2])
        #expect(spared.preemptions.isEmpty)
    }

    @Test(
        "a gang with a member on a deleted node is not evicted, and the verifier accepts that")
    func gangOnALostNode() throws {
        let gang: [PodState] = [
            .gpu("g-0", count: 8, on: "n1", group: "g"), .gpu("g-1", count: 8, on: "lost", group: "g"),
        ]
        let plan = try Self.plan(Self.node, gang + [.gpu("new", count: 1, priority: 1)], gangs: ["g": 2])
        #expect(plan.preemptions.isEmpty)
    }

    @Test("a pending gang preempts as a whole: one victim per missing member, and none while it would not fit")
    func gangPreempts() throws {
        let running = (1...2).map { PodState.gpu("old-\($0)", count: 8, on: "n\($0)") }
        let new = (0..<2).map { PodState.gpu("g-\($0 as Int)", count: 8, priority: 1, group: "g", rank: $0) }
        let nodes: [NodeState] = [.gpu("n1", count: 8), .gpu("n2", count: 8)]
        let plan = try Self.plan(nodes, running + new, gangs: ["g": 2])
        #expect(Self.victims(plan) == ["old-1", "old-2"])
        #expect(plan.preemptions.first?.reservations.count == 2)
        #expect(try Self.plan([nodes[0]], [running[0]] + new, gangs: ["g": 2]).preemptions.isEmpty)
    }

    @Test("members above the minimum of a running gang preempt no pods")
    func growth() throws {
        let nodes: [NodeState] = [.gpu("n1", count: 8), .gpu("n2", count: 8)]
        let pods: [PodState] = [
            .gpu("g-0", count: 8, on: "n1", priority: 1, group: "g"), .gpu("g-1", count: 8, priority: 1, group: "g"),
            .gpu("old", count: 8, on: "n2"),
        ]
        #expect(try Self.plan(nodes, pods, gangs: ["g": 1]).preemptions.isEmpty)
    }

    @Test("capacity that victims still hold is not used, and is given to no other pod")
    func keptRoom() throws {
        var old = PodState.gpu("old", count: 4, on: "n1")
        old.isTerminating = true
        var new = PodState.gpu("new", count: 8, priority: 1)
        new.nominatedNode = NodeName("n1")
        let plan = try Self.plan(Self.node, [old, new, .gpu("low", count: 4)])
        #expect(plan.assignments.isEmpty)
        #expect(plan.preemptions.map(\.disruptions) == [[]])
        old.isTerminationOverdue = true
        #expect(try Self.plan(Self.node, [old, new, .gpu("low", count: 4)]).assignments.map(\.pod.name) == ["low"])
    }

    @Test("capacity reserved for a pod is given to no other pod of the same priority, whichever comes first")
    func nominatedFirst() throws {
        for nominated in ["a", "b", "c"] {
            var pods: [PodState] = ["a", "b", "c"].map { .gpu($0, count: 8) }
            for index in pods.indices where pods[index].key.name == nominated {
                pods[index].nominatedNode = NodeName("n1")
            }
            #expect(try Self.plan(Self.node, pods).assignments.map(\.pod.name) == [nominated])
        }
    }

    @Test(
        "capacity that terminating pods will free for a pod is given to no pod of lower priority, and no further pod is evicted for it"
    )
    func patientRoom() throws {
        let node = [NodeState.gpu("n1", count: 4)]
        var old = PodState.gpu("old", count: 2, on: "n1")
        old.isTerminating = true
        let large = PodState.gpu("large", count: 4, priority: 9)
        for (priority, isPlaced) in [(0, false), (9, true)] as [(Int32, Bool)] {
            let plan = try Self.plan(node, [old, large, .gpu("small", count: 2, priority: priority)])
            #expect(plan.assignments.isEmpty == !isPlaced)
            #expect(plan.preemptions.isEmpty)
        }
        old.isTerminationOverdue = true
        #expect(try Self.plan(node, [old, large, .gpu("small", count: 2)]).assignments.count == 1)
        old.isTerminationOverdue = false
        // The first pod uses the capacity for which the second one would otherwise have to evict a pod.
        let pods: [PodState] = [
            old, .gpu("runs", count: 2, on: "n1"), .gpu("first", count: 2, priority: 15),
            .gpu("second", count: 4, priority: 10),
        ]
        #expect(try Self.plan(node, pods).preemptions.isEmpty)
    }

    @Test("capacity that another scheduler reserves for its own pod is given to no pod of lower priority")
    func foreignNominee() throws {
        var leaving = PodState.gpu("old", count: 4, on: "n1")
        leaving.isTerminating = true
        var foreign = PodState.gpu("foreign", count: 6, priority: 5)
        foreign.schedulingPhase = .foreignScheduler("default-scheduler")
        foreign.nominatedNode = NodeName("n1")
        for (priority, isPlaced) in [(4, false), (5, false), (6, true)] as [(Int32, Bool)] {
            let plan = try Self.plan(Self.node, [leaving, foreign, .gpu("ours", count: 4, priority: priority)])
            #expect(plan.assignments.isEmpty == !isPlaced)
            #expect(plan.preemptions.isEmpty)
        }
        // Two GPUs are free in addition to the six reserved ones.
        let plan = try Self.plan(Self.node, [foreign, .gpu("small", count: 2), .gpu("large", count: 3)])
        #expect(plan.assignments.map(\.pod.name) == ["small"])
    }

    @Test("so is capacity reserved for a pod that no longer fits, because kube-scheduler still counts it on the node")
    func foreignNomineeThatNeverFits() throws {
        var foreign = PodState.gpu("foreign", count: 16, priority: 5)
        foreign.schedulingPhase = .foreignScheduler("default-scheduler")
        foreign.nominatedNode = NodeName("n1")
        for (priority, isPlaced) in [(4, false), (5, false), (6, true)] as [(Int32, Bool)] {
            let plan = try Self.plan(Self.node, [foreign, .gpu("ours", count: 1, priority: priority)])
            #expect(plan.assignments.isEmpty == !isPlaced)
        }
        // A pod without GPUs does not need the reserved ones.
        let plan = try Self.plan(Self.node, [foreign, .gpu("none", count: 0)])
        #expect(plan.assignments.map(\.pod.name) == ["none"])
    }

    @Test("if a device plugin chooses the cards, no other pod is placed on a node with reserved capacity")
    func keptSlots() throws {
        let node = NodeState.shared("n1", cards: 4, slots: 4)
        func pod(_ name: String, on host: String? = nil, priority: Int32, group: String? = nil) -> PodState {
            var pod = PodState.gpu(name, count: 1, on: host, priority: priority, group: group)
            pod.deviceRequests = [DeviceRequest(resource: .nvidiaGPU, kind: .slot, count: 1)]
            return pod
        }
        // The first gang reserves three cards, one of which is still in use. Until the running pod leaves, the device
        // plugin could give any of them to the second gang, so that gang is not placed.
        let running = (0..<3).map { pod("old-\($0)", on: "n1", priority: 1) }
        let gangs =
            (0..<3).map { pod("a-\($0)", priority: 2, group: "a") }
            + (0..<2).map { pod("b-\($0)", priority: 1, group: "b") }
        let plan = try Self.plan([node], running + gangs + [pod("single", priority: 0)], gangs: ["a": 3, "b": 2])
        #expect(plan.preemptions.first?.reservations.count == 3)
        #expect(plan.assignments.isEmpty)
    }

    @Test("free GPUs next to a victim are reserved for the preemptor, so they do not count as unusable")
    func usableBesideVictims() throws {
        let running: [PodState] = [
            .gpu("a", count: 4, on: "n1", priority: 1), .gpu("b", count: 3, on: "n2", priority: 99),
        ]
        let nodes: [NodeState] = [.gpu("n1", count: 8), .gpu("n2", count: 8)]
        let plan = try Self.plan(nodes, running + [.gpu("new", count: 8, priority: 10)])
        #expect(plan.preemptions.count == 1)
        #expect(plan.summary.unusableAccelerators == 5)
    }

    @Test("two preemptors in one plan do not rely on the same victim")
    func twoPreemptors() throws {
        let pods: [PodState] = [
            .gpu("old", count: 8, on: "n1"), .gpu("x", count: 8, priority: 2), .gpu("y", count: 8, priority: 1),
        ]
        let plan = try Self.plan(Self.node, pods)
        #expect(plan.preemptions.flatMap(\.reservations).map(\.pod.name) == ["x"])
    }

    @Test("a step limit ends the search, and the plan says so")
    func limit() throws {
        var configuration = PlannerConfiguration()
        configuration.preempts = true
        configuration.preemptionStepLimit = 0
        let pods: [PodState] = [.gpu("old", count: 8, on: "n1"), .gpu("new", count: 8, priority: 1)]
        let plan = try Planner(configuration: configuration).strictPlan(ClusterSnapshot(nodes: Self.node, pods: pods))
        #expect(plan.preemptions.isEmpty && plan.summary.searchLimitReached)
    }

    // MARK: Comparison with an exhaustive search

    /// The cheapest set of victims for one pod among all possible sets, evaluated with the verifier's rules.
    private static func cheapest(
        _ nodes: [NodeState], _ pods: [PodState], for new: PodState, _ groups: [PodGroup]
    ) -> DisruptionCost? {
        var best: DisruptionCost?
        for bits in 1..<(1 << pods.count) {
            let gone = pods.indices.filter { bits >> $0 & 1 == 1 }
            let left = pods.indices.filter { bits >> $0 & 1 == 0 }.map { pods[$0] }
            guard gone.allSatisfy({ pods[$0].priority < new.priority }) else { continue }
            var cost = DisruptionCost()
            var isTorn = false
            for pod in gone.map({ pods[$0] }) {
                let group = groups.first { $0.key == pod.group }
                let placed = left.count { $0.group == pod.group }
                if let group, placed > 0, placed < group.minMember { isTorn = true }
                // Within a gang, Berth evicts the members with the highest ranks first.
                if group != nil, placed > 0, left.contains(where: { $0.group == pod.group && $0.key > pod.key }) {
                    isTorn = true
                }
                let isShrink = group != nil && placed > 0
                cost.shrunkPods += isShrink ? 1 : 0
                cost.evictedPods += isShrink ? 0 : 1
                if !isShrink { cost.highestPriority = max(cost.highestPriority, Int(pod.priority)) }
                cost.accelerators += pod.deviceRequests[0].count
                cost.age = max(cost.age, -pod.creationSeconds)
            }
            let snapshot = ClusterSnapshot(nodes: nodes, pods: left + [new], groups: groups)
            guard !isTorn, !BruteForce(snapshot).feasibleNodes(for: new.key).isEmpty else { continue }
            if best.map({ cost < $0 }) ?? true { best = cost }
        }
        return best
    }

    @Test("the victims are the least important possible ones", arguments: 0..<150)
    func oracle(_ seed: Int) throws {
        var generator = SeededGenerator(seed: UInt64(seed))
        let nodes = (0..<generator.int(in: 1...3)).map { NodeState.gpu("n\($0)", count: 4) }
        var free = nodes.map { _ in 4 }
        let minimum = generator.int(in: 1...2)
        var pods: [PodState] = []
        for index in 0..<generator.int(in: 2...7) {
            let node = generator.int(in: 0...nodes.count - 1)
            let count = generator.int(in: 1...3)
            guard free[node] >= count else { continue }
            free[node] -= count
            let isMember = generator.once(in: 3)
            pods.append(
                .gpu(
                    "p\(index)", count: count, on: "n\(node)",
                    priority: isMember ? 1 : Int32(generator.int(in: 0...3)), created: Int64(generator.int(in: 1...9)),
                    group: isMember ? "g" : nil, rank: isMember ? index : nil))
        }
        // The exhaustive search does not treat a gang below its minimum as one unit.
        let members = pods.count { $0.group != nil }
        let groups = [PodGroup(key: PodGroupKey(namespace: "ml", name: "g"), minMember: min(minimum, max(1, members)))]
        let new = PodState.gpu("new", count: generator.int(in: 1...4), priority: 3)
        let plan = try Self.plan(nodes, pods + [new], gangs: ["g": groups[0].minMember])
        guard plan.assignments.isEmpty else { return }
        let found = plan.preemptions.first.map { preemption in
            preemption.disruptions.reduce(into: DisruptionCost()) { cost, disruption in
                for pod in pods where disruption.pods.contains(pod.key) {
                    cost.shrunkPods += disruption.kind == .shrink ? 1 : 0
                    cost.evictedPods += disruption.kind == .shrink ? 0 : 1
                    if disruption.kind != .shrink {
                        cost.highestPriority = max(cost.highestPriority, Int(pod.priority))
                    }
                    cost.accelerators += pod.deviceRequests[0].count
                    cost.age = max(cost.age, -pod.creationSeconds)
                }
            }
        }
        #expect(found == Self.cheapest(nodes, pods, for: new, groups))
    }
}
