import SchedulingModel

/// Which pods get `karpenter.sh/do-not-disrupt` from Berth. Berth's own evictions ignore that mark.
extension ClusterView {
    /// The pods that get the mark with their placement.
    func protectedPods(among places: [(pod: ObservedPod, assignment: Assignment)]) -> Set<PodKey> {
        Set(places.filter { self.needsProtection($0.pod, on: $0.assignment.node) }.map(\.pod.state.key))
    }

    /// Karpenter would consolidate its own nodes under a gang.
    private func needsProtection(_ pod: ObservedPod, on name: NodeName) -> Bool {
        guard let node = self.nodes[name], !pod.state.refusesDisruption else { return false }
        guard node.isConsolidatedByKarpenter else {
            return pod.karpenterMark == .none && self.protectsNotice(of: pod, on: node)
        }
        return pod.state.group != nil && pod.replica == nil && pod.state.stopCost.peerLoss != .goesOn
    }

    /// The running pods on bought nodes that still need the mark, such as those that kube-scheduler has placed.
    ///
    /// - Complexity: Linear in the pods on bought nodes.
    var podsToProtect: [ObservedPod] {
        guard self.templates.pools.contains(where: \.usesNodeClaims) else { return [] }
        return self.boughtNodes.subtracting(self.interrupted.notices.keys).compactMap { self.nodes[$0] }.flatMap {
            node in
            self.workPods(on: node.name).filter {
                $0.state.node != nil && !self.isLeaving($0) && $0.karpenterMark == .none
                    && self.protectsNotice(of: $0, on: node)
            }
        }
    }

    /// The marked pods that Berth has not evicted after their notice, for example in a pause. Karpenter would wait for them for
    /// ever. Their launch is no longer known by then. A pod keeps its mark if the eviction would fail its job.
    var podsToUnprotect: [ObservedPod] {
        self.interrupted.notices.filter { self.nodes[$0.key]?.isConsolidatedByKarpenter == false }.flatMap {
            name, notice in
            self.workPods(on: name).filter {
                $0.karpenterMark == .ours && !self.isLeaving($0) && self.evictionTime(of: $0, by: notice) <= self.now
                    && ($0.state.stopCost.isRelaunched || self.survivesRestart([$0.state]))
            }
        }
    }

    /// When the notices of marked pods end.
    var protectionEnds: [Instant] {
        self.interrupted.notices.flatMap { name, notice in
            self.cluster.pods(on: name).filter { $0.karpenterMark == .ours }.map {
                self.evictionTime(of: $0, by: notice)
            }
        }
    }

    /// Karpenter drains a reclaimed node at once, which would leave no time for a checkpoint. On a node that Berth has bought, the
    /// mark blocks neither consolidation nor drift, because Berth itself does these.
    private func protectsNotice(of pod: ObservedPod, on node: NodeState) -> Bool {
        let cost: StopCost = pod.state.stopCost
        return (cost.kind == .resumes && cost.cause != .unstated || cost.isRelaunched)
            && self.claim(of: node).flatMap { self.templates.pool(named: $0.pool) }?.usesNodeClaims == true
    }
}
