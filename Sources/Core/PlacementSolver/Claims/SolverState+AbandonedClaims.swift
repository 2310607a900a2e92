import SchedulingModel

extension NodeState {
    var hasAbandonedClaims: Bool { self.heldClaims.contains(where: \.isAbandoned) }
}

extension SolverState {
    /// Whether a rollback may not restore the claims after a plan: abandoned ones may have been deallocated, and
    /// contradictions depend on the order of booking.
    package var hasIrregularClaims: Bool {
        self.claims.hasContradictions || !self.cluster.nodesWithAbandonedClaims.isEmpty
    }

    /// Call it after a rollback to a state without irregular claims. A reservation may have contradicted a leaving pod.
    package mutating func forgetContradictions() { self.claims.forgetContradictions() }

    /// Deallocates unused claims that prevent a pending pod from fitting on any node, as kube-scheduler does. Such
    /// claims remain if a pod was not bound after its devices had been allocated.
    ///
    /// - Precondition: No pod is assumed.
    public mutating func deallocateAbandonedClaims() {
        if self.claims.isEmpty { return }
        var nodesByClaim: [String: [Int]] = [:]
        for node in self.cluster.nodesWithAbandonedClaims {
            for claim in self.snapshot.nodes[node].heldClaims where claim.isAbandoned {
                nodesByClaim[claim.name, default: []].append(node)
            }
        }
        if nodesByClaim.isEmpty { return }
        // Ties depend on the numbers of shapes, so the searches below must not be the first to give any.
        self.compileShapesOfDemand()
        for pod in self.demand() {
            // Claims that Berth allocates are skipped: Berth deallocates them after the plan.
            let names = self.snapshot.pods[pod].constraints.deviceClaims.filter { !$0.isAllocatedByPlanner }
                .compactMap(\.sharedName).filter { nodesByClaim[$0] != nil }
            guard !names.isEmpty, self.bestNode(for: pod) == nil else { continue }
            var changes = SnapshotChanges()
            changes.nodes = Set(names.flatMap { nodesByClaim[$0] ?? [] }).sorted().map { index in
                var node = self.snapshot.nodes[index]
                node.heldClaims.removeAll { names.contains($0.name) }
                return node
            }
            var freed = self
            freed.update(changes)
            if freed.bestNode(for: pod) != nil { self = freed }
        }
    }
}
