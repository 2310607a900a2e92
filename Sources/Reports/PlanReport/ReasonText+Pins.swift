import SchedulingModel

extension ReasonText {
    /// For each node, the first pod that holds capacity there although it cannot be bound.
    static func stuckPods(among pending: [PendingPod], in snapshot: ClusterSnapshot) -> [NodeName: PendingPod] {
        var stuck: [NodeName: PendingPod] = [:]
        for pod in pending where pod.reason == .pinnedNodeUnavailable {
            guard let node = snapshot.podIndex(of: pod.pod).flatMap({ snapshot.pods[$0].node }) else { continue }
            if stuck[node] == nil { stuck[node] = pod }
        }
        return stuck
    }

    /// A suffix that names the stuck pod on the best node, because `kubectl describe node` does not list it.
    func stuckPod(inTheWayOf pending: PendingPod) -> String {
        guard let node = pending.evidence.bestNode, let stuck = self.stuckPodByNode[node], stuck.pod != pending.pod
        else { return "" }
        return "; \(self.audience.name("pending pod", stuck.pod)) holds capacity on \(node)"
    }
}
