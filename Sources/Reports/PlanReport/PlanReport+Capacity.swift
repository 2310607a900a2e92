public import SchedulingModel

extension UnservedPod {
    /// Why no node is bought for the pod, as a sentence without a full stop; nil if the reason is not a limit or a
    /// shortage.
    var obstacle: String? {
        if let member = self.blockingMember {
            return "No node is bought for it: member \(member.name) fits no node, and no machine of any pool"
        }
        switch self.reason {
        case .offeringsExhausted: break
        case .spendLimitReached: return "No node is bought for it: \(self.spendObstacle ?? "")"
        case .leftToAutoscaler:
            return "Berth buys no node for it, because the cluster's other autoscaler does: "
                + "for Berth to buy, give it Berth's scheduling gate or schedulerName: berth"
        case .needsNoAccelerator:
            return
                "No node is bought for it: it requests no accelerator and does not select a pool by \(NodePool.label)"
        case .notForLackOfNodes, .noOfferingFits, .waitsForSpot, .launchCannotPromiseDomain, .stillUnplaced: return nil
        }
        guard !self.fullPools.isEmpty else {
            return "No node is bought for it now: every suitable offering is sold out or paused after a failure"
        }
        let pools = self.fullPools.map { pool in
            pool.resource.map { "\(pool.name) would exceed its limit on \($0) (limits)" }
                ?? "\(pool.name) is limited to \(AmountText.count(pool.maxNodes, "node")) (maxNodes)"
        }
        return "No node is bought for it: pool \(AmountText.list(pools))"
    }

    /// The limit in dollars that prevents the cheapest purchase for the pod; nil if none does.
    var spendObstacle: String? {
        let short = self.fullPools.filter { $0.spendLimit != nil }
        guard let pool = short.min(by: { $0.neededPerHourMicroUSD < $1.neededPerHourMicroUSD }),
            let limit = pool.spendLimit
        else { return nil }
        if limit.isSpendingUnknown {
            return "the month's spending is unknown, because Berth cannot read its ConfigMap berth-spending"
        }
        let amount = PurchaseReport.text(limit.maxPerHourMicroUSD)
        let name =
            switch limit.scope {
            case .pool: "the limit of pool \(pool.name), \(amount) (maxUSDPerHour)"
            case .total: "the limit of \(amount) (capacity.maxUSDPerHour)"
            case .month: "the month's limit (capacity.maxUSDPerMonth)"
            }
        let need = "\(PurchaseReport.text(pool.neededPerHourMicroUSD)) USD per hour more"
        return limit.isKeptForOthers
            ? "it needs \(need), and work of higher priority waits for the rest of \(name)"
            : "\(need) would exceed \(name)"
    }
}

extension OfferingShortfall {
    var lacksDevices: Bool { self.reasons.contains { $0.code == .insufficientGPUs } }
}

extension KeptNode {
    /// Why the node is not scaled down, as a sentence without a full stop.
    public var sentence: String { self.sentence(for: .administrator) }

    package func sentence(for audience: Audience) -> String {
        "the node is unused, but not scaled down: "
            + self.reasons.map { $0.text(for: audience) }.joined(separator: "; ")
    }
}

extension KeptNode.Reason {
    func text(for audience: Audience) -> String {
        let subject = self.pod.map { audience.name("pod", $0) } ?? "the node"
        return switch self.rule {
        case .annotation: "\(subject) has an annotation that forbids disruption"
        case .systemPod: "\(subject) is in kube-system"
        case .noController where self.protection != nil: "a stop would end the work of \(subject)"
        case .pinnedPod where self.protection == .localData:
            "\(subject) has an emptyDir, and is not marked as safe to evict"
        case .pinnedPod where self.protection == .minimumRun: "\(subject) has not run for queue.minRunSeconds"
        case .pinnedPod where self.protection == .deadline:
            "\(subject) would repeat its work, and might miss activeDeadlineSeconds"
        case .noController: "\(subject) has no controller that would create it again"
        case .pinnedPod: "\(subject) may run on this node only"
        case .terminatingPod: "\(subject) is still terminating"
        case .podDisruptionBudget where self.protection == .impliedBudget:
            "the service of \(subject) has too few other ready replicas; an only replica moves if it has cluster-autoscaler.kubernetes.io/safe-to-evict: \"true\""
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
