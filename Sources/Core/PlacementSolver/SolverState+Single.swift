import SchedulingModel

extension SolverState {
    /// The best node for one pod, or nil if it currently fits on none.
    ///
    /// Without preferences the pod goes to the node that is left with the fewest free devices (best fit), lowest index
    /// among equals. A slot or fraction uses devices configured for sharing before a whole one. A pod without devices
    /// uses nodes without devices first, then those with the fewest free ones.
    ///
    /// With preferences (preferred affinity, soft taints, ScheduleAnyway spread) the highest score wins, with the same
    /// order among equals. A pod with a nominated node goes there if it fits.
    ///
    /// - Parameter allowed: The nodes to consider; nil for all.
    /// - Complexity: Nearly constant for the first fitting node of the fullest bucket. O(*n*) with preferences.
    public mutating func bestNode(for pod: Int, in allowed: NodeBitset? = nil) -> Candidate? {
        let shape = self.shape(of: pod)
        if let name = self.snapshot.pods[pod].nominatedNode, let nominated = self.snapshot.nodeIndex(of: name),
            allowed?.contains(nominated) ?? true, let candidate = self.fit(pod, on: nominated)
        {
            return candidate
        }
        var candidates = self.classes.shapes[shape].allowedNodes
        if let allowed { candidates.formIntersection(allowed) }
        if self.classes.rules[shape].hasPreferences { return self.preferredNode(for: pod, in: candidates) }
        if self.classes.shapes[shape].claims.tellNodesApart {
            return self.nodeByClaims(for: pod, shape, in: candidates)
        }
        if self.hasFillPlan, !self.classes.rules[shape].claimsDevices {
            return self.plannedCandidate(for: pod, shape, in: candidates)
                ?? self.leastHarmfulNode(for: pod, shape, in: candidates)
        }
        if self.classes.rules[shape].mayShareDevices {
            var shared = candidates
            shared.formIntersection(self.classes.shapes[shape].sharedNodes)
            if !shared.isEmpty, let found = self.fullestNode(for: pod, shape, in: shared) { return found }
        }
        return self.fullestNode(for: pod, shape, in: candidates)
    }

    private func fullestNode(for pod: Int, _ shape: Int, in candidates: NodeBitset) -> Candidate? {
        var found: Candidate?
        self.offerNodes(for: pod, shape, in: candidates) { candidate in
            found = candidate
            return true
        }
        return found
    }

    /// Passes each node on which the pod fits to `isTaken`, until that returns true. A fraction first tries devices in
    /// use, fullest first. The order is then: fewest free units, lowest level of free CPU, lowest index.
    @inline(__always)
    func offerNodes(for pod: Int, _ shape: Int, in candidates: NodeBitset, isTaken: (Candidate) -> Bool) {
        let rule = self.classes.rules[shape]
        let checksNeighbours = self.needsNeighbourCheck(pod, shape)
        let fits = { (node: Int) -> Bool in
            guard self.amountsFit(shape, on: node), self.portsAndVolumesFit(shape, on: node) else { return false }
            if checksNeighbours, !self.neighboursAllow(pod, shape, on: node) { return false }
            guard let held = self.chooseDevices(pod, shape, on: node) else { return false }
            return isTaken(Candidate(node: node, held: held))
        }
        let (row, level) = (Int(rule.poolRow), Int(rule.level))
        if rule.claimsDevices, !self.claims.isEmpty {
            // Nodes with a device plugin for the resource that a claim replaces come first.
            if row >= 0,
                self.occupancy.indexes.units[row].firstFit(
                    units: Int(rule.unitsNeeded), level: level, allowed: candidates, fits: fits) != nil
            {
                return
            }
            let others = Int(rule.claimedUnits)
            _ = self.occupancy.indexes.claimable.firstFit(units: others, level: level, allowed: candidates, fits: fits)
            return
        }
        guard row >= 0 else {
            _ = self.occupancy.indexes.bystanders.firstFit(units: 0, level: level, allowed: candidates, fits: fits)
            return
        }
        if rule.isFraction {
            let size = max(0, rule.device.thousandthsPerDevice)
            if self.occupancy.indexes.parts[row]?.firstFit(size: size, allowed: candidates, fits: fits) != nil {
                return
            }
        }
        // A fractional request that fits on no partly used device needs an idle one.
        let units = rule.isFraction ? 1 : Int(rule.unitsNeeded)
        _ = self.occupancy.indexes.units[row].firstFit(units: units, level: level, allowed: candidates, fits: fits)
    }

    // MARK: Preferences

    private mutating func preferredNode(for pod: Int, in candidates: NodeBitset) -> Candidate? {
        var fitting: [Candidate] = []
        var members: [Int] = []
        candidates.forEach { members.append($0) }
        for node in members {
            if let candidate = self.fit(pod, on: node) { fitting.append(candidate) }
        }
        guard !fitting.isEmpty else { return nil }
        let scores = self.preferenceScores(pod, nodes: fitting.map(\.node))
        let shape = self.shape(of: pod)
        let sharesByNature = self.classes.rules[shape].mayShareDevices
        let sharedNodes = self.classes.shapes[shape].sharedNodes
        let orders = fitting.indices.map { index in
            let node = fitting[index].node
            let wastesWholeDevice = sharesByNature && !sharedNodes.contains(node)
            return (-scores[index], wastesWholeDevice ? 1 : 0, self.bystanderUnits(node: node), node)
        }
        return orders.indices.min { orders[$0] < orders[$1] }.map { fitting[$0] }
    }

    /// One score per node: the sum of four preferences. Each is scaled to 0 … 100 over these nodes as in
    /// kube-scheduler, with its default weights (soft taints 3, node affinity 2, spread 2, pod affinity 2).
    private mutating func preferenceScores(_ pod: Int, nodes: [Int]) -> [Int] {
        let constraints = self.snapshot.pods[pod].constraints
        let taints = nodes.map { self.softTaintCount(constraints, $0) }
        let affinity = nodes.map { self.preferredAffinityWeight(constraints, $0) }
        let spread = self.spreadCounts(pod, nodes: nodes)
        let pods = self.podAffinityWeights(pod, nodes: nodes)
        let scaled = [
            (3, Self.scaled(taints.map { -$0 })), (2, Self.scaled(affinity)), (2, Self.scaled(spread.map { -$0 })),
            (2, Self.scaled(pods)),
        ]
        return nodes.indices.map { index in scaled.reduce(0) { $0 + $1.0 * $1.1[index] } }
    }

    /// The number of PreferNoSchedule taints of a node that are not tolerated.
    func softTaintCount(_ constraints: SchedulingConstraints, _ node: Int) -> Int {
        self.snapshot.nodes[node].taints.count { taint in
            !taint.isHard && !constraints.tolerations.contains { $0.tolerates(taint) }
        }
    }

    private func preferredAffinityWeight(_ constraints: SchedulingConstraints, _ node: Int) -> Int {
        let state = self.snapshot.nodes[node]
        return constraints.preferredNodeAffinity.reduce(0) { sum, preference in
            preference.term.matches(name: state.name, labels: state.labels) ? sum + preference.weight : sum
        }
    }

    /// The shape's preference for a node, regardless of other pods: the weights of preferred affinity, minus 100 per
    /// soft taint.
    func nodePreference(_ shape: Int, _ node: Int) -> Int {
        let constraints = self.classes.shapes[shape].constraints
        return self.preferredAffinityWeight(constraints, node) - 100 * self.softTaintCount(constraints, node)
    }

    /// Maps the smallest value to 0 and the largest to 100. If all values are equal, maps them to 0.
    private static func scaled(_ values: [Int]) -> [Int] {
        guard let low = values.min(), let high = values.max(), high > low else { return values.map { _ in 0 } }
        return values.map { ($0 - low) * 100 / (high - low) }
    }

    private mutating func spreadCounts(_ pod: Int, nodes: [Int]) -> [Int] {
        let shape = self.shape(of: pod)
        return nodes.map { node in
            zip(self.classes.shapes[shape].spreadCounters, self.classes.shapes[shape].constraints.topologySpread)
                .reduce(0) { sum, pair in
                    pair.1.isRequired ? sum : sum + (self.counters.count(pair.0, around: node) ?? 1000)
                }
        }
    }

    private mutating func podAffinityWeights(_ pod: Int, nodes: [Int]) -> [Int] {
        let constraints = self.snapshot.pods[pod].constraints
        let terms =
            constraints.preferredPodAffinity.map { ($0.weight, $0.term) }
            + constraints.preferredPodAntiAffinity.map { (-$0.weight, $0.term) }
        guard !terms.isEmpty else { return nodes.map { _ in 0 } }
        let nodeByPod = self.occupancy.places.nodeByPod
        let counters = terms.map { weight, term in
            let counter = self.counters.counter(
                matching: [term], topologyKey: term.topologyKey, nodeByPod, in: self.snapshot)
            return (weight, counter)
        }
        return nodes.map { node in
            counters.reduce(0) { $0 + $1.0 * (self.counters.count($1.1, around: node) ?? 0) }
        }
    }
}
