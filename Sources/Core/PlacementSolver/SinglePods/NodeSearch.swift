import SchedulingModel

/// A search for the best node for one pod. Its functions undo any trial placements in the `SolverState` that they
/// receive.
struct NodeSearch {
    let pod: Int
    /// The pod's position in `PodClasses.shapes`.
    let shape: Int

    /// See `SolverState.bestNode`.
    func bestNode(in allowed: NodeBitset?, _ state: inout SolverState) -> Candidate? {
        if let name = state.snapshot.pods[self.pod].nominatedNode, let nominated = state.snapshot.nodeIndex(of: name),
            allowed?.contains(nominated) ?? true, let candidate = state.fit(self.pod, on: nominated)
        {
            return candidate
        }
        var candidates = state.classes.shapes[self.shape].allowedNodes
        if let allowed { candidates.formIntersection(allowed) }
        for var nodes in self.lastingNodes(state) {
            nodes.formIntersection(candidates)
            if !nodes.isEmpty, let found = self.soundNode(in: nodes, &state) { return found }
        }
        return self.soundNode(in: candidates, &state)
    }

    /// Empty if the ends of nodes do not influence this choice. `placeGroup` weighs them for a gang as a whole.
    private func lastingNodes(_ state: SolverState) -> [NodeBitset] {
        let pods: CollectionOfOne<Int> = CollectionOfOne(self.pod)
        guard state.groups.topGroupByPod[self.pod] < 0, let nodes = state.lastingNodes(for: pods) else { return [] }
        return [nodes] + state.longerLastingNodes(for: pods, than: nodes)
    }

    /// The best node, with regard to the risk of faults.
    private func soundNode(in candidates: NodeBitset, _ state: inout SolverState) -> Candidate? {
        if let healthy = self.healthyNodes(among: candidates, state) {
            if let found = self.repairedNode(in: healthy, state) { return found }
            if healthy != candidates, let found = self.bestNode(among: healthy, &state) { return found }
        }
        return self.bestNode(among: candidates, &state)
    }

    /// Nil if health does not influence this choice. `placeGroup` weighs it for a gang as a whole.
    private func healthyNodes(among candidates: NodeBitset, _ state: SolverState) -> NodeBitset? {
        guard var nodes = state.cluster.riskTiers.healthy, state.groups.topGroupByPod[self.pod] < 0,
            state.snapshot.pods[self.pod].usesDevices
        else { return nil }
        nodes.formIntersection(candidates)
        return nodes
    }

    /// The fullest recently repaired node, unless the pod has a reason of its own to tell nodes apart.
    private func repairedNode(in candidates: NodeBitset, _ state: SolverState) -> Candidate? {
        let rule = state.classes.rules[self.shape]
        guard var nodes = state.cluster.riskTiers.recentlyRepaired, !rule.hasPreferences, !rule.mayShareDevices,
            !state.classes.shapes[self.shape].claims.tellNodesApart
        else { return nil }
        nodes.formIntersection(candidates)
        return self.fullestNode(in: nodes, state)
    }

    private func bestNode(among candidates: NodeBitset, _ state: inout SolverState) -> Candidate? {
        if state.classes.rules[self.shape].hasPreferences { return self.preferredNode(in: candidates, &state) }
        if state.classes.shapes[self.shape].claims.tellNodesApart {
            return self.nodeByClaims(in: candidates, &state)
        }
        return self.packedNode(in: candidates, &state)
    }

    /// A slot or fraction uses devices that are configured for sharing before it takes a whole one.
    private func packedNode(in candidates: NodeBitset, _ state: inout SolverState) -> Candidate? {
        // The nodes of a gang are chosen for the gang as a whole.
        let isMember = state.groups.topGroupByPod[self.pod] >= 0
        func node(in nodes: NodeBitset) -> Candidate? {
            isMember ? self.fullestNode(in: nodes, state) : self.cheapestNode(in: nodes, &state)
        }
        if state.classes.rules[self.shape].mayShareDevices, !state.classes.shapes[self.shape].sharedNodes.isEmpty {
            var shared = candidates
            shared.formIntersection(state.classes.shapes[self.shape].sharedNodes)
            if let found = node(in: shared) { return found }
        }
        return node(in: candidates)
    }

    private func preferredNode(in candidates: NodeBitset, _ state: inout SolverState) -> Candidate? {
        var fitting: [Candidate] = []
        var members: [Int] = []
        candidates.forEach { members.append($0) }
        for node in members {
            if let candidate = state.fit(self.pod, on: node) { fitting.append(candidate) }
        }
        guard !fitting.isEmpty else { return nil }
        let preferences = NodePreferences(state.snapshot.pods[self.pod].constraints)
        let scores = preferences.scores(of: fitting.map(\.node), for: self.pod, &state)
        if state.groups.topGroupByPod[self.pod] < 0, !state.classes.shapes[self.shape].prefersEmptyNodes {
            let highest = scores.max()
            var preferred = NodeBitset(capacity: state.nodeCount)
            for (candidate, score) in zip(fitting, scores) where score == highest { preferred.insert(candidate.node) }
            return self.packedNode(in: preferred, &state)
        }
        let sharesByNature = state.classes.rules[self.shape].mayShareDevices
        let sharedNodes = state.classes.shapes[self.shape].sharedNodes
        let sign = state.classes.shapes[self.shape].prefersEmptyNodes ? -1 : 1
        let orders = fitting.indices.map { index in
            let node = fitting[index].node
            let wastesWholeDevice = sharesByNature && !sharedNodes.contains(node)
            let emptyInClique = state.racks?.isInClique(node) == true ? state.emptyNodeCount(inRackOf: node) : 0
            return (
                -scores[index], wastesWholeDevice ? 1 : 0, sign * state.bystanderUnits(node: node), emptyInClique, node
            )
        }
        return orders.indices.min { orders[$0] < orders[$1] }.map { fitting[$0] }
    }
}

extension SolverState {
    /// The best node for one pod, or nil if it currently fits on none.
    ///
    /// A single pod takes the node with the lowest `PackingCost`, and a member of a gang the fullest node. A slot or
    /// fraction uses devices configured for sharing before a whole one. A pod without devices uses nodes without devices
    /// first.
    ///
    /// With preferences (preferred affinity, soft taints, ScheduleAnyway spread) only the nodes with the highest score
    /// are compared. A pod with a nominated node goes there if it fits.
    ///
    /// A single pod with devices uses recently repaired nodes first, and unhealthy nodes last. See `RiskTiers`.
    /// Before all that, a pod that is unsaved or has a known run time tries the nodes that last long enough. See `lastingNodes`.
    ///
    /// - Parameter allowed: The nodes to consider; nil for all.
    /// - Complexity: A few nodes for each bucket of an index, once the pod has fitted one. O(*n*) with preferences.
    public mutating func bestNode(for pod: Int, in allowed: NodeBitset? = nil) -> Candidate? {
        NodeSearch(pod: pod, shape: self.shape(of: pod)).bestNode(in: allowed, &self)
    }
}
