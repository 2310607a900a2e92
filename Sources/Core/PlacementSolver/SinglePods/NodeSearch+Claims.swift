import SchedulingModel

/// Chooses the node for pods whose claims some nodes serve better than others.
extension NodeSearch {
    /// The best node for a pod whose claims have `tellNodesApart` set. Prefers nodes that can serve the first
    /// alternatives. If several pods share an unallocated claim, prefers the node that fits most of these pods.
    func nodeByClaims(in candidates: NodeBitset, _ state: inout SolverState) -> Candidate? {
        if let companions = self.companions(state) {
            return self.roomiestNode(companions, in: candidates, &state)
        }
        var best: Candidate?
        var fewest = Int.max
        self.offerNodes(in: candidates, state) { candidate in
            let passedOver = candidate.held.claimed.reduce(0) { $0 + $1.alternative }
            if passedOver < fewest { (best, fewest) = (candidate, passedOver) }
            return passedOver == 0
        }
        return best
    }

    /// Pending pods that have to run where this one does, because they share a claim that has no devices yet; nil if
    /// there are none.
    private func companions(_ state: SolverState) -> [Int]? {
        let open = state.classes.shapes[self.shape].claims.claims.compactMap(\.sharedName).filter {
            state.claims.sharedClaims[$0] == nil
        }
        if open.isEmpty { return nil }
        let others = state.demand().filter { other in
            guard other != self.pod, state.snapshot.pods[other].claimsDevices else { return false }
            return state.snapshot.pods[other].constraints.deviceClaims.contains {
                $0.sharedName.map(open.contains) ?? false
            }
        }
        return others.isEmpty ? nil : others
    }

    /// The largest number of nodes to compare.
    private static let comparedNodes = 256

    private func roomiestNode(_ companions: [Int], in candidates: NodeBitset, _ state: inout SolverState) -> Candidate?
    {
        var nodes: [Int] = []
        candidates.forEach { if nodes.count < Self.comparedNodes { nodes.append($0) } }
        var best: (candidate: Candidate, count: Int)?
        for node in nodes {
            guard let candidate = state.fit(self.pod, on: node) else { continue }
            let start = state.checkpoint
            state.assume(self.pod, candidate)
            var count = 0
            for companion in companions {
                guard let next = state.fit(companion, on: node) else { continue }
                state.assume(companion, next)
                count += 1
            }
            state.rollback(to: start)
            if count > best?.count ?? -1 { best = (candidate, count) }
            if count == companions.count { break }
        }
        return best?.candidate
    }
}
