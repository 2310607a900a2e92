import SchedulingModel

/// Pods that use reserved capacity until its workload can start.
enum Borrowers {
    /// Proposes to evict the late borrowers of the plan's reservations. A gang is evicted as a whole.
    static func survey(_ plan: Plan, _ view: ClusterView) -> [Proposal] {
        plan.reservations.compactMap { reservation in
            let late = reservation.lateBorrowers.compactMap { view.pods[$0] }.filter { !view.isLeaving($0) }.map(
                \.state)
            guard !late.isEmpty, let holder = reservation.places.first.flatMap({ view.pods[$0.pod]?.state }) else {
                return nil
            }
            let gangs = Set(late.compactMap(view.gangs.gang(of:)))
            let keys = Set(late.map(\.key)).union(gangs.flatMap(view.holders(of:)).map(\.state.key))
            guard view.mayEvict(view.stayingPods(keys), for: .lateBorrower, view.ledger()) else { return nil }
            return .evict(
                Dictionary(uniqueKeysWithValues: keys.map { ($0, .overran(for: holder.key)) }),
                groups: gangs.sorted().flatMap(view.gangs.groups(of:)).map(\.key), waiting: [holder.key])
        }
    }
}
