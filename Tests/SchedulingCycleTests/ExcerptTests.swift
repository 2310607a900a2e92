import PlacementVerifier
import SchedulingModel
import TestSupport
import Testing

@testable import SchedulingCycle

@Suite("The part of the cluster on which a cycle is verified")
struct ExcerptTests {
    private static func excerpt(of snapshot: ClusterSnapshot, for assignments: [Assignment]) -> ClusterSnapshot {
        var directory = WorkloadDirectory()
        _ = directory.replaceGroups(by: snapshot.groups, removing: [])
        for pod in snapshot.pods { directory.replace(pod.key, nil, by: pod) }
        return directory.excerpt(of: snapshot, for: assignments)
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

    /// Returns the number of violations.
    private static func compare(_ assignments: [Assignment], in snapshot: ClusterSnapshot, seed: UInt64) -> Int {
        let whole = PlacementVerifier(snapshot: snapshot).violations(of: assignments)
        let part = PlacementVerifier(snapshot: Self.excerpt(of: snapshot, for: assignments))
        #expect(part.violations(of: assignments) == whole, "seed \(seed)")
        return whole.count
    }
}
