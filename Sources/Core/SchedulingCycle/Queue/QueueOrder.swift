import SchedulingModel

/// The workloads of one priority, in the stages in which they get capacity. Placing and the reported queue both follow it.
struct QueueOrder {
    /// Gangs that have lost members or were restarted, and services that have lost all replicas. Oldest first.
    private(set) var resuming: [DemandUnit] = []
    /// Workloads that run in part or have a nominated node, in the order of packing.
    private(set) var promised: [DemandUnit] = []
    /// Gangs that run in part, gangs for which pods are moved, then workloads that have waited too long or replace
    /// a replica. Oldest first.
    private(set) var overdue: [DemandUnit] = []
    /// Workloads that keep their owners within their fair shares, if `surplus` has any. They take turns.
    private(set) var owed: [DemandUnit] = []
    /// Overdue workloads whose owners have their fair shares without them, oldest first.
    private(set) var surplus: [DemandUnit] = []
    /// In the order of packing. `OwnerShares` gives them their turns.
    private(set) var others: [DemandUnit] = []

    /// - Parameters:
    ///   - units: In the order of packing, which breaks ties.
    ///   - isForeign: Whether kube-scheduler places the unit.
    init(_ units: some Sequence<DemandUnit>, _ rules: QueueRules, isForeign: (DemandUnit) -> Bool) {
        for unit in units {
            if unit.ticket.loss.map({ $0 == .last }) ?? (rules.cause(for: unit.ticket) == .lostMember), !isForeign(unit)
            {
                self.resuming.append(unit)
            } else if rules.goesFirst(unit.ticket), !isForeign(unit) {
                self.overdue.append(unit)
            } else if unit.isBegun || unit.isNominated {
                self.promised.append(unit)
            } else {
                self.others.append(unit)
            }
        }
        func rank(_ unit: DemandUnit) -> (Int, Int64) {
            (unit.isBegun ? 0 : unit.ticket.standing == .awaitsMoves ? 1 : 2, unit.ticket.sinceSeconds)
        }
        self.resuming.sort { $0.ticket.sinceSeconds < $1.ticket.sinceSeconds }
        self.overdue.sort { rank($0) < rank($1) }
    }

    /// Puts the overdue workloads beyond their owners' fair shares behind the work that other owners are owed.
    ///
    /// - Parameter total: The cluster's devices, in thousandths.
    mutating func limitBacklogs(by before: OwnerShares, of total: Int) {
        let fair = before.fairShares(of: total)
        var (shares, first, surplus) = (before, [DemandUnit](), [DemandUnit]())
        // A `Placer` tries the nominated workloads beside changing parts of its backlog. If those parts counted against
        // them, two owners would take one reservation from each other in turns.
        var withNominated: OwnerShares = before
        for unit in self.overdue {
            let owner = unit.ticket.owner
            let held: Int = unit.isNominated ? withNominated.held(by: owner) : shares.held(by: owner)
            if unit.isNominated { withNominated.add(unit.ticket.thousandths, to: owner) }
            if unit.isBegun || unit.ticket.standing == .awaitsMoves || unit.ticket.loss != nil
                || held < max(1, fair[owner] ?? 0)
            {
                shares.add(unit.ticket.thousandths, to: owner)
                first.append(unit)
            } else {
                surplus.append(unit)
            }
        }
        guard !surplus.isEmpty else { return }
        var owed: Set<DemandUnit.Subject> = []
        before.offer(self.others) { unit in
            let (owner, size) = (unit.ticket.owner, unit.ticket.thousandths)
            guard size > 0, shares.held(by: owner) + size <= fair[owner] ?? 0 else { return false }
            shares.add(size, to: owner)
            return owed.insert(unit.subject).inserted
        }
        (self.overdue, self.surplus, self.owed) = (first, surplus, self.others.filter { owed.contains($0.subject) })
        self.others.removeAll { owed.contains($0.subject) }
    }

    /// Lets the first of `surplus` go ahead of the owed work.
    mutating func advanceOldest() {
        self.overdue.append(self.surplus.removeFirst())
        guard self.surplus.isEmpty else { return }
        self.others = (exchange(&self.owed, with: []) + self.others).sorted { $0.precedes($1) }
    }

    /// All workloads in the order in which they start if each one fits.
    ///
    /// - Parameter shares: Nil if the others take no turns.
    func turns(_ shares: OwnerShares?) -> [DemandUnit] {
        var turns = self.resuming + self.promised + self.overdue
        guard let shares else { return turns + self.others }
        func append(_ unit: DemandUnit) -> Bool {
            turns.append(unit)
            return true
        }
        shares.takeTurns(self.owed, starts: append)
        turns += self.surplus
        shares.takeTurns(self.others, starts: append)
        return turns
    }
}
