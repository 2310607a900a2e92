import SchedulingModel

/// The evictions that disruption budgets still allow within one plan.
struct BudgetLedger {
    private var budgets: [DisruptionBudget] = []
    private var pods: [PodState] = []
    private var selectorsByNamespace: [String: SelectorIndex<Int>] = [:]
    /// By budget.
    private var spent: [Int: Int] = [:]

    /// A ledger without budgets: it allows all evictions.
    init() {}

    init(_ snapshot: ClusterSnapshot) {
        (self.budgets, self.pods) = (snapshot.budgets, snapshot.pods)
        for (index, budget) in self.budgets.enumerated() {
            self.selectorsByNamespace[budget.namespace, default: SelectorIndex()].add(index, budget.selector)
        }
    }

    var isEmpty: Bool { self.budgets.isEmpty }

    /// - Complexity: O(pods).
    var coversAnyPod: Bool { !self.isEmpty && self.pods.indices.contains { !self.budgets(of: $0).isEmpty } }

    /// A pod covered by two budgets may never be evicted, because the eviction API refuses it.
    func allows(_ pods: [Int]) -> Bool {
        var taken: [Int: Int] = [:]
        for budgets in pods.lazy.map(self.budgets(of:)) where !budgets.isEmpty {
            if budgets.count > 1 { return false }
            taken[budgets[0], default: 0] += 1
        }
        return taken.allSatisfy { $1 + self.spent[$0, default: 0] <= self.budgets[$0].disruptionsAllowed }
    }

    mutating func spend(_ pods: [Int]) {
        for budget in pods.flatMap(self.budgets(of:)) { self.spent[budget, default: 0] += 1 }
    }

    private func budgets(of index: Int) -> [Int] {
        guard !self.isEmpty, case let pod = self.pods[index], pod.node != nil else { return [] }
        let candidates = self.selectorsByNamespace[pod.key.namespace]?.candidates(for: pod.labels) ?? []
        return candidates.filter { self.budgets[$0].covers(pod) }
    }
}
