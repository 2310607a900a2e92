import PlacementSolver
import SchedulingModel

/// Gives workloads the nodes that their purchases have planned for them. See `PodState.boughtNode`.
extension PlanningCycle {
    /// Starts the units that fit on their own nodes, unless they may not borrow.
    ///
    /// - Returns: The units that still want a node.
    mutating func takingBoughtNodes(_ units: ArraySlice<DemandUnit>) -> ArraySlice<DemandUnit> {
        guard units.contains(where: \.hasBoughtNode) else { return units }
        var first: [DemandUnit] = units.filter { $0.hasBoughtNode || $0.ticket.loss == .last }
        if !self.rules.policy.guarantees.isEmpty {
            if self.configuration.trial == nil { self.giveNodesOfBorrowers(among: units) }
            self.refuseLoans(to: first.filter(self.isBoundByGuarantees), self.sharesAfterPreemption())
            first.removeAll { self.guarantees.refused[$0.subject] != nil || self.hasStarted($0) }
        }
        // A service without replicas takes the first node that comes.
        for unit in first where unit.ticket.loss == .last {
            if !self.placeOnBoughtNodes(unit) { _ = self.placeWhole(unit, on: self.boughtNodes(of: first)) }
        }
        // A gang chooses among its nodes, so it could take the part of one that is meant for a single pod.
        for unit in first.filter({ $0.singlePod != nil }) + first.filter({ $0.singlePod == nil })
        where unit.ticket.loss != .last {
            _ = self.placeOnBoughtNodes(unit)
        }
        return units.filter { !self.hasStarted($0) && self.guarantees.refused[$0.subject] == nil }[...]
    }

    func boughtNodes(of units: [DemandUnit]) -> NodeBitset {
        let names: [NodeName] = units.flatMap(\.pods).compactMap { self.snapshot.pods[$0].boughtNode }
        return NodeBitset(capacity: self.state.nodeCount, members: names.compactMap(self.snapshot.nodeIndex))
    }

    private func hasStarted(_ unit: DemandUnit) -> Bool { unit.pods.allSatisfy { self.state.node(of: $0) != nil } }

    private func isBoundByGuarantees(_ unit: DemandUnit) -> Bool {
        unit.ticket.thousandths > 0 && !self.isForeign(unit) && !self.hasStarted(unit)
            && !self.membersBelowMinimum(of: unit).contains(where: \.usesDevices)
    }

    private mutating func placeOnBoughtNodes(_ unit: DemandUnit) -> Bool {
        guard unit.hasBoughtNode else { return false }
        guard let pod = unit.singlePod else {
            let own: [NodeHolds.Hold] = self.standInHolds(of: unit)
            var nodes: NodeBitset = self.boughtNodes(of: [unit])
            for node in own.flatMap(\.nodes) { nodes.insert(node) }
            return self.lifting(own) { $0.placeWhole(unit, on: nodes) }
        }
        guard let node = self.snapshot.pods[pod].boughtNode.flatMap(self.snapshot.nodeIndex),
            let candidate = self.state.fit(pod, on: node)
        else { return false }
        self.place(pod, candidate)
        return true
    }

    /// Starts guaranteed work for which no node is coming on the nodes of borrowers. It would otherwise evict them.
    private mutating func giveNodesOfBorrowers(among units: ArraySlice<DemandUnit>) {
        let owed: [DemandUnit] = units.filter {
            !$0.hasBoughtNode && $0.ticket.standing != .awaitsNewNode && self.isBoundByGuarantees($0)
        }
        guard !owed.isEmpty else { return }
        var shares: OwnerShares = self.sharesAfterPreemption()
        var borrowers: [DemandUnit] = []
        for unit in units where unit.hasBoughtNode {
            if !self.isGuaranteed(unit, shares) { borrowers.append(unit) }
            shares.add(unit.ticket.thousandths, to: unit.ticket.owner)
        }
        guard !borrowers.isEmpty, case (let nodes, let before) = (self.boughtNodes(of: borrowers), shares) else {
            return
        }
        before.offer(owed) { unit in
            guard self.isGuaranteed(unit, shares), self.placeWhole(unit, on: nodes) else { return false }
            for pod in unit.pods { shares.count(placed: self.snapshot.pods[pod], sign: 1) }
            return true
        }
    }
}
