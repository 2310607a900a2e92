import SchedulingModel

/// Whether so many nodes are down that the cause is probably the network or the control plane, and not their machines.
struct Outage: Sendable {
    /// How long a node may take to recover from a common outage after most others have.
    static let recoveryMillis: Int64 = 600_000

    /// The nodes that went down unexpectedly.
    private var nodes: Set<NodeName> = []
    private var acceleratorNodes: Set<NodeName> = []
    /// Whether too many nodes are down, or were in the last `recoveryMillis`.
    private(set) var isActive: Bool = false
    /// When the outage is over; nil without one, and while too many nodes are down.
    private(set) var end: Instant?

    /// A node that has never been ready does not count, nor does one that was cordoned or scaled down before.
    ///
    /// - Parameter known: The node's previous version.
    mutating func note(_ node: NodeState, known: NodeState?, hasAccelerators: Bool) {
        guard node.isDown else { return self.remove(node.name) }
        // A device plugin or driver starts only on a ready node.
        let wasReady = known.map { !$0.isDown } ?? (node.offeredDeviceCount > 0)
        guard wasReady || node.health.state == .unreachable, !node.isTakenOutOfService else { return }
        self.nodes.insert(node.name)
        if hasAccelerators { self.acceleratorNodes.insert(node.name) }
    }

    mutating func remove(_ name: NodeName) {
        self.nodes.remove(name)
        self.acceleratorNodes.remove(name)
    }

    /// - Parameters:
    ///   - limit: How many of all nodes may be down without an outage.
    ///   - acceleratorLimit: The same for the nodes with accelerators.
    mutating func review(limit: Int, acceleratorLimit: Int, _ now: Instant) {
        if self.nodes.count > limit || self.acceleratorNodes.count > acceleratorLimit {
            (self.isActive, self.end) = (true, nil)
        } else if self.isActive {
            let end = self.end ?? now + Self.recoveryMillis
            self.isActive = now < end && !self.nodes.isEmpty
            self.end = self.isActive ? end : nil
        }
    }
}

extension NodeState {
    /// Whether the node is cordoned, interrupted or scaled down. If it is down too, that is probably on purpose.
    var isTakenOutOfService: Bool { self.taints.contains { $0.isCondition && !$0.marksNodeDown } }
}
