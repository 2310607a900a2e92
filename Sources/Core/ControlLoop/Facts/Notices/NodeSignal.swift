import SchedulingModel

/// An interruption signal on the node itself: a taint of another project, or a taint that `ClusterImport` derives from
/// the node's conditions.
struct NodeSignal: Hashable {
    enum Time: Hashable {
        case at(WallTime)
        /// The time that is left, counted from when the signal is first seen.
        case within(millis: Int64)
        /// The node has a higher risk of being reclaimed, or will be reclaimed at an unknown time. Neither case
        /// justifies paying for a replacement.
        case unknown
    }

    /// The taint's key, with the kind of a scheduled event: `berth.dev/scheduled-event=Preempt`.
    var source: String
    var time: Time
    /// Whether the machine comes back after the interruption, as it does after a reboot.
    var comesBack = false

    /// Whether the signal is never kept as an announcement. That would lose its source, because the taint of an
    /// announcement is read back as a notice of the cloud.
    var isActedOnAtOnce: Bool { if case .within = self.time { !self.comesBack } else { false } }

    /// The source of the signal of a node that is due for repair.
    static let faultSource = "fault"

    static let drainedByKarpenter = "karpenter.sh/disrupted"

    /// The notice period that each taint stands for. The taints come from the AWS node termination handler, GKE,
    /// Karpenter, and Kubernetes itself for machines that are already off.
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

    /// The minimum notice period of each kind of Azure scheduled event, in milliseconds. `Shutdown` is 0 because a
    /// kubelet that shuts down ends its pods itself.
    private static let byEvent: [String: Int64] = [
        "Preempt": 30_000, "Terminate": 300_000, "Redeploy": 600_000, "Reboot": 900_000, "Shutdown": 0,
    ]

    static func isSignal(_ taint: Taint) -> Bool { Self.byTaint[taint.key] != nil || taint.scheduledEvent != nil }

    /// All signals of the node: a fault first, then in the order of its taints.
    static func all(of node: NodeState) -> [NodeSignal] {
        // Karpenter drains a node only after the node has a deletion timestamp. Until then, its taint is tentative:
        // Karpenter waits for a replacement, and removes the taint if it finds none. A node whose NodeClaim Berth
        // deletes also gets the taint, but that is a scale-down and not an interruption.
        let isDrained =
            node.taints.contains(.beingDeleted) && !node.taints.contains { $0.key == Taint.scaleDown.key }
        // The pods get 4.5 minutes for a checkpoint, and a replacement gets a head start.
        let fault =
            node.healthFacts.isDueForRepair ? [Self(source: Self.faultSource, time: .within(millis: 300_000))] : []
        return fault
            + node.taints.compactMap { taint in
                if !isDrained, taint.key == Self.drainedByKarpenter { return nil }
                if let time = Self.byTaint[taint.key] { return NodeSignal(source: taint.key, time: time) }
                guard let event = taint.scheduledEvent else { return nil }
                let source = "\(taint.key)=\(event.kind)"
                let time =
                    event.atSeconds.map { Time.at(WallTime(seconds: $0)) } ?? Self.byEvent[event.kind].map(Time.within)
                return NodeSignal(source: source, time: time ?? .unknown, comesBack: event.kind == "Reboot")
            }
    }
}
