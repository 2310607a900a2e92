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
        if let lasting = self.lastingNodes(among: candidates, state), let found = self.soundNode(in: lasting, &state) {
            return found
        }
        return self.soundNode(in: candidates, &state)
    }

    /// Nil if the ends of nodes do not influence this choice. `placeGroup` weighs them for a gang as a whole.
    fileprivate func lastingNodes(among candidates: NodeBitset, _ state: SolverState) -> NodeBitset? {
        guard state.groups.topGroupByPod[self.pod] < 0, var nodes = state.lastingNodes(for: CollectionOfOne(self.pod))
        else { return nil }
        nodes.formIntersection(candidates)
        return nodes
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
    fileprivate func healthyNodes(among candidates: NodeBitset, _ state: SolverState) -> NodeBitset? {
        guard var nodes = state.cluster.riskTiers.healthy, state.groups.topGroupByPod[self.pod] < 0,
            state.snapshot.pods[self.pod].usesDevices
        else { return nil }
        nodes.formIntersection(candidates)
        return nodes
    }

    /// The fullest recently repaired node, unless the pod has a reason of its own to tell nodes apart.
    fileprivate func repairedNode(in candidates: NodeBitset, _ state: SolverState) -> Candidate? {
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
        guard let packed = self.packedNode(in: candidates, &state) else { return nil }
        return self.refined(packed, in: candidates, &state)
    }

    /// The packed node, or one that leaves more to gangs or to pods of other sizes, or that suits the pod better.
    fileprivate func refined(_ packed: Candidate, in candidates: NodeBitset, _ state: inout SolverState) -> Candidate {
        let spared = self.nodeThatSparesRacks(insteadOf: packed, in: candidates, &state) ?? packed
        let found =
            self.nodeApartFromReplicas(insteadOf: spared, in: candidates, &state)
            ?? self.nodeWithImage(insteadOf: spared, in: candidates, &state) ?? spared
        return self.nodeWithSimilarSizes(insteadOf: found, in: candidates, state) ?? found
    }

    /// The node that the fill plan suggests, or else the fullest.
    private func packedNode(in candidates: NodeBitset, _ state: inout SolverState) -> Candidate? {
        if state.hasFillPlan, !state.classes.rules[self.shape].claimsDevices {
            guard let planned = self.nodeByFillPlan(in: candidates, &state) else { return nil }
            return self.nodeThatSparesEmptyNodes(insteadOf: planned, in: candidates, &state) ?? planned
        }
        if state.classes.rules[self.shape].mayShareDevices {
            var shared = candidates
            shared.formIntersection(state.classes.shapes[self.shape].sharedNodes)
            if !shared.isEmpty, let found = self.fullestNode(in: shared, state) { return found }
        }
        return self.fullestNode(in: candidates, state)
    }

    private func fullestNode(in candidates: NodeBitset, _ state: SolverState) -> Candidate? {
        var found: Candidate?
        self.offerNodes(in: candidates, state) { candidate in
            found = candidate
            return true
        }
        return found
    }

    /// Passes each node on which the pod fits to `isTaken`, until that returns true. A fraction first tries devices in
    /// use, fullest first. The order is then: fewest free units, lowest level of free CPU, lowest index.
    @inline(__always)
    func offerNodes(in candidates: NodeBitset, _ state: SolverState, isTaken: (Candidate) -> Bool) {
        let rule = state.classes.rules[self.shape]
        let checksNeighbours = state.needsNeighbourCheck(self.pod, self.shape)
        let fits = { (node: Int) -> Bool in
            guard state.amountsFit(self.shape, on: node), state.portsAndVolumesFit(self.shape, on: node) else {
                return false
            }
            if checksNeighbours, !state.neighboursAllow(self.pod, self.shape, on: node) { return false }
            guard let held = state.chooseDevices(self.pod, self.shape, on: node) else { return false }
            return isTaken(Candidate(node: node, held: held))
        }
        let (row, level) = (Int(rule.poolRow), Int(rule.level))
        if rule.claimsDevices, !state.claims.isEmpty {
            // Nodes with a device plugin for the resource that a claim replaces come first.
            if row >= 0,
                state.occupancy.indexes.units[row].firstFit(
                    units: Int(rule.unitsNeeded), level: level, allowed: candidates, fits: fits) != nil
            {
                return
            }
            let others = Int(rule.claimedUnits)
            _ = state.occupancy.indexes.claimable.firstFit(units: others, level: level, allowed: candidates, fits: fits)
            return
        }
        guard row >= 0 else {
            _ = state.occupancy.indexes.bystanders.firstFit(units: 0, level: level, allowed: candidates, fits: fits)
            return
        }
        if rule.isFraction {
            let size = max(0, rule.device.thousandthsPerDevice)
            if state.occupancy.indexes.parts[row]?.firstFit(size: size, allowed: candidates, fits: fits) != nil {
                return
            }
        }
        // A fractional request that fits on no partly used device needs an idle one.
        let units = rule.isFraction ? 1 : Int(rule.unitsNeeded)
        _ = state.occupancy.indexes.units[row].firstFit(units: units, level: level, allowed: candidates, fits: fits)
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
    /// Without preferences the pod goes to the node that is left with the fewest free devices (best fit). Ties go to
    /// the node with the lowest level of free CPU, then to the lowest index. A slot or fraction uses devices configured
    /// for sharing before a whole one. A pod without devices uses nodes without devices first, then those with the
    /// fewest free ones. On cards that a device plugin picks, a single pod prefers a node with pods of its own size.
    ///
    /// With preferences (preferred affinity, soft taints, ScheduleAnyway spread) the highest score wins. Ties go to
    /// nodes with shared devices for a slot or fraction, then to the fewest free devices, then to the lowest index. A
    /// pod with a nominated node goes there if it fits.
    ///
    /// A single pod with devices uses recently repaired nodes first, and unhealthy nodes last. See `RiskTiers`.
    /// Before all that, a pod with a known run time tries the nodes that last long enough. See `lastingNodes`.
    ///
    /// - Parameter allowed: The nodes to consider; nil for all.
    /// - Complexity: Nearly constant for the first fitting node of the fullest bucket. O(*n*) with preferences.
    public mutating func bestNode(for pod: Int, in allowed: NodeBitset? = nil) -> Candidate? {
        NodeSearch(pod: pod, shape: self.shape(of: pod)).bestNode(in: allowed, &self)
    }

    /// The place that the fill plan reserves for pods of exactly this shape. Nil if no unused place on a
    /// healthy node fits, or if the pod has preferences or a nominated node. A recently repaired node comes first,
    /// and the last empty nodes are spared.
    public mutating func keptNode(for pod: Int) -> Candidate? {
        let shape = self.shape(of: pod)
        guard !self.classes.rules[shape].hasPreferences, self.snapshot.pods[pod].nominatedNode == nil else {
            return nil
        }
        let search = NodeSearch(pod: pod, shape: shape)
        let suitable = self.classes.shapes[shape].allowedNodes
        let allowed = search.lastingNodes(among: suitable, self) ?? suitable
        let healthy = search.healthyNodes(among: allowed, self)
        if let healthy, let repaired = search.repairedNode(in: healthy, self) { return repaired }
        let candidates = healthy ?? allowed
        guard let place = search.ownPlace(in: candidates, self) else { return nil }
        let packed = search.nodeThatSparesEmptyNodes(insteadOf: place, in: candidates, &self) ?? place
        return search.refined(packed, in: candidates, &self)
    }
}
