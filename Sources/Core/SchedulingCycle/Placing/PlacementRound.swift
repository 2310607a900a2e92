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

    /// See `PlanningCycle.hasIsolatedReservations`.
    private(set) var hasIsolatedReservations = false

    /// A round that decides nothing new.
    init(keeping reservations: [Reservation] = []) {
        self.plan.reservations = reservations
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
        func verify(_ plan: Plan) -> [Violation] {
            // Unchanged reservations were verified when they were made.
            let reserves = plan.queueReservations != memory.reservations
            let places =
                plan.assignments
                + (reserves ? plan.reservations.flatMap(\.places) : plan.preemptions.flatMap(\.reservations))
            guard reserves || !places.isEmpty || !plan.preemptions.isEmpty else { return [] }
            let victims = plan.preemptions.flatMap(\.victims)
            let awaited = reserves ? plan.reservations.flatMap { $0.awaitedPods + $0.borrowers + $0.lateBorrowers } : []
            let verifier = PlacementVerifier(snapshot: excerpt(places, victims + awaited))
            return verifier.violations(ofDecisionsIn: plan)
                + (reserves ? verifier.violations(ofReservationsIn: plan, atSeconds: now) : [])
        }
        self.plan = try Planner.contained(&facts, verifiedBy: verify) { facts, containment in
            let start = facts.checkpoint
            var cycle = PlanningCycle(deciding: exchange(&facts, with: .empty), configuration, atSeconds: now)
            cycle.memory = memory
            if let counts = memory.evictableCounts { cycle.preemption.lowestPriority = counts.keys.min() }
            cycle.placeDemand(without: containment)
            self.victimBounds = cycle.memory.victimBounds
            self.nodes = Dictionary(minimumCapacity: cycle.placedPods.count + cycle.reservations.pods.count)
            for pod in cycle.placedPods + cycle.reservations.pods {
                self.nodes[snapshot.pods[pod].key] = cycle.state.node(of: pod).map { snapshot.nodes[$0].name }
            }
            self.patientPods = cycle.reservations.patientPods.map { snapshot.pods[$0].key }
            var ranks = MemberRanks(cycle.state.groups)
            var plan = Plan(assignments: cycle.assignments(&ranks))
            plan.reservations = cycle.heldReservations
            self.hasIsolatedReservations = cycle.hasIsolatedReservations
            plan.spreadGangs = cycle.spreadGangs()
            cycle.state.expectLater(cycle.reservations.pods, false)
            swap(&facts, &cycle.state)
            facts.rollback(to: start)
            plan.setAside = containment.workloads(facts)
            return plan
        }
    }
}
