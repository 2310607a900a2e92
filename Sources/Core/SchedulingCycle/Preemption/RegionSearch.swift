import PlacementSolver
import SchedulingModel

/// Searches one region after the other for a `PreemptionSearch`, and keeps the cheapest victims. In each region:
///
/// 1. It removes all possible victims, one priority at a time from the lowest, until the pod or gang fits.
/// 2. It restores as many victims as possible, most expensive first.
/// 3. It tries smaller sets exhaustively while steps are left.
///
/// Restoring may exceed the step limit, because stopping it would evict pods for nothing.
struct RegionSearch {
    struct Region {
        /// The node on which a single pod must fit. Nil for a gang.
        var node: Int?
        var units: [VictimUnit]
    }

    /// Larger sets are only reduced greedily, not searched exhaustively.
    static let exhaustiveUnitLimit = 20

    private let search: PreemptionSearch
    /// The steps of one trial. A trial of a pod on one node is one step.
    private let trialSteps: Int
    /// The most steps after the first victims are found. Single pods come in bursts, so each takes fewer of the plan's steps.
    private let improvingStepLimit: Int
    private var stepLimit: Int
    private(set) var stepCount = 0
    private(set) var limitReached = false
    /// See `PreemptionSearch.Result`.
    private(set) var metBudget: Bool = false
    private(set) var best: (set: [VictimUnit], cost: DisruptionCost)?

    init(_ search: PreemptionSearch) {
        self.search = search
        self.stepLimit = search.stepLimit
        switch search.subject {
        case .pod: (self.trialSteps, self.improvingStepLimit) = (1, search.stepLimit / 8)
        case .group: (self.trialSteps, self.improvingStepLimit) = (20, search.stepLimit)
        }
    }

    /// Whether victims of this cost may be evicted, and are cheaper than the best.
    func mayImprove(_ cost: DisruptionCost) -> Bool {
        guard let bound = self.best?.cost ?? self.search.ceiling else {
            return self.search.rule.outranks(Int32(clamping: cost.highestPriority))
        }
        return cost < bound
    }

    /// Whether the limit allows another trial. If not, sets `limitReached`.
    mutating func requestTrial() -> Bool {
        if self.stepCount + self.trialSteps <= self.stepLimit { return true }
        self.limitReached = true
        return false
    }

    mutating func look(in region: Region, _ state: inout SolverState) {
        self.metBudget = self.metBudget || region.units.contains { $0.hasBudget(in: self.search.ledger) }
        let priorities = Set(region.units.lazy.filter { $0.kind != .shrink }.map(\.priority)).sorted()
        for threshold in [nil] + priorities.map(Optional.some) {
            if let threshold, let bound = self.best?.cost ?? self.search.ceiling, Int(threshold) > bound.highestPriority
            {
                return
            }
            let eligible = region.units.filter { unit in
                unit.kind == .shrink || threshold.map { unit.priority <= $0 } ?? false
            }
            if case .group(let top) = self.search.subject, eligible.count > Self.exhaustiveUnitLimit {
                if self.look(amongMany: eligible, forGang: top, region, &state) { return }
            } else if self.look(among: self.search.victims.sorted(eligible), region, &state) {
                return
            }
        }
    }

    /// - Returns: Whether the units are enough.
    private mutating func look(among eligible: [VictimUnit], _ region: Region, _ state: inout SolverState) -> Bool {
        let all = self.withinBudgets(eligible)
        guard !all.isEmpty else { return false }
        guard self.isEnough(all, region, &state) else {
            self.tryOtherUseOfBudgets(than: all, among: eligible, region, &state)
            return false
        }
        let needed = self.thinnedOut(all[...], region, &state)
        self.offer(needed)
        // If every eligible unit must be evicted, no subset is enough.
        if needed.count < eligible.count { self.tryOut(eligible, region, &state) }
        return true
    }

    /// Tries two orders: whole nodes suit large members, and the cheapest units suit small ones.
    ///
    /// - Returns: Whether the units are enough.
    private mutating func look(
        amongMany eligible: [VictimUnit], forGang top: Int, _ region: Region, _ state: inout SolverState
    ) -> Bool {
        guard self.isEnough(eligible, region, &state) else { return false }
        let victims = self.search.victims
        let gang = GangVictims(
            victims: victims, members: state.groups.pods(below: top).filter { state.node(of: $0) == nil })
        let orders = [gang.byNode(eligible, &state), victims.sorted(eligible)]
        let sets = orders.compactMap { self.narrowed($0, for: gang, region, &state) }
        guard let needed = sets.min(by: { victims.cost($0) < victims.cost($1) })
        else {
            var allowance: VictimAllowance = VictimAllowance(self.search, among: eligible)
            var tried: [VictimUnit] = []
            for unit in orders[1] where tried.count <= Self.exhaustiveUnitLimit && allowance.take(unit) {
                tried.append(unit)
            }
            self.tryOtherUseOfBudgets(than: tried, among: eligible, region, &state)
            return false
        }
        if needed.count < eligible.count { self.limitReached = true }
        self.offer(self.thinnedOut(needed[...], region, &state, stopsAtLimit: true))
        return true
    }

    /// Takes the units in their order until the gang fits, and then spares those that are not in its way. Nil if they are
    /// not enough.
    private mutating func narrowed(
        _ units: [VictimUnit], for gang: GangVictims, _ region: Region, _ state: inout SolverState
    ) -> [VictimUnit]? {
        guard let first = self.firstEnough(of: units, atLeast: gang.members.count, region, &state) else { return nil }
        let victims = self.search.victims
        let enough = victims.completed(first)
        let places = victims.trying(without: enough, &state) { state in
            self.search.subject.place(on: &state, PreemptionSearch.query(on: self.search.nodes)).compactMap { pod in
                state.node(of: pod).map { (pod: pod, node: $0) }
            }
        }
        let needed = gang.inTheWay(of: places, among: enough, &state)
        let others = Array((needed + enough).distinct.dropFirst(needed.count))
        let further = victims.trying(without: needed, &state) { state in
            self.fits(evicting: [], region, &state) ? [] : self.thinnedOut(victims.sorted(others)[...], region, &state)
        }
        return victims.sorted(victims.completed(needed + further))
    }

    /// The fewest of the first allowed units that are enough. It begins with a few, because a gang needs a small part of a
    /// large cluster.
    private mutating func firstEnough(
        of units: [VictimUnit], atLeast guess: Int, _ region: Region, _ state: inout SolverState
    ) -> [VictimUnit]? {
        var (allowance, rest) = (VictimAllowance(self.search, among: units), units[...])
        var (allowed, tooFew): ([VictimUnit], Int) = ([], 0)
        repeat {
            guard !rest.isEmpty else { return nil }
            tooFew = allowed.count
            while allowed.count < 4 * max(1, guess, tooFew), let unit = rest.popFirst() {
                if allowance.take(unit) { allowed.append(unit) }
            }
        } while allowed.count == tooFew || !self.fits(evicting: allowed, region, &state)
        let more: Int? = ClusterSnapshot.position(in: allowed.count - tooFew) {
            !self.fits(evicting: Array(allowed[..<(tooFew + $0)]), region, &state)
        }
        return Array(allowed[..<(more.map { tooFew + $0 } ?? allowed.count)])
    }

    private func areWithinBudgets(_ units: [VictimUnit]) -> Bool {
        guard self.search.rule.excess == nil else { return self.withinBudgets(units).count == units.count }
        return self.search.ledger.budgets.isEmpty
            || self.search.ledger.budgetsAllow(self.search.victims.pods(of: units))
    }

    /// As many units as the disruption budgets and the owners' guarantees allow, in their order.
    private func withinBudgets(_ units: [VictimUnit]) -> [VictimUnit] {
        var allowance: VictimAllowance = VictimAllowance(self.search, among: units)
        return units.filter { allowance.take($0) }
    }

    /// The first units may have used up a budget that would allow a larger one instead.
    private mutating func tryOtherUseOfBudgets(
        than tried: [VictimUnit], among eligible: [VictimUnit], _ region: Region, _ state: inout SolverState
    ) {
        guard tried.count < min(eligible.count, Self.exhaustiveUnitLimit) else { return }
        var possible: [VictimUnit] = []
        for unit in eligible where possible.count <= Self.exhaustiveUnitLimit && self.areWithinBudgets([unit]) {
            possible.append(unit)
        }
        if tried.count < possible.count, possible.count <= Self.exhaustiveUnitLimit {
            self.tryOut(self.search.victims.sorted(possible), region, &state)
        }
    }

    // MARK: Trials

    /// False if the step limit is reached.
    private mutating func isEnough(_ units: [VictimUnit], _ region: Region, _ state: inout SolverState) -> Bool {
        self.requestTrial() && self.fits(evicting: units, region, &state)
    }

    /// A trial that may exceed the step limit.
    private mutating func fits(evicting units: [VictimUnit], _ region: Region, _ state: inout SolverState) -> Bool {
        self.stepCount += self.trialSteps
        return self.search.victims.trying(without: units, &state) {
            PreemptionSearch.fits(self.search.subject, on: &$0, node: region.node, among: self.search.nodes)
        }
    }

    private mutating func offer(_ units: [VictimUnit]) {
        let set = self.search.victims.completed(units)
        guard self.areWithinBudgets(set) else { return }
        let cost = self.search.victims.cost(set)
        self.stepLimit = min(self.stepLimit, self.stepCount + self.improvingStepLimit)
        if (self.best?.cost ?? self.search.ceiling).map({ cost < $0 }) ?? true { self.best = (set, cost) }
    }

    /// Drops the units that need not be evicted, the last ones first (Junker's QuickXplain).
    ///
    /// - Parameter stopsAtLimit: Whether the units that are left at the step limit are kept without a trial.
    /// - Precondition: The subject fits without the units, and not beside all of them.
    private mutating func thinnedOut(
        _ units: ArraySlice<VictimUnit>, _ region: Region, _ state: inout SolverState, stopsAtLimit: Bool = false
    ) -> [VictimUnit] {
        guard units.count > 1, !stopsAtLimit || self.requestTrial() else { return Array(units) }
        let (victims, first) = (self.search.victims, units.dropLast(units.count / 2))
        func needed(of part: ArraySlice<VictimUnit>, after evicted: [VictimUnit]) -> [VictimUnit] {
            victims.trying(without: evicted, &state) { state in
                if !evicted.isEmpty, self.fits(evicting: [], region, &state) { return [] }
                return self.thinnedOut(part, region, &state, stopsAtLimit: stopsAtLimit)
            }
        }
        let later = needed(of: units[first.endIndex...], after: Array(first))
        return needed(of: first, after: later) + later
    }

    /// A depth-first search over all sets that could still be cheaper than the best.
    private mutating func tryOut(_ units: [VictimUnit], _ region: Region, _ state: inout SolverState) {
        guard units.count <= Self.exhaustiveUnitLimit else {
            self.limitReached = true
            return
        }
        self.tryOut([], units[...], region, &state)
    }

    private mutating func tryOut(
        _ chosen: [VictimUnit], _ open: ArraySlice<VictimUnit>, _ region: Region, _ state: inout SolverState
    ) {
        guard let next = open.first, self.requestTrial() else { return }
        let with = chosen + [next]
        let set = self.search.victims.completed(with)
        // Adding units only raises the cost. If a set is not cheaper than the best, neither is any larger set that
        // contains it.
        let isCheaper = self.best.map { self.search.victims.cost(set) < $0.cost } ?? true
        if isCheaper, self.areWithinBudgets(set) {
            if self.isEnough(with, region, &state) {
                self.offer(with)
            } else if open.count > 1, self.isEnough(with + open.dropFirst(), region, &state) {
                self.tryOut(with, open.dropFirst(), region, &state)
            }
        }
        if open.count > 1, self.isEnough(chosen + open.dropFirst(), region, &state) {
            self.tryOut(chosen, open.dropFirst(), region, &state)
        }
    }
}
