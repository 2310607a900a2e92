import SchedulingModel

/// The waiting work that is within its teams' guarantees, before any decision.
struct Claimants {
    var units: [DemandUnit] = []
    /// For each owner, the lowest priority of such work. The backlog counts too.
    var lowestPriorities: [String: Int] = [:]
    /// The loans have their turns after the guaranteed work of this priority.
    var lowestPriority: Int? { self.lowestPriorities.values.min() }
}

/// Gives each workload its `Turn`.
extension PlanningCycle {
    /// Decides which units wait for guarantees. Those within their own get an earlier turn when their priority is served.
    ///
    /// A team's borrower goes before its own guaranteed work of a lower priority, unless another team is concerned.
    ///
    /// - Parameter units: Highest priority first.
    mutating func giveTurns(to units: [DemandUnit]) {
        guard !self.rules.policy.guarantees.isEmpty, let top = units.first?.priority else { return }
        let claimants: Claimants = self.claimants(among: units, below: top)
        self.guarantees.claimants = claimants
        let lowest: [(key: String, value: Int)] = Array(
            claimants.lowestPriorities.sorted { $0.value < $1.value }.prefix(2))
        func yields(_ unit: DemandUnit) -> Bool { !unit.ticket.isOutsideGuarantees && !self.isForeign(unit) }
        let first: DemandUnit? = units.first { unit in
            lowest.contains { $0.key != unit.ticket.owner && $0.value < unit.priority } && yields(unit)
        }
        guard let first else { return }
        for unit in units
        where unit.priority <= lowest[0].value || unit.priority <= first.priority && yields(unit) {
            unit.turn = Turn(claim: .loan, priority: unit.priority)
        }
    }

    /// Without the backlog, the order would depend on which workloads a round tries, and two of them would take each
    /// other's reservation in turns.
    private mutating func claimants(among units: [DemandUnit], below top: Int) -> Claimants {
        var claimants: Claimants = Claimants()
        let lower: [DemandUnit] = units.filter { $0.priority < top && $0.ticket.thousandths > 0 && !self.isForeign($0) }
        let backlog: [(priority: Int, ticket: QueueTicket)] = self.memory.backlog.filter { $0.priority < top }
        guard !lower.isEmpty || !backlog.isEmpty else { return claimants }
        let shares: [OwnerShares] = self.sharesOfEachModel()
        claimants.units = lower.filter { unit in shares.contains { self.isGuaranteed(unit, $0) } }
        let waiting: [(priority: Int, ticket: QueueTicket)] = backlog.filter { _, ticket in
            shares.contains { self.isGuaranteed(ticket.thousandths, for: ticket, $0) }
        }
        claimants.lowestPriorities = Dictionary(
            claimants.units.map { ($0.ticket.owner, $0.priority) } + waiting.map { ($0.ticket.owner, $0.priority) },
            uniquingKeysWith: min)
        return claimants
    }

    /// The unit's turn in this plan.
    func turn(of unit: DemandUnit) -> Turn { self.guarantees.turns[unit.subject] ?? unit.turn }

    /// Notes that the unit is being tried as guaranteed work.
    mutating func giveGuaranteedTurn(to unit: DemandUnit) {
        guard self.guarantees.turns[unit.subject] == nil else { return }
        self.guarantees.turns[unit.subject] = Turn(
            claim: .guarantee, priority: unit.priority, number: self.guarantees.turns.count)
    }

    /// Lets a guaranteed unit that got no capacity keep its turn, unless earlier ones wait for the same part of the guarantee.
    ///
    /// - Parameter shares: One for each model.
    mutating func keepGuaranteedTurn(of unit: DemandUnit, _ shares: [OwnerShares]) {
        guard self.configuration.detail >= .queue, self.guarantees.turns[unit.subject] == nil else { return }
        let (size, owner) = (self.leastThousandths(of: unit), unit.ticket.owner)
        for own in shares {
            let ahead: Int = self.guarantees.queuedThousandths[own.model]?[owner] ?? 0
            guard self.isGuaranteed(ahead + size, for: unit.ticket, own) else { continue }
            self.guarantees.queuedThousandths[own.model, default: [:]][owner] = ahead + size
            return self.giveGuaranteedTurn(to: unit)
        }
    }
}
