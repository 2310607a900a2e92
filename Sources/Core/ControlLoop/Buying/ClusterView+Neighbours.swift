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

    /// The drifted nodes, for the waiting members of those gangs whose new machines are on their way.
    func driftedNodes(avoidedBy gangs: some Sequence<PodGroupKey>) -> [PodKey: [NodeName]] {
        let drifted: [NodeName] = self.cluster.leavingNodes.filter { self.nodes[$0]?.isDrifted == true }.sorted()
        guard !drifted.isEmpty else { return [:] }
        let coming: [LaunchClaim] = self.launches.busy.filter(\.isUnderWay).map(\.claim)
        let members: [ObservedPod] = gangs.filter { gang in coming.contains { $0.plans(.gang(gang)) } }
            .flatMap(self.stayingMembers)
        return Dictionary(members.map { ($0.state.key, drifted) }) { $1 }
    }

    /// For each bought node, whether to hide its free room from Karpenter. Karpenter would evict a
    /// replica for a node that Berth then refuses to it, or that would otherwise go.
    ///
    /// The room for the pods of an interrupted node stays visible, or Karpenter would buy for them too.
    ///
    /// - Parameter awaited: The nodes on which a gang or a move counts. Karpenter must not remove its own among them.
    func hidingFromKarpenter(held: Set<NodeName>, awaited: Set<NodeName>, _ outlook: Outlook) -> [NodeName: Bool] {
        let pools: Set<String> = Set(self.templates.pools.filter(\.launchesFailLate).map(\.name))
        guard self.configuration.hidesKeptNodes else { return [:] }
        let refuges: Set<NodeName> = outlook.nodesForRunningPods(self)
        var isHidden: [NodeName: Bool] = self.keepingFromKarpenter(awaited.subtracting(refuges))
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

    /// For Karpenter's own nodes that are hidden or awaited, whether they are to be hidden. That also protects them.
    func keepingFromKarpenter(_ awaited: Set<NodeName>) -> [NodeName: Bool] {
        guard self.configuration.hidesKeptNodes else { return [:] }
        return self.nodes.values.reduce(into: [:]) { isHidden, node in
            let isAwaited: Bool = awaited.contains(node.name)
            guard isAwaited || node.isHiddenFromKarpenter, node.isConsolidatedByKarpenter else { return }
            isHidden[node.name] = isAwaited
        }
    }

}

extension PodState {
    var needsEFA: Bool { self.requests[.efa] > 0 }
}
