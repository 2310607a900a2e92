public import SchedulingModel

extension UnservedPod {
    /// Why no node is bought for the pod, as a sentence without a full stop; nil if the reason is not a limit or a
    /// shortage.
    var obstacle: String? {
        guard self.reason == .offeringsExhausted else { return nil }
        guard !self.fullPools.isEmpty else {
            return "No node is bought for it now: every suitable offering is sold out or paused after a failure"
        }
        let pools = self.fullPools.map { pool in
            pool.resource.map { "\(pool.name) would exceed its limit on \($0) (limits)" }
                ?? "\(pool.name) is limited to \(AmountText.count(pool.maxNodes, "node")) (maxNodes)"
        }
        return "No node is bought for it: pool \(AmountText.list(pools))"
    }
}

extension KeptNode {
    /// Why the node is not scaled down, as a sentence without a full stop.
    public var sentence: String {
        "the node is unused, but not scaled down: \(self.reasons.map(\.text).joined(separator: "; "))"
    }
}

extension KeptNode.Reason {
    var text: String {
        let subject = self.pod.map { "pod \($0)" } ?? "the node"
        return switch self.rule {
        case .annotation: "\(subject) has an annotation that forbids disruption"
        case .systemPod: "\(subject) is in kube-system"
        case .noController: "\(subject) has no controller that would create it again"
        case .pinnedPod: "\(subject) may run on this node only"
        case .terminatingPod: "\(subject) is still terminating"
        case .podDisruptionBudget: "the disruption budget of \(subject) allows no eviction"
        case .noRoomElsewhere: "\(subject) fits on no other node"
        case .whenEmpty: "its pool scales down empty nodes only (consolidation: whenEmpty)"
        case .poolMinimum: "its pool is at its minimum (minNodes, schedules)"
        case .warmNodes: "its pool keeps empty nodes ready (warmNodes)"
        case .poolRemoved: "its pool is no longer in berth.yaml: add it again with maxNodes: 0 to scale it down"
        case .nodeDisruptionBudget: "a disruption budget of its pool allows no more nodes to be disrupted"
        }
    }
}

extension PlanReport {
    static func value(of kept: KeptNode) -> ReportValue {
        let reasons = kept.reasons.map { reason in
            ReportValue.object([
                .init("rule", .string(reason.rule.rawValue)), .init("pod", .optional(reason.pod?.description)),
            ])
        }
        return .object([
            .init("node", .string(kept.node.rawValue)), .init("pool", .string(kept.pool)),
            .init("reasons", .array(reasons)),
        ])
    }
}
