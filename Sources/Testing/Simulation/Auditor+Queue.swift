import ControlLoop
import SchedulingModel

/// Checks that no workload waits past its bound without a reservation, and that none is kept for nobody. At the end no
/// pod with a run time is left, so the final checks also find a reservation that remains.
extension Auditor {
    /// How long the leader's decisions may differ from its own analysis of the whole cluster.
    private static let patienceMillis: Int64 = 60_000

    mutating func checkQueue(_ world: ChaosWorld) {
        guard let leader = world.leaseHolder.map({ world.replicas[$0] }), leader.isAlive, leader.loop.isLeader,
            let published = leader.loop.published, let decided = leader.loop.placements
        else { return self.queueDoubts = [:] }
        var doubts: [String] = []
        let held = Set(
            (decided.plan.reservations.flatMap(\.places) + decided.plan.preemptions.flatMap(\.reservations)).map(\.pod))
        let overdue = published.atMillis / 1000 - ChaosWorld.reserveAfterSeconds
        for entry in published.plan.queue where entry.position == 1 && entry.waitingSinceSeconds ?? .max <= overdue {
            if case .unknown = entry.start { continue }
            let hasStarted = published.plan.groups.contains { $0.group == entry.group && $0.placedCount > 0 }
            guard !hasStarted, held.isDisjoint(with: entry.pods),
                entry.pods.allSatisfy({
                    leader.pod($0).map { $0.state.node == nil && $0.mechanism != .scheduler } ?? false
                })
            else { continue }
            doubts.append("\(entry.name) is first and waits past its bound without a reservation")
        }
        for pod in decided.plan.reservations.flatMap(\.places).map(\.pod) where leader.pod(pod) == nil {
            doubts.append("a node is reserved for \(pod), which is gone")
        }
        self.queueDoubts = Dictionary(doubts.map { ($0, self.queueDoubts[$0] ?? world.now) }) { $1 }
        for (doubt, since) in self.queueDoubts.sorted(by: { $0.key < $1.key })
        where world.now - since > Self.patienceMillis {
            self.report("\(doubt), since \(since)")
        }
    }
}
