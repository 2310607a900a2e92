import SchedulingModel

/// Which pods may be evicted or moved for a pending pod or gang. Preemption, reservations and fixes all ask this rule;
/// the verifier has its own.
///
/// Disruption budgets are counted in `BudgetLedger`.
struct EvictionRule {
    /// Whether Berth may evict by itself. If not, a fix can still name the pods to evict by hand.
    let mayPreempt: Bool
    /// Whether a fix may ask to move a pod that its owner would have to create again.
    private var movesPodsWithoutController = false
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
    func outranks(_ priority: Int32) -> Bool { priority < self.lowestPriority }

    /// Whether the pod may be evicted now, for any workload of a higher priority.
    static func isPossibleVictim(_ pod: PodState, _ rules: QueueRules) -> Bool {
        pod.isEvictable && !rules.isYoung(pod)
    }

    /// Whether a fix may propose to evict the pod. A terminating pod needs no protection.
    func mayEvict(_ pod: PodState) -> Bool {
        self.outranks(pod.priority) && (pod.isTerminating || Self.isPossibleVictim(pod, self.rules))
    }

    /// Whether Berth can evict the pod at any time from now on or, if it is pending, after it has got a node.
    func mayEvictAtAnyTime(_ pod: PodState, under budgets: [DisruptionBudget]) -> Bool {
        guard self.mayPreempt, self.outranks(pod.priority) else { return false }
        let isPossible =
            pod.node == nil
            ? self.rules.policy.minRunSeconds == 0 && !pod.isDaemonOrStaticPod && !pod.isProtected && !pod.isTerminating
            : Self.isPossibleVictim(pod, self.rules)
        return isPossible && !budgets.contains { $0.covers(pod) }
    }

    /// Whether a fix may propose to move the pod to another node. A gang moves no pod of a higher priority.
    func mayMove(_ pod: PodState, under budgets: [DisruptionBudget]) -> Bool {
        Self.isPossibleVictim(pod, self.rules) && !pod.refusesDisruption && pod.priority <= self.movablePriority
            && !self.rules.isPreemptedRepeatedly(pod)
            && (self.movesPodsWithoutController || pod.succession != .notRecreated)
            && Self.mayMoveTogether([pod], under: budgets)
    }

    /// A move that `search` finds. It names pods without a controller only if no other move is found.
    func bestMove(in snapshot: ClusterSnapshot, _ search: (EvictionRule) -> Fix?) -> Fix? {
        var lenient = self
        lenient.movesPodsWithoutController = true
        // Most searches find nothing, so the wider one comes first.
        let fix = search(lenient)
        guard case .movePods(let pods, _)? = fix,
            pods.compactMap(snapshot.podIndex).contains(where: { snapshot.pods[$0].succession == .notRecreated })
        else { return fix }
        return search(self) ?? fix
    }

    /// Whether the budgets allow evicting all these pods, and their Jobs replace them.
    static func mayMoveTogether(_ pods: [PodState], under budgets: [DisruptionBudget]) -> Bool {
        budgets.allSatisfy { pods.count(where: $0.covers) <= max(0, $0.disruptionsAllowed) }
            && JobLosses(pods).endedJobs(byEvicting: pods).isEmpty
    }

    /// The fix that evicts these pods.
    func fix(evicting pods: [PodKey], from nodes: [NodeName]) -> Fix {
        self.mayPreempt ? .preempt(pods: pods, nodes: nodes) : .freePods(pods: pods, nodes: nodes)
    }
}
