import SchedulingModel

/// Bought nodes that are unreachable or not ready, and since when.
struct DeadNodes: Hashable, Sendable {
    private(set) var since: [NodeName: Instant] = [:]

    /// - Returns: Since when the node has been unreachable or not ready; nil if it is ready.
    @discardableResult
    mutating func note(_ node: NodeState, _ configuration: ControlLoopConfiguration, _ now: Instant) -> Instant? {
        if !node.isDown {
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
