import SchedulingModel
import TestSupport
import Testing

@testable import PlacementSolver

/// The node `b1x` is in block b and its rack 1.
@Suite("Whole racks and blocks for gangs")
struct WholeRackTests {
    private func node(gangOn used: [String], change: (inout NodeState) -> Void = { _ in }) -> String? {
        let nodes = ["a1", "a2", "b1", "b2"].flatMap { rack in
            ["x", "y"].map { place in
                var node = NodeState.gpu(rack + place, count: 8, path: [String(rack.prefix(1)), rack])
                change(&node)
                return node
            }
        }
        let snapshot = ClusterSnapshot(
            nodes: nodes, pods: [.gpu("a", count: 8)] + used.map { .gpu("g-\($0)", count: 8, on: $0, group: "g") },
            groups: [PodGroup(key: PodGroupKey(namespace: "ml", name: "g"), minMember: used.count)],
            topology: Topology(levels: ["block", "rack"].map { TopologyLevel(name: $0, labelKey: $0) }))
        var state = SolverState(snapshot)
        return state.bestNode(for: 0).map { snapshot.nodes[$0.node].name.rawValue }
    }

    @Test("a single pod takes the empty node of a rack that is in use")
    func rack() { #expect(self.node(gangOn: ["a2x", "a2y", "b2x"]) == "b2y") }

    @Test("it opens a rack in a block that is in use")
    func block() { #expect(self.node(gangOn: ["b2x", "b2y"]) == "b1x") }

    @Test("it takes no closed node and no larger machine for that", arguments: [true, false])
    func unsuitable(isClosed: Bool) {
        let chosen = self.node(gangOn: ["a2x", "a2y", "b2x"]) { node in
            guard node.name.rawValue == "b2y" else { return }
            node = .gpu("b2y", count: isClosed ? 8 : 16, path: ["b", "b2"], taints: isClosed ? [.unschedulable] : [])
        }
        #expect(chosen == "a1x")
    }
}
