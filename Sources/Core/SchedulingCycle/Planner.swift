import PlacementSolver
public import PlacementVerifier
public import SchedulingModel

/// One scheduling cycle: takes a snapshot and returns a verified plan. A dry run and the controller use the same code.
public struct Planner: Sendable {
    public let configuration: PlannerConfiguration

    public init(configuration: PlannerConfiguration = PlannerConfiguration()) {
        self.configuration = configuration
    }

    /// Places the pods that fit, explains the others, and checks the result with the verifier.
    ///
    /// Pods are placed by priority, then size, then age (`DemandUnit`). Pods that depend on other pods (pod affinity)
    /// are tried again until nothing changes.
    ///
    /// If the verifier rejects the result, the workloads that the violations name are set aside (`Plan.setAside`), and
    /// the others are planned again.
    ///
    /// - Throws: `RefusedPlan` if setting workloads aside does not lead to a valid plan. That is a bug in Berth; the
    ///   error contains the evidence.
    public func plan(_ snapshot: ClusterSnapshot) throws(RefusedPlan) -> Plan {
        var compiled = CompiledCluster()
        return try self.plan(snapshot, on: &compiled)
    }

    /// Like `plan(_:)`, for callers that plan repeatedly. Updates the compiled cluster of the previous cycle instead of
    /// building a new one.
    ///
    /// - Parameter changes: The difference from the previously planned snapshot; nil if unknown.
    public func plan(
        _ snapshot: ClusterSnapshot, on compiled: inout CompiledCluster, after changes: SnapshotChanges? = nil
    ) throws(RefusedPlan) -> Plan {
        var facts = compiled.facts(of: snapshot, after: changes)
        facts.deallocateAbandonedClaims()
        return try self.plan(facts, verifiedBy: PlacementVerifier(snapshot: facts.snapshot).violations(in:))
    }

    /// Plans until `verify` finds no violation. Each refusal sets aside the workloads that it names.
    func plan(_ facts: SolverState, verifiedBy verify: (Plan) -> [Violation]) throws(RefusedPlan) -> Plan {
        var containment = Containment()
        while true {
            let plan = self.unverifiedPlan(facts, without: containment)
            let violations = verify(plan)
            if violations.isEmpty { return plan }
            guard containment.setAside(for: violations, in: plan, facts) else {
                throw RefusedPlan(plan: plan, violations: violations)
            }
        }
    }

    /// The plan without verification. For tests and benchmarks of the search alone.
    public func unverifiedPlan(_ snapshot: ClusterSnapshot) -> Plan {
        self.unverifiedPlan(SolverState(snapshot))
    }

    /// `unverifiedPlan` for callers that plan repeatedly.
    public func unverifiedPlan(
        _ snapshot: ClusterSnapshot, on compiled: inout CompiledCluster, after changes: SnapshotChanges? = nil
    ) -> Plan {
        self.unverifiedPlan(compiled.facts(of: snapshot, after: changes))
    }

    private func unverifiedPlan(_ facts: SolverState, without containment: Containment = Containment()) -> Plan {
        var cycle = PlanningCycle(facts.snapshot, facts, self.configuration)
        let before = ClusterFigures(cycle.state)
        cycle.placeDemand(without: containment)
        var plan = cycle.makePlan(before: before)
        plan.setAside = containment.workloads(facts)
        return plan
    }
}

/// A plan that the verifier rejected, with every rule that it breaks.
public struct RefusedPlan: Error {
    public let plan: Plan
    public let violations: [Violation]

    public init(plan: Plan, violations: [Violation]) {
        self.plan = plan
        self.violations = violations
    }
}
