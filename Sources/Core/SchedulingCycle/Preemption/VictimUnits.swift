import PlacementSolver
import SchedulingModel

/// All possible victims: single pods, whole gangs, and members above a gang's minimum. The members with the last ranks
/// are the ones that count as above the minimum.
///
/// A gang is left out if one of its members gets its node only in this plan, or is on a node that no longer exists. If
/// a member may not be evicted, the gang is never evicted as a whole.
///
/// Units are made when a search first reaches their node.
final class VictimUnits {
    /// What a search means for its victims. The units depend on it.
    struct Terms: Hashable {
        var givesNotice: Bool = true
        var isTakeBack: Bool = true
    }

    /// What has been worked out for one kind of search.
    private struct Known {
        var unitsByNode: [Int: [VictimUnit]] = [:]
        var gangs: [Int: Gang] = [:]
        /// Among the running jobs that resume: the highest price of one, and of one device.
        var dearestResumers: (job: Int64, device: Int64)?

        mutating func forgetReplicas() {
            self.unitsByNode = self.unitsByNode.filter { _, units in
                !units.contains { $0.states[0].replica != nil && $0.states[0].usesDevices }
            }
        }
    }

    private var known: Known = Known()
    private var knownByOtherTerms: [Terms: Known] = [:]
    /// All running members of each gang; nil for a gang that may be able to shrink.
    private var rigidGangs: [Int: VictimUnit?] = [:]
    /// No longer possible victims: they were already chosen, or this plan has changed the gang.
    private var goneGroups: Set<Int> = []
    private var gonePods: Set<Int> = []
    private let snapshot: ClusterSnapshot
    private let losses: JobLosses
    private let rules: QueueRules

    /// Leaves out the price of the stop itself, which `VictimBounds` adds, and what depends on other nodes.
    var isLowerBound = false
    /// The terms of the search that is running. Changing them switches to the units that are known for the new terms.
    var terms: Terms = Terms() {
        didSet {
            guard self.terms != oldValue else { return }
            let next: Known = self.knownByOtherTerms.removeValue(forKey: self.terms) ?? Known()
            self.knownByOtherTerms[oldValue] = exchange(&self.known, with: next)
        }
    }
    /// What is left for the successors of replicas.
    var idleDevices = IdleDevices()
    /// The pods with devices on which each service depends: the ready ones, or all running ones if none is ready.
    private lazy var servingPods: [ServiceKey?: [Int]] = {
        let pods = self.snapshot.pods
        let running = pods.indices.filter {
            pods[$0].usesDevices && pods[$0].replica != nil && pods[$0].node != nil && !pods[$0].isTerminating
        }
        return Dictionary(grouping: running) { pods[$0].replica?.service }.mapValues { all in
            let ready = all.filter { pods[$0].replica?.isReady == true }
            return ready.isEmpty ? all : ready
        }
    }()

    /// A price that is above that of any work that surely goes on.
    private static let nearlyEnding: Int64 = 1 << 40

    private struct Gang {
        var whole: VictimUnit?
        /// By pod.
        var shrinks: [Int: VictimUnit] = [:]
        /// Replaces the others.
        var suspended: VictimUnit?
    }

    /// - Parameter leaving: The terminating pods. Other pods in the list are ignored.
    init(in snapshot: ClusterSnapshot, leaving: [Int], _ rules: QueueRules) {
        self.rules = rules
        self.snapshot = snapshot
        self.losses = JobLosses(leaving: leaving.map { snapshot.pods[$0] })
    }

    /// The units with a pod on the node that the rule may still evict, cheapest first.
    func units(on node: Int, under rule: EvictionRule, _ state: SolverState) -> [VictimUnit] {
        self.allUnits(on: node, state).filter { unit in
            rule.outranks(unit.protectingPriority)
                && rule.guaranteesAllow(evicting: unit, with: self.pods(of: self.extraMembers(of: unit)))
                && !(unit.group >= 0 ? self.goneGroups.contains(unit.group) : self.gonePods.contains(unit.pods[0]))
        }
    }

    private func allUnits(on node: Int, _ state: SolverState) -> [VictimUnit] {
        if let known = self.known.unitsByNode[node] { return known }
        let units: [VictimUnit] = self.sorted(state.pods(on: node).compactMap { self.unit(of: $0, state) }.distinct)
        self.known.unitsByNode[node] = units
        return units
    }

    /// The members above the minimum that are evicted with a whole gang.
    private func extraMembers(of unit: VictimUnit) -> [VictimUnit] {
        guard unit.kind == .gang, !unit.isSuspended, let shrinks = self.known.gangs[unit.group]?.shrinks,
            !shrinks.isEmpty
        else {
            return []
        }
        return self.sorted(Array(shrinks.values))
    }

    /// That of the unit's pods, and of the other members that its eviction ends.
    func footprint(goingWith unit: VictimUnit, in excess: ExcessLedger) -> ExcessLedger.Footprint {
        let extra: [VictimUnit] = self.extraMembers(of: unit)
        return extra.isEmpty ? excess.footprint(of: unit) : excess.footprint(of: self.pods(of: [unit] + extra))
    }

    /// Cheapest first. Ties are ordered by the key of the first pod.
    func sorted(_ units: [VictimUnit]) -> [VictimUnit] { units.sorted(by: self.precedes) }

    func precedes(_ unit: VictimUnit, _ other: VictimUnit) -> Bool {
        unit.cost != other.cost ? unit.cost < other.cost : self.snapshot.precedes(unit.pods[0], other.pods[0])
    }

    /// Adds the members above the minimum of each whole gang, because they are evicted with it.
    func completed(_ units: [VictimUnit]) -> [VictimUnit] {
        let gangs = Set(units.lazy.filter { $0.kind == .gang && !$0.isSuspended }.map(\.group))
        guard !gangs.isEmpty else { return units }
        return units.filter { $0.kind != .shrink || !gangs.contains($0.group) }
            + self.sorted(gangs.flatMap { self.known.gangs[$0, default: Gang()].shrinks.values })
    }

    func pods(of units: [VictimUnit]) -> [PodState] { units.flatMap(\.states) }

    func release(_ units: [VictimUnit], in state: inout SolverState) {
        for unit in self.completed(units) { for pod in unit.pods { state.release(pod) } }
    }

    /// Calls `body` on the state without these units. All changes are rolled back.
    func trying<Result>(
        without units: [VictimUnit], _ state: inout SolverState, _ body: (inout SolverState) -> Result
    ) -> Result {
        let start = state.checkpoint
        defer { state.rollback(to: start) }
        self.release(units, in: &state)
        return body(&state)
    }

    func remove(group: Int) { self.goneGroups.insert(group) }

    /// Excludes the units of these groups and pods from now on.
    func remove(groups: Set<Int>, pods: Set<Int>) {
        self.goneGroups.formUnion(groups)
        self.gonePods.formUnion(pods)
        let replicas = self.replicas(among: self.snapshot.inKeyOrder(Array(pods)))
        for pod in replicas { _ = self.idleDevices.take(for: pod) }
        guard !replicas.isEmpty else { return }
        // The price of a replica depends on the idle devices, and on the replicas that its service has left.
        self.known.forgetReplicas()
        for terms in Array(self.knownByOtherTerms.keys) { self.knownByOtherTerms[terms]?.forgetReplicas() }
    }

    /// The unit that the pod is in; nil if it is no possible victim.
    private func unit(of pod: Int, _ state: SolverState) -> VictimUnit? {
        guard self.isEvictable(pod) else { return nil }
        let top = state.groups.topGroupByPod[pod]
        guard top >= 0 else { return self.unit(.pod, [pod], group: -1) }
        if self.known.gangs[top] == nil { self.known.gangs[top] = self.gang(top, state) }
        if self.isInSuspendedGang(pod) || self.known.gangs[top]?.suspended != nil {
            return self.known.gangs[top]?.suspended
        }
        return self.known.gangs[top].flatMap { $0.shrinks[pod] ?? $0.whole }
    }

    /// No unit with this pod is cheaper, whatever a plan decides and whichever other members are protected.
    func cheapestPossibleUnit(of pod: Int, _ state: SolverState) -> VictimUnit? {
        let top = state.groups.topGroupByPod[pod]
        guard top >= 0, self.isEvictable(pod) else { return self.unit(of: pod, state) }
        // A suspension costs less than the eviction of the same pods.
        if self.isInSuspendedGang(pod) { return self.unit(.shrink, [pod], group: top, isSuspended: true) }
        if state.groups.groups[top].isEvictedSingly { return self.shard(pod, of: top) }
        if self.rigidGangs[top] == nil {
            let isRigid = self.membersAboveMinimum(top, state).isEmpty
            self.rigidGangs[top] = .some(
                isRigid ? self.unit(.gang, state.groups.pods(below: top).filter(self.isEvictable), group: top) : nil)
        }
        return self.rigidGangs[top, default: nil] ?? self.unit(.shrink, [pod], group: top)
    }

    private func isEvictable(_ pod: Int) -> Bool {
        EvictionRule.isPossibleVictim(self.snapshot.pods[pod], self.rules)
    }

    private func isInSuspendedGang(_ pod: Int) -> Bool {
        let suspension: StopCost.Suspension = self.snapshot.pods[pod].stopCost.suspension
        return suspension == .ofGang || suspension == .ofShards && self.terms.isTakeBack
    }

    private func gang(_ top: Int, _ state: SolverState) -> Gang {
        let placed = state.groups.pods(below: top).filter {
            (state.node(of: $0) != nil || self.snapshot.pods[$0].node != nil) && !self.snapshot.pods[$0].isTerminating
        }
        var gang = Gang()
        guard placed.allSatisfy({ state.node(of: $0) != nil && self.snapshot.pods[$0].node != nil }) else {
            return gang
        }
        if placed.contains(where: self.isInSuspendedGang), placed.allSatisfy(self.isEvictable) {
            gang.suspended = self.unit(.gang, placed, group: top, isSuspended: true)
        }
        guard !state.groups.groups[top].isEvictedSingly else {
            for pod in placed where self.isEvictable(pod) { gang.shrinks[pod] = self.shard(pod, of: top) }
            return gang
        }
        let above = self.membersAboveMinimum(top, state).prefix(self.spareCount(top, placed.count, state))
        for (pod, isSpared) in zip(above, self.losses.spared(above.map { self.snapshot.pods[$0] })) where isSpared {
            gang.shrinks[pod] = self.unit(.shrink, [pod], group: top)
        }
        guard placed.allSatisfy(self.isEvictable) else { return gang }
        gang.whole = self.unit(.gang, placed.filter { gang.shrinks[$0] == nil }, group: top)
        gang.whole?.protectingPriority = self.highestPriority(of: placed)
        return gang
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
        let dispensable = placed.reversed().filter { pod in
            if case .ownerFails = self.snapshot.pods[pod].stopCost.ownCause { false } else { self.isEvictable(pod) }
        }
        return Array(dispensable.prefix(extra))
    }

    /// A member of a gang that `isEvictedSingly`. Its Job fails if the other members need it.
    private func shard(_ pod: Int, of top: Int) -> VictimUnit? {
        guard let unit = self.unit(.pod, [pod], group: top) else { return nil }
        var cost = unit.cost
        cost.price = cost.price.addingSaturated(2 * Self.nearlyEnding)
        return VictimUnit(.shrink, group: top, pods: unit.pods, states: unit.states, cost: cost)
    }

    private func highestPriority(of pods: [Int]) -> Int32 {
        pods.reduce(.min) { max($0, self.snapshot.pods[$1].priority) }
    }

    private func unit(_ kind: Disruption.Kind, _ pods: [Int], group: Int, isSuspended: Bool = false) -> VictimUnit? {
        guard !pods.isEmpty else { return nil }
        return VictimUnit(
            kind, group: group, pods: pods, states: pods.map { self.snapshot.pods[$0] },
            cost: self.addingOwners(
                self.cost(of: pods, isShrink: kind == .shrink), evicting: isSuspended ? self.evicted(of: pods) : pods),
            isSuspended: isSuspended)
    }

    /// The members of a suspended gang that use their Jobs' retries all the same.
    private func evicted(of members: [Int]) -> [Int] {
        members.filter { !self.isInSuspendedGang($0) }
    }

    // MARK: Costs

    /// The cost of evicting these units. If a whole gang is evicted, its members above the minimum count in
    /// `evictedPods`, not in `shrunkPods`.
    func cost(_ units: [VictimUnit]) -> DisruptionCost {
        let gangs = Set(units.filter { $0.kind == .gang }.map(\.group))
        let sum = units.reduce(into: DisruptionCost()) { sum, unit in
            let goesWithGang = unit.kind == .shrink && gangs.contains(unit.group)
            sum.add(goesWithGang ? self.cost(of: unit.pods, isShrink: false) : unit.cost)
        }
        return self.addingOwners(sum, evicting: units.flatMap { $0.isSuspended ? self.evicted(of: $0.pods) : $0.pods })
    }

    /// Adds the effect of all these evictions together on the victims' Jobs and services.
    private func addingOwners(_ cost: DisruptionCost, evicting pods: [Int]) -> DisruptionCost {
        var cost = cost
        (cost.endedJobs, cost.jobWaitSeconds) = self.losses.effect(ofEvicting: pods, in: self.snapshot.pods)
        if self.leavesServiceDark(evicting: pods) {
            cost.price = max(cost.price, Self.nearlyEnding)
        }
        guard !self.isLowerBound else { return cost }
        // A replica whose successor must wait comes after the jobs that resume.
        var idle = self.idleDevices
        let homeless: [PodState] = self.replicas(among: pods).filter { !idle.take(for: $0) }
        if !homeless.isEmpty, case let dearest = self.known.dearestResumers ?? self.findDearestResumers() {
            let deviceCount: Int64 = Int64(homeless.reduce(0) { $0 + $1.deviceCount })
            cost.price = max(
                cost.price, max(dearest.job, dearest.device.multipliedSaturated(by: deviceCount)).addingSaturated(1))
        }
        return cost
    }

    /// - Complexity: O(pods).
    private func findDearestResumers() -> (job: Int64, device: Int64) {
        var (dearest, byGroup): ((job: Int64, device: Int64), [PodGroupKey: Int64]) = ((0, 0), [:])
        for pod in self.snapshot.pods where pod.node != nil && pod.usesDevices && pod.stopCost.kind == .resumes {
            let price: Int64 = self.rules.stopPrices.price(
                of: [pod], withNotice: self.terms.givesNotice, atSeconds: self.rules.now)
            if let group = pod.group { byGroup[group] = price.addingSaturated(byGroup[group] ?? 0) }
            dearest = (max(dearest.job, price), max(dearest.device, price / Int64(max(1, pod.deviceCount))))
        }
        dearest.job = max(dearest.job, byGroup.values.max() ?? 0)
        self.known.dearestResumers = dearest
        return dearest
    }

    /// Whether the pod is a replica, and its service has none that is ready.
    func isOfDarkService(_ pod: PodState) -> Bool {
        guard let service = pod.replica?.service else { return false }
        return self.servingPods[service]?.contains { self.snapshot.pods[$0].replica?.isReady == true } != true
    }

    private func replicas(among pods: [Int]) -> [PodState] {
        pods.lazy.map { self.snapshot.pods[$0] }.filter { $0.replica != nil && $0.usesDevices }
    }

    private func leavesServiceDark(evicting pods: [Int]) -> Bool {
        !self.isLowerBound
            && pods.contains { pod in
                guard let service = self.snapshot.pods[pod].replica?.service, let serving = self.servingPods[service]
                else { return false }
                return serving.allSatisfy { self.gonePods.contains($0) || pods.contains($0) }
            }
    }

    private func cost(of pods: [Int], isShrink: Bool) -> DisruptionCost {
        var (cost, penalty): (DisruptionCost, Int64) = (DisruptionCost(), 0)
        for index in pods {
            let pod = self.snapshot.pods[index]
            var one = DisruptionCost()
            if isShrink {
                one.shrunkPods = 1
                one.rankWeight = pod.rank.map { max(0, 1 << 20 - $0) } ?? 0
            } else {
                one.evictedPods = 1
                one.graceSeconds = Int(pod.stopCost.graceSeconds)
                // The youngest job loses least, so it would be chosen for ever.
                if self.rules.isPreemptedRepeatedly(pod) {
                    penalty = max(penalty, (1 << min(pod.preemptionCount, 10) - 1) * QueueRules.preemptionMemorySeconds)
                }
                one.highestPriority = Int(pod.priority)
                // `addingOwners` counts the ends of Jobs.
                if pod.stopCost.ownCause.kind == .ends, pod.jobRetries == nil { one.endedPods = 1 }
                one.checkpointSeconds = pod.stopCost.checkpointSeconds ?? 0
            }
            one.accelerators = pod.deviceCount
            let ranSeconds = pod.runningSinceSeconds > 0 ? max(0, self.rules.now - pod.runningSinceSeconds) : 0
            let (lost, isOver) = ranSeconds.multipliedReportingOverflow(by: Int64(pod.deviceCount))
            one.lostDeviceSeconds = isOver ? .max : lost
            one.age = -pod.runningSinceSeconds
            cost.add(one)
        }
        guard !isShrink, !self.isLowerBound else { return cost }
        let prices: StopPrices = self.rules.stopPrices
        let lost: Int64 = prices.lostSeconds(
            of: pods.map { self.snapshot.pods[$0] }, withNotice: self.terms.givesNotice, atSeconds: self.rules.now)
        cost.price = prices.price(losing: lost.addingSaturated(penalty), onDevices: cost.accelerators)
        return cost
    }
}
