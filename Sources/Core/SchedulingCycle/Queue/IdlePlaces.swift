import PlacementSolver

/// Counts the pods for which nodes have idle devices, whatever else these pods need. A backlog repeats its questions, so the
/// answers are kept: use one value for one state.
struct IdlePlaces {
    private var counts: [NodeBitset: [Int: Int]] = [:]

    mutating func count(ofSize thousandths: Int, on nodes: NodeBitset, in state: SolverState) -> Int {
        if let known = self.counts[nodes]?[thousandths] { return known }
        var count = 0
        nodes.forEach { count += state.deviceCounts(on: $0).idle * 1000 / max(1, thousandths) }
        self.counts[nodes, default: [:]][thousandths] = count
        return count
    }
}
