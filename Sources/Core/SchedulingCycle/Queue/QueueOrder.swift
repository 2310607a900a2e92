import SchedulingModel

/// The workloads of one priority, in the stages in which they get capacity. Placing and the reported queue both follow it.
struct QueueOrder {
    /// Gangs that have lost members or were restarted, oldest first.
    private(set) var resuming: [DemandUnit] = []
    /// Workloads that run in part or have a nominated node, in the order of packing.
    private(set) var promised: [DemandUnit] = []
    /// Gangs that run in part, gangs for which pods are moved, then workloads that have waited too long. Oldest first.
    private(set) var overdue: [DemandUnit] = []
    /// In the order of packing. `OwnerShares` gives them their turns.
    private(set) var others: [DemandUnit] = []

    /// - Parameters:
    ///   - units: In the order of packing, which breaks ties.
    ///   - isForeign: Whether kube-scheduler places the unit.
    init(_ units: some Sequence<DemandUnit>, _ rules: QueueRules, isForeign: (DemandUnit) -> Bool) {
        for unit in units {
            if rules.cause(for: unit.ticket) == .lostMember, !isForeign(unit) {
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

    /// All workloads in the order in which they start if each one fits.
    ///
    /// - Parameter shares: Nil if the others take no turns.
    func turns(_ shares: OwnerShares?) -> [DemandUnit] {
        var turns = self.resuming + self.promised + self.overdue
        guard let shares else { return turns + self.others }
        shares.takeTurns(self.others) { unit in
            turns.append(unit)
            return true
        }
        return turns
    }
}
