import PlacementSolver
import SchedulingModel

/// What a cycle must know to plan a `Trial`.
struct TrialTerms: Hashable, Sendable {
    /// The real plan's reservations, each by its first pod.
    let reservations: [PodKey: Reservation]
    let withheld: Set<PodKey>
    /// See `Plan.owedOwners`. A trial cannot find them, because it looks for no victims.
    let owedOwners: Set<String>

    init(_ reservations: [Reservation], withheld: Set<PodKey>, owedOwners: Set<String>) {
        self.reservations = Dictionary(reservations.compactMap { held in held.places.first.map { ($0.pod, held) } }) {
            $1
        }
        (self.withheld, self.owedOwners) = (withheld, owedOwners)
    }
}

/// In a trial, a workload that does not start has the reservation that the real plan gave it, or none.
extension PlanningCycle {
    /// Removes the units that may not start in this trial, and returns them.
    mutating func takeWithheld(from units: inout ArraySlice<DemandUnit>) -> [DemandUnit] {
        guard let keys = self.configuration.trial?.withheld, !keys.isEmpty else { return [] }
        let pods: [PodState] = self.snapshot.pods
        func isWithheld(_ unit: DemandUnit) -> Bool { keys.contains(pods[unit.pods[0]].key) }
        let withheld: [DemandUnit] = units.filter(isWithheld)
        units.removeAll(where: isWithheld)
        for unit in withheld {
            self.explainer.note(unit.pods, Diagnosis.Explanation(reason: .nodesReserved, evidence: Evidence()))
        }
        return withheld
    }

    /// Books the unit's reservation of the real plan, if it has one with such a cause and its nodes are still there.
    @discardableResult
    mutating func keepRealReservation(
        of unit: DemandUnit, where isDue: (Reservation.Cause) -> Bool = { _ in true }
    ) -> Bool {
        let snapshot: ClusterSnapshot = self.snapshot
        guard let all = self.configuration.trial?.reservations, !all.isEmpty,
            var real = unit.pods.compactMap({ all[snapshot.pods[$0].key] }).first, isDue(real.cause)
        else { return false }
        real.awaitedPods = Set(real.awaitedPods + real.borrowers).sorted().filter { key in
            snapshot.podIndex(of: key).flatMap { snapshot.pods[$0].node } != nil
        }
        return self.bookAgain(real, for: unit, becauseOf: real.cause)
    }
}
