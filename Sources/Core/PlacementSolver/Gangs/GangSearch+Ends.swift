import SchedulingModel

extension GangSearch {
    /// Replaces the placement that was made since `start`, if one of its nodes ends before the gang does and as many
    /// members fit on nodes that last. A gang with a preferred topology does not accept a wider domain for that.
    func avoidEndingNodes(since start: SolverState.Checkpoint, _ state: inout SolverState) {
        guard !state.cluster.nodeEnds.isEmpty || state.cluster.nodeEnds.hasSpot,
            case let placed = state.podsPlaced(since: start),
            let lasting = state.lastingNodes(for: placed),
            case let used = placed.compactMap({ state.node(of: $0) }), !used.allSatisfy(lasting.contains)
        else { return }
        let tries: [NodeBitset] = ([lasting] + state.longerLastingNodes(for: placed, than: lasting)).filter {
            !$0.isEmpty && !used.allSatisfy($0.contains)
        }
        guard !tries.isEmpty else { return }
        let members = state.groups.pods(below: self.top)
        let (count, width) = (state.placedCount(below: self.top), self.width(of: members, &state))
        let mayWiden = state.groups.subtree(of: self.top).allSatisfy { group in
            state.groups.groups[group].topology.allSatisfy(\.isRequired)
        }
        let places: [(pod: Int, place: Candidate)] = placed.compactMap { pod in
            state.candidate(of: pod).map { (pod, $0) }
        }
        for var nodes in tries {
            state.rollback(to: start)
            // The gang ends with the nodes of its bound members anyway.
            for node in members.compactMap({ state.node(of: $0) }) { nodes.insert(node) }
            state.stepsLeft = self.query.stepLimit
            guard self.place(self.top, in: nodes, &state), state.placedCount(below: self.top) >= count,
                mayWiden || self.width(of: members, &state) <= width
            else { continue }
            if !state.cluster.riskTiers.isEmpty { self.lowerRisk(since: start, in: nodes, &state) }
            return
        }
        state.rollback(to: start)
        let heads: Set<Int> = self.heads(among: placed, state)
        for (pod, place) in places where !heads.contains(pod) { state.assume(pod, place) }
        for (pod, place) in places where heads.contains(pod) && lasting.contains(place.node) {
            state.assume(pod, place)
        }
        for (pod, place) in places where heads.contains(pod) && !lasting.contains(place.node) {
            state.assume(pod, state.bestNode(for: pod, in: lasting) ?? place)
        }
    }

    /// The members without devices whose loss ends the work, if no rule ties them to the others. The rest may go on without a node.
    private func heads(among placed: [Int], _ state: SolverState) -> Set<Int> {
        let pods: [PodState] = state.snapshot.pods
        let isFree: Bool = state.groups.subtree(of: self.top).allSatisfy { group in
            !state.groups.groups[group].topology.contains(where: \.isRequired)
                && state.groups.groups[group].exclusiveAxis == nil
        }
        guard isFree, !placed.contains(where: { pods[$0].looksAtOtherPods || pods[$0].claimsDevices }) else {
            return []
        }
        return Set(placed.filter { !pods[$0].usesDevices && pods[$0].stopCost.ownCause.kind == .ends })
    }
}
