import SchedulingModel
import TestSupport
import Testing

@testable import PlacementSolver

@Suite("Pod classes")
struct PodClassesTests {
    /// The classes of pods in the order in which they are asked for.
    private static func classes(of pods: [PodState]) -> (numbers: [Int], state: SolverState) {
        var state = SolverState(ClusterSnapshot(nodes: [.gpu("a", count: 8)], pods: pods))
        let numbers = state.snapshot.pods.indices.map { state.shape(of: $0) }
        return (numbers, state)
    }

    @Test("pods with equal requests and constraints share a class, whatever their names")
    func equalPods() {
        let (numbers, state) = Self.classes(of: [.gpu("a", count: 2), .gpu("b", count: 1), .gpu("c", count: 2)])
        #expect(numbers == [0, 1, 0])
        #expect(state.classes.shapes.count == 2)
        #expect(state.classes.rules.map(\.unitsNeeded) == [2, 1])
    }

    @Test("a bound pod and a pending one share a class")
    func boundPods() {
        #expect(Self.classes(of: [.gpu("a", count: 2, on: "a"), .gpu("b", count: 2)]).numbers == [0, 0])
    }

    @Test("labels tell pods apart only if their rules about other pods select by them")
    func labels() {
        let pods = ["x", "y"].map { name in
            var pod = PodState.gpu(name, count: 1)
            pod.labels = ["app": name]
            return pod
        }
        #expect(Self.classes(of: pods).numbers == [0, 0])
        let spread = pods.map { pod in
            var pod = pod
            pod.constraints.topologySpread = [
                TopologySpreadConstraint(
                    maxSkew: 1, topologyKey: "zone", selector: LabelSelector([LabelRequirement(key: "app", .exists)]))
            ]
            return pod
        }
        #expect(Self.classes(of: spread).numbers == [0, 1])
    }

    @Test("a class is unknown before it is assigned, and after it was forgotten")
    func known() {
        var (numbers, state) = Self.classes(of: [.gpu("a", count: 2), .gpu("b", count: 2)])
        state.classes.forget(1)
        #expect([0, 1].map { state.classes.known($0) } == [numbers[0], -1])
        #expect(state.classes.find(1, kind: -1, in: state.snapshot.pods) == numbers[0])
        state.classes.removeAll(podCount: 2)
        #expect(state.classes.known(0) == -1)
        #expect(state.classes.find(0, kind: -1, in: state.snapshot.pods) == nil)
    }
}
