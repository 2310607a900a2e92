import SchedulingModel

/// Chooses the node for pods whose claims some nodes serve better than others.
extension SolverState {
    /// The best node for a pod whose claims have `tellNodesApart` set. Prefers nodes that can serve the first
    /// alternatives. If several pods share an unallocated claim, prefers the node that fits most of these pods.
    mutating func nodeByClaims(for pod: Int, _ shape: Int, in candidates: NodeBitset) -> Candidate? {
        if let companions = self.companions(of: pod, shape) {
            return self.roomiestNode(for: pod, companions, in: candidates)
        }
        var best: Candidate?
        var fewest = Int.max
        self.offerNodes(for: pod, shape, in: candidates) { candidate in
            let passedOver = candidate.held.claimed.reduce(0) { $0 + $1.alternative }
            if passedOver < fewest { (best, fewest) = (candidate, passedOver) }
            return passedOver == 0
        }
        return best
    }

    /// Pending pods that have to run where this one does, because they share a claim that has no devices yet; nil if
    /// there are none.
    private func companions(of pod: Int, _ shape: Int) -> [Int]? {
        let open = self.classes.shapes[shape].claims.claims.compactMap(\.sharedName).filter {
            self.claims.sharedClaims[$0] == nil
        }
        if open.isEmpty { return nil }
        let companions = self.occupancy.places.nodeByPod.indices.filter { other in
            guard other != pod, self.occupancy.places.nodeByPod[other] < 0,
                self.snapshot.pods[other].schedulingPhase == .pending,
                self.snapshot.pods[other].claimsDevices
            else { return false }
            return self.snapshot.pods[other].constraints.deviceClaims.contains {
                $0.sharedName.map(open.contains) ?? false
            }
        }
        return companions.isEmpty ? nil : companions
    }

    /// The largest number of nodes to compare.
    private static let comparedNodes = 256

    private mutating func roomiestNode(for pod: Int, _ companions: [Int], in candidates: NodeBitset) -> Candidate? {
        var nodes: [Int] = []
        candidates.forEach { if nodes.count < Self.comparedNodes { nodes.append($0) } }
        var best: (candidate: Candidate, count: Int)?
        for node in nodes {
            guard let candidate = self.fit(pod, on: node) else { continue }
            let start = self.checkpoint
            self.assume(pod, candidate)
            var count = 0
            for companion in companions {
                guard let next = self.fit(companion, on: node) else { continue }
                self.assume(companion, next)
                count += 1
            }
            self.rollback(to: start)
            if count > best?.count ?? -1 { best = (candidate, count) }
            if count == companions.count { break }
        }
        return best?.candidate
    }
}
