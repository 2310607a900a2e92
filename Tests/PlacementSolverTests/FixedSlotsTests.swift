import SchedulingModel
import TestSupport
import Testing

@testable import PlacementSolver

@Suite("A state with fixed slots", .longCalculation)
struct FixedSlotsTests {
    /// The node and devices of each pod after all waiting ones were placed in key order.
    private static func decisions(_ state: SolverState) -> [PodKey: String] {
        var state = state
        state.compileShapesOfDemand()
        for top in state.groups.topGroups.sorted(by: { state.groups.groups[$0].key < state.groups.groups[$1].key }) {
            _ = state.placeGroup(top)
        }
        for pod in state.demand() where state.groups.topGroupByPod[pod] < 0 {
            if let candidate = state.bestNode(for: pod) { state.assume(pod, candidate) }
        }
        state.checkInvariants()
        return Dictionary(
            uniqueKeysWithValues: state.snapshot.pods.enumerated().map {
                ($1.key, "\(state.node(of: $0) ?? -1) \(state.devices(of: $0))")
            })
    }

    @Test("decides like a sorted one after any sequence of changes")
    func decidesTheSame() {
        for seed in UInt64(1)...100 {
            var world = ChangingWorld(seed: seed)
            var state = SolverState(world.snapshot.withFixedSlots)
            for step in 0..<12 {
                state.update(world.step())
                state.checkEquals(SolverState(state.snapshot))
                #expect(
                    Self.decisions(state) == Self.decisions(SolverState(world.snapshot)), "seed \(seed), step \(step)")
            }
        }
    }

    @Test("moves only the last pod when the first leaves and another arrives")
    func keepsPositions() {
        let pods = (0..<1500).map { PodState.gpu("p\(1000 + $0)", count: 1) }
        var state = SolverState(ClusterSnapshot(nodes: [.gpu("n", count: 8)], pods: pods).withFixedSlots)
        var changes = SnapshotChanges()
        (changes.pods, changes.removedPods) = ([.gpu("a", count: 1)], [pods[0].key])
        #expect(state.update(changes) == .inPlace)
        #expect(state.snapshot.pods == [pods[1499]] + pods[1..<1499] + changes.pods)
    }

    @Test("is not compiled again when nodes join, leave, or get other devices", arguments: 0..<UInt64(10))
    func nodesComeAndGo(seed: UInt64) {
        var generator = SeededGenerator(seed: seed)
        func node(_ number: Int) -> NodeState {
            var node = NodeState.gpu("n\(number)", count: generator.pick([4, 8]))
            // Racks come and go with their nodes, and some nodes have no label.
            let rack = generator.int(in: 0...12)
            node.topologyPath = [rack == 0 ? nil : "r\(rack)"]
            return node
        }
        let pods = (0..<60).map { PodState.gpu("p\($0)", count: 1 + $0 % 2, on: "n\($0 % 30)") }
        let topology = Topology(levels: [TopologyLevel(name: "rack", labelKey: "rack")])
        var state = SolverState(
            ClusterSnapshot(nodes: (0..<24).map(node), pods: pods, topology: topology).withFixedSlots)
        for _ in 0..<20 {
            var changes = SnapshotChanges()
            let number = generator.int(in: 0...29)
            (changes.nodes, changes.removedNodes) = (
                [node(number), node((number + 1) % 30)], [NodeName("n\((number + 7) % 30)")]
            )
            #expect(state.update(changes) == .inPlace)
            state.checkInvariants()
            state.checkEquals(SolverState(state.snapshot))
        }
    }
}
