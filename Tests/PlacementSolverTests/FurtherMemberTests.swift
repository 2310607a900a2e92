import SchedulingModel
import TestSupport
import Testing

@testable import PlacementSolver

/// A member runs on `b1`, which has room for more. The node `b2` is in the same rack.
@Suite("Further members on a choice of nodes")
struct FurtherMemberTests {
    private func places(
        among allowed: [String], sizes: [Int], needsOneRack: Bool = false, risk: FaultRisk = .usual
    ) -> [String] {
        var nodes = ["a1", "b1", "b2"].map { NodeState.gpu($0, count: 8, path: [String($0.prefix(1))]) }
        nodes[2].healthFacts.rememberedRisk = risk
        let pending: [PodState] = sizes.enumerated().map { .gpu("g\($0)", count: $1, group: "g") }
        let group = PodGroup(
            key: PodGroupKey(namespace: "ml", name: "g"), minMember: 1,
            topology: needsOneRack ? [TopologyConstraint(axis: .level(0), isRequired: true)] : [])
        let snapshot = ClusterSnapshot(
            nodes: nodes, pods: pending + [.gpu("running", count: 1, on: "b1", group: "g")], groups: [group],
            topology: Topology(levels: [TopologyLevel(name: "rack", labelKey: "rack")]))
        var (state, query) = (SolverState(snapshot), GangQuery())
        query.nodes = NodeBitset(capacity: 3) { allowed.contains(snapshot.nodes[$0].name.rawValue) }
        guard case .satisfied(let placed) = state.placeGroup(0, query) else { return [] }
        return placed.compactMap { state.node(of: $0) }.map { snapshot.nodes[$0].name.rawValue }
    }

    @Test("they need not be allowed on the running member's node", arguments: [[2, 2], [2, 1]])
    func elsewhere(sizes: [Int]) { #expect(self.places(among: ["a1"], sizes: sizes) == ["a1", "a1"]) }

    @Test("they prefer its rack", arguments: [[2, 2], [2, 1]])
    func near(sizes: [Int]) { #expect(self.places(among: ["a1", "b2"], sizes: sizes) == ["b2", "b2"]) }

    @Test("they avoid an unhealthy node only by one that they may use")
    func unhealthy() { #expect(self.places(among: ["a1", "b2"], sizes: [2], risk: .unhealthy) == ["a1"]) }

    @Test("they stay in its rack if they must", arguments: [[2, 2], [2, 1]])
    func required(sizes: [Int]) {
        #expect(self.places(among: ["a1", "b2"], sizes: sizes, needsOneRack: true) == ["b2", "b2"])
        #expect(self.places(among: ["a1"], sizes: sizes, needsOneRack: true).isEmpty)
    }
}
