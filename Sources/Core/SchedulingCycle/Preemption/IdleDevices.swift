import PlacementSolver
import SchedulingModel

/// Estimates whether evicted replicas could start again at once. It counts only idle devices, on the nodes with most.
struct IdleDevices {
    /// The node with the fewest idle devices is first.
    private var nodes: [(state: NodeState, idleCount: Int)] = []

    private static let nodeLimit: Int = 32

    init() {}

    /// - Complexity: O(nodes), and sorting those with idle devices.
    init(_ state: SolverState) {
        let counts: [(Int, Int)] = (0..<state.nodeCount).map { (state.deviceCounts(on: $0).idle, $0) }
        self.nodes = counts.filter { $0.0 > 0 }.sorted(by: <).suffix(Self.nodeLimit).map {
            (state.snapshot.nodes[$1], $0)
        }
    }

    /// Takes devices on another node for the pod's successor.
    ///
    /// - Returns: Whether a node has enough.
    mutating func take(for pod: PodState) -> Bool {
        let position: Int? = self.nodes.firstIndex {
            $0.idleCount >= pod.deviceCount && $0.state.name != pod.node && pod.couldUseDevices(of: $0.state)
        }
        if let position { self.nodes[position].idleCount -= pod.deviceCount }
        return position != nil
    }
}
