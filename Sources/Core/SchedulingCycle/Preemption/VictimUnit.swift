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
    private(set) var positionsByNode: [[Int]] = []
    /// The highest priority among the units of each gang.
    private(set) var highestPriorityByGroup: [Int: Int32] = [:]
    /// The positions of each gang's units of kind `shrink`.
    private(set) var shrinkPositionsByGroup: [Int: [Int]] = [:]
    /// No longer possible victims: they were already chosen, or this plan has changed the gang.
    private var goneGroups: Set<Int> = []
    private var gonePods: Set<Int> = []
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
        self.units = Self.sorted(self.units, in: self.snapshot)
        self.positionsByNode = Array(repeating: [], count: state.nodeCount)
        for (position, unit) in self.units.enumerated() {
            for pod in unit.pods {
                guard let node = state.node(of: pod), self.positionsByNode[node].last != position else { continue }
                self.positionsByNode[node].append(position)
            }
            if unit.kind == .shrink { self.shrinkPositionsByGroup[unit.group, default: []].append(position) }
            guard unit.group >= 0 else { continue }
            let highest = self.highestPriorityByGroup[unit.group, default: .min]
            self.highestPriorityByGroup[unit.group] = max(highest, unit.priority)
        }
    }

    /// Sorts positions, because moving the units would take most of the time.
    private static func sorted(_ units: [VictimUnit], in snapshot: ClusterSnapshot) -> [VictimUnit] {
        let (costs, firsts) = (units.map(\.cost), units.map { $0.pods[0] })
        return units.indices.sorted {
            costs[$0] != costs[$1] ? costs[$0] < costs[$1] : snapshot.precedes(firsts[$0], firsts[$1])
        }.map { units[$0] }
    }

    /// Whether the unit may still be evicted. A gang is evicted as a whole, so one member of a higher priority protects
    /// it.
    func isOpen(_ position: Int, under rule: EvictionRule) -> Bool {
        guard rule.outranks(self.units[position].priority) else { return false }
        let group = self.units[position].group
        if group >= 0 ? self.goneGroups.contains(group) : self.gonePods.contains(self.units[position].pods[0]) {
            return false
        }
        return self.units[position].kind != .gang
            || rule.outranks(self.highestPriorityByGroup[group, default: .min])
    }

    /// Excludes the units of these groups and pods from now on.
    mutating func remove(groups: Set<Int>, pods: Set<Int>) {
        self.goneGroups.formUnion(groups)
        self.gonePods.formUnion(pods)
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
                kind: kind, group: group, pods: pods,
                priority: pods.reduce(.min) { max($0, self.snapshot.pods[$1].priority) },
                cost: self.addingJobs(self.cost(of: pods, isShrink: kind == .shrink), evicting: pods)))
    }

    /// Adds the effect of all these evictions together on the victims' Jobs.
    func addingJobs(_ cost: DisruptionCost, evicting pods: [Int]) -> DisruptionCost {
        if self.losses.isEmpty { return cost }
        var cost = cost
        (cost.endedJobs, cost.jobWaitSeconds) = self.losses.effect(ofEvicting: pods, in: self.snapshot.pods)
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
        for index in pods {
            let pod = self.snapshot.pods[index]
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
