import SchedulingModel

/// Two defaults of kube-scheduler, as far as they open no empty node: a service's replicas run apart, and a pod takes the
/// node that has its image.
extension NodeSearch {
    /// The most nodes that are compared for a replica.
    private static let replicaNodeLimit: Int = 24
    /// A service on this many nodes is apart. To spread it further would leave gaps on many nodes.
    private static let apartNodeCount: Int = 3
    /// The most nodes whose images are examined.
    private static let imageNodeLimit: Int = 64

    /// A like node in use that serves a replica better. Nil if `found` should stand.
    ///
    /// Nodes that were bought on demand come last, so that they can be given up. Until the service is apart, it then takes a
    /// new node, and if possible a new zone. Ties go to the best fit, then to the node with the image.
    func nodeApartFromReplicas(
        insteadOf found: Candidate, in candidates: NodeBitset, _ state: inout SolverState
    ) -> Candidate? {
        guard state.snapshot.pods[self.pod].replica != nil, self.mayBreakTies(state), !state.isEmpty(found.node) else {
            return nil
        }
        let taken = state.nodesOfReplicas(like: self.pod, fewerThan: Self.apartNodeCount)
        guard !taken.isEmpty || state.snapshot.nodes[found.node].isBoughtOnDemand else { return nil }
        let zones = taken.map { state.snapshot.nodes[$0].zone }
        func rank(_ index: Int) -> (Int, Int, Int, Int) {
            let node = state.snapshot.nodes[index]
            return (
                node.isBoughtOnDemand ? 1 : 0, taken.contains(index) ? 2 : zones.contains(node.zone) ? 1 : 0,
                state.bystanderUnits(node: index), self.hasImage(on: index, state) ? 0 : 1
            )
        }
        var (best, bestRank, examinedCount) = (found, rank(found.node), 0)
        self.offerNodes(in: candidates, state) { candidate in
            if !state.isEmpty(candidate.node), case let own = rank(candidate.node), own < bestRank,
                self.packs(candidate, like: found, state)
            {
                (best, bestRank) = (candidate, own)
            }
            examinedCount += 1
            return examinedCount >= Self.replicaNodeLimit
        }
        return best
    }

    /// A like node with as many free devices that has the pod's image. Nil if `found` should stand.
    func nodeWithImage(insteadOf found: Candidate, in candidates: NodeBitset, _ state: inout SolverState) -> Candidate?
    {
        let rule = state.classes.rules[self.shape]
        guard state.snapshot.pods[self.pod].image != nil, rule.poolRow >= 0, self.mayBreakTies(state),
            !self.hasImage(on: found.node, state),
            // Beside gangs, an empty node was chosen for its rack.
            state.groups.groups.isEmpty || !state.isEmpty(found.node)
        else { return nil }
        let (row, units) = (Int(rule.poolRow), state.occupancy.indexes.freeUnits)
        let free = units[row * state.nodeCount + found.node]
        var (holders, examinedCount) = ([Int](), 0)
        _ = state.occupancy.indexes.units[row].firstFit(units: Int(free), level: Int(rule.level), allowed: candidates) {
            node in
            guard units[row * state.nodeCount + node] == free else { return true }
            if self.hasImage(on: node, state) { holders.append(node) }
            examinedCount += 1
            return examinedCount >= Self.imageNodeLimit
        }
        for node in holders where state.snapshot.nodes[node].isSpot == state.snapshot.nodes[found.node].isSpot {
            if let candidate = state.fit(self.pod, on: node), self.packs(candidate, like: found, state) {
                return candidate
            }
        }
        return nil
    }

    private func hasImage(on node: Int, _ state: SolverState) -> Bool {
        state.snapshot.pods[self.pod].image.map(state.snapshot.nodes[node].largeImages.contains) ?? false
    }

    /// False for gangs, for fractions, and for a batch that fits only as the fill plan has packed it.
    private func mayBreakTies(_ state: SolverState) -> Bool {
        state.groups.topGroupByPod[self.pod] < 0 && state.snapshot.pods[self.pod].usesDevices
            && !state.classes.rules[self.shape].isFraction && (!state.hasFillPlan || state.fillPlan.hasSpareCapacity)
    }

    private func packs(_ candidate: Candidate, like found: Candidate, _ state: SolverState) -> Bool {
        state.areAlike(candidate.node, found.node)
            && (!self.strandsDevices(at: candidate, state) || self.strandsDevices(at: found, state))
    }
}

extension SolverState {
    /// The nodes of the pod's revision of its service. Empty unless they are fewer than `limit`.
    fileprivate mutating func nodesOfReplicas(like pod: Int, fewerThan limit: Int) -> [Int] {
        let (labels, service) = (self.snapshot.pods[pod].labels, self.snapshot.pods[pod].replica?.service)
        let keys = ["pod-template-hash", "controller-revision-hash"]
        guard
            let key = keys.first(where: { labels[$0] != nil })
                ?? labels.keys.filter({ !$0.hasSuffix("/pod-index") && !$0.hasSuffix("/pod-name") }).min(),
            let value = labels[key]
        else { return [] }
        var nodes: [Int] = []
        for other in self.counters.pods(labelled: key, value, in: self.snapshot) {
            guard let node = self.node(of: other), !nodes.contains(node), !self.snapshot.pods[other].isTerminating,
                self.snapshot.pods[other].replica?.service == service
            else { continue }
            nodes.append(node)
            if nodes.count >= limit { return [] }
        }
        return nodes
    }
}
