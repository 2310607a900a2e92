import PlacementVerifier
import SchedulingModel
import TestSupport
import Testing

@testable import SchedulingCycle

@Suite("The part of the cluster on which a cycle is verified")
struct ExcerptTests {
    private static func excerpt(
        of snapshot: ClusterSnapshot, for assignments: [Assignment], evicting victims: [PodKey] = []
    ) -> ClusterSnapshot {
        var directory = WorkloadDirectory()
        _ = directory.replaceGroups(by: snapshot.groups, removing: [])
        for pod in snapshot.pods { directory.replace(pod.key, nil, by: pod) }
        for node in snapshot.nodes { directory.neighbours.replace(node.name, nil, by: node) }
        return directory.excerpt(of: snapshot, for: assignments, after: victims)
    }

    @Test("has the pod's node and gang, and nothing else")
    func isSmall() {
        let new = PodState.gpu("new", count: 1, group: "own")
        let snapshot = ClusterSnapshot(
            nodes: ["a", "b", "c"].map { .gpu($0, count: 8) },
            pods: [
                new, .gpu("neighbour", count: 1, on: "a"), .gpu("sibling", count: 1, on: "b", group: "own"),
                .gpu("stranger", count: 1, on: "c", group: "other"),
            ], groups: ["own", "other"].map { PodGroup(key: PodGroupKey(namespace: "ml", name: $0), minMember: 1) })
        let part = Self.excerpt(of: snapshot, for: [Assignment(pod: new.key, node: NodeName("a"))])
        #expect(part.pods.map(\.key.name) == ["neighbour", "new", "sibling"])
        #expect(part.nodes.map(\.name.rawValue) == ["a", "b"])
        #expect(part.groups.map(\.key.name) == ["own"])
    }

    @Test("has only the pods that anti-affinity relates to the pod")
    func antiAffinity() {
        func pod(_ name: String, app: String, avoiding other: String?, on node: String?) -> PodState {
            var pod = PodState.gpu(name, count: 1, on: node)
            pod.labels = ["app": app]
            let selector = other.map { LabelSelector([LabelRequirement(key: "app", .isIn([$0]))]) }
            let term = PodAffinityTerm(selector: selector, namespaces: nil, topologyKey: "zone")
            pod.constraints.requiredPodAntiAffinity = other == nil ? [] : [term]
            return pod
        }
        let new = pod("new", app: "web", avoiding: "db", on: nil)
        let snapshot = ClusterSnapshot(
            nodes: ["a", "b"].map { .gpu($0, count: 8) },
            pods: [
                new, pod("avoided", app: "db", avoiding: nil, on: "b"),
                pod("avoids", app: "x", avoiding: "web", on: "b"),
                pod("stranger", app: "y", avoiding: "y", on: "b"),
            ])
        let part = Self.excerpt(of: snapshot, for: [Assignment(pod: new.key, node: NodeName("a"))])
        #expect(part.pods.map(\.key.name) == ["avoided", "avoids", "new"])
    }

    @Test("shows the same violations as the whole cluster")
    func missesNothing() {
        var violationCount = 0
        for seed in 0..<UInt64(400) {
            var generator = SeededGenerator(seed: seed)
            let snapshot = SmallWorld(seed: seed, demand: .mixed).shuffledSnapshot()
            let assignments = snapshot.pods.filter { $0.schedulingPhase == .pending && generator.once(in: 3) }
                .map { Assignment(pod: $0.key, node: generator.pick(snapshot.nodes).name) }
            violationCount += Self.compare(assignments, in: snapshot, seed: seed)
        }
        #expect(violationCount > 100)
    }

    @Test("shows the same violations of claims as the whole cluster")
    func missesNoClaim() {
        var violationCount = 0
        for seed in 0..<UInt64(100) {
            var maker = ClaimWorldMaker(seed: seed)
            let empty = maker.snapshot()
            var assignments = Planner().unverifiedPlan(empty).assignments
            guard let first = assignments.first, var last = assignments.popLast() else { continue }
            let pods = empty.pods.map { pod in
                guard let assignment = assignments.first(where: { $0.pod == pod.key }) else { return pod }
                var pod = pod
                pod.schedulingPhase = .bound(assignment.node)
                pod.holdDevices(of: assignment)
                return pod
            }
            if seed.isMultiple(of: 2) { last.claimedDevices = first.claimedDevices }
            for node in empty.nodes {
                last.node = node.name
                violationCount += Self.compare([last], in: ClusterSnapshot(nodes: empty.nodes, pods: pods), seed: seed)
            }
        }
        #expect(violationCount > 50)
    }

    @Test("shows the same violations of topology spread, on a few nodes")
    func spread() {
        var violationCount = 0
        for seed in 0..<UInt64(300) {
            var generator = SeededGenerator(seed: seed)
            let nodes = (0..<30).map { number in
                var node = NodeState.gpu("n\(number)", count: 8)
                node.labels = ["host": "\(number)", "pool": generator.pick(["a", "b"])]
                node.labels["zone"] =
                    generator.once(in: 12) ? generator.pick([nil, "rare"]) : generator.pick(["a", "b"])
                if generator.once(in: 3) { node.taints = [.unschedulable] }
                return node
            }
            var pods = (0..<7).map {
                PodState.gpu("p\($0)", count: 1, on: $0 < 2 ? nil : "n\(generator.int(in: 0...7))")
            }
            let spread = generator.pick([["zone"], ["host"], ["zone", "host"]]).map {
                TopologySpreadConstraint(
                    maxSkew: 1, topologyKey: $0, selector: LabelSelector([LabelRequirement(key: "app", .isIn(["x"]))]),
                    minDomains: generator.pick([nil, 3]), honorsNodeAffinity: generator.once(in: 2),
                    honorsNodeTaints: generator.once(in: 2))
            }
            for pod in pods.indices {
                (pods[pod].labels, pods[pod].constraints.topologySpread) = (["app": "x"], spread)
                if seed.isMultiple(of: 2) { pods[pod].constraints.nodeSelector = ["pool": "a"] }
            }
            let snapshot = ClusterSnapshot(nodes: nodes, pods: pods)
            let assignments = pods.prefix(2).map { Assignment(pod: $0.key, node: nodes[generator.int(in: 0...7)].name) }
            violationCount += Self.compare(assignments, in: snapshot, seed: seed)
            #expect(Self.excerpt(of: snapshot, for: assignments).nodes.count < 20)
        }
        #expect(violationCount > 100)
    }

    @Test("shows the same violations of evictions as the whole cluster")
    func evictions() {
        var violationCount = 0
        for seed in 0..<UInt64(400) {
            var generator = SeededGenerator(seed: seed)
            let world = SmallWorld(seed: seed, demand: .mixed).shuffledSnapshot()
            let budget = DisruptionBudget(
                namespace: "ml", name: "all", selector: LabelSelector([]), disruptionsAllowed: 1)
            let snapshot = ClusterSnapshot(
                nodes: world.nodes, pods: world.pods, groups: world.groups, topology: world.topology, budgets: [budget])
            let places = snapshot.pods.filter { $0.schedulingPhase == .pending }.prefix(1).map {
                Assignment(pod: $0.key, node: generator.pick(snapshot.nodes).name)
            }
            let victims = snapshot.pods.filter { $0.node != nil && generator.once(in: 2) }
            let disruptions = victims.map {
                Disruption(
                    kind: $0.group == nil ? .pod : .shrink, group: $0.group, pods: [$0.key], priority: $0.priority)
            }
            var plan = Plan()
            plan.preemptions = [Preemption(group: nil, reservations: places, disruptions: disruptions)]
            let whole = PlacementVerifier(snapshot: snapshot).violations(ofDecisionsIn: plan)
            let part = Self.excerpt(of: snapshot, for: places, evicting: victims.map(\.key))
            #expect(PlacementVerifier(snapshot: part).violations(ofDecisionsIn: plan) == whole, "seed \(seed)")
            violationCount += whole.count
        }
        #expect(violationCount > 100)
    }

    /// Returns the number of violations.
    private static func compare(_ assignments: [Assignment], in snapshot: ClusterSnapshot, seed: UInt64) -> Int {
        let whole = PlacementVerifier(snapshot: snapshot).violations(of: assignments)
        let part = PlacementVerifier(snapshot: Self.excerpt(of: snapshot, for: assignments))
        #expect(part.violations(of: assignments) == whole, "seed \(seed)")
        return whole.count
    }
}
