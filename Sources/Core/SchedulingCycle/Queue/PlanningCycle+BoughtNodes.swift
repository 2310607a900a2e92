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
        let parts: [Int: [Int]] = first.contains { $0.singlePod == nil } ? self.plannedParts() : [:]
        // A service without replicas takes the first node that comes.
        let dark: [DemandUnit] = first.filter { $0.ticket.loss == .last && !self.placeOnBoughtNodes($0, parts) }
        if !dark.isEmpty, case let passage = self.passage(past: first, among: units) {
            for unit in dark { _ = self.pass(unit, passage) }
        }
        first.removeAll { $0.ticket.loss == .last }
        // Single pods go first, because they have no other node to choose.
        for unit in first where unit.singlePod != nil { _ = self.placeOnBoughtNodes(unit, parts) }
        for unit in first where unit.singlePod == nil { _ = self.placeOnBoughtNodes(unit, parts) }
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

    /// For each bought node, the pods of all priorities that are planned for it and have no reservation.
    /// A gang with stand-ins counts by those.
    private func plannedParts() -> [Int: [Int]] {
        let pods: [PodState] = self.snapshot.pods
        let standIns: [Int] = self.unreservedStandIns.flatMap(\.pods).filter { pods[$0].standIn?.cause == .newNodes }
        let all: [StandIn?] = self.holds.all.map(\.standIn) + standIns.map { pods[$0].standIn }
        let held: Set<PodGroupKey> = Set(all.compactMap { $0?.cause == .newNodes ? $0?.workload.gang : nil })
        let buyers: [DemandUnit] = self.demand.filter {
            $0.hasBoughtNode && self.workload(of: $0.pods[0]).gang.map(held.contains) != true
        }
        var parts: [Int: [Int]] = [:]
        for pod in standIns + buyers.flatMap(\.pods) {
            let name: NodeName? = pods[pod].standIn == nil ? pods[pod].boughtNode : pods[pod].nominatedNode
            if let node = name.flatMap(self.snapshot.nodeIndex) { parts[node, default: []].append(pod) }
        }
        return parts
    }

    /// A single pod goes to its planned node. A gang chooses among its nodes, and leaves others their `parts` if it can.
    private mutating func placeOnBoughtNodes(_ unit: DemandUnit, _ parts: [Int: [Int]]) -> Bool {
        guard unit.hasBoughtNode else { return false }
        guard let pod = unit.singlePod else {
            let own: [NodeHolds.Hold] = self.standInHolds(of: unit)
            var nodes: NodeBitset = self.boughtNodes(of: [unit])
            for node in own.flatMap(\.nodes) { nodes.insert(node) }
            let allowed: NodeBitset = self.confining(nodes, for: unit)
            return self.lifting(own) {
                $0.placeSharing(unit, on: allowed, with: parts) || $0.placeWhole(unit, on: allowed)
            }
        }
        guard let node = self.snapshot.pods[pod].boughtNode.flatMap(self.snapshot.nodeIndex),
            self.guarantees.confined[unit.subject]?.nodes.contains(node) ?? true,
            let candidate = self.state.fit(pod, on: node)
        else { return false }
        self.place(pod, candidate)
        return true
    }

    /// The other pods are booked only while the nodes are chosen. Which devices a member gets must not depend on them.
    ///
    /// - Returns: False also if no other work has a part of these nodes.
    private mutating func placeSharing(_ unit: DemandUnit, on nodes: NodeBitset, with parts: [Int: [Int]]) -> Bool {
        let start: SolverState.Checkpoint = self.state.checkpoint
        let own: StandIn.Workload = self.workload(of: unit.pods[0])
        for node in nodes.members {
            for pod in parts[node] ?? [] where self.state.node(of: pod) == nil {
                let other: StandIn.Workload = self.snapshot.pods[pod].standIn?.workload ?? self.workload(of: pod)
                guard other != own, let candidate = self.state.fit(pod, on: node) else { continue }
                self.state.assume(pod, candidate)
            }
        }
        guard self.state.checkpoint != start else { return false }
        let places: [(pod: Int, node: Int?)] = self.assumeWhole(unit, on: nodes).map { ($0, self.state.node(of: $0)) }
        self.state.rollback(to: start)
        for (pod, node) in places {
            guard let node, let candidate = self.state.fit(pod, on: node) else {
                self.state.rollback(to: start)
                return false
            }
            self.state.assume(pod, candidate)
        }
        guard !places.isEmpty, case .group(let top) = unit.subject else { return false }
        self.state.claimExclusive(top)
        self.notePlaced(places.map(\.pod))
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
