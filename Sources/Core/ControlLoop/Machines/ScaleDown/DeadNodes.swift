import SchedulingModel

/// Bought nodes that are unreachable or not ready, and since when.
struct DeadNodes: Hashable, Sendable {
    private(set) var since: [NodeName: Instant] = [:]
    /// Whether the nodes are down in an `Outage`. None of them then counts as dead.
    var areDoubted: Bool = false

    mutating func note(_ node: NodeState, _ configuration: ControlLoopConfiguration, _ now: Instant) {
        if !node.isDown {
            self.since[node.name] = nil
        } else if self.since[node.name] == nil {
            // Use the time in the node's condition, which survives a restart of this process.
            let reported = configuration.instant(at: WallTime(seconds: node.notReadySinceSeconds))
            self.since[node.name] = node.notReadySinceSeconds > 0 ? min(reported, now) : now
        }
    }

    mutating func forget(_ name: NodeName) { self.since[name] = nil }

    /// Whether the node has been down for `unreadyMillis`.
    func isDead(_ name: NodeName, _ configuration: ControlLoopConfiguration, _ now: Instant) -> Bool {
        !self.areDoubted && self.since[name].map { now >= $0 + configuration.unreadyMillis } ?? false
    }

    /// When each node counts as dead.
    func deadlines(_ configuration: ControlLoopConfiguration) -> [Instant] {
        self.since.values.map { $0 + configuration.unreadyMillis }
    }
}
