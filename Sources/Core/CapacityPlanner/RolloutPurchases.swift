package import SchedulingModel

/// Decides whether a node may be bought for a pod that would fit without the old pods of its own workload.
///
/// It may only if the rollout blocks itself and an old pod runs on a node of a pool. A pool keeps no spare nodes, so every
/// update would hang there, and the new node only replaces the old pod's.
struct RolloutPurchases {
    /// The workloads whose rollouts get nodes.
    private var served: Set<String> = []

    init(_ pending: [PendingPod], in snapshot: ClusterSnapshot, pools: [NodePool]) {
        var blocked: [String: Set<Rollout>] = [:]
        for pod in pending {
            guard case .changeRollout? = pod.fix, let index = snapshot.podIndex(of: pod.pod),
                let rollout = snapshot.pods[index].rollout
            else { continue }
            blocked[pod.pod.namespace, default: []].insert(rollout)
        }
        guard !blocked.isEmpty else { return }
        for pod in snapshot.pods {
            for rollout in blocked[pod.key.namespace] ?? [] where rollout.oldPods.matches(pod.labels) {
                guard let node = pod.node.flatMap(snapshot.nodeIndex).map({ snapshot.nodes[$0] }),
                    pools.contains(where: { node.labels[NodePool.label] == $0.name || $0.hasPeer(node) })
                else { continue }
                self.served.insert(rollout.workload)
            }
        }
    }

    func allowsNode(for pod: PendingPod) -> Bool {
        if case .changeRollout(let workload, _, _)? = pod.fix { return self.served.contains(workload) }
        return !pod.waitsForRollout
    }
}

extension NodePool {
    /// Whether the node is in the same NodePool or node group as the pool's own nodes.
    package func hasPeer(_ node: NodeState) -> Bool {
        !self.peerLabels.isEmpty && self.peerLabels.allSatisfy { node.labels[$0.key] == $0.value }
    }
}
