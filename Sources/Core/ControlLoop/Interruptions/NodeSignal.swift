import SchedulingModel

/// An interruption signal on the node itself: a taint of another project, or one that the import derives from the
/// node's conditions.
struct NodeSignal: Hashable {
    enum Time: Hashable {
        /// Milliseconds since 1970.
        case at(millis: Int64)
        /// The time that is left, counted from when the signal is first seen.
        case within(millis: Int64)
        /// The node has a higher risk of being reclaimed, or will be at an unknown time. That does not justify paying
        /// for a replacement.
        case unknown
    }

    /// The taint's key, with the kind of a scheduled event: `berth.dev/scheduled-event=Preempt`.
    var source: String
    var time: Time
    /// Whether the machine comes back after that time.
    var comesBack = false

    private static let drainedByKarpenter = "karpenter.sh/disrupted"

    /// How much time each taint leaves. The taints come from the AWS node termination handler, GKE, Karpenter, and
    /// Kubernetes itself for machines that are already off.
    private static let byTaint: [String: Time] = [
        "aws-node-termination-handler/spot-itn": .within(millis: 120_000),
        "aws-node-termination-handler/asg-lifecycle-termination": .within(millis: 120_000),
        "aws-node-termination-handler/scheduled-maintenance": .unknown,
        "aws-node-termination-handler/rebalance-recommendation": .unknown,
        "cloud.google.com/impending-node-termination": .within(millis: 25_000),
        // Two minutes before a spot interruption Karpenter begins to drain the node.
        Self.drainedByKarpenter: .within(millis: 120_000),
        "node.cloudprovider.kubernetes.io/shutdown": .within(millis: 0),
        "node.kubernetes.io/out-of-service": .within(millis: 0),
    ]

    /// The least time that Azure leaves for each event. `Shutdown` is 0 because a kubelet that shuts down ends its pods
    /// itself.
    private static let byEvent: [String: Int64] = [
        "Preempt": 30_000, "Terminate": 300_000, "Redeploy": 600_000, "Reboot": 900_000, "Shutdown": 0,
    ]

    static func isSignal(_ taint: Taint) -> Bool { Self.byTaint[taint.key] != nil || taint.scheduledEvent != nil }

    /// All signals of the node, in the order of its taints.
    static func all(of node: NodeState) -> [NodeSignal] {
        // Karpenter drains a node only once the node is deleted. Until then the taint means that Karpenter may drain
        // it: it first waits for a replacement, and removes the taint if there is none. Nodes whose claims Berth
        // deletes have the taint, too, and are not interrupted.
        let isDrained =
            node.taints.contains(.beingDeleted) && !node.taints.contains { $0.key == Taint.scaleDown.key }
        return node.taints.compactMap { taint in
            if !isDrained, taint.key == Self.drainedByKarpenter { return nil }
            if let time = Self.byTaint[taint.key] { return NodeSignal(source: taint.key, time: time) }
            guard let event = taint.scheduledEvent else { return nil }
            let source = "\(taint.key)=\(event.kind)"
            let time = event.atSeconds.map { Time.at(millis: $0 * 1000) } ?? Self.byEvent[event.kind].map(Time.within)
            return NodeSignal(source: source, time: time ?? .unknown, comesBack: event.kind == "Reboot")
        }
    }
}
