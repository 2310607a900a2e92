import PlacementSolver
import SchedulingModel

/// The order within one priority. It decides which workloads get capacity; packing decides where they go.
extension PlanningCycle {
    /// Workloads of one owner that are created within this time are one batch, and have no order among them.
    private static let batchSeconds: Int64 = 5

    /// Tries each unit of one priority once. Returns those that found no node.
    ///
    /// 1. The successors of lost replicas take unreserved nodes. Gangs that have lost members, and services that have lost
    ///    all replicas, take or reserve any nodes. Pods with a nominated node follow.
    /// 2. If one of the next has reserved nodes already, small pods take their share of the other nodes.
    /// 3. Workloads that have waited too long follow, oldest first. The first three that do not fit reserve nodes.
    ///    Those beyond their owners' fair shares let the work pass that other owners are owed.
    /// 4. The others take turns.
    /// 5. Those that still wait may borrow reserved nodes, preempt, or reserve nodes against lower priorities.
    mutating func placedInOrder(_ units: ArraySlice<DemandUnit>) -> [DemandUnit] {
        var resting: [DemandUnit] = []
        let active = units.filter { unit in
            let rests = self.restsOnReservation(unit) && !self.rules.goesFirst(unit.ticket)
            if rests { resting.append(unit) }
            return !rests
        }
        let order = self.order(of: self.placingLostReplicas(among: active))
        let incomplete = self.placeOverdue(order.resuming).refused
        var waiting = self.packed(order.promised[...])
        var others = self.placingSmall(order.owed + order.others, aheadOf: order.overdue + order.surplus)
        let kept = self.keepNodes(ofOldestIn: order)
        var (refused, passed) = self.placeOverdue(order.overdue)
        if !order.surplus.isEmpty {
            let owed = Set(order.owed.map(\.subject))
            waiting += self.placedInTurn(others.filter { owed.contains($0.subject) })
            others.removeAll { owed.contains($0.subject) }
            self.release(kept: kept)
            let later = self.placeOverdue(order.surplus)
            (refused, passed) = (refused + later.refused, passed + later.passed)
        }
        if !passed.isEmpty { others = (others + passed).sorted { $0.precedes($1) } }
        waiting += self.placedInTurn(others)
        waiting = self.borrowing(incomplete + refused) + self.preempting(self.borrowing(waiting))
        self.explainReservedCapacity(to: waiting)
        self.reserveAgainstLowerPriorities(resting + waiting)
        return waiting
    }

    /// - Returns: The units that have no node yet.
    private mutating func placingLostReplicas(among units: [DemandUnit]) -> [DemandUnit] {
        guard units.contains(where: { $0.ticket.loss != nil }) else { return units }
        let reserved = self.reservedNodes(of: units.filter { $0.ticket.loss == nil })
        let open = NodeBitset(capacity: self.state.nodeCount) { !reserved.contains($0) }
        return units.filter { $0.ticket.loss == nil || !self.placeWhole($0, on: open) }
    }

    mutating func order(of units: some Sequence<DemandUnit>) -> QueueOrder {
        var order = QueueOrder(units, self.rules) { self.isForeign($0) }
        guard self.rules.policy.order == .fair, !order.overdue.isEmpty, case let shares = self.currentShares(),
            shares.waitingCountByOwner.count > 1
        else { return order }
        order.limitBacklogs(by: shares, of: 1000 * self.state.cardCount())
        // The oldest workload keeps reserved nodes, so it must be able to reserve some. It takes no free ones that way.
        if let oldest = order.surplus.first, !order.surplus.contains(where: \.isNominated),
            !PreemptionSearch.fits(oldest.subject, on: &self.state)
        {
            order.advanceOldest()
        }
        return order
    }

    /// Books the reserved nodes of the oldest workload if others go ahead of it, so that no workload waits for ever.
    ///
    /// - Returns: The booked pods.
    private mutating func keepNodes(ofOldestIn order: QueueOrder) -> [Int] {
        guard let oldest = order.surplus.first(where: \.isNominated), !order.overdue.isEmpty || !order.owed.isEmpty,
            !order.overdue.contains(where: { $0.isNominated && $0.ticket.sinceSeconds < oldest.ticket.sinceSeconds })
        else { return [] }
        let places = self.nominatedPlaces(of: oldest)
        let residents = NodeBitset(capacity: self.state.nodeCount, members: places.map(\.node)).members.flatMap {
            self.state.pods(on: $0)
        }.filter {
            self.snapshot.pods[$0].node != nil
        }
        guard self.reservations.reserve(places, awaiting: residents, in: &self.state) else { return [] }
        return places.map(\.pod)
    }

    mutating func release(kept pods: [Int]) {
        guard !pods.isEmpty else { return }
        self.reservations.cancel(pods, in: &self.state)
        self.explainer.forgetRefusals()
        self.holds.hopeless = RefusedWorkloads()
    }

    /// Places small single pods outside the nodes that the overdue units have reserved. Returns the other units.
    ///
    /// Under overload the overdue workloads would take all capacity, until every small pod is overdue too. The reserved
    /// nodes still drain, so the oldest workload starts no later than it was told.
    private mutating func placingSmall(_ units: [DemandUnit], aheadOf overdue: [DemandUnit]) -> [DemandUnit] {
        guard !overdue.isEmpty, units.contains(where: { $0.ticket.smallKind != nil }) else { return units }
        let pods = self.snapshot.pods
        let holders = overdue.filter { $0.isNominated || self.keptReservation(of: $0) != nil }
        // Affinity reaches beyond a node, so a pod on another node could still be in a holder's way.
        let hasAffinity = holders.flatMap(\.pods).contains { pods[$0].keepsOthersAway || pods[$0].followsOtherPods }
        guard !holders.isEmpty, !hasAffinity else { return units }
        let small = units.filter { unit in
            guard case .pod(let pod) = unit.subject, unit.ticket.smallKind != nil else { return false }
            return !pods[pod].keepsOthersAway && !self.isForeign(unit)
        }
        guard !small.isEmpty else { return units }
        let reserved = self.reservedNodes(of: holders)
        let open = NodeBitset(capacity: self.state.nodeCount) { !reserved.contains($0) }
        var refusals = RefusedWorkloads()
        var shares = self.currentShares()
        shares.offerSmall(small) { unit in
            let isPlaced = refusals.attempt(unit, in: &self.state) { state in
                guard let candidate = state.bestNode(for: unit.pods[0], in: open) else { return false }
                state.assume(unit.pods[0], candidate)
                return true
            }
            guard isPlaced else { return false }
            self.notePlaced(unit.pods)
            return true
        }
        return units.filter { unit in unit.pods.contains { self.state.node(of: $0) == nil } }
    }

    /// Places the units that the order admits. Returns the others, in the order of their turns.
    private mutating func placedInTurn(_ units: [DemandUnit]) -> [DemandUnit] {
        guard self.haveOrder(units) else { return self.packed(units[...]) }
        let passed = self.passedInTrial(units)
        guard !passed.isEmpty else { return self.packed(units[...]) }
        let passedSubjects = Set(passed.map(\.subject))
        let admitted = units.filter { !passedSubjects.contains($0.subject) }
        let unlucky = self.packed(admitted[...])
        return unlucky + passed.filter { !self.placeAlone($0) }
    }

    /// Whether the order prefers any of the units with devices to another.
    private func haveOrder(_ units: [DemandUnit]) -> Bool {
        let tickets = units.lazy.map(\.ticket).filter { $0.thousandths > 0 }
        guard self.rules.policy.order != .size, let first = tickets.first else { return false }
        let span = self.rules.policy.order == .fair ? Self.batchSeconds : 0
        return tickets.contains { ticket in
            ticket.owner != first.owner || ticket.sinceSeconds.subtractingSaturated(first.sinceSeconds).magnitude > span
        }
    }

    /// The units that do not fit if each takes the best nodes in its turn. Units without devices have the last turns.
    private mutating func passedInTrial(_ units: [DemandUnit]) -> [DemandUnit] {
        let start = self.state.checkpoint
        defer { self.state.rollback(to: start) }
        var passed: [DemandUnit] = []
        var refusals = RefusedWorkloads()
        let shares = self.shares(for: units)
        func starts(_ unit: DemandUnit) -> Bool {
            let isPlaced = refusals.attempt(unit, in: &self.state) { [query = self.gangQuery] in
                !unit.subject.place(on: &$0, query).isEmpty
            }
            if !isPlaced { passed.append(unit) }
            return isPlaced
        }
        shares.takeTurns(units.filter { $0.ticket.thousandths > 0 }, starts: starts)
        for unit in units where unit.ticket.thousandths == 0 { _ = starts(unit) }
        return passed
    }

    /// `currentShares`, or empty ones if they cannot change the units' order.
    mutating func shares(for units: [DemandUnit]) -> OwnerShares {
        let matter = units.contains { $0.ticket.owner != units[0].ticket.owner || $0.ticket.smallKind == .brief }
        return matter ? self.currentShares() : OwnerShares(self.rules.policy)
    }

    /// The owners' shares with the pods that this plan has placed.
    mutating func currentShares() -> OwnerShares {
        var shares = self.memory.shares ?? OwnerShares(self.rules.policy, of: self.snapshot.pods)
        self.memory.shares = shares
        for pod in self.placedPods { shares.count(placed: self.snapshot.pods[pod], sign: 1) }
        return shares
    }

    /// Places all pods of the unit on these nodes, or none.
    mutating func placeWhole(_ unit: DemandUnit, on nodes: NodeBitset) -> Bool {
        let placed: [Int] = self.assumeWhole(unit, on: nodes)
        self.notePlaced(placed)
        return !placed.isEmpty
    }

    /// Like `placeWhole`, but changes only the solver's state. Returns the pods in the order of their booking.
    mutating func assumeWhole(_ unit: DemandUnit, on nodes: NodeBitset) -> [Int] {
        var (query, start) = (self.gangQuery, self.state.checkpoint)
        query.nodes = nodes
        let placed = self.losesMembers(unit) ? [] : unit.subject.place(on: &self.state, query)
        guard placed.count == unit.pods.count else {
            self.state.rollback(to: start)
            return []
        }
        return placed
    }
}
