import SchedulingModel

/// Which pods may be evicted or moved for a pending pod or gang. Preemption, reservations and fixes all ask this rule;
/// the verifier has its own.
///
/// It compares priorities and guarantees. `EvictionCause` has the protections.
struct EvictionRule {
    /// Whether Berth may evict by itself. If not, a fix can still name the pods to evict by hand.
    let mayPreempt: Bool
    /// Set if the victims must be borrowers: in a take-back, and in a search for the victims of work that `sparesGuarantees`.
    var excess: ExcessLedger?
    /// Set if a take-back finds too few victims that their disruption budgets allow.
    var passesBudgets: Bool = false
    /// Empty without guarantees.
    let owner: String
    /// Whether the workload evicts no guaranteed work of other teams. See `PodState.isOutsideGuarantees`.
    let sparesGuarantees: Bool
    /// See `PodState.waitsForCheckpoints`.
    let givesNotice: Bool
    /// The most expensive stop that a fix may propose.
    private var dearestStop = StopCost.Kind.ends
    private let lowestPriority: Int32
    /// The highest priority of a pod that may be asked to move.
    private let movablePriority: Int32
    private let rules: QueueRules

    init(for pod: PodState, _ rules: QueueRules) {
        self.rules = rules
        self.mayPreempt = pod.mayPreempt
        self.givesNotice = pod.waitsForCheckpoints
        self.lowestPriority = pod.priority
        self.movablePriority = .max
        let hasGuarantees: Bool = !rules.policy.guarantees.isEmpty
        self.owner = hasGuarantees ? rules.policy.owner(of: pod) : ""
        self.sparesGuarantees = hasGuarantees && !pod.isOutsideGuarantees
    }

    /// - Parameter members: The positions of the gang's pending members.
    init(forGang members: [Int], in pods: [PodState], _ rules: QueueRules) {
        let priorities = members.map { pods[$0].priority }
        self.rules = rules
        self.mayPreempt = members.allSatisfy { pods[$0].mayPreempt }
        self.givesNotice = members.first.map { pods[$0].waitsForCheckpoints } ?? true
        self.lowestPriority = priorities.min() ?? 0
        self.movablePriority = priorities.max() ?? 0
        let first: Int? = rules.policy.guarantees.isEmpty ? nil : members.first
        self.owner = first.map { rules.policy.owner(of: pods[$0]) } ?? ""
        self.sparesGuarantees = first != nil && !members.allSatisfy { pods[$0].isOutsideGuarantees }
    }

    var isTakeBack: Bool { self.excess?.purpose == .takeBack }

    /// Whether a victim may have this priority. Except in a take-back, it must be lower than that of every pending pod.
    func outranks(_ priority: Int32) -> Bool { priority < self.lowestPriority || self.isTakeBack }

    /// Whether guarantees allow the eviction of the unit. A take-back ignores the priority of borrowers.
    ///
    /// - Parameter extra: The other members that its eviction ends.
    func guaranteesAllow(evicting unit: VictimUnit, with extra: [PodState]) -> Bool {
        guard let excess else { return true }
        func isSpared(_ pod: PodState) -> Bool { pod.priority > self.lowestPriority && pod.isSparedByLowerPriorities }
        return excess.covers(extra.isEmpty ? excess.footprint(of: unit) : excess.footprint(of: unit.states + extra))
            && !(unit.priority > self.lowestPriority && unit.states.contains(where: isSpared))
            && !extra.contains(where: isSpared)
            && (unit.kind != .gang || self.mayTakeBack(minimum: unit.states, besides: extra))
    }

    /// Whether these pods may go although their budgets forbid it. A team's own budgets always hold.
    func passesBudgets(of pods: [PodState]) -> Bool {
        self.passesBudgets && !pods.contains { self.rules.policy.owner(of: $0) == self.owner }
    }

    /// Whether a take-back may evict the minimum of an elastic gang. A gang of a higher priority must borrow even without
    /// its extra members, or it would get the same devices again.
    private func mayTakeBack(minimum: [PodState], besides extra: [PodState]) -> Bool {
        guard !extra.isEmpty, var excess, self.isTakeBack,
            minimum.contains(where: { $0.priority > self.lowestPriority })
        else { return true }
        return extra.allSatisfy { excess.spend([$0]) } && excess.spend(minimum)
    }

    /// Whether a guarantee protects the pod from the workload, or may do so later.
    private func mayBeGuaranteed(_ pod: PodState) -> Bool {
        self.sparesGuarantees && self.rules.policy.mayGuarantee(pod, against: self.owner)
    }

    /// Whether the pod may be evicted now, for any workload of a higher priority.
    static func isPossibleVictim(_ pod: PodState, _ rules: QueueRules) -> Bool {
        pod.node != nil && !pod.isTerminating
            && EvictionCause.preemption.protection(of: pod, isYoung: rules.isYoung(pod)) == nil
    }

    /// Whether a fix may propose to evict the pod. A terminating pod needs no protection.
    func mayEvict(_ pod: PodState) -> Bool {
        self.outranks(pod.priority)
            && (pod.isTerminating
                || pod.stopCost.kind <= self.dearestStop && Self.isPossibleVictim(pod, self.rules)
                    && !self.mayBeGuaranteed(pod))
    }

    /// Whether Berth can evict the pod at any time from now on or, if it is pending, after it has got a node.
    func mayEvictAtAnyTime(_ pod: PodState, under budgets: [DisruptionBudget]) -> Bool {
        guard self.mayPreempt, self.outranks(pod.priority), !pod.isTerminating, !self.mayBeGuaranteed(pod) else {
            return false
        }
        let isYoung = pod.node == nil ? self.rules.policy.minRunSeconds > 0 : self.rules.isYoung(pod)
        return EvictionCause.preemption.protection(of: pod, isYoung: isYoung) == nil
            && !budgets.contains { $0.covers(pod) }
    }

    /// Whether a fix may propose to move the pod to another node. A gang moves no pod of a higher priority.
    func mayMove(_ pod: PodState, _ ledger: EvictionLedger) -> Bool {
        !pod.isTerminating && pod.priority <= self.movablePriority && pod.stopCost.kind <= self.dearestStop
            && !self.rules.isPreemptedRepeatedly(pod) && ledger.obstacle(to: [pod], for: .advice) == nil
    }

    /// The fix with the cheapest kind of stop that `search` finds.
    func cheapestFix(in snapshot: ClusterSnapshot, _ search: (EvictionRule) -> Fix?) -> Fix? {
        // Most searches find nothing, so the widest one comes first.
        guard let fix = search(self) else { return nil }
        let stopped = fix.stoppedPods.compactMap(snapshot.podIndex).map { snapshot.pods[$0] }.filter {
            !$0.isTerminating
        }
        var stricter = self
        switch stopped.map(\.stopCost.kind).max() {
        case .ends?: stricter.dearestStop = .repeats
        case .repeats?: stricter.dearestStop = .resumes
        case .resumes?, .serves?, nil: return fix
        }
        return stricter.cheapestFix(in: snapshot, search) ?? fix
    }

    /// The fix that evicts these pods.
    func fix(evicting pods: [PodKey], from nodes: [NodeName]) -> Fix {
        self.mayPreempt ? .preempt(pods: pods, nodes: nodes) : .freePods(pods: pods, nodes: nodes)
    }
}
