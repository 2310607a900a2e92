import CapacityPlanner
import SchedulingCycle
import SchedulingModel

/// Replaces nodes by cheaper ones: Berth buys the cheaper node and, once it has joined, moves the pods there as in any
/// consolidation.
///
/// The purchase is a normal launch whose claim names the node to replace, so a restarted process can continue the move.
extension ControlLoop {
    /// - Returns: Whether a cheaper node is bought in place of this one.
    mutating func replace(
        _ node: ConsolidationPlanner.OwnedNode, _ snapshot: ClusterSnapshot, _ limits: ConsolidationPlanner.Limits,
        _ now: Instant
    ) throws(RefusedPlan) -> Bool {
        let until = self.consolidation.replacedUntil[node.name] ?? .min
        guard until <= now, !self.isReplaced(node.name, now),
            let offering = self.nodes[node.name].flatMap(self.claim).flatMap(self.offering)
        else { return false }
        let planner = ReplacementPlanner(
            interruptions: self.configuration.interruptions, configuration: self.lookingAhead)
        let found = try planner.replacement(
            of: node, boughtAs: offering, in: snapshot,
            pools: self.poolsWithoutLeaving.blocking(self.blockedForSavings(now)), limits: limits, blocked: [],
            atSeconds: self.wallSeconds)
        let headroom = self.countedPools.first { $0.name == found?.pool }?.headroom ?? 0
        guard let found, headroom > 0 else { return false }
        self.issue(.buyReplacement(of: node.name, found.id))
        return true
    }

    /// Nodes that were bought to replace this one. Only the pods of the replaced node may move there.
    func replacements(of name: NodeName) -> Set<NodeName> {
        let claims = self.launches.all.map(\.claim).filter { $0.replaces == name }
        return Set(claims.flatMap { $0.machines(.joined) }.compactMap { self.cluster.nodeByMachine[$0] })
    }

    private func isReplaced(_ name: NodeName, _ now: Instant) -> Bool {
        self.launches.all.contains { launch in
            launch.claim.replaces == name && launch.claim.phase != .closing
                && now < self.launches.since(launch) + self.configuration.restMillis
        }
    }

    /// Whether the launch still waits for the pods of the node that it replaces. It waits no longer than a machine may
    /// take to join.
    func awaitsMove(_ launch: Launch, _ now: Instant) -> Bool {
        guard let node = launch.claim.replaces, self.nodes[node] != nil, self.interruptions.notices[node] == nil else {
            return false
        }
        return now < self.launches.joinDeadline(launch)
    }

    /// When replacement nodes stop waiting for the moved pods. After that, they are scaled down if they are idle.
    var moveDeadlines: [Instant] {
        self.launches.all.filter { $0.claim.replaces != nil }.map(self.launches.joinDeadline)
    }

}
