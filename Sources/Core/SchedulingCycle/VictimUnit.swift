import PlacementSolver
import SchedulingModel

/// Pods that can only be evicted together.
struct VictimUnit {
    let kind: Disruption.Kind
    /// The top-level group, or -1 for a pod without a gang.
    let group: Int
    /// The pod indexes. For a unit of kind `gang`, these are the members that the gang needs to run. Each member above
    /// the gang's minimum is a separate unit of kind `shrink`, and is also evicted if the gang is.
    let pods: [Int]
    let priority: Int32
    let cost: DisruptionCost
}

/// All possible victims: single pods, whole gangs, and members above a gang's minimum. The members with the last ranks
/// are the ones that count as above the minimum.
///
/// A gang is left out if one of its members gets its node only in this plan, or is on a node that no longer exists. If
/// a member may not be evicted, the gang is never evicted as a whole.
struct VictimUnits {
    /// Cheapest first. Ties are ordered by the key of the first pod.
    private(set) var units: [VictimUnit] = []
    /// Positions in `units` by node index, cheapest first.
    private(set) var positionsByNode: [Int: [Int]] = [:]
    /// The highest priority among the units of each gang.
    private(set) var highestPriorityByGroup: [Int: Int32] = [:]
    /// For each unit, whether it is no longer a possible victim: it was already chosen, or this plan has changed its
    /// gang.
    private var isGone: [Bool] = []
    private let snapshot: ClusterSnapshot
    private let losses: JobLosses
    private let rules: QueueRules

    init(_ state: SolverState, _ rules: QueueRules) {
        self.rules = rules
        self.snapshot = state.snapshot
        self.losses = JobLosses(state.snapshot.pods)
        for pod in self.snapshot.pods.indices
        where state.groups.topGroupByPod[pod] < 0 && self.isEvictable(pod) {
            self.add(.pod, [pod], group: -1)
        }
        for top in state.groups.topGroups { self.addGang(top, state) }
        self.units.sort { [snapshot] in
            $0.cost != $1.cost ? $0.cost < $1.cost : snapshot.precedes($0.pods[0], $1.pods[0])
        }
        self.isGone = Array(repeating: false, count: self.units.count)
        for (position, unit) in self.units.enumerated() {
            for node in Set(unit.pods.compactMap { state.node(of: $0) }) {
                self.positionsByNode[node, default: []].append(position)
            }
            guard unit.group >= 0 else { continue }
            let highest = self.highestPriorityByGroup[unit.group, default: .min]
            self.highestPriorityByGroup[unit.group] = max(highest, unit.priority)
        }
    }

    /// Whether the unit may still be evicted. A gang is evicted as a whole, so one member of a higher priority protects
    /// it.
    func isOpen(_ position: Int, under rule: EvictionRule) -> Bool {
        guard !self.isGone[position], rule.outranks(self.units[position].priority) else { return false }
        return self.units[position].kind != .gang
            || rule.outranks(self.highestPriorityByGroup[self.units[position].group, default: .min])
    }

    /// Excludes the units of these groups and pods from now on.
    mutating func remove(groups: Set<Int>, pods: Set<Int>) {
        for (position, unit) in self.units.enumerated() where !self.isGone[position] {
            self.isGone[position] =
                unit.group >= 0 ? groups.contains(unit.group) : unit.pods.contains(where: pods.contains)
        }
    }

    private func isEvictable(_ pod: Int) -> Bool {
        EvictionRule.isPossibleVictim(self.snapshot.pods[pod], self.rules)
    }

    private mutating func addGang(_ top: Int, _ state: SolverState) {
        let placed = state.groups.pods(below: top).filter {
            (state.node(of: $0) != nil || self.snapshot.pods[$0].node != nil) && !self.snapshot.pods[$0].isTerminating
        }
        let isSettled = placed.allSatisfy { state.node(of: $0) != nil && self.snapshot.pods[$0].node != nil }
        guard !placed.isEmpty, isSettled else { return }
        let above = self.membersAboveMinimum(top, state).prefix(self.spareCount(top, placed.count, state))
        let extra = Set(self.losses.spared(Array(above), in: self.snapshot))
        for pod in extra.sorted() { self.add(.shrink, [pod], group: top) }
        guard placed.allSatisfy(self.isEvictable) else { return }
        self.add(.gang, placed.filter { !extra.contains($0) }, group: top)
    }

    /// How many members the gang can lose without violating its minimum number of pods across all subgroups.
    private func spareCount(_ top: Int, _ placed: Int, _ state: SolverState) -> Int {
        let groups = state.groups
        guard groups.hasPodMinimums else { return placed }
        return groups.hasPodMinimum(below: top) ? 0 : max(0, placed - groups.groups[top].minPods)
    }

    private func membersAboveMinimum(_ top: Int, _ state: SolverState) -> [Int] {
        if state.groups.groups[top].isEvictedWhole { return [] }
        let children = state.groups.childrenByGroup[top]
        guard children.isEmpty else { return children.flatMap { self.membersAboveMinimum($0, state) } }
        let placed = state.groups.membersByGroup[top].filter {
            self.snapshot.pods[$0].node != nil && !self.snapshot.pods[$0].isTerminating
        }
        let extra = max(0, placed.count - state.groups.groups[top].minMember)
        return placed.reversed().filter(self.isEvictable).prefix(extra).map(\.self)
    }

    private mutating func add(_ kind: Disruption.Kind, _ pods: [Int], group: Int) {
        guard !pods.isEmpty else { return }
        self.units.append(
            VictimUnit(
                kind: kind, group: group, pods: pods, priority: pods.map { self.snapshot.pods[$0].priority }.max() ?? 0,
                cost: self.addingJobs(self.cost(of: pods, isShrink: kind == .shrink), evicting: pods)))
    }

    /// Adds the effect of all these evictions together on the victims' Jobs.
    func addingJobs(_ cost: DisruptionCost, evicting pods: [Int]) -> DisruptionCost {
        if self.losses.isEmpty { return cost }
        let states = pods.lazy.map { self.snapshot.pods[$0] }
        var cost = cost
        cost.endedJobs = self.losses.endedJobs(byEvicting: states).count
        cost.jobWaitSeconds = self.losses.waitSeconds(afterEvicting: states)
        return cost
    }
}

extension JobLosses {
    /// Members above a gang's minimum that can be evicted without failing their Job. A Job fails after too many lost
    /// pods, whatever the gang's minimum is.
    fileprivate func spared(_ pods: [Int], in snapshot: ClusterSnapshot) -> [Int] {
        if self.isEmpty { return pods }
        return zip(pods, self.spared(pods.map { snapshot.pods[$0] })).filter(\.1).map(\.0)
    }
}

extension VictimUnits {
    func cost(of pods: [Int], isShrink: Bool) -> DisruptionCost {
        var cost = DisruptionCost()
        for pod in pods.map({ self.snapshot.pods[$0] }) {
            var one = DisruptionCost()
            if isShrink {
                one.shrunkPods = 1
            } else {
                one.evictedPods = 1
                if self.rules.isPreemptedRepeatedly(pod) { one.extraWeight = 1 << min(pod.preemptionCount, 10) - 1 }
                one.highestPriority = Int(pod.priority)
            }
            one.accelerators = pod.deviceCount
            let ranSeconds = pod.runningSinceSeconds > 0 ? max(0, self.rules.now - pod.runningSinceSeconds) : 0
            let (lost, isOver) = ranSeconds.multipliedReportingOverflow(by: Int64(pod.deviceCount))
            one.lostDeviceSeconds = isOver ? .max : lost
            one.age = -pod.runningSinceSeconds
            cost.add(one)
        }
        return cost
    }
}

/// The evictions that disruption budgets still allow within one plan.
struct BudgetLedger {
    private var left: [Int]
    /// The budgets that cover each pod. Pods without a budget are left out.
    private let budgetsByPod: [Int: [Int]]

    /// Whether no budget covers any pod.
    var isEmpty: Bool { self.budgetsByPod.isEmpty }

    /// A ledger without budgets: it allows all evictions.
    init() {
        self.left = []
        self.budgetsByPod = [:]
    }

    init(_ snapshot: ClusterSnapshot) {
        self.left = snapshot.budgets.map(\.disruptionsAllowed)
        var selectors = SelectorIndex<Int>()
        for (index, budget) in snapshot.budgets.enumerated() { selectors.add(index, budget.selector) }
        var budgetsByPod: [Int: [Int]] = [:]
        for (index, pod) in (selectors.isEmpty ? [] : snapshot.pods).enumerated() where pod.node != nil {
            let covering = selectors.candidates(for: pod.labels).filter { snapshot.budgets[$0].covers(pod) }
            if !covering.isEmpty { budgetsByPod[index] = covering }
        }
        self.budgetsByPod = budgetsByPod
    }

    /// A pod covered by two budgets may never be evicted, because the eviction API refuses it.
    func allows(_ pods: [Int]) -> Bool {
        var taken: [Int: Int] = [:]
        for budgets in pods.lazy.compactMap({ self.budgetsByPod[$0] }) {
            if budgets.count > 1 { return false }
            taken[budgets[0], default: 0] += 1
        }
        return taken.allSatisfy { $0.value <= self.left[$0.key] }
    }

    mutating func spend(_ pods: [Int]) {
        for pod in pods {
            for budget in self.budgetsByPod[pod] ?? [] { self.left[budget] -= 1 }
        }
    }
}
