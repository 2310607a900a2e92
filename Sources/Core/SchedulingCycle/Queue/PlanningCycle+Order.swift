import PlacementSolver
import SchedulingModel

/// The order within one priority. It decides which workloads get capacity; packing decides where they go.
extension PlanningCycle {
    /// Workloads of one owner that are created within this time are one batch, and have no order among them.
    private static let batchSeconds: Int64 = 5

    /// Tries each unit of one priority once. Returns those that found no node.
    ///
    /// 1. Gangs that have partly started, and pods with a nominated node, keep their precedence.
    /// 2. Workloads that have waited too long follow, oldest first. The first that does not fit reserves nodes.
    /// 3. The others take turns.
    /// 4. Those that still wait may borrow reserved nodes, preempt, or reserve nodes against lower priorities.
    mutating func placedInOrder(_ units: ArraySlice<DemandUnit>) -> [DemandUnit] {
        var (promised, overdue, others): ([DemandUnit], [DemandUnit], [DemandUnit]) = ([], [], [])
        var resting: [DemandUnit] = []
        for unit in units {
            if self.rules.goesFirst(unit.ticket), !self.isForeign(unit) {
                overdue.append(unit)
            } else if self.restsOnReservation(unit) {
                resting.append(unit)
            } else if unit.isBegun || unit.isNominated {
                promised.append(unit)
            } else {
                others.append(unit)
            }
        }
        var waiting = self.packed(promised[...])
        let (refused, passed) = self.placeOverdue(overdue)
        if !passed.isEmpty { others = (others + passed).sorted { $0.precedes($1) } }
        waiting += self.placedInTurn(others)
        waiting = self.borrowing(refused) + self.preempting(self.borrowing(waiting))
        self.explainReservedCapacity(to: waiting)
        self.reserveAgainstLowerPriorities(resting + waiting)
        return waiting
    }

    /// Places the units that the order admits. Returns the others, in the order of their turns.
    private mutating func placedInTurn(_ units: [DemandUnit]) -> [DemandUnit] {
        guard self.haveOrder(units) else { return self.packed(units[...]) }
        let passed = self.passedInTrial(units)
        guard !passed.isEmpty else { return self.packed(units[...]) }
        let passedSubjects = Set(passed.map(\.subject))
        let admitted = units.filter { !passedSubjects.contains($0.subject) }
        if self.configuration.computesFillPlans, !admitted.isEmpty {
            // Packing the whole batch may start more. It is kept if that is not at the cost of an admitted unit.
            var batch = self
            let waiting = Set(batch.packed(units[...]).map(\.subject))
            if waiting.isSubset(of: passedSubjects) {
                self = batch
                return passed.filter { waiting.contains($0.subject) }
            }
            (self.passedPods, self.fillPlanIsDue) = (Set(passed.flatMap(\.pods)), true)
        }
        let unlucky = self.packed(admitted[...])
        defer { self.passedPods = [] }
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

    /// The owners' shares with the pods that this plan has placed. Empty if the units have only one owner.
    mutating func shares(for units: [DemandUnit]) -> OwnerShares {
        let policy = self.rules.policy
        guard units.contains(where: { $0.ticket.owner != units.first?.ticket.owner }) else {
            return OwnerShares(policy)
        }
        var shares = self.memory.shares ?? OwnerShares(policy, of: self.snapshot.pods)
        self.memory.shares = shares
        for pod in self.placedPods.map({ self.snapshot.pods[$0] }) {
            shares.add(pod.deviceThousandths, to: policy.owner(of: pod))
        }
        return shares
    }

    /// Places the unit on the best nodes, without a fill plan for it. Returns whether all of its pods have a node.
    mutating func placeAlone(_ unit: DemandUnit) -> Bool {
        switch unit.subject {
        case .pod: self.placeChecked(unit, keptPlacesOnly: false)
        case .group: self.placeChecked(unit, keptPlacesOnly: true)
        }
    }
}
