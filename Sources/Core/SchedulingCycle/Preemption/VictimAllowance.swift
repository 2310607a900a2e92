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
        let goesWhole: Bool = self.gangs.contains(unit.group)
        return self.rule.isTakeBack
            ? self.take(borrower: unit, of: goesWhole ? unit.group : nil)
            // A gang is one victim, so it is counted at once.
            : self.take(outranked: unit, isCounted: goesWhole && unit.kind == .shrink)
    }

    private mutating func take(outranked unit: VictimUnit, isCounted: Bool) -> Bool {
        let hasBudget: Bool = unit.hasBudget(in: self.ledger)
        guard !hasBudget || self.ledger.budgetsAllow(unit.states) else { return false }
        if !isCounted, let footprint = self.excess.map({ self.victims.footprint(goingWith: unit, in: $0) }),
            self.excess?.spend(footprint) == false
        {
            return false
        }
        if hasBudget { self.ledger.spend(unit.states) }
        return true
    }

    private mutating func take(borrower unit: VictimUnit, of gang: Int?) -> Bool {
        // Once an owner has lost its excess, that refuses most of its units, and it is the quicker check.
        guard let footprint = self.excess?.footprint(of: unit), self.excess?.allows(footprint, of: gang) == true,
            case let pods = unit.states,
            self.ledger.obstacle(to: pods, for: .guarantee, passingBudgets: self.rule.passesBudgets(of: pods)) == nil
        else { return false }
        self.excess?.spend(footprint, of: gang)
        self.ledger.keepRetriesForCrash(of: pods)
        self.ledger.spend(pods)
        return true
    }
}
