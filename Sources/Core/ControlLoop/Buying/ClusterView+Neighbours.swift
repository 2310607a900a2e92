import CapacityPlanner
import SchedulingModel

/// What Berth leaves to Karpenter and cluster-autoscaler.
extension ClusterView {

    /// The pods for which another autoscaler buys. Of the running pods on interrupted nodes, these are only those that Karpenter is
    /// evicting. Berth buys for the others before any other program sees a pending pod.
    func podsSeenByAutoscaler(among pending: [PendingPod]) -> Set<PodKey> {
        let seen: [ObservedPod] = pending.compactMap { self.pods[$0.pod] }.filter { pod in
            guard self.isOrdinary(pod) else { return false }
            guard let node = pod.state.node else { return true }
            return !pod.wasPlacedByUs && pod.state.group == nil && !pod.state.refusesDisruption
                && self.fate(of: node).notice?.sources.contains(NodeSignal.drainedByKarpenter) == true
        }
        return Set(seen.map(\.state.key))
    }

    /// Whether Karpenter drains the node of this single pod. It buys for the pod within a second, unless it sees a NodeClaim with room.
    func isAboutToGetKarpenterNode(_ pending: PendingPod) -> Bool {
        guard pending.group == nil, let node = self.pods[pending.pod]?.state.node else { return false }
        return self.fate(of: node).notice?.sources.contains(NodeSignal.drainedByKarpenter) == true
    }

    /// For each bought node, whether to hide its free room from Karpenter. Karpenter would evict a
    /// replica for a node that Berth then refuses to it, or that would otherwise go.
    ///
    /// The room for the pods of an interrupted node stays visible, or Karpenter would buy for them too.
    func hidingFromKarpenter(held: Set<NodeName>, _ outlook: Outlook) -> [NodeName: Bool] {
        let pools: Set<String> = Set(self.templates.pools.filter(\.launchesFailLate).map(\.name))
        guard self.configuration.hidesKeptNodes else { return [:] }
        let refuges: Set<NodeName> = outlook.nodesForRunningPods(self)
        var isHidden: [NodeName: Bool] = [:]
        for launch in self.launches.all {
            for name in launch.claim.machines(.joined).compactMap({ self.cluster.nodeByMachine[$0] }) {
                // A node that is about to go has a hard taint.
                guard self.fate(of: name) == .stays else { continue }
                isHidden[name] =
                    pools.contains(launch.claim.pool) && !refuges.contains(name)
                    && (held.contains(name) || self.scaleDowns.idleSince[name] != nil || self.awaitsMove(launch))
            }
        }
        return isHidden
    }

}

extension PodState {
    var needsEFA: Bool { self.requests[.efa] > 0 }
}
