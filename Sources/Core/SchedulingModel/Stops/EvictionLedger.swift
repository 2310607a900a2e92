/// Says whether pods may be evicted together, and counts evictions against disruption budgets and the retries of Jobs.
/// Only the verifier has a count of its own.
package struct EvictionLedger: Sendable {
    /// With what they still allow.
    package var budgets: [DisruptionBudget] { self.index.all }
    package private(set) var jobLosses: JobLosses
    private var index: BudgetIndex
    private let minRunSeconds: Int64
    private let nowSeconds: Int64

    /// - Parameter terminating: Pods that the budgets have counted, and their Jobs perhaps not yet.
    /// - Complexity: Linear in the budgets and these pods.
    package init(
        budgets: [DisruptionBudget] = [], terminating: [PodState] = [], minRunSeconds: Int64 = 0,
        atSeconds now: Int64 = 0
    ) {
        (self.index, self.jobLosses) = (BudgetIndex(budgets), JobLosses(leaving: terminating))
        (self.minRunSeconds, self.nowSeconds) = (minRunSeconds, now)
    }

    /// What keeps these pods from being evicted together; nil if nothing does. A budget is named last.
    ///
    /// - Parameter passingBudgets: Whether the budgets that yield to a take-back do not count. See `PodState.budgetYields`.
    package func obstacle(to pods: [PodState], for cause: EvictionCause, passingBudgets: Bool = false) -> Protection? {
        for pod in pods {
            let isYoung =
                self.minRunSeconds > 0 && pod.runningSinceSeconds.addingSaturated(self.minRunSeconds) > self.nowSeconds
            if let protection = cause.protection(of: pod, isYoung: isYoung) { return protection }
        }
        if cause.respects.contains(.retries) {
            let counted = pods.filter { $0.jobRetries != nil && cause.countsRetries(of: $0) }
            let later = cause.leavesRetries ? Self.lostInCrash(of: counted) : []
            if !self.jobLosses.endedJobs(byEvicting: counted + later).isEmpty { return .retries }
        }
        let bound: [PodState] = passingBudgets && cause == .guarantee ? pods.filter { !$0.budgetYields } : pods
        return cause.respects.contains(.budget) && !self.budgetsAllow(bound) ? .budget : nil
    }

    /// The members of a gang fail together. Of a Job's other pods, one fails.
    private static func lostInCrash(of pods: [PodState]) -> [PodState] {
        var jobs: Set<ControllerKey> = []
        return pods.filter { $0.group != nil || $0.jobRetries?.index != nil || jobs.insert($0.controller).inserted }
    }

    /// Whether nothing but a budget keeps these pods from being evicted together.
    package func allowsLater(_ pods: [PodState], for cause: EvictionCause) -> Bool {
        self.obstacle(to: pods, for: cause) ?? .budget == .budget
    }

    /// Counts the eviction of these pods.
    package mutating func spend(_ pods: some Sequence<PodState>) {
        for pod in pods where !pod.isTerminating {
            self.jobLosses.add(pod)
            if pod.node != nil { self.index.spend(on: pod) }
        }
    }

    /// Makes evictions that are checked one by one leave as many retries as if they were checked together.
    package mutating func keepRetriesForCrash(of pods: [PodState]) {
        for pod in pods where pod.group != nil || pod.jobRetries?.index != nil { self.jobLosses.add(pod) }
    }

    // MARK: Budgets

    /// Why the API server would refuse evictions.
    package enum BudgetObjection: Sendable {
        case exhausted([DisruptionBudget])
        /// These budgets cover one pod. Such a pod can never be evicted.
        case overlapping([DisruptionBudget])
    }

    package func budgetObjection(to pods: some Sequence<PodState>) -> BudgetObjection? {
        guard !self.budgets.isEmpty else { return nil }
        var taken: [Int: Int] = [:]
        var overlap: [Int]?
        for budgets in pods.lazy.map(self.budgets(of:)) {
            if budgets.count > 1 { overlap = overlap ?? budgets }
            for budget in budgets { taken[budget, default: 0] += 1 }
        }
        let exhausted = taken.compactMap { $1 > self.budgets[$0].disruptionsAllowed ? $0 : nil }
        guard exhausted.isEmpty else { return .exhausted(exhausted.sorted().map { self.budgets[$0] }) }
        return overlap.map { .overlapping($0.sorted().map { self.budgets[$0] }) }
    }

    package func budgetsAllow(_ pods: some Sequence<PodState>) -> Bool { self.budgetObjection(to: pods) == nil }

    package func hasBudget(for pod: PodState) -> Bool { !self.budgets(of: pod).isEmpty }

    /// A pod without a node counts against no budget.
    private func budgets(of pod: PodState) -> [Int] {
        pod.node == nil ? [] : self.index.positions(covering: pod)
    }
}
