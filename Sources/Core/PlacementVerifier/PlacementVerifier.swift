public import SchedulingModel

/// Checks a plan independently of the planner, from the model alone and with the simplest possible code.
///
/// The verifier shares no code with the planner except `SchedulingModel`. It checks only whether the plan is valid. It
/// does not check whether a better plan exists, or whether pods were placed in priority order.
///
/// Assignments are replayed in the plan's order. Each is checked against the cluster and the assignments before it;
/// rules about a group are checked after the group's last assignment. The existing cluster may violate any rule, but
/// the plan must not make a violation worse.
public struct PlacementVerifier: Sendable {
    let snapshot: ClusterSnapshot
    let forest: GroupForest

    public init(snapshot: ClusterSnapshot) {
        self.snapshot = snapshot
        self.forest = GroupForest(snapshot)
    }

    /// Every rule that the plan breaks: first those about placements, then those about reported groups, pending pods
    /// and totals.
    ///
    /// - Complexity: O(*p* + *n*) for *p* pods and *n* nodes, and the same again for each distinct spread
    ///   constraint. An assignment with affinity also looks at the pods of its domain.
    public func violations(in plan: Plan) -> [Violation] {
        let (replay, violations) = self.replayed(plan.assignments)
        let pending = plan.preemptions.isEmpty ? [] : Set(plan.pending.map(\.pod))
        return violations + replay.reportViolations(in: plan) + replay.pendingViolations(in: plan)
            + replay.summaryViolations(in: plan) + self.preemptionViolations(in: plan, isPending: pending.contains)
    }

    /// Every rule that the assignments break. Does not check a plan's reports on groups, pending pods and totals.
    public func violations(of assignments: [Assignment]) -> [Violation] {
        assignments.isEmpty ? [] : self.replayed(assignments).violations
    }

    private func replayed(_ assignments: [Assignment]) -> (replay: PlanReplay, violations: [Violation]) {
        var replay = PlanReplay(snapshot: self.snapshot, self.forest, assumingOn: Set(assignments.map(\.node)))
        var violations: [Violation] = []
        let roots = assignments.map { self.root(of: $0.pod) }
        var lastOfRoot: [PodGroupKey: Int] = [:]
        for (position, root) in roots.enumerated() { if let root { lastOfRoot[root] = position } }
        for (position, assignment) in assignments.enumerated() {
            violations += replay.assume(assignment)
            guard let root = roots[position], lastOfRoot[root] == position else { continue }
            violations += replay.lateAffinityViolations(under: root)
        }
        for root in replay.touchedRoots { violations += replay.groupViolations(under: root) }
        return (replay, violations + Self.scattered(roots))
    }

    private func root(of pod: PodKey) -> PodGroupKey? {
        self.snapshot.podIndex(of: pod).flatMap { self.snapshot.pods[$0].group }.map(self.forest.root(of:))
    }

    /// Groups whose members are not adjacent in the list.
    private static func scattered(_ roots: [PodGroupKey?]) -> [Violation] {
        var finished: Set<PodGroupKey> = []
        var violations: [Violation] = []
        for (position, root) in roots.enumerated() {
            guard let root, position == 0 || roots[position - 1] != root else { continue }
            if !finished.insert(root).inserted { violations.append(Violation(.groupScattered, group: root)) }
        }
        return violations
    }
}
