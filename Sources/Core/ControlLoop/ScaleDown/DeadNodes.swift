import SchedulingModel

/// Bought nodes that are unreachable or not ready, and since when.
struct DeadNodes: Hashable, Sendable {
    private(set) var since: [NodeName: Instant] = [:]

    /// - Returns: Since when the node has been unreachable or not ready; nil if it is ready.
    @discardableResult
    mutating func note(_ node: NodeState, _ configuration: ControlLoopConfiguration, _ now: Instant) -> Instant? {
        let isReady = !node.taints.contains { $0.key == Taint.notReady.key || $0.key == Taint.unreachableKey }
        if isReady {
            self.since[node.name] = nil
        } else if self.since[node.name] == nil {
            // Use the time in the node's condition, which survives a restart of this process.
            let reported = configuration.instant(at: WallTime(seconds: node.notReadySinceSeconds))
            self.since[node.name] = node.notReadySinceSeconds > 0 ? min(reported, now) : now
        }
        return self.since[node.name]
    }

    mutating func forget(_ name: NodeName) { self.since[name] = nil }

    func names(atMillis now: Instant, after delay: Int64) -> Set<NodeName> {
        self.since.isEmpty ? [] : Set(self.since.filter { now >= $0.value + delay }.keys)
    }
}

/// Handles nodes whose kubelet no longer responds. Kubernetes deletes their pods, but the pods stay terminating as long
/// as the Node object exists.
extension ControlLoop {
    /// Whether a bought node has been unreachable or not ready for so long that it is scaled down, even with
    /// terminating pods on it. A pod that tolerates this state and is not terminating prevents the scale-down.
    mutating func isGivenUp(_ node: NodeState, _ now: Instant) -> Bool {
        guard
            let since = self.deadNodes.note(node, self.configuration, now),
            !node.refusesDisruption,
            now >= since + self.configuration.unreadyMillis, self.scaleDowns[node.name] == nil
        else { return false }
        return self.pods(on: node.name).allSatisfy { $0.state.isDaemonOrStaticPod || self.isLeaving($0) }
    }

    var deadNodeDeadlines: [Instant] {
        self.deadNodes.since.values.map { $0 + self.configuration.unreadyMillis }
    }
}
