/// Searches for the cheapest nodes within the node limits of the pools.
extension CoverSearch {
    /// Calls `run`. If pods remain and some pools are full, repeats the search with a surcharge on each node of the
    /// full pools. The surcharge favours larger machines, which hold more pods. Returns the result that leaves the
    /// fewest pods; ties go to the cheapest.
    ///
    /// The linear program does not know the limits. The surcharge acts as the Lagrange multiplier of a limit that is
    /// reached. Two fixed values are tried instead of searching for the best value.
    func runWithinLimits() -> Result {
        let first = self.run()
        let full = self.fullPools(first)
        guard first.left.contains(where: { $0 > 0 }), !full.isEmpty else { return first }
        let dearest =
            (0..<self.problem.offeringCount).filter { full.contains(self.problem.poolByOffering[$0]) }
            .map { self.problem.costs[$0] }.max() ?? 0
        var best = first
        for factor in [1.0, 8] {
            var search = self
            search.problem = self.problem.charging(factor * dearest, forNodesOf: full)
            var result = search.run()
            result.cost = self.cost(of: result)
            // The lower bound was proven without the additional price.
            result.lowerBound = first.lowerBound
            if (result.left.reduce(0, +), result.cost) < (best.left.reduce(0, +), best.cost) { best = result }
        }
        return best
    }

    private func cost(of result: Result) -> Double {
        result.nodes.reduce(0) { $0 + self.problem.costs[$1.pattern.offering] * Double($1.count) }
    }

    private func fullPools(_ result: Result) -> Set<Int> {
        var counts: [Int: Int] = [:]
        for node in result.nodes {
            counts[self.problem.poolByOffering[node.pattern.offering], default: 0] += node.count
        }
        return Set(counts.filter { $0.value >= self.problem.headroom[$0.key] }.keys)
    }
}
