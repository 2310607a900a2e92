import PlacementSolver
import SchedulingModel

/// Searches for the cheapest victims (`DisruptionCost`) whose eviction lets one pod or gang fit.
///
/// The search examines one region at a time. For a pod, each node is a region. For a gang, each topology domain is a
/// region, and the whole cluster is the last. In each region:
///
/// 1. The search removes all possible victims, one priority at a time from the lowest, until the pod or gang fits.
/// 2. It restores as many victims as possible, most expensive first.
/// 3. It tries smaller sets exhaustively while steps are left.
///
/// The result is optimal among sets within one region, unless the step limit is reached. Nodes are searched in the
/// order of their cheapest victim. The search stops when that victim alone costs as much as the best set so far.
struct PreemptionSearch {
    struct Result {
        /// Nil if no allowed evictions are enough.
        var victims: [VictimUnit]?
        var stepCount = 0
        var limitReached = false
    }

    let subject: DemandUnit.Subject
    let victims: VictimUnits
    let rule: EvictionRule
    var budgets: BudgetLedger
    let stepLimit: Int

    /// The query for each trial placement of a gang.
    static var query: GangQuery {
        var query = GangQuery()
        query.stepLimit = FixSearch.gangStepLimit
        return query
    }
    /// The number of steps for one trial of a gang. A trial of a pod on one node is one step.
    private static let gangStepCount = 20
    /// The maximum number of regions that are searched for a gang, besides the whole cluster.
    private static let regionLimit = 64

    /// - Parameter state: The cluster without the pods that are already terminating. Unchanged on return.
    /// - Precondition: The subject does not fit without evictions.
    func run(on state: inout SolverState) -> Result {
        var run = Run(search: self, stepsLeft: self.stepLimit)
        switch self.subject {
        case .pod: self.lookOnNodes(&run, &state)
        case .group where self.stepLimit < Self.gangStepCount:
            run.limitReached = self.victims.units.indices.contains(where: self.isOpen)
        case .group: for region in self.domains(&state) { run.look(in: region, &state) }
        }
        return Result(
            victims: run.best?.set, stepCount: self.stepLimit - run.stepsLeft, limitReached: run.limitReached)
    }

    /// - Parameter node: The node on which a single pod must fit; nil for any.
    static func fits(_ subject: DemandUnit.Subject, on state: inout SolverState, node: Int? = nil) -> Bool {
        switch subject {
        case .pod(let pod):
            if let node { return state.fit(pod, on: node) != nil }
            return state.bestNode(for: pod) != nil
        case .group(let top):
            let start = state.checkpoint
            defer { state.rollback(to: start) }
            if case .satisfied(let placed) = state.placeGroup(top, Self.query) { return !placed.isEmpty }
            return false
        }
    }

    // MARK: Regions

    struct Region {
        /// The node on which a single pod must fit. Nil for a gang.
        var node: Int?
        /// Positions in `victims.units`, cheapest first.
        var units: [Int]
    }

    private func isOpen(_ position: Int) -> Bool { self.victims.isOpen(position, under: self.rule) }

    /// Searches each node as a region, in the order of the nodes' cheapest victims. Evicting a gang also evicts its
    /// members on other nodes.
    private func lookOnNodes(_ run: inout Run, _ state: inout SolverState) {
        var seen: Set<Int> = []
        for (position, unit) in self.victims.units.enumerated() where self.isOpen(position) {
            if let best = run.best, best.cost <= unit.cost { return }
            for node in Set(unit.pods.compactMap { state.node(of: $0) }).subtracting(seen).sorted() {
                seen.insert(node)
                let units = self.victims.positionsByNode[node].filter(self.isOpen)
                guard run.stepsLeft > 0 else {
                    run.limitReached = true
                    return
                }
                run.look(in: Region(node: node, units: units), &state)
            }
        }
    }

    private func domains(_ state: inout SolverState) -> [Region] {
        let isOpen = self.victims.units.indices.map(self.isOpen)
        let all = isOpen.indices.filter { isOpen[$0] }
        guard !all.isEmpty else { return [] }
        var regions: [Region] = []
        let levels = state.snapshot.topology.levels.indices.reversed().map(TopologyAxis.level)
        for axis in [.host] + levels where regions.count < Self.regionLimit {
            let domains = state.domainNumbers(axis)
            var unitsByDomain = [[Int]](repeating: [], count: domains.count)
            for (node, units) in self.victims.positionsByNode.enumerated() {
                unitsByDomain[Int(domains[node])] += units
            }
            for units in unitsByDomain where regions.count < Self.regionLimit {
                let open = Set(units.filter { isOpen[$0] })
                if !open.isEmpty { regions.append(Region(units: open.sorted())) }
            }
        }
        return regions + [Region(units: all)]
    }

    // MARK: One region

    private struct Run {
        let search: PreemptionSearch
        var stepsLeft: Int
        var limitReached = false
        var best: (set: [VictimUnit], cost: DisruptionCost)?

        init(search: PreemptionSearch, stepsLeft: Int) {
            self.search = search
            self.stepsLeft = stepsLeft
        }

        /// Larger sets are only reduced greedily, not searched exhaustively.
        private static let exhaustiveUnitLimit = 20

        mutating func look(in region: Region, _ state: inout SolverState) {
            let units = region.units.map { self.search.victims.units[$0] }
            let priorities = Set(units.filter { $0.kind != .shrink }.map(\.priority)).sorted()
            var tried = -1
            for threshold in [nil] + priorities.map(Optional.some) {
                if let threshold, let best, Int(threshold) > best.cost.highestPriority { return }
                let eligible = units.filter { unit in
                    unit.kind == .shrink || threshold.map { unit.priority <= $0 } ?? false
                }
                let all = self.withinBudgets(eligible)
                guard eligible.count > tried, !all.isEmpty else { continue }
                tried = eligible.count
                guard self.isEnough(all, region, &state) else {
                    // The cheapest units may have used up a budget that would allow a larger one instead.
                    let possible =
                        eligible.filter { self.search.budgets.allows($0.pods) }
                    if all.count < possible.count, possible.count <= Self.exhaustiveUnitLimit {
                        self.tryOut(possible, region, &state)
                    }
                    continue
                }
                // If every unit in `all` must be evicted, no subset of `all` is enough.
                let isSparing = self.thinOut(all, region, &state) < all.count
                if isSparing || all.count < eligible.count { self.tryOut(eligible, region, &state) }
                return
            }
        }

        /// As many units as the disruption budgets allow, cheapest first.
        private func withinBudgets(_ units: [VictimUnit]) -> [VictimUnit] {
            if self.search.budgets.isEmpty { return units }
            var budgets = self.search.budgets
            return units.filter { unit in
                guard budgets.allows(unit.pods) else { return false }
                budgets.spend(unit.pods)
                return true
            }
        }

        /// Adds the members above `minMember` of each gang in `units`, because they are evicted with their gang.
        private func completed(_ units: [VictimUnit]) -> [VictimUnit] {
            let gangs = Set(units.filter { $0.kind == .gang }.map(\.group))
            guard !gangs.isEmpty else { return units }
            let extra = gangs.flatMap { self.search.victims.shrinkPositionsByGroup[$0] ?? [] }.sorted()
            return units.filter { $0.kind != .shrink || !gangs.contains($0.group) }
                + extra.map { self.search.victims.units[$0] }
        }

        private mutating func isEnough(_ units: [VictimUnit], _ region: Region, _ state: inout SolverState) -> Bool {
            let weight = region.node == nil ? PreemptionSearch.gangStepCount : 1
            guard self.stepsLeft >= weight else {
                self.limitReached = true
                return false
            }
            self.stepsLeft -= weight
            let start = state.checkpoint
            defer { state.rollback(to: start) }
            for pod in self.completed(units).lazy.flatMap(\.pods) { state.release(pod) }
            return PreemptionSearch.fits(self.search.subject, on: &state, node: region.node)
        }

        /// The cost of evicting these units. If a whole gang is evicted, its members above the minimum count in
        /// `evictedPods`, not in `shrunkPods`.
        private func cost(_ units: [VictimUnit]) -> DisruptionCost {
            let gangs = Set(units.filter { $0.kind == .gang }.map(\.group))
            let sum = units.reduce(into: DisruptionCost()) { sum, unit in
                let goesWithGang = unit.kind == .shrink && gangs.contains(unit.group)
                sum.add(goesWithGang ? self.search.victims.cost(of: unit.pods, isShrink: false) : unit.cost)
            }
            return self.search.victims.addingJobs(sum, evicting: units.flatMap(\.pods))
        }

        private mutating func offer(_ units: [VictimUnit]) {
            let set = self.completed(units)
            guard self.search.budgets.allows(set.flatMap(\.pods)) else { return }
            let cost = self.cost(set)
            if self.best.map({ cost < $0.cost }) ?? true { self.best = (set, cost) }
        }

        /// Drops the units that need not be evicted, most expensive first, and records the rest as a possible result.
        /// Units are tried in batches, starting with half of them. The batch size doubles after a success and halves
        /// after a failure.
        ///
        /// - Returns: The number of units that must be evicted.
        private mutating func thinOut(_ all: [VictimUnit], _ region: Region, _ state: inout SolverState) -> Int {
            var kept: [VictimUnit] = []
            var rest = all[...]
            var run = max(1, rest.count / 2)
            while !rest.isEmpty {
                run = min(run, rest.count)
                if self.isEnough(Array(rest.dropLast(run)) + kept, region, &state) {
                    rest = rest.dropLast(run)
                    run *= 2
                } else if run > 1 {
                    run /= 2
                } else {
                    kept.append(rest.removeLast())
                }
            }
            self.offer(kept)
            return kept.count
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
            let set = self.completed(with)
            // Adding units only raises the cost. If a set is not cheaper than the best, neither is any larger set that
            // contains it.
            let isCheaper = self.best.map { self.cost(set) < $0.cost } ?? true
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
}
