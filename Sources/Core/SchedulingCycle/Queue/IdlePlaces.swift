import PlacementSolver

/// Counts how many pods of one size fit on idle devices, and ignores their other needs. The counts are cached, so
/// create a new value when the state changes.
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
