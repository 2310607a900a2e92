import SchedulingModel

/// Which pods may be evicted or moved for a pending pod or gang. The search for victims and the search for fixes both
/// ask this rule; the verifier has its own.
///
/// Whether a pod can leave its node at all is `PodState.isEvictable`. Disruption budgets are in `BudgetLedger`.
struct EvictionRule {
    /// Whether Berth may evict by itself. If not, a fix can still name the pods to evict by hand.
    let mayPreempt: Bool
    /// Whether a fix may ask to move a pod that its owner would have to create again.
    private var movesPodsWithoutController = false
    private let lowestPriority: Int32
    /// The highest priority of a pod that may be asked to move.
    private let movablePriority: Int32

    init(for pod: PodState) {
        self.mayPreempt = pod.mayPreempt
        self.lowestPriority = pod.priority
        self.movablePriority = .max
    }

    /// - Parameter members: The gang's pending members.
    init(forGang members: [PodState]) {
        self.mayPreempt = members.allSatisfy(\.mayPreempt)
        self.lowestPriority = members.map(\.priority).min() ?? 0
        self.movablePriority = members.map(\.priority).max() ?? 0
    }

    /// Whether a victim may have this priority. It must be lower than that of every pending pod.
    func outranks(_ priority: Int32) -> Bool { priority < self.lowestPriority }

    /// Whether a fix may propose to move the pod to another node. A gang moves no pod of a higher priority.
    func mayMove(_ pod: PodState, under budgets: [DisruptionBudget]) -> Bool {
        pod.isEvictable && !pod.refusesDisruption && pod.priority <= self.movablePriority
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
