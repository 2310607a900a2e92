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
            self.refuseLoans(to: first.filter(self.isBoundByGuarantees))
            first.removeAll { self.guarantees.refused[$0.subject] != nil || self.hasStarted($0) }
        }
        // A service without replicas takes the first node that comes.
        let dark: [DemandUnit] = first.filter { $0.ticket.loss == .last && !self.placeOnBoughtNodes($0) }
        if !dark.isEmpty, case let passage = self.passage(past: first, among: units) {
            for unit in dark { _ = self.pass(unit, passage) }
        }
        // A gang chooses among its nodes, so it could take the part of one that is meant for other work.
        for unit in first where unit.ticket.loss != .last && unit.singlePod != nil { _ = self.placeOnBoughtNodes(unit) }
        let gangs: [DemandUnit] = first.filter { $0.ticket.loss != .last && $0.singlePod == nil }
        let parts: [Int: [Int]] = self.unheldParts(of: gangs)
        for gang in gangs { _ = self.placeOnBoughtNodes(gang, sparing: parts) }
        return units.filter { !self.hasStarted($0) && self.guarantees.refused[$0.subject] == nil }[...]
    }

    func boughtNodes(of units: [DemandUnit]) -> NodeBitset {
        let names: [NodeName] = units.flatMap(\.pods).compactMap { self.snapshot.pods[$0].boughtNode }
        return NodeBitset(capacity: self.state.nodeCount, members: names.compactMap(self.snapshot.nodeIndex))
    }

    private func hasStarted(_ unit: DemandUnit) -> Bool { unit.pods.allSatisfy { self.state.node(of: $0) != nil } }

    func isBoundByGuarantees(_ unit: DemandUnit) -> Bool {
        unit.ticket.thousandths > 0 && !self.isForeign(unit) && !self.hasStarted(unit)
            && !self.membersBelowMinimum(of: unit).contains(where: \.usesDevices)
    }

    /// Leaves out the nodes of the GPU models that the unit may not borrow.
    private func confining(_ nodes: NodeBitset, for unit: DemandUnit) -> NodeBitset {
        guard var allowed = self.guarantees.confined[unit.subject]?.nodes else { return nodes }
        allowed.formIntersection(nodes)
        return allowed
    }

    /// For each bought node, the pods that are planned for it. Units with stand-ins have their parts held already.
    private func unheldParts(of units: [DemandUnit]) -> [Int: [Int]] {
        let held: Set<StandIn.Workload?> = Set(self.holds.all.map(\.standIn?.workload))
        var parts: [Int: [Int]] = [:]
        for pod in units.filter({ !held.contains(self.workload(of: $0.pods[0])) }).flatMap(\.pods) {
            guard let node = self.snapshot.pods[pod].boughtNode.flatMap(self.snapshot.nodeIndex) else { continue }
            parts[node, default: []].append(pod)
        }
        return parts
    }

    /// - Parameter parts: By node, the pods for which a gang leaves room.
    private mutating func placeOnBoughtNodes(_ unit: DemandUnit, sparing parts: [Int: [Int]] = [:]) -> Bool {
        guard unit.hasBoughtNode else { return false }
        guard let pod = unit.singlePod else {
            let own: [NodeHolds.Hold] = self.standInHolds(of: unit)
            var nodes: NodeBitset = self.boughtNodes(of: [unit])
            for node in own.flatMap(\.nodes) { nodes.insert(node) }
            let allowed: NodeBitset = self.confining(nodes, for: unit)
            return self.lifting(own) { $0.placeWhole(unit, on: allowed, sparing: parts) }
        }
        guard let node = self.snapshot.pods[pod].boughtNode.flatMap(self.snapshot.nodeIndex),
            self.guarantees.confined[unit.subject]?.nodes.contains(node) ?? true,
            let candidate = self.state.fit(pod, on: node)
        else { return false }
        self.place(pod, candidate)
        return true
    }

    /// Books the parts of other gangs during the search, if the unit fits beside them. That needs pods for which counting
    /// tells what fits: the order of booking matters to all others.
    private mutating func placeWhole(_ unit: DemandUnit, on nodes: NodeBitset, sparing parts: [Int: [Int]]) -> Bool {
        let (start, own): (SolverState.Checkpoint, Set<Int>) = (self.state.checkpoint, Set(unit.pods))
        var spared: [Int] = []
        for node in self.state.areCountable(unit.pods) ? nodes.members : [] {
            for pod in parts[node] ?? [] where !own.contains(pod) && self.state.node(of: pod) == nil {
                guard self.state.areCountable([pod]), let candidate = self.state.fit(pod, on: node) else { continue }
                self.state.assume(pod, candidate)
                spared.append(pod)
            }
        }
        guard !spared.isEmpty, self.placeWhole(unit, on: nodes) else {
            self.state.rollback(to: start)
            return self.placeWhole(unit, on: nodes)
        }
        for pod in spared { self.state.release(pod) }
        return true
    }

    // MARK: Work that passes a purchase

    private struct Passage {
        /// The nodes that are neither reserved nor bought for any work.
        let free: NodeBitset
        /// Those, and the nodes of the workloads that give way.
        let open: NodeBitset
        let yielding: Set<StandIn.Workload?>
    }

    private func passage(past yielding: [DemandUnit], among units: ArraySlice<DemandUnit>) -> Passage {
        let (reserved, bought) = (
            self.reservedNodes(of: units.filter(\.isNominated)), self.boughtNodes(of: Array(units))
        )
        let free: NodeBitset = NodeBitset(capacity: self.state.nodeCount) {
            !reserved.contains($0) && !bought.contains($0)
        }
        var open: NodeBitset = self.boughtNodes(of: yielding)
        open.formUnion(free)
        return Passage(free: free, open: open, yielding: Set(yielding.map { self.workload(of: $0.pods[0]) }))
    }

    /// Starts the unit on free nodes, or else on those of the others. A unit with stand-ins takes their place later.
    private mutating func pass(_ unit: DemandUnit, _ passage: Passage) -> Bool {
        guard self.standInHolds(of: unit).isEmpty else { return false }
        let held: [NodeHolds.Hold] = self.holds.all.filter {
            $0.cause == .newNodes && passage.yielding.contains($0.standIn?.workload)
        }
        var free: NodeBitset = self.reservedNodes(of: [unit])
        free.formUnion(passage.free)
        free = self.confining(free, for: unit)
        let open: NodeBitset = self.confining(passage.open, for: unit)
        return self.placeWhole(unit, on: free) || self.lifting(held) { $0.placeWhole(unit, on: open) }
    }

    /// Starts guaranteed work for which no node is coming on the nodes of borrowers. It would otherwise evict them.
    private mutating func giveNodesOfBorrowers(among units: ArraySlice<DemandUnit>) {
        let owed: [DemandUnit] = units.filter {
            !$0.hasBoughtNode && $0.ticket.standing != .awaitsNewNode && self.isBoundByGuarantees($0)
        }
        guard !owed.isEmpty, self.rules.policy.guaranteesByModel.isEmpty else { return }
        var shares: OwnerShares = self.sharesAfterPreemption()
        var borrowers: [DemandUnit] = []
        for unit in units where unit.hasBoughtNode {
            if !self.isGuaranteed(unit, shares) { borrowers.append(unit) }
            for pod in unit.pods { shares.count(placed: self.snapshot.pods[pod], sign: 1) }
        }
        guard !borrowers.isEmpty, case (let passage, let before) = (self.passage(past: borrowers, among: units), shares)
        else {
            return
        }
        before.offer(owed) { unit in
            guard self.isGuaranteed(unit, shares), self.pass(unit, passage) else { return false }
            for pod in unit.pods { shares.count(placed: self.snapshot.pods[pod], sign: 1) }
            return true
        }
    }
}
