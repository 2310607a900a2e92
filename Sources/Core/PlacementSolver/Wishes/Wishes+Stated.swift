import SchedulingModel

/// The nodes for what a pod states.
extension Wishes {
    /// The nodes with the highest score. Unless the pod is known to fit there, ever larger sets follow.
    func statedNodes(among nodes: NodeBitset, _ state: inout SolverState) -> [NodeBitset] {
        guard state.classes.rules[self.shape].hasPreferences else { return [] }
        let candidates: [Int] = self.candidates(among: nodes, &state)
        // A gang's rules about its own members are followed member by member.
        let start: SolverState.Checkpoint = state.checkpoint
        if state.snapshot.pods[self.lead].looksAtOtherPods { for pod in self.gang { state.release(pod) } }
        let scores: [Int] = NodePreferences(state.snapshot.pods[self.lead].constraints)
            .scores(of: candidates, for: self.lead, &state)
        state.rollback(to: start)
        return self.best(of: candidates, by: scores, state)
    }

    func emptiestNodes(among nodes: NodeBitset, _ state: inout SolverState) -> [NodeBitset] {
        guard state.classes.rules[self.shape].prefersEmptyNodes, self.takesFreeNode else { return [] }
        let candidates: [Int] = self.candidates(among: nodes, &state)
        return self.best(of: candidates, by: candidates.map(state.bystanderUnits), state)
    }

    private func candidates(among nodes: NodeBitset, _ state: inout SolverState) -> [Int] {
        var allowed: NodeBitset = state.classes.shapes[self.shape].allowedNodes
        allowed.formIntersection(nodes)
        return self.takesFreeNode ? allowed.members.filter { state.fit(self.lead, on: $0) != nil } : allowed.members
    }

    /// The nodes with the best score, and those with the best 2, 3, 4, 8, 16 … scores. No set has all nodes.
    private func best(of nodes: [Int], by scores: [Int], _ state: SolverState) -> [NodeBitset] {
        let levels: [Int] = Set(scores).sorted(by: >).dropLast()
        return levels.indices.filter { $0 == 0 || !self.takesFreeNode && ($0 < 4 || ($0 + 1).nonzeroBitCount == 1) }
            .map { level in
                NodeBitset(
                    capacity: state.nodeCount, members: zip(nodes, scores).filter { $1 >= levels[level] }.map(\.0))
            }
    }
}
