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
    /// Pods are placed by priority, then in the order of the queue's policy. Pods that depend on other pods (pod
    /// affinity) are tried again until nothing changes.
    ///
    /// If the verifier rejects the result, the workloads that the violations name are set aside (`Plan.setAside`), and
    /// the others are planned again.
    ///
    /// - Parameter now: Seconds since 1970; 0 if unknown. The ages of workloads are counted from it.
    /// - Throws: `RefusedPlan` if setting workloads aside does not lead to a valid plan. That is a bug in Berth; the
    ///   error contains the evidence.
    public func plan(_ snapshot: ClusterSnapshot, atSeconds now: Int64) throws(RefusedPlan) -> Plan {
        try self.plan(SolverState(snapshot), atSeconds: now)
    }

    /// Like `plan(_:atSeconds:)` at an unknown time.
    public func plan(_ snapshot: ClusterSnapshot) throws(RefusedPlan) -> Plan { try self.plan(snapshot, atSeconds: 0) }

    /// Like `plan(_:atSeconds:)`, for callers that plan repeatedly. Updates the compiled cluster of the previous cycle instead of
    /// building a new one.
    package func plan(
        _ snapshot: ClusterSnapshot, on compiled: inout CompiledCluster, atSeconds now: Int64
    ) throws(RefusedPlan) -> Plan {
        compiled.prepare(for: snapshot, self.configuration.queue)
        let plan: Plan = try self.plan(compiled.state, memory: compiled.memory, atSeconds: now)
        if StateChecks.areEnabled {
            let fresh: Plan = try self.plan(SolverState(snapshot.withFixedSlots), atSeconds: now)
            precondition(plan == fresh, "a plan depends on what the compiled cluster has seen before")
        }
        return plan
    }

    /// - Parameter memory: The counts that are known already.
    func plan(
        _ facts: SolverState, memory: QueueMemory = QueueMemory(), atSeconds now: Int64
    ) throws(RefusedPlan) -> Plan {
        let facts = Self.prepared(facts)
        // The checks of a report read the pods in key order.
        let needsOrder: Bool = self.configuration.isReported && facts.snapshot.hasFixedSlots
        let verifier = PlacementVerifier(snapshot: needsOrder ? facts.snapshot.withFixedSlots : facts.snapshot)
        // Nothing carries out the reservations of a trial, and each check of them reads all pods.
        let checksReservations: Bool = self.configuration.trial == nil || StateChecks.areEnabled
        return try self.plan(facts, memory: memory, atSeconds: now) { plan in
            (self.configuration.isReported ? verifier.violations(in: plan) : verifier.violations(ofDecisionsIn: plan))
                + (checksReservations ? verifier.violations(ofReservationsIn: plan, atSeconds: now) : [])
        }
    }

    static func prepared(_ facts: SolverState) -> SolverState {
        var facts = facts
        facts.deallocateAbandonedClaims()
        return facts
    }

    func plan(
        _ facts: SolverState, memory: QueueMemory = QueueMemory(), atSeconds now: Int64,
        verifiedBy verify: (Plan) -> [Violation]
    ) throws(RefusedPlan) -> Plan {
        var facts = facts
        return try Self.contained(&facts, verifiedBy: verify) {
            self.unverifiedPlan($0, memory: memory, without: $1, atSeconds: now)
        }
    }

    /// Plans until `verify` finds no violation. Each refusal sets aside the workloads that it names.
    ///
    /// - Parameter makePlan: Must leave no decision in the state.
    static func contained(
        _ facts: inout SolverState, verifiedBy verify: (Plan) -> [Violation],
        _ makePlan: (inout SolverState, Containment) -> Plan
    ) throws(RefusedPlan) -> Plan {
        var containment = Containment()
        while true {
            let plan = makePlan(&facts, containment)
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
    package func unverifiedPlan(_ snapshot: ClusterSnapshot, on compiled: inout CompiledCluster) -> Plan {
        compiled.prepare(for: snapshot, self.configuration.queue)
        return self.unverifiedPlan(compiled.state, memory: compiled.memory)
    }

    private func unverifiedPlan(
        _ facts: SolverState, memory: QueueMemory = QueueMemory(), without containment: Containment = Containment(),
        atSeconds now: Int64 = 0
    ) -> Plan {
        var cycle = PlanningCycle(facts, self.configuration, atSeconds: now)
        cycle.memory = memory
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
