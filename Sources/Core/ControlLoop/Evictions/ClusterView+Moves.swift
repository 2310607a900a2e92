import CapacityPlanner
import SchedulingModel

/// What keeps work from a voluntary move, besides the protections of its pods.
extension ClusterView {
    /// Whether the pods' nodes and their pools let the pods go: no node is marked to be kept, and no pool forbids moves.
    ///
    /// - Parameter budgets: See `nodeBudgets`. Empty if the caller counts the budgets itself.
    func nodesAllowMove(of pods: [PodState], budgets: [String: Int] = [:]) -> Bool {
        var left: [String: Int] = budgets
        for node in Set(pods.compactMap(\.node)).compactMap({ self.nodes[$0] }) {
            if node.refusesDisruption { return false }
            guard let pool = self.claim(of: node)?.pool else { continue }
            left[pool]? -= 1
            if self.templates.pool(named: pool)?.movesPods != true || left[pool, default: 0] < 0 { return false }
        }
        return true
    }

    /// Until when the pod is not moved, because it replaces one that was. The mark on the pod outlasts a restart of Berth.
    func restEnd(of pod: ObservedPod) -> Instant {
        guard pod.followsMove else { return .min }
        return self.configuration.instant(at: WallTime(seconds: pod.state.creationSeconds))
            + self.configuration.restMillis
    }

    /// Until when these pods are not moved to save money.
    ///
    /// Replicas lose no work, and need no rest. A gang's rest ends when an interruption replaces a member, so that it can
    /// return to spot.
    func restEnd(of pods: [ObservedPod]) -> Instant {
        let resting: [ObservedPod] = pods.filter { $0.followsMove && $0.replica == nil }
        let gangs: Set<PodGroupKey> = Set(resting.compactMap { self.gangs.gang(of: $0.state) })
        let ofGangs: [Instant] = gangs.compactMap { gang in
            self.holders(of: gang).filter(\.state.usesDevices).map { self.restEnd(of: $0) }.min()
        }
        return (ofGangs + resting.filter { $0.state.group == nil }.map { self.restEnd(of: $0) }).max() ?? .min
    }

    /// Whether the pod stops because a node is reclaimed, has a fault or is gone.
    func losesNode(_ pod: PodState) -> Bool {
        if case .gangMoves? = self.decisions.evictions[pod.key] { return true }
        guard let node = pod.node else { return false }
        return self.nodes[node]?.isDown != false || self.interrupted.notices[node]?.isForReplacement == false
    }
}
