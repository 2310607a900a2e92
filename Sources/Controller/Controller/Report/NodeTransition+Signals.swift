import ControlLoop
import PlanReport
import SchedulingModel

extension NodeTransition {
    private static let spotTaintKeys: Set<String> = [
        "aws-node-termination-handler/spot-itn", "cloud.google.com/impending-node-termination",
    ]
    /// By the source of a notice, or by the first word in the value of Berth's interruption taint.
    private static let kinds: [String: Kind] = [
        "fault": .repaired, "replaced": .replaced, "karpenter.sh/disrupted": .drained,
    ]

    init(noticeFrom source: String, deadlineSeconds: Int64?) {
        self.init(Self.kinds[source] ?? .reclaimed, deadlineSeconds: deadlineSeconds)
    }

    /// For a process without the leader's notices: another replica, a dry run, or `berth explain`.
    init?(taintsOf node: NodeState, isBought: Bool) {
        let taints = node.taints
        if let taint = taints.first(where: { $0.key == Taint.interruptionKey && $0.isHard }) {
            let words: [String] = taint.value.split(separator: "-").map(String.init)
            let seconds: UInt32? = words.last.flatMap { UInt32($0) }
            self.init(noticeFrom: words.first ?? "", deadlineSeconds: seconds.map { Int64($0) })
        } else if taints.contains(where: { Self.spotTaintKeys.contains($0.key) || $0.scheduledEvent?.kind == "Preempt" }
        ) {
            self.init(.reclaimed)
        } else if taints.contains(Taint.emptying) {
            self.init(.emptied)
        } else if isBought, taints.contains(Taint.scaleDown) {
            // A snapshot has this taint on every node that the loop has closed, so it is looked at last.
            self.init(.removed)
        } else {
            return nil
        }
    }
}
