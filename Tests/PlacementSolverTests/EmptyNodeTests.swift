import SchedulingModel
import TestSupport
import Testing

@testable import PlacementSolver

/// The only perfect plan puts a pod of three GPUs on the node in use, and two pods of two GPUs on each empty node.
@Suite("The last empty nodes")
struct EmptyNodeTests {
    private func nodes(empty: Int, arePending: Bool = false, threeNeedsItsNode: Bool = false) -> [String?] {
        var used = NodeState.gpu("used", count: 8)
        used.labels["model"] = "rare"
        var three = PodState.gpu("b", count: 3)
        if threeNeedsItsNode { three.constraints.nodeSelector = ["model": "rare"] }
        let snapshot = ClusterSnapshot(
            nodes: (0..<empty).map { .gpu("empty-\($0)", count: 4) } + [used],
            pods: [.gpu("a", count: 2), three, .gpu("held", count: 5, on: "used")])
        var state = SolverState(snapshot)
        var mix = DemandMix()
        state.observe(0, weight: Double(2 * empty), in: &mix)
        state.observe(1, in: &mix)
        state.planFill(pending: arePending ? mix : DemandMix(), expecting: mix)
        return [state.bestNode(for: 0), state.keptNode(for: 0)].map { $0.map { snapshot.nodes[$0.node].name.rawValue } }
    }

    @Test("are spared, although the fill plan expects to split them", arguments: [1, 6])
    func spared(empty: Int) { #expect(self.nodes(empty: empty) == ["used", "used"]) }

    @Test("are used as planned while there are many")
    func many() { #expect(self.nodes(empty: 7) == ["empty-0", "empty-0"]) }

    @Test("are used as planned for pods that are all known")
    func known() { #expect(self.nodes(empty: 1, arePending: true) == ["empty-0", "empty-0"]) }

    @Test("are not spared at the cost of pods that can run nowhere else")
    func restricted() { #expect(self.nodes(empty: 1, threeNeedsItsNode: true) == ["empty-0", "empty-0"]) }
}
