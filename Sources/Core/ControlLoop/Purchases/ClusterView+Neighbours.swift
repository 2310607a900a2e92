import CapacityPlanner
import SchedulingModel

/// What Berth leaves to Karpenter and cluster-autoscaler.
extension ClusterView {
    /// Whether another autoscaler would buy a node for the pod if it were pending. Both autoscalers ignore pods with a
    /// scheduling gate and pods that no kube-scheduler has tried, and neither can give a node Berth's pool label.
    private func isOrdinary(_ pod: ObservedPod) -> Bool {
        self.configuration.leavesPodsToAutoscaler && pod.mechanism == .scheduler && pod.pinnedNode == nil
            && pod.state.constraints.nodeSelector[NodePool.label] == nil
    }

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

    /// Whether the pod needs no accelerator and only another autoscaler would buy for it. No bought node is kept for
    /// such a pod.
    func isLeftToAutoscaler(_ pod: ObservedPod) -> Bool {
        self.isOrdinary(pod) && pod.state.group == nil && !pod.state.justifiesAccelerators
            && !self.templates.pools.isEmpty && self.templates.pools.allSatisfy(\.isBesideAutoscaler)
    }

    /// Whether only Karpenter ends the node. It waits for protected pods for as long as the claim's `terminationGracePeriod`
    /// allows, so Berth does not evict them.
    func isRetired(_ name: NodeName, by notice: InterruptedNodes.Notice) -> Bool {
        notice.sources.subtracting([Taint.interruptionKey]) == [
            NodeSignal.drainedByKarpenter
        ] || notice.isExpiry || self.isExpiring(name)
    }

    /// Whether the node's known end is Karpenter's `expireAfter`, and near.
    func isExpiring(_ name: NodeName) -> Bool {
        guard let claim = self.nodes[name].flatMap(self.claim), let end = claim.endMillis else { return false }
        return self.templates.pool(named: claim.pool)?.launchesFailLate == true
            && self.offering(of: claim)?.endSeconds == nil
            && !self.isFarAway(self.configuration.instant(at: WallTime(millis: end)))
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

    /// Nodes that Berth has given up and that may be used again, because cluster-autoscaler has not removed them yet.
    var nodesAwaitingRemoval: Set<NodeName> {
        let claims = self.launches.busy.map(\.claim).filter {
            self.templates.pool(named: $0.pool)?.reusesLeavingNodes ?? false
        }
        let names = claims.flatMap { $0.machines(.leaving) }.compactMap { self.cluster.nodeByMachine[$0] }
        return Set(names.filter { !self.isTaken($0) })
    }
}

extension PodState {
    var needsEFA: Bool { self.requests[.efa] > 0 }
}
