import PlacementSolver
import SchedulingModel

/// The evictions that one plan has decided so far.
struct PreemptionRecord {
    var preemptions: [Preemption] = []
    /// Pods for which capacity is reserved. The solver state counts them on their future nodes, in addition to the
    /// victims that still run there.
    var reserved: [Int] = []
    var victims: Set<Int> = []
    /// Top-level groups that lose members. They get no new members in the same plan.
    var victimGroups: Set<Int> = []
    var budgets: BudgetLedger
    var stepsLeft: Int
    /// Single pods for which no victims were found; identical pods share a key. The value is the fix that would help if
    /// disruption budgets allowed its evictions. Entries stay valid for the whole cycle, because free capacity only
    /// shrinks.
    var hopeless: [RefusalKey: Fix?] = [:]
    /// The lowest priority among pods that may be evicted. Nil if there are none.
    let lowestPriority: Int32?
    /// Pods that are already terminating, in snapshot order.
    let leaving: [Int]
    /// Pods and gangs that will fit once the terminating pods are gone. Pods of lower priority must not take that
    /// capacity in the meantime.
    var patient: [DemandUnit] = []
    /// The pods of all units that have been in `patient`.
    var patientPods: [Int] = []
    /// How many more pods or gangs that cannot preempt may be checked for whether they fit once the terminating pods
    /// are gone.
    var patientTrialsLeft = 64
    /// Pods that another scheduler has nominated to a node, and whose capacity is not reserved yet. Lowest priority
    /// first.
    var foreignNominees: [Int] = []
    /// The possible victims. Created when first needed, because most plans evict no pods.
    var candidates: VictimUnits?
    /// The number of placed pods that `candidates` already takes into account.
    var seenPlacedCount = 0

    init(_ snapshot: ClusterSnapshot, _ configuration: PlannerConfiguration) {
        self.budgets = BudgetLedger(snapshot)
        self.stepsLeft = configuration.preemptionStepLimit
        self.lowestPriority =
            configuration.preempts ? snapshot.pods.lazy.filter(\.isEvictable).map(\.priority).min() : nil
        self.leaving = configuration.preempts ? snapshot.pods.indices.filter { snapshot.pods[$0].isLeaving } : []
    }
}

extension PlanningCycle {
    /// One search may use the remaining steps divided by this number, so that a long search leaves steps for later
    /// ones.
    private static func shareOfSteps(_ subject: DemandUnit.Subject) -> Int {
        switch subject {
        case .pod: 64
        case .group: 8
        }
    }

    /// Reserves capacity for units that wait for pods to terminate, and finds victims for units that may preempt.
    ///
    /// - Returns: The units for which no capacity is reserved.
    mutating func preempting(_ units: [DemandUnit]) -> [DemandUnit] {
        guard self.configuration.preempts else { return units }
        return units.filter { !self.reserveRoom(for: $0) }
    }

    private mutating func reserveRoom(for unit: DemandUnit) -> Bool {
        let pods = unit.pods.filter { self.state.node(of: $0) == nil }
        guard !pods.isEmpty else { return false }
        let isNominated = pods.contains { self.snapshot.pods[$0].nominatedNode != nil }
        let priority = pods.map { self.snapshot.pods[$0].priority }.min() ?? 0
        let mayEvict =
            pods.allSatisfy { self.snapshot.pods[$0].mayPreempt }
            && self.preemption.lowestPriority.map { $0 < priority } ?? false
        guard isNominated || mayEvict || !self.preemption.leaving.isEmpty else { return false }
        let key = RefusalKey(pods[0], &self.state)
        if !isNominated, case .pod = unit.subject, let fix = self.preemption.hopeless[key] {
            if let fix { self.explainer.setFix(fix, of: pods) }
            return false
        }
        guard isNominated || mayEvict || self.mayBePatient() else { return false }
        guard isNominated || self.preemption.stepsLeft > 0 else {
            self.preemptionLimitReached = true
            return false
        }
        guard !self.isAlreadySatisfied(unit) else { return false }

        // The search works on the expected future state: terminating pods are gone, and pods with reservations are on
        // their nodes.
        self.state.expectLater(self.preemption.reserved, false)
        defer { self.state.expectLater(self.preemption.reserved, true) }
        let leaving = Set(self.preemption.leaving).union(self.preemption.victims).sorted()
        let start = self.state.checkpoint
        let places = leaving.compactMap { pod in self.state.candidate(of: pod).map { (pod: pod, place: $0) } }
        for pod in leaving { self.state.release(pod) }
        let search = PreemptionSearch(
            subject: unit.subject, victims: self.victims(), priority: mayEvict ? priority : nil,
            budgets: self.preemption.budgets,
            stepLimit: max(1, self.preemption.stepsLeft / Self.shareOfSteps(unit.subject)))
        let result = search.run(on: &self.state)
        self.preemption.stepsLeft -= result.stepCount
        if result.limitReached { self.preemptionLimitReached = true }
        let isReserved = result.victims.map { !$0.isEmpty || isNominated || !self.preemption.victims.isEmpty } ?? false
        guard let victims = result.victims, isReserved else {
            let forbidden = result.victims == nil && mayEvict ? self.forbiddenEvictions(search) : nil
            self.state.rollback(to: start)
            if result.victims != nil {
                self.preemption.patient.append(unit)
                self.preemption.patientPods += pods
            }
            if let forbidden { self.explainer.setFix(forbidden, of: pods) }
            if result.victims == nil, case .pod = unit.subject { self.preemption.hopeless[key] = .some(forbidden) }
            return false
        }
        self.keepRoom(for: unit, search, victims, besides: places)
        return true
    }

    /// The evictions that would be enough if no disruption budget forbade them. The pending pod's explanation can then
    /// name the budget instead of recommending new nodes.
    private mutating func forbiddenEvictions(_ search: PreemptionSearch) -> Fix? {
        guard self.configuration.searchesFixes, !self.preemption.budgets.isEmpty, self.preemption.stepsLeft > 0 else {
            return nil
        }
        var search = search
        search.budgets = BudgetLedger()
        let result = search.run(on: &self.state)
        self.preemption.stepsLeft -= result.stepCount
        guard let victims = result.victims, !victims.isEmpty else { return nil }
        let pods = victims.flatMap(\.pods).map { self.snapshot.pods[$0] }
        return .preempt(pods: pods.map(\.key).sorted(), nodes: Set(pods.compactMap(\.node)).sorted())
    }

    private mutating func mayBePatient() -> Bool {
        self.preemption.patientTrialsLeft -= 1
        return self.preemption.patientTrialsLeft >= 0
    }

    /// Reserves capacity for the pods and gangs that wait for terminating pods, so that pods of lower priority do not
    /// take it. The plan does not list these reservations, because the next plan makes them again.
    mutating func keepPatientRoom() {
        for unit in self.preemption.patient {
            let search = PreemptionSearch(
                subject: unit.subject, victims: self.victims(), priority: nil, budgets: self.preemption.budgets,
                stepLimit: 1)
            self.bookLater(besides: Set(self.preemption.leaving).union(self.preemption.victims).sorted()) { state in
                search.place(on: &state)
            }
        }
        self.preemption.patient = []
    }

    /// Reserves the capacity of pods that another scheduler has nominated to a node, so that pods of lower priority do
    /// not take it. That scheduler has already evicted pods to free this capacity, and would evict more. kube-scheduler
    /// keeps the nomination even if the pod no longer fits there (`NominatedNodeNameForExpectation`, on since 1.35).
    ///
    /// A pod whose gang also has pending members gets no reservation, because the gang would count it as running.
    mutating func keepForeignRoom(from priority: Int) {
        while let pod = self.preemption.foreignNominees.last, Int(self.snapshot.pods[pod].priority) >= priority {
            self.preemption.foreignNominees.removeLast()
            guard let node = self.snapshot.pods[pod].nominatedNode.flatMap(self.snapshot.nodeIndex) else { continue }
            let top = self.state.groups.topGroupByPod[pod]
            let gang = top < 0 ? [] : self.state.groups.pods(below: top)
            guard !gang.contains(where: { self.snapshot.pods[$0].schedulingPhase == .pending }) else { continue }
            let leaving = self.state.pods(on: node).filter {
                self.snapshot.pods[$0].isLeaving || self.preemption.victims.contains($0)
            }
            self.bookLater(besides: leaving) { state in
                state.assume(pod, state.fit(pod, on: node) ?? state.overcommittedPlace(of: pod, on: node))
                return [pod]
            }
        }
    }

    /// Reserves capacity that terminating pods will free: removes the `leaving` pods, calls `place`, and then restores
    /// them. Pods that are placed afterwards must fit both before and after the `leaving` pods are gone.
    private mutating func bookLater(besides leaving: [Int], _ place: (inout SolverState) -> [Int]) {
        self.state.expectLater(self.preemption.reserved, false)
        defer { self.state.expectLater(self.preemption.reserved, true) }
        let places = leaving.compactMap { pod in self.state.candidate(of: pod).map { (pod: pod, place: $0) } }
        for pod in leaving { self.state.release(pod) }
        let booked = place(&self.state)
        for (pod, place) in places { self.state.assume(pod, place) }
        self.preemption.reserved += booked
        self.fillPlanIsDue = self.fillPlanIsDue || !booked.isEmpty
    }

    /// Reserves capacity for the unit: removes the victims, places the unit, and then restores the victims. Pods that
    /// are placed afterwards must fit both before and after the evictions.
    private mutating func keepRoom(
        for unit: DemandUnit, _ search: PreemptionSearch, _ victims: [VictimUnit],
        besides leaving: [(pod: Int, place: Candidate)]
    ) {
        let evicted = victims.flatMap(\.pods)
        let places = evicted.compactMap { pod in self.state.candidate(of: pod).map { (pod: pod, place: $0) } }
        for pod in evicted { self.state.release(pod) }
        let reserved = search.place(on: &self.state)
        let reservations = reserved.map { pod in
            self.assignment(of: pod)
        }
        for (pod, place) in leaving + places { self.state.assume(pod, place) }
        self.fillPlanIsDue = true
        self.preemption.reserved += reserved
        self.preemption.victims.formUnion(evicted)
        let groups = Set(victims.map(\.group).filter { $0 >= 0 })
        self.preemption.victimGroups.formUnion(groups)
        self.preemption.candidates?.remove(groups: groups, pods: Set(evicted))
        self.preemption.budgets.spend(evicted)
        var group: PodGroupKey?
        if case .group(let top) = unit.subject { group = self.state.groups.groups[top].key }
        let preemption = Preemption(
            group: group, reservations: reservations, disruptions: self.disruptions(victims))
        self.preemption.preemptions.append(preemption)
        if !victims.isEmpty {
            let nodes = Set(evicted.compactMap { self.snapshot.pods[$0].node }).sorted()
            self.explainer.setFix(.preempt(pods: preemption.victims, nodes: nodes), of: reserved)
        }
    }

    /// One disruption per single pod and per gang.
    private func disruptions(_ victims: [VictimUnit]) -> [Disruption] {
        var byGroup: [Int: [VictimUnit]] = [:]
        var disruptions: [Disruption] = []
        for unit in victims {
            if unit.group >= 0 {
                byGroup[unit.group, default: []].append(unit)
            } else {
                disruptions.append(self.disruption(.pod, nil, unit.pods))
            }
        }
        for (group, units) in byGroup {
            let kind: Disruption.Kind = units.contains { $0.kind == .gang } ? .gang : .shrink
            disruptions.append(
                self.disruption(kind, self.state.groups.groups[group].key, units.flatMap(\.pods)))
        }
        return disruptions.sorted { $0.pods.lexicographicallyPrecedes($1.pods) }
    }

    private func disruption(_ kind: Disruption.Kind, _ group: PodGroupKey?, _ pods: [Int]) -> Disruption {
        Disruption(
            kind: kind, group: group, pods: pods.map { self.snapshot.pods[$0].key }.sorted(),
            priority: pods.map { self.snapshot.pods[$0].priority }.max() ?? 0)
    }

    /// Removes the reserved pods from the state, because they have no node yet.
    mutating func forgetReservations() {
        self.state.expectLater(self.preemption.reserved, false)
        for pod in self.preemption.reserved { self.state.release(pod) }
    }

    /// Whether the gang must not preempt, because it loses members in this plan or is not blocked by a lack of
    /// capacity. For example, a gang that has its minimum may not evict pods for additional members.
    private mutating func isAlreadySatisfied(_ unit: DemandUnit) -> Bool {
        guard case .group(let top) = unit.subject else { return false }
        if self.preemption.victimGroups.contains(top) { return true }
        let start = self.state.checkpoint
        defer { self.state.rollback(to: start) }
        if case .noRoom = self.state.placeGroup(top, PreemptionSearch.query) { return false }
        return true
    }

    /// The pods that may be evicted now. A gang that got a member in this plan is left out.
    private mutating func victims() -> VictimUnits {
        var candidates = self.preemption.candidates ?? VictimUnits(self.state)
        if self.preemption.seenPlacedCount != self.placedPods.count {
            self.preemption.seenPlacedCount = self.placedPods.count
            let groups = Set(self.placedPods.map { self.state.groups.topGroupByPod[$0] }.filter { $0 >= 0 })
            candidates.remove(groups: groups, pods: [])
        }
        self.preemption.candidates = candidates
        return candidates
    }
}
