import SchedulingModel

/// Which pods may be evicted or moved for a pending pod or gang. Preemption, reservations and fixes all ask this rule;
/// the verifier has its own.
///
/// It compares priorities. `EvictionCause` has the protections.
struct EvictionRule {
    /// Whether Berth may evict by itself. If not, a fix can still name the pods to evict by hand.
    let mayPreempt: Bool
    /// Set if the workload takes back its guarantee. The victims must be borrowers, and may have its own priority.
    var excess: ExcessLedger?
    /// The most expensive stop that a fix may propose.
    private var dearestStop = StopCost.Kind.ends
    private let lowestPriority: Int32
    /// The highest priority of a pod that may be asked to move.
    private let movablePriority: Int32
    private let rules: QueueRules

    init(for pod: PodState, _ rules: QueueRules) {
        self.rules = rules
        self.mayPreempt = pod.mayPreempt
        self.lowestPriority = pod.priority
        self.movablePriority = .max
    }

    /// - Parameter members: The positions of the gang's pending members.
    init(forGang members: [Int], in pods: [PodState], _ rules: QueueRules) {
        let priorities = members.map { pods[$0].priority }
        self.rules = rules
        self.mayPreempt = members.allSatisfy { pods[$0].mayPreempt }
        self.lowestPriority = priorities.min() ?? 0
        self.movablePriority = priorities.max() ?? 0
    }

    /// Whether a victim may have this priority. It must be lower than that of every pending pod.
    func outranks(_ priority: Int32) -> Bool {
        priority < self.lowestPriority || priority == self.lowestPriority && self.excess != nil
    }

    /// Whether the pod may be evicted now, for any workload of a higher priority.
    static func isPossibleVictim(_ pod: PodState, _ rules: QueueRules) -> Bool {
        pod.node != nil && !pod.isTerminating
            && EvictionCause.preemption.protection(of: pod, isYoung: rules.isYoung(pod)) == nil
    }

    /// Whether a fix may propose to evict the pod. A terminating pod needs no protection.
    func mayEvict(_ pod: PodState) -> Bool {
        self.outranks(pod.priority)
            && (pod.isTerminating || pod.victimKind <= self.dearestStop && Self.isPossibleVictim(pod, self.rules))
    }

    /// Whether Berth can evict the pod at any time from now on or, if it is pending, after it has got a node.
    func mayEvictAtAnyTime(_ pod: PodState, under budgets: [DisruptionBudget]) -> Bool {
        guard self.mayPreempt, self.outranks(pod.priority), !pod.isTerminating else { return false }
        let isYoung = pod.node == nil ? self.rules.policy.minRunSeconds > 0 : self.rules.isYoung(pod)
        return EvictionCause.preemption.protection(of: pod, isYoung: isYoung) == nil
            && !budgets.contains { $0.covers(pod) }
    }

    /// Whether a fix may propose to move the pod to another node. A gang moves no pod of a higher priority.
    func mayMove(_ pod: PodState, _ ledger: EvictionLedger) -> Bool {
        !pod.isTerminating && pod.priority <= self.movablePriority && pod.victimKind <= self.dearestStop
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
        switch stopped.map(\.victimKind).max() {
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
