import SchedulingModel

/// The jobs that borrow, and so wait until other teams' guaranteed work of lower priorities has had its turn. They would
/// otherwise take the GPUs that a take-back has just freed.
struct DeferredBorrowers {
    /// For each owner, the lowest priority of its waiting work that is within its guarantee.
    private var lowestPriorities: [String: Int] = [:]
    /// The round's work that is within its guarantee, except that of the highest priority.
    var guaranteed: [DemandUnit] = []
    /// Highest priority first.
    private var tiers: [[DemandUnit]] = []

    var units: [DemandUnit] { Array(self.tiers.joined()) }

    /// The priority in whose turn the last jobs are admitted; nil if none must wait.
    var lastPriority: Int? { self.lowestPriorities.values.min() }

    /// Whether the hold keeps new machines for an owner whose guaranteed work goes first.
    func respect(_ hold: NodeHolds.Hold) -> Bool {
        hold.cause == .newNodes && self.lowestPriorities.keys.contains(hold.unit.ticket.owner)
    }

    mutating func noteGuaranteed(_ ticket: QueueTicket, priority: Int) {
        self.lowestPriorities.merge([ticket.owner: priority], uniquingKeysWith: min)
    }

    /// Call it for each priority in turn, after its guaranteed work is served.
    ///
    /// - Parameter mustWait: False for a unit whose priority counts before guarantees.
    /// - Returns: The units whose turn has come, by priority, highest first.
    mutating func admit(
        _ units: ArraySlice<DemandUnit>, priority: Int, mustWait: (DemandUnit) -> Bool
    ) -> [ArraySlice<DemandUnit>] {
        let owners: Set<String> = Set(self.lowestPriorities.filter { $0.value < priority }.keys)
        guard !owners.isEmpty else { return exchange(&self.tiers, with: []).map { $0[...] } + [units] }
        let jobs: [DemandUnit] = units.filter(mustWait)
        // Once a priority waits, the lower ones do too.
        guard !self.tiers.isEmpty || jobs.contains(where: { owners != [$0.ticket.owner] }) else { return [units] }
        if !jobs.isEmpty { self.tiers.append(jobs) }
        return [units.filter { !mustWait($0) }[...]]
    }
}

extension PlanningCycle {
    /// The backlog counts too. Otherwise the order would depend on which workloads a round tries, and a job and a service
    /// would take each other's reservation in turns.
    ///
    /// - Parameter tiers: The units of one round, by priority, highest first.
    mutating func deferredBorrowers(among tiers: [ArraySlice<DemandUnit>]) -> DeferredBorrowers {
        var deferred: DeferredBorrowers = DeferredBorrowers()
        guard !self.rules.policy.guarantees.isEmpty, let top = tiers.first?.first?.priority,
            case let lower = self.memory.backlog.filter({ $0.priority < top }), tiers.count > 1 || !lower.isEmpty
        else { return deferred }
        let shares: [OwnerShares] = self.sharesOfEachModel()
        for unit in tiers.dropFirst().joined() where unit.ticket.thousandths > 0 && !self.isForeign(unit) {
            if shares.contains(where: { self.isGuaranteed(unit, $0) }) {
                deferred.noteGuaranteed(unit.ticket, priority: unit.priority)
                deferred.guaranteed.append(unit)
            }
        }
        for (priority, ticket) in lower
        where shares.contains(where: { self.isGuaranteed(ticket.thousandths, for: ticket, $0) }) {
            deferred.noteGuaranteed(ticket, priority: priority)
        }
        return deferred
    }
}
