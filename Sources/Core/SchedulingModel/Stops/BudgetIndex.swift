/// Finds the disruption budgets that cover a pod, without a look at all the others.
package struct BudgetIndex: Sendable {
    package private(set) var all: [DisruptionBudget]
    private var selectorsByNamespace: [String: SelectorIndex<Int>] = [:]

    package init(_ budgets: [DisruptionBudget]) {
        self.all = budgets
        for (position, budget) in budgets.enumerated() {
            self.selectorsByNamespace[budget.namespace, default: SelectorIndex()].add(position, budget.selector)
        }
    }

    /// Positions in `all`.
    package func positions(covering pod: PodState) -> [Int] {
        guard !self.all.isEmpty, let selectors = self.selectorsByNamespace[pod.key.namespace] else { return [] }
        return selectors.candidates(for: pod.labels).filter { self.all[$0].covers(pod) }
    }

    /// Whether these budgets differ from the index's own only in their counts.
    package func hasSelectors(of budgets: [DisruptionBudget]) -> Bool {
        budgets.elementsEqual(self.all) { $0 == $1 || $0.namespace == $1.namespace && $0.selector == $1.selector }
    }

    package mutating func update(to budgets: [DisruptionBudget]) {
        if self.hasSelectors(of: budgets) { self.all = budgets } else { self = BudgetIndex(budgets) }
    }

    /// Counts one eviction against the budgets of the pod.
    mutating func spend(on pod: PodState) {
        for position in self.positions(covering: pod) where self.all[position].disruptionsAllowed > 0 {
            self.all[position].disruptionsAllowed -= 1
        }
    }
}
