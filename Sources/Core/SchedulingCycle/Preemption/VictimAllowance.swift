import SchedulingModel

/// Counts a search's victims one by one against the disruption budgets and their owners' guarantees.
struct VictimAllowance {
    private let victims: VictimUnits
    private let rule: EvictionRule
    private var ledger: EvictionLedger
    private var excess: ExcessLedger?
    /// The gangs that may be evicted as a whole.
    private let gangs: Set<Int>

    init(_ search: PreemptionSearch, among units: [VictimUnit]) {
        (self.victims, self.rule) = (search.victims, search.rule)
        (self.ledger, self.excess) = (search.ledger, search.rule.excess)
        self.gangs = search.rule.excess == nil ? [] : Set(units.lazy.filter { $0.kind == .gang }.map(\.group))
    }

    /// Counts the unit, unless it may not be evicted beside the earlier ones.
    mutating func take(_ unit: VictimUnit) -> Bool {
        if self.excess == nil, self.ledger.budgets.isEmpty { return true }
        let (pods, goesWhole): ([PodState], Bool) = (unit.states, self.gangs.contains(unit.group))
        guard self.rule.isTakeBack else {
            // A gang is one victim, so it is counted at once.
            guard self.ledger.budgetsAllow(pods),
                goesWhole && unit.kind == .shrink || self.excess?.spend(self.victims.pods(goingWith: unit)) != false
            else { return false }
            if pods.contains(where: self.ledger.hasBudget) { self.ledger.spend(pods) }
            return true
        }
        // Once an owner has lost its excess, that refuses most of its units, and it is the quicker check.
        let gang: Int? = goesWhole ? unit.group : nil
        guard self.excess?.allows(pods, of: gang) != false,
            self.ledger.obstacle(to: pods, for: .guarantee, passingBudgets: self.rule.passesBudgets(of: pods)) == nil,
            self.excess?.spend(pods, of: gang) != false
        else { return false }
        self.ledger.keepRetriesForCrash(of: pods)
        self.ledger.spend(pods)
        return true
    }
}
