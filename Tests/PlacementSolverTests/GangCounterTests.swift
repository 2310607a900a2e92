import PlacementSolver
import SchedulingModel
import TestSupport
import Testing

@Suite("Counting whether a gang fits")
struct GangCounterTests {
    private static let gang = PodGroupKey(namespace: "ml", name: "g")

    /// Full nodes in cliques of random sizes, and a gang of up to three segments.
    private static func cluster(_ dice: inout SeededGenerator) -> ClusterSnapshot {
        var nodes = (0..<10).map { NodeState.gpu("n\($0)", count: 4) }
        for node in nodes.indices { nodes[node].nvlinkDomain = dice.pick(["a", "b", "c", nil]) }
        var pods = (0..<20).map { PodState.gpu("running-\($0)", count: 2, on: "n\($0 / 2)") }
        let (segments, size, gpus) = (dice.int(in: 1...3), dice.int(in: 1...4), dice.pick([1, 2, 4]))
        let topology = [TopologyConstraint(axis: .nvlink, isRequired: !dice.once(in: 4))]
        var groups = segments == 1 ? [] : [PodGroup(key: Self.gang, minMember: segments)]
        for name in segments == 1 ? ["g"] : (0..<segments).map({ "g/\($0)" }) {
            let key = PodGroupKey(namespace: "ml", name: name)
            groups.append(
                PodGroup(key: key, parent: segments == 1 ? nil : Self.gang, minMember: size, topology: topology))
            pods += (0..<size).map { .gpu("\(name)-\($0)", count: gpus, group: name) }
        }
        return ClusterSnapshot(nodes: nodes, pods: pods, groups: groups)
    }

    @Test("while pods end, the count agrees with a search", arguments: UInt64(0)..<60)
    func agreesWithSearch(seed: UInt64) throws {
        var dice = SeededGenerator(seed: seed)
        var state = SolverState(Self.cluster(&dice))
        let made = GangCounter(0, GangQuery(), &state)
        var counter = try #require(made)
        // With a minimum of its own, the search does not ask a counter.
        var query = GangQuery()
        query.minMember = state.groups.groups[0].minMember
        for pod in dice.shuffled(Array(state.snapshot.pods.indices)) {
            guard let node = state.node(of: pod) else { continue }
            state.release(pod)
            counter.recount(node, state)
            var trial = state
            let outcome = trial.placeGroup(0, query)
            #expect(counter.fits == (outcome != .noRoom))
        }
    }

    @Test("a node with a NUMA policy counts only with the members that it would admit", arguments: 1...6)
    func numa(members: Int) {
        var aligned = NodeState.gpu("aligned", count: 6)
        aligned.numa = NUMALayout(
            .singleNUMANode, alignsWholePods: true,
            devices: [.init(.nvidiaGPU, capacity: [3, 3], allocatable: [3, 3], available: [3, 3])])
        var state = SolverState(
            ClusterSnapshot(
                nodes: [aligned, .gpu("plain", count: 4)],
                pods: (0..<members).map { .gpu("g-\($0)", count: 2, group: "g") },
                groups: [PodGroup(key: Self.gang, minMember: members)]))
        let fits = GangCounter.fits(0, GangQuery(), &state)
        #expect(fits == (members <= 4))
    }

    @Test("a gang that is elastic, or has unequal members, is not counted", arguments: [(1, 4), (2, 2)])
    func needsSearch(minimum: Int, gpus: Int) {
        let pods: [PodState] = [.gpu("a", count: 4, group: "g"), .gpu("b", count: gpus, group: "g")]
        var state = SolverState(
            ClusterSnapshot(
                nodes: [.gpu("n", count: 4)], pods: pods, groups: [PodGroup(key: Self.gang, minMember: minimum)]))
        let counter = GangCounter(0, GangQuery(), &state)
        #expect(counter?.fits == nil)
    }
}
