package import SchedulingModel

extension PlacementVerifier {
    /// Every rule that a plan's assignments and preemptions break. Its reports and totals are not checked.
    package func violations(ofDecisionsIn plan: Plan) -> [Violation] {
        let violations = self.violations(of: plan.assignments)
        guard !plan.preemptions.isEmpty else { return violations }
        let (placed, snapshot) = (Set(plan.assignments.map(\.pod)), self.snapshot)
        return violations
            + self.preemptionViolations(in: plan) { key in
                !placed.contains(key) && snapshot.podIndex(of: key).map { snapshot.pods[$0].isDemand } ?? false
            }
    }
}
