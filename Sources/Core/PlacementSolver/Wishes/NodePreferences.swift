import SchedulingModel

/// Scores nodes by a pod's soft constraints: preferred affinity, PreferNoSchedule taints and ScheduleAnyway spread.
struct NodePreferences {
    private let constraints: SchedulingConstraints

    init(_ constraints: SchedulingConstraints) { self.constraints = constraints }

    /// One score per node: the sum of four preferences. Each is scaled to 0 … 100 over these nodes as in
    /// kube-scheduler, with its default weights (soft taints 3, node affinity 2, spread 2, pod affinity 2).
    func scores(of nodes: [Int], for pod: Int, _ state: inout SolverState) -> [Int] {
        let scaled = self.measures(of: nodes, for: pod, &state).map { ($0.weight, Self.scaled($0.values)) }
        return nodes.indices.map { index in scaled.reduce(0) { $0 + $1.0 * $1.1[index] } }
    }

    /// The four preferences before they are scaled, with one value per node. More is better. A taint, and a pod in a spread's domain,
    /// count as much as the highest weight of an affinity.
    func measures(of nodes: [Int], for pod: Int, _ state: inout SolverState) -> [(weight: Int, values: [Int])] {
        [
            (3, nodes.map { -100 * self.softTaintCount(of: state.snapshot.nodes[$0]) }),
            (2, nodes.map { self.constraints.affinityWeight(of: state.snapshot.nodes[$0]) }),
            (2, self.spreadCounts(around: nodes, for: pod, &state).map { -100 * $0 }),
            (2, self.podAffinityWeights(around: nodes, &state)),
        ]
    }

    /// The number of the node's PreferNoSchedule taints that are not tolerated.
    private func softTaintCount(of node: NodeState) -> Int {
        node.taints.count { taint in !taint.isHard && !self.constraints.tolerations.contains { $0.tolerates(taint) } }
    }

    /// Maps the smallest value to 0 and the largest to 100. If all values are equal, maps them to 0.
    private static func scaled(_ values: [Int]) -> [Int] {
        guard let low = values.min(), let high = values.max(), high > low else { return values.map { _ in 0 } }
        return values.map { ($0 - low) * 100 / (high - low) }
    }

    /// For each node, the number of matching pods in its domains. A node without the topology label counts as 1,000.
    private func spreadCounts(around nodes: [Int], for pod: Int, _ state: inout SolverState) -> [Int] {
        let shape = state.shape(of: pod)
        let spreads = zip(state.classes.shapes[shape].spreadCounters, self.constraints.topologySpread)
        return nodes.map { node in
            spreads.reduce(0) { sum, pair in
                pair.1.isRequired ? sum : sum + (state.counters.count(pair.0, around: node) ?? 1000)
            }
        }
    }

    private func podAffinityWeights(around nodes: [Int], _ state: inout SolverState) -> [Int] {
        let terms =
            self.constraints.preferredPodAffinity.map { ($0.weight, $0.term) }
            + self.constraints.preferredPodAntiAffinity.map { (-$0.weight, $0.term) }
        guard !terms.isEmpty else { return nodes.map { _ in 0 } }
        let nodeByPod = state.occupancy.places.nodeByPod
        let counters = terms.map { weight, term in
            let counter = state.counters.counter(
                matching: [term], topologyKey: term.topologyKey, nodeByPod, in: state.snapshot)
            return (weight, counter)
        }
        return nodes.map { node in
            counters.reduce(0) { $0 + $1.0 * (state.counters.count($1.1, around: node) ?? 0) }
        }
    }
}
