import SchedulingModel

/// A released pod whose scheduler shares cards, such as HAMi's, and refuses the chosen ones. That scheduler knows more about
/// the cards than Berth does. The pin cannot be changed, so only a new pod helps.
extension ClusterView {
    /// After so many recent refusals the pods are the likely cause, and not their nodes.
    private static let retryLimit: Int = 2

    /// The refusal, in the form that keeps the pod's successor off the node for a while. Nil for other pods.
    func refusalOfCards(of pod: ObservedPod) -> KubeletRefusal? {
        guard case .unschedulable(let message)? = pod.schedulerVerdict, let node = pod.pinnedNode,
            let request = pod.state.deviceRequests.first,
            case .shared(_, .declared)? = self.nodes[node]?.pool(for: request.resource)?.kind
        else { return nil }
        return KubeletRefusal(
            uid: pod.uid, controller: pod.state.controller, requests: pod.state.requests, node: node,
            reason: "Unschedulable", message: message, atSeconds: self.wallSeconds)
    }

    /// Whether a new pod is worth an eviction. A Job keeps its last retry.
    func shouldRetryOnOtherCards(_ pod: ObservedPod) -> Bool {
        guard self.refusalOfCards(of: pod) != nil, pod.state.jobRetries?.evictionsLeft ?? .max > 1 else { return false }
        let pauses: [RefusalPause] = self.nodes.values.flatMap(\.healthFacts.pauses)
        return pauses.reduce(0) { $0 + ($1.last.controller == pod.state.controller ? $1.count : 0) } < Self.retryLimit
    }
}
