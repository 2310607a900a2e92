import PlacementSolver
import PlacementVerifier
import SchedulingModel

/// The verified decisions of one `PlanningCycle`, without reasons, reports or totals.
struct PlacementRound {
    /// Only `assignments`, `reservations`, `spreadGangs` and `setAside` are filled in.
    private(set) var plan = Plan()
    /// The node that each pod got, or that is reserved for it.
    private(set) var nodes: [PodKey: NodeName] = [:]
    /// Pods that will fit once the terminating pods are gone, in the order of their trials.
    private(set) var patientPods: [PodKey] = []
    private(set) var victimBounds = VictimBounds()
    private(set) var failedSearches: FailedSearches = FailedSearches()

    /// See `PlanningCycle.hasIsolatedReservations`.
    private(set) var hasIsolatedReservations = false

    /// A round that decides nothing new. The reservations must be isolated.
    init(keeping reservations: [Reservation] = []) {
        (self.plan.reservations, self.hasIsolatedReservations) = (reservations, !reservations.isEmpty)
        for reservation in reservations {
            for place in reservation.places { self.nodes[place.pod] = place.node }
        }
    }

    /// Decides in the storage of `facts`, and rolls the decisions back.
    ///
    /// - Parameter excerpt: The part of the cluster that can make these assignments invalid. It also has the
    ///   pods that must leave for them.
    init(
        _ facts: inout SolverState, _ configuration: PlannerConfiguration, _ memory: QueueMemory, atSeconds now: Int64,
        excerpt: ([Assignment], [PodKey]) -> ClusterSnapshot
    ) throws(RefusedPlan) {
        let snapshot = facts.snapshot
        var areIsolated: Bool = false
        func verify(_ plan: Plan) -> [Violation] {
            var unverified: Plan = Plan(assignments: plan.assignments)
            unverified.reservations =
                plan.reservations.filter { $0.cause == .preemption }
                + plan.unverifiedReservations(after: memory, areIsolated: areIsolated, in: snapshot)
            guard !unverified.assignments.isEmpty || !unverified.reservations.isEmpty else { return [] }
            let leaving: [PodKey] =
                unverified.preemptions.flatMap(\.victims)
                + unverified.reservations.flatMap { $0.awaitedPods + $0.borrowers + $0.lateBorrowers }
            let verifier: PlacementVerifier = PlacementVerifier(
                snapshot: excerpt(unverified.assignments + unverified.reservations.flatMap(\.places), leaving))
            return verifier.violations(ofDecisionsIn: plan)
                + verifier.violations(ofReservationsIn: unverified, atSeconds: now)
        }
        self.plan = try Planner.contained(&facts, verifiedBy: verify) { facts, containment in
            let start = facts.checkpoint
            var cycle = PlanningCycle(deciding: exchange(&facts, with: .empty), configuration, atSeconds: now)
            cycle.memory = memory
            if let counts = memory.evictableCounts { cycle.preemption.lowestPriority = counts.keys.min() }
            cycle.placeDemand(without: containment)
            (self.victimBounds, self.failedSearches) = (cycle.memory.victimBounds, cycle.memory.failedSearches)
            self.nodes = Dictionary(minimumCapacity: cycle.placedPods.count + cycle.reservations.pods.count)
            for pod in cycle.placedPods + cycle.reservations.pods {
                self.nodes[snapshot.pods[pod].key] = cycle.state.node(of: pod).map { snapshot.nodes[$0].name }
            }
            self.patientPods = cycle.reservations.patientPods.map { snapshot.pods[$0].key }
            var ranks = MemberRanks(cycle.state.groups)
            var plan = Plan(assignments: cycle.assignments(&ranks))
            plan.reservations = cycle.heldReservations
            areIsolated = cycle.hasIsolatedReservations
            plan.spreadGangs = cycle.spreadGangs()
            cycle.state.expectLater(cycle.reservations.pods, false)
            cycle.state.setMoment(of: cycle.reservations.pods, to: .now)
            swap(&facts, &cycle.state)
            facts.rollback(to: start)
            plan.setAside = containment.workloads(facts)
            return plan
        }
        self.hasIsolatedReservations = areIsolated
    }
}
