import PlacementSolver
import SchedulingModel

/// A workload with devices that has waited for a while. Single pods leave its nodes alone if they fit elsewhere, long before
/// it is overdue and may reserve some.
struct WaitingNeed: Sendable {
    private let sinceSeconds: Int64
    /// The pod with the most devices.
    private let pod: PodState
    /// Pods that are younger may just not have had their turn.
    private static let leastWaitSeconds: Int64 = 10
    /// The most workloads that are looked at.
    private static let limit: Int = 64

    /// The needs of those that have waited longest.
    static func oldest<Work>(
        of workloads: some Sequence<Work>, atSeconds now: Int64, ticket: (Work) -> QueueTicket,
        pods: (Work) -> [PodState]
    ) -> [WaitingNeed] {
        let waiting: [(since: Int64, work: Work)] = workloads.compactMap { work in
            guard case let ticket = ticket(work), ticket.thousandths > 0,
                ticket.sinceSeconds <= now - Self.leastWaitSeconds
            else { return nil }
            return (ticket.sinceSeconds, work)
        }
        return waiting.sorted { $0.since < $1.since }.prefix(Self.limit).compactMap { since, work in
            pods(work).max { $0.deviceCount < $1.deviceCount }.map { WaitingNeed(sinceSeconds: since, pod: $0) }
        }
    }

    fileprivate static func pods(of needs: [WaitingNeed]) -> [PodState] {
        needs.sorted { ($0.sinceSeconds, $0.pod.key) < ($1.sinceSeconds, $1.pod.key) }.map(\.pod)
    }
}

extension PlanningCycle {
    mutating func spareNodes(ofWaiting units: [DemandUnit]) {
        let needs: [WaitingNeed] = WaitingNeed.oldest(of: units, atSeconds: self.rules.now, ticket: \.ticket) {
            $0.pods.map { self.snapshot.pods[$0] }
        }
        self.state.noteWaiting(WaitingNeed.pods(of: needs + self.memory.needs))
    }
}
