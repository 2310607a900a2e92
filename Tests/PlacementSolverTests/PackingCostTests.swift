import SchedulingModel
import TestSupport
import Testing

@testable import PlacementSolver

/// Nodes have 96 CPUs and 1,024 GiB. The pod `new` is the only pending one.
@Suite("The cost of a single pod's node")
struct PackingCostTests {
    private static func pod(_ name: String, gpus: Int, cpus: Int64, gib: Int64 = 8, on node: String? = nil) -> PodState
    {
        var pod = PodState.gpu(name, count: gpus, on: node)
        pod.requests[.cpu] = cpus * 1000
        pod.requests[.memory] = gib << 30
        return pod
    }

    private static func node(among nodes: [NodeState], _ pods: [PodState]) -> String? {
        var state = SolverState(ClusterSnapshot(nodes: nodes, pods: pods))
        return state.bestNode(for: state.demand()[0]).map { state.snapshot.nodes[$0.node].name.rawValue }
    }

    @Test(
        "a pod avoids the fullest node if it would strand GPUs there",
        arguments: [(4, 8, "a"), (46, 8, "b"), (4, 500, "b")] as [(Int64, Int64, String)])
    func stranding(cpus: Int64, gib: Int64, expected: String) {
        let pods = [
            Self.pod("x", gpus: 4, cpus: 48, gib: 512, on: "a"), Self.pod("y", gpus: 3, cpus: 6, on: "b"),
            Self.pod("new", gpus: 1, cpus: cpus, gib: gib),
        ]
        #expect(Self.node(among: [.gpu("a", count: 8), .gpu("b", count: 8)], pods) == expected)
    }

    @Test("it opens a node for that only if the nodes in use are nearly full", arguments: [(0, "used"), (20, "empty")])
    func opening(fullCount: Int, expected: String) {
        let full = (0..<fullCount).map { "full-\($0)" }
        let pods = [Self.pod("x", gpus: 5, cpus: 70, on: "used"), Self.pod("new", gpus: 1, cpus: 26)]
        let nodes = (full + ["empty", "used"]).map { NodeState.gpu($0, count: 8) }
        #expect(Self.node(among: nodes, pods + full.map { Self.pod($0, gpus: 8, cpus: 80, on: $0) }) == expected)
    }

    @Test("a node in use comes before a smaller empty one")
    func smallerNode() {
        let pods = [Self.pod("x", gpus: 1, cpus: 4, on: "used"), Self.pod("new", gpus: 1, cpus: 6)]
        #expect(Self.node(among: [.gpu("empty", count: 2), .gpu("used", count: 8)], pods) == "used")
    }

    @Test("a fraction leaves a gap that other pods can fill")
    func gaps() {
        let sizes: [(Int, String?)] = [(500, "a"), (300, "b"), (400, "c"), (600, "c"), (300, nil)]
        let pods = sizes.enumerated().map { PodState.pod("p\($0)", requests: [.fraction(thousandths: $1.0)], on: $1.1) }
        #expect(Self.node(among: ["a", "b", "c"].map { .gpu($0, count: 1) }, pods) == "b")
    }

    @Test("a time-slice of another size opens no node beside a nearly idle one")
    func timeSlices() {
        let nodes = ["empty", "used"].map { NodeState.shared($0, cards: 4, slots: 4, memoryMiBPerDevice: 16_000) }
        #expect(
            Self.node(among: nodes, [.slot("x", memoryMiB: 2000, on: "used"), .slot("new", memoryMiB: 7000)]) == "used")
    }

    @Test("a pod leaves a scarce model to those that select it", arguments: [(false, "rare"), (true, "usual")])
    func scarceModel(isSelected: Bool, expected: String) {
        let nodes = ["rare", "usual"].map {
            NodeState.gpu($0, count: 8, labels: ["nvidia.com/gpu.product": $0], product: $0)
        }
        var picky = Self.pod("x", gpus: 5, cpus: 10, on: "rare")
        if isSelected { picky.constraints.nodeSelector = ["nvidia.com/gpu.product": "rare"] }
        let pods = [picky, Self.pod("y", gpus: 2, cpus: 8, on: "usual"), Self.pod("new", gpus: 1, cpus: 4)]
        #expect(Self.node(among: nodes, pods) == expected)
    }

    @Test(
        "a fraction finds its card whether memory or compute is short",
        arguments: [(12_000, 100, "b"), (1000, 600, "a")] as [(Int64, Int, String)])
    func memoryAndCompute(memoryMiB: Int64, thousandths: Int, expected: String) {
        let nodes = ["a", "b"].map {
            NodeState.shared(
                $0, cards: 1, slots: 10, isolation: .declared, memoryMiBPerDevice: 16_000, chooser: .planner)
        }
        let pods: [PodState] = [
            .pod("x", requests: [.fraction(thousandths: 100, memoryMiB: 15_000)], on: "a"),
            .pod("y", requests: [.fraction(thousandths: 900, memoryMiB: 1000)], on: "b"),
            .pod("new", requests: [.fraction(thousandths: thousandths, memoryMiB: memoryMiB)]),
        ]
        #expect(Self.node(among: nodes, pods) == expected)
    }
}
