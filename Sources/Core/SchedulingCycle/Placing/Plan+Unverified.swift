import SchedulingModel

extension Plan {
    /// The reservations of the queue that the verifier must check. An isolated one stays valid while pods only leave its
    /// nodes. Otherwise one change can make all of them invalid.
    ///
    /// - Parameter areIsolated: See `PlanningCycle.hasIsolatedReservations`.
    func unverifiedReservations(
        after memory: QueueMemory, areIsolated: Bool, in snapshot: ClusterSnapshot
    ) -> [Reservation] {
        let reservations: [Reservation] = self.queueReservations
        guard areIsolated else { return reservations == memory.reservations ? [] : reservations }
        guard memory.areIsolated else { return reservations }
        let verified: [Workload?: Reservation] = Dictionary(memory.reservations.map { ($0.workload, $0) }) { $1 }
        var (kept, changed): ([Reservation], [Reservation]) = ([], [])
        for reservation in reservations {
            var earlier: Reservation? = verified[reservation.workload]
            // The verifier has already assumed that the awaited pods end.
            if earlier?.awaitedPods.count != reservation.awaitedPods.count {
                earlier?.awaitedPods.removeAll { snapshot.podIndex(of: $0) == nil }
            }
            if reservation == earlier, !reservation.has(anyOf: memory.disturbedNodes) {
                kept.append(reservation)
            } else {
                changed.append(reservation)
            }
        }
        // `areIsolated` comes from the solver, which the verifier must not trust.
        let decided: [Assignment] = self.assignments + changed.flatMap(\.places)
        let (nodes, pods): (Set<NodeName>, Set<PodKey>) = (Set(decided.map(\.node)), Set(decided.map(\.pod)))
        return kept.contains { $0.has(anyOf: nodes, or: pods) } ? reservations : changed
    }
}

extension Reservation {
    fileprivate func has(anyOf nodes: Set<NodeName>, or pods: Set<PodKey> = []) -> Bool {
        self.places.indices.contains { nodes.contains(self.places[$0].node) || pods.contains(self.places[$0].pod) }
    }
}
