import PlacementSolver
import SchedulingModel

/// Tells the solver which work does not fit now. Small work leaves its nodes alone if it fits elsewhere, long before the
/// waiting work is overdue and may reserve some.
struct WaitingNeed: Sendable {
    let sinceSeconds: Int64
    /// The workload's pod with the most devices.
    let pod: PodState
    /// The most workloads that are looked at: those that have waited longest.
    static let limit: Int = 64
    /// The most workloads that a plan tries only to see whether they fit.
    fileprivate static let trialLimit: Int = 8

    /// Nil if the workload has no devices.
    init?(of pods: [PodState], _ ticket: QueueTicket) {
        guard let pod = pods.max(by: { $0.deviceCount < $1.deviceCount }), pod.usesDevices else { return nil }
        (self.sinceSeconds, self.pod) = (ticket.sinceSeconds, pod)
    }
}

extension PlanningCycle {
    mutating func spareNodes(ofWaiting units: [DemandUnit]) {
        guard units.count + self.memory.needs.count > 1 else { return }
        var needs: [WaitingNeed] = self.memory.needs
        // A trial has its own nodes for the waiting work, or leaves it out.
        let candidates: [DemandUnit] = self.configuration.trial == nil ? units.filter { $0.ticket.thousandths > 0 } : []
        var tried: Set<[PodDemand]> = []
        for unit in candidates.sorted(by: { $0.ticket.sinceSeconds < $1.ticket.sinceSeconds }).prefix(WaitingNeed.limit)
        where tried.count < WaitingNeed.trialLimit {
            let pods: [PodState] = unit.pods.map { self.snapshot.pods[$0] }
            guard tried.insert(pods.map(PodDemand.init)).inserted,
                !PreemptionSearch.fits(unit.subject, on: &self.state),
                let need = WaitingNeed(of: pods, unit.ticket)
            else { continue }
            needs.append(need)
        }
        needs.sort { ($0.sinceSeconds, $0.pod.key) < ($1.sinceSeconds, $1.pod.key) }
        self.state.noteWaiting(refused: needs.map(\.pod), pending: units.flatMap(\.pods))
    }
}
