import SchedulingModel

/// The rule that chooses a single pod's node: the lowest `PackingCost`.
extension NodeSearch {
    /// How many nodes of one bucket of an index are compared, and how many are examined to find them. They have about the
    /// same free capacity, so more would add little.
    private static let bucketLimits: (compared: Int, examined: Int) = (4, 32)
    /// How many further nodes are examined for `ReplicaPenalty`, after one was found that packs well.
    private static let preferenceLimit: Int = 64

    /// The cheapest of a few nodes from each bucket, fullest first. Ties go to the first, and among equal empty nodes to
    /// the fullest rack.
    ///
    /// The search ends at a node that *packs well*: the pod wastes nothing there, and does not open it. A pod that leaves a gap on a device
    /// visits all buckets, because the size of that gap matters.
    func cheapestNode(in candidates: NodeBitset, _ state: inout SolverState) -> Candidate? {
        let preferences: ReplicaPenalty? = ReplicaPenalty(of: self.pod, state.classes.rules[self.shape], &state)
        state.prepareForecast()
        guard let best = self.compareNodes(in: candidates, preferences, state) else { return nil }
        return self.equalNodeInFullestRack(as: best.node, in: candidates, &state) ?? best
    }

    private func compareNodes(
        in candidates: NodeBitset, _ preferences: ReplicaPenalty?, _ state: SolverState
    ) -> Candidate? {
        let rule: ShapeRule = state.classes.rules[self.shape]
        let forecast: DemandForecast = state.forecast ?? DemandForecast()
        let idleShare: Double = state.occupancy.indexes.idleShare
        let leavesGap: Bool = rule.isFraction && state.occupancy.devices.leastThousandths(of: rule) < 1000
        let checksNeighbours: Bool = state.needsNeighbourCheck(self.pod, self.shape)
        var best: (place: Candidate, total: Double, penalty: Double)?
        var fullest: Int?
        var bucket: (compared: Int, examined: Int) = (0, 0)
        /// Nil until a node packs well.
        var looksLeft: Int?
        self.visitNodes(in: candidates, state) { node, opensBucket in
            if opensBucket { bucket = (0, 0) }
            bucket.examined += 1
            if let left = looksLeft {
                looksLeft = left - 1
                if left == 0 { return .stop }
            } else if best != nil,
                bucket.compared == Self.bucketLimits.compared || bucket.examined > Self.bucketLimits.examined
            {
                return .nextBucket
            }
            guard state.amountsFit(self.shape, on: node) else { return .nextNode }
            let penalty: Double = preferences?.penalty(on: node, fullest: fullest ?? node, state) ?? 0
            guard looksLeft == nil || penalty < best?.penalty ?? .infinity,
                let place = self.place(on: node, checksNeighbours: checksNeighbours, state)
            else { return .nextNode }
            fullest = fullest ?? node

            var cost: PackingCost = PackingCost(of: rule, at: place, forecast, state)
            cost.looseness += penalty
            // A gain in packing does not justify putting replicas together.
            if preferences != nil { cost.waste = max(0, cost.waste) }
            let total: Double = cost.total(idleShare: idleShare)
            if total < best?.total ?? .infinity { best = (place, total, penalty) }

            // The bucket may also have nodes of another model, unless the pod selects its own.
            if cost.scarcity == 0 || rule.traits.selectsModel { bucket.compared += 1 }
            let seeksOtherModel: Bool = cost.scarcity > 0 && (preferences == nil || !rule.traits.selectsModel)
            guard cost.waste <= 0, !seeksOtherModel, !cost.opensNode, !leavesGap else { return .nextNode }
            looksLeft = looksLeft ?? Self.preferenceLimit
            return penalty == 0 ? .stop : .nextNode
        }
        return best?.place
    }

    /// Keeps whole cliques free, and also whole racks and blocks in a cluster that has gangs. Nil unless the node is empty.
    private func equalNodeInFullestRack(
        as node: Int, in candidates: NodeBitset, _ state: inout SolverState
    ) -> Candidate? {
        let hasGangs: Bool = !state.groups.groups.isEmpty
        guard hasGangs || state.cluster.hasNVLinkDomains, let racks = state.racks, racks.emptyNodes.contains(node),
            hasGangs || racks.isInClique(node), state.snapshot.pods[self.pod].usesDevices
        else { return nil }
        let equal: Int? = racks.emptyNodeInFullestRack {
            candidates.contains($0) && state.areAlike($0, node) && state.fit(self.pod, on: $0) != nil
        }
        return equal.flatMap { state.fit(self.pod, on: $0) }
    }
}

extension SolverState {
    /// Whether the nodes have the same devices, and differ by at most a tenth in each requested resource. Equal machines
    /// report slightly different memory.
    func areAlike(_ node: Int, _ other: Int) -> Bool {
        let kinds: [Int32] = self.occupancy.devices.kindByPool
        let rowCount: Int = self.cluster.rowCount
        return kinds[self.occupancy.devices.pools(of: node)] == kinds[self.occupancy.devices.pools(of: other)]
            && self.deviceCounts(on: node).all == self.deviceCounts(on: other).all
            && (0..<rowCount).allSatisfy { row in
                guard self.cluster.isRequested(row: row) else { return true }
                let own: Double = Double(self.cluster.allocatable[node * rowCount + row])
                return abs(own - Double(self.cluster.allocatable[other * rowCount + row])) <= own / 10
            }
    }
}
