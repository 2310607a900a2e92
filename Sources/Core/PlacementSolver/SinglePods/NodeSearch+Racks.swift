import SchedulingModel

/// Keeps whole cliques free, and also whole racks and blocks in a cluster that has gangs.
///
/// The fill plan knows no topology, and expects every node to fill. So it opens empty nodes anywhere.
extension NodeSearch {
    /// The maximum number of nodes examined in the search for one that is in use.
    private static let usedNodeLimit = 32

    /// Another node for a single pod that would open an empty one: a like node in use, or else a like empty node in the
    /// fullest rack. Nil if `found` should stand.
    ///
    /// Outside cliques, the fill plan still decides for the pods that are hard to pack: fractions, and those that strand devices.
    func nodeThatSparesRacks(
        insteadOf found: Candidate, in candidates: NodeBitset, _ state: inout SolverState
    ) -> Candidate? {
        guard !state.groups.groups.isEmpty || state.cluster.hasNVLinkDomains, state.groups.topGroupByPod[self.pod] < 0,
            let racks = state.racks, racks.emptyNodes.contains(found.node), state.snapshot.pods[self.pod].usesDevices
        else { return nil }
        let isInClique = racks.isInClique(found.node)
        guard isInClique || !state.groups.groups.isEmpty else { return nil }
        if state.hasFillPlan {
            guard isInClique || state.fillPlan.isEstimate && !state.classes.rules[self.shape].isFraction else {
                return nil
            }
            if let used = self.usedNode(like: found.node, in: candidates, state) { return used }
            if !isInClique, self.strandsDevices(at: found, state) { return nil }
        }
        let node = racks.emptyNodeInFullestRack {
            candidates.contains($0) && state.areAlike($0, found.node) && state.fit(self.pod, on: $0) != nil
        }
        return node.flatMap { $0 == found.node ? nil : state.fit(self.pod, on: $0) }
    }

    /// The fullest node in use on which the pod strands no device.
    func usedNode(like planned: Int, in candidates: NodeBitset, _ state: SolverState) -> Candidate? {
        var used: Candidate?
        var examinedCount = 0
        self.offerNodes(in: candidates, state) { candidate in
            let isLike = !state.isEmpty(candidate.node) && state.areAlike(candidate.node, planned)
            if isLike, !self.strandsDevices(at: candidate, state) { used = candidate }
            examinedCount += 1
            return used != nil || examinedCount >= Self.usedNodeLimit
        }
        return used
    }

    /// Whether the pod would take a larger share of some free resource than of the node's idle devices.
    func strandsDevices(at candidate: Candidate, _ state: SolverState) -> Bool {
        let (taken, idle) = (Double(candidate.deviceCount), Double(state.deviceCounts(on: candidate.node).idle))
        return state.classes.rules[self.shape].requests.contains { position in
            let row = Int(state.classes.requestRows[Int(position)])
            let free = state.occupancy.free[candidate.node * state.cluster.rowCount + row]
            return Double(state.classes.requestAmounts[Int(position)]) * idle > taken * Double(free)
        }
    }
}

extension SolverState {
    /// Whether the nodes have the same devices, allow the same planned pods, and differ by at most a tenth in each
    /// requested resource. Equal machines report slightly different memory.
    func areAlike(_ node: Int, _ other: Int) -> Bool {
        if self.hasFillPlan {
            let (own, others) = (self.fillPlan.problem.classByNode[node], self.fillPlan.problem.classByNode[other])
            if own >= 0, others >= 0, own != others { return false }
        }
        let (kinds, rowCount) = (self.occupancy.devices.kindByPool, self.cluster.rowCount)
        return kinds[self.occupancy.devices.pools(of: node)] == kinds[self.occupancy.devices.pools(of: other)]
            && self.deviceCounts(on: node).all == self.deviceCounts(on: other).all
            && (0..<rowCount).allSatisfy { row in
                guard self.cluster.isRequested(row: row) else { return true }
                let own = Double(self.cluster.allocatable[node * rowCount + row])
                return abs(own - Double(self.cluster.allocatable[other * rowCount + row])) <= own / 10
            }
    }
}
