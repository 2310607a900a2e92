import SchedulingModel

/// The known result of a round in which only the workloads with reservations take part.
///
/// Each binding causes such a round. It would book the same reservations again, unless their nodes have changed.
struct RestingRound: Sendable {
    private let reservations: [Reservation]
    private let seconds: Int64

    /// Nil if a reservation of the round depends on more than its own nodes.
    init?(after round: PlacementRound, atSeconds now: Int64) {
        guard round.hasIsolatedReservations,
            round.plan.reservations.allSatisfy({ $0.cause == .longWait })
        else { return nil }
        (self.reservations, self.seconds) = (round.plan.reservations, now)
    }

    /// Whether a change of the pod can affect a reservation.
    func isDisturbed(by pod: PodState?) -> Bool {
        guard let pod, let node = pod.node else { return false }
        return !pod.concernsOnlyItsNode || self.reservations.contains { $0.places.contains { $0.node == node } }
    }

    /// Nil if other workloads take part, or if time has passed, which may have ended a loan.
    func round(for workloads: Set<Workload>, atSeconds now: Int64) -> PlacementRound? {
        guard now == self.seconds, workloads.count == self.reservations.count,
            self.reservations.allSatisfy({ $0.workload.map(workloads.contains) == true })
        else { return nil }
        return PlacementRound(keeping: self.reservations)
    }
}
