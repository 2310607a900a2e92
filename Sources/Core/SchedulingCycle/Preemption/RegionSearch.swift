import PlacementSolver
import SchedulingModel

/// Searches one region after the other for a `PreemptionSearch`, and keeps the cheapest victims. In each region:
///
/// 1. It removes all possible victims, one priority at a time from the lowest, until the pod or gang fits.
/// 2. It restores as many victims as possible, most expensive first.
/// 3. It tries smaller sets exhaustively while steps are left.
///
/// The step limit never ends step 2 with a set that has victims which are not in the way.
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
    /// The limit once victims are found. Single pods come in bursts, so each takes fewer of the plan's steps.
    private let improvingStepLimit: Int
    /// Steps that are kept for later regions.
    var heldBackSteps = 0
    private(set) var stepCount = 0
    private(set) var limitReached = false
    private(set) var best: (set: [VictimUnit], cost: DisruptionCost)?

    init(_ search: PreemptionSearch) {
        self.search = search
        switch search.subject {
        case .pod: (self.trialSteps, self.improvingStepLimit) = (1, search.stepLimit / 8)
        case .group: (self.trialSteps, self.improvingStepLimit) = (20, search.stepLimit)
        }
    }

    /// Whether victims of this cost may be evicted, and are cheaper than the best.
    func mayImprove(_ cost: DisruptionCost) -> Bool {
        self.best.map { cost < $0.cost } ?? self.search.rule.outranks(Int32(clamping: cost.highestPriority))
    }

    /// Whether the limit allows another trial. Notes if it does not.
    mutating func hasStep() -> Bool {
        let limit = self.best == nil ? self.search.stepLimit : self.improvingStepLimit
        if self.stepCount + self.trialSteps <= limit - self.heldBackSteps { return true }
        self.limitReached = true
        return false
    }

    mutating func look(in region: Region, _ state: inout SolverState) {
        let priorities = Set(region.units.lazy.filter { $0.kind != .shrink }.map(\.priority)).sorted()
        for threshold in [nil] + priorities.map(Optional.some) {
            if let threshold, let best, Int(threshold) > best.cost.highestPriority { return }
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
        let needed = Self.thinnedOut(all) { self.fits(evicting: $0, region, &state) }
        self.offer(needed)
        // If every eligible unit must be evicted, no subset is enough.
        if needed.count < eligible.count { self.tryOut(eligible, region, &state) }
        return true
    }

    /// Empties the cheapest nodes until the gang fits, and then spares the units that are not in its way.
    ///
    /// - Returns: Whether the units are enough.
    private mutating func look(
        amongMany eligible: [VictimUnit], forGang top: Int, _ region: Region, _ state: inout SolverState
    ) -> Bool {
        guard self.hasStep() else { return false }
        let gang = GangVictims(
            victims: self.search.victims, members: state.groups.pods(below: top).filter { state.node(of: $0) == nil })
        let all = self.withinBudgets(gang.byNode(eligible, &state))
        guard !all.isEmpty, self.fits(evicting: all, region, &state) else {
            self.tryOtherUseOfBudgets(than: all, among: eligible, region, &state)
            return false
        }
        let count = ClusterSnapshot.position(in: all.count) { !self.fits(evicting: Array(all[..<$0]), region, &state) }
        let enough = Array(all[..<(count ?? all.count)])
        let places = self.trying(without: enough, &state) { [subject = self.search.subject] state in
            subject.place(on: &state).compactMap { pod in state.node(of: pod).map { (pod: pod, node: $0) } }
        }
        var needed = gang.inTheWay(of: places, among: enough, &state)
        if needed.count < eligible.count { self.limitReached = true }
        if !self.fits(evicting: needed, region, &state) {
            let others = Array((needed + enough).distinct.dropFirst(needed.count))
            let further = Self.thinnedOut(others) {
                self.hasStep() ? self.fits(evicting: needed + $0, region, &state) : nil
            }
            guard self.hasStep() else { return true }
            needed += further
        }
        self.offer(Self.thinnedOut(needed) { self.hasStep() ? self.fits(evicting: $0, region, &state) : nil })
        return true
    }

    /// As many units as the disruption budgets allow, in their order.
    private func withinBudgets(_ units: [VictimUnit]) -> [VictimUnit] {
        if self.search.budgets.isEmpty { return units }
        var budgets = self.search.budgets
        return units.filter { unit in
            guard budgets.allows(unit.pods) else { return false }
            budgets.spend(unit.pods)
            return true
        }
    }

    /// The first units may have used up a budget that would allow a larger one instead.
    private mutating func tryOtherUseOfBudgets(
        than tried: [VictimUnit], among eligible: [VictimUnit], _ region: Region, _ state: inout SolverState
    ) {
        guard tried.count < eligible.count else { return }
        let possible = eligible.filter { self.search.budgets.allows($0.pods) }
        if tried.count < possible.count, possible.count <= Self.exhaustiveUnitLimit {
            self.tryOut(self.search.victims.sorted(possible), region, &state)
        }
    }

    // MARK: Trials

    /// False if the step limit is reached.
    private mutating func isEnough(_ units: [VictimUnit], _ region: Region, _ state: inout SolverState) -> Bool {
        self.hasStep() && self.fits(evicting: units, region, &state)
    }

    /// A trial that may exceed the step limit.
    private mutating func fits(evicting units: [VictimUnit], _ region: Region, _ state: inout SolverState) -> Bool {
        self.trying(without: units, &state) { [subject = self.search.subject] in
            PreemptionSearch.fits(subject, on: &$0, node: region.node)
        }
    }

    private mutating func trying<Result>(
        without units: [VictimUnit], _ state: inout SolverState, _ body: (inout SolverState) -> Result
    ) -> Result {
        self.stepCount += self.trialSteps
        let start = state.checkpoint
        defer { state.rollback(to: start) }
        for pod in self.search.victims.completed(units).lazy.flatMap(\.pods) { state.release(pod) }
        return body(&state)
    }

    private mutating func offer(_ units: [VictimUnit]) {
        let set = self.search.victims.completed(units)
        guard self.search.budgets.allows(set.flatMap(\.pods)) else { return }
        let cost = self.search.victims.cost(set)
        if self.best.map({ cost < $0.cost }) ?? true { self.best = (set, cost) }
    }

    /// Drops the units that need not be evicted, from the last to the first. Units are tried in batches, starting with
    /// half of them. The batch size doubles after a success and halves after a failure.
    ///
    /// - Parameter isEnough: Nil stops the trials; the remaining units are then kept.
    private static func thinnedOut(_ all: [VictimUnit], isEnough: ([VictimUnit]) -> Bool?) -> [VictimUnit] {
        var kept: [VictimUnit] = []
        var rest = all[...]
        var run = max(1, rest.count / 2)
        while !rest.isEmpty {
            run = min(run, rest.count)
            guard let isSpared = isEnough(Array(rest.dropLast(run)) + kept) else { break }
            if isSpared {
                rest = rest.dropLast(run)
                run *= 2
            } else if run > 1 {
                run /= 2
            } else {
                kept.append(rest.removeLast())
            }
        }
        return kept + rest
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
        guard let next = open.first, !self.limitReached else { return }
        let with = chosen + [next]
        let set = self.search.victims.completed(with)
        // Adding units only raises the cost. If a set is not cheaper than the best, neither is any larger set that
        // contains it.
        let isCheaper = self.best.map { self.search.victims.cost(set) < $0.cost } ?? true
        if isCheaper, self.search.budgets.allows(set.flatMap(\.pods)) {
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
