public import SchedulingModel

extension PlanReport {
    /// One or more sentences about why a pod is pending and what helps: the reason code, the evidence, and either the
    /// node that is bought for it or the smallest fix.
    public func sentence(for pending: PendingPod) -> String {
        let holders: String? =
            self.idleText(for: pending) ?? self.blockedGuarantee(of: pending)?.message(for: self.audience)
        let reason =
            "\(pending.reason.rawValue): \(self.message(for: pending))"
            + (holders.map { ". In its way: \($0)" } ?? "")
        if let node = self.startingNodes[pending.pod] { return "\(reason). Planned on node \(node), which is starting" }
        if let node = self.newNodes[pending.pod] { return "\(reason). Planned on a new node: \(node)" }
        if let shortfall = self.shortfall(of: pending.pod), let other = self.hiddenPods[pending.pod] {
            return "\(reason). \(self.text(of: shortfall, pending)). \(other)"
        }
        if let shortfall = self.shortfall(of: pending.pod) {  // A machine that has too few devices will not get more.
            if shortfall.node == nil, shortfall.lacksDevices {
                let fix = self.reasons.fixMessage(pending).map { ". Fix: \($0)" } ?? ""
                return "\(reason). \(self.text(of: shortfall, pending))\(fix)"
            }
            let when = shortfall.isOfStart ? "later, or when" : "when the pod,"
            return
                "\(reason). \(self.text(of: shortfall, pending)). Berth tries again \(when) the pool or its DaemonSets change"
        }
        let fix = self.wayOut(of: pending).map { ". Fix: \($0)" } ?? ""
        let obstacles: [String?] = [self.purchases?.unserved(pending.pod)?.obstacle, self.hiddenPods[pending.pod]]
        guard case let obstacle = obstacles.compactMap(\.self).joined(separator: ". "), !obstacle.isEmpty else {
            return reason + fix
        }
        // The fix would be one more node, which cannot be bought.
        if case .addNodes? = pending.fix {
            return "\(reason). \(obstacle)"
                + (self.blockedGuarantee(of: pending).map { ". Fix: \($0.advice(for: self.audience))" } ?? "")
        }
        return "\(reason). \(obstacle)\(fix)"
    }

    /// The smallest fix as text, or the advice to wait if the pod's node is already starting.
    func wayOut(of pending: PendingPod) -> String? {
        if let node = self.startingNodes[pending.pod] {
            return "wait until node \(node) is ready; it is still starting"
        }
        let fix: String? =
            self.needsOnlyToWait(pending) ? nil : self.reasons.fixMessage(pending).map { $0 + self.whyNoMove(pending) }
        let move: String? = self.moveText(for: pending.gangForMoves).map { "wait while \($0) out of its way" }
        guard let first = move ?? self.blockedGuarantee(of: pending)?.advice(for: self.audience) else { return fix }
        return first + (fix.map { "; or \($0)" } ?? "")
    }

    /// Whether the pod waits for its turn, and nothing short of more nodes would start it sooner.
    func needsOnlyToWait(_ pending: PendingPod) -> Bool {
        guard self.waitsForTurn(pending.pod) else { return false }
        if case .addNodes? = pending.fix { return true }
        return pending.fix == nil
    }

    func messageWithShortfall(_ pending: PendingPod) -> String {
        let message = self.message(for: pending)
        return self.shortfall(of: pending.pod).map { "\(message). \(self.text(of: $0, pending))" } ?? message
    }

    /// Why no node is bought for the pod. Nil if one is bought, or if the pod's reason shows that none would help.
    func whyNotBought(_ pending: PendingPod) -> String? {
        guard let unserved = self.purchases?.unserved(pending.pod) else { return nil }
        let known = [unserved.obstacle, unserved.shortfall.map { self.text(of: $0, pending) }].compactMap(\.self)
        guard known.isEmpty else { return known.joined(separator: ". ") }
        let why: String? =
            switch (unserved.reason, pending.fix) {
            case (.notForLackOfNodes, .changeRollout?): "it fits in place of an old pod"
            case (.noOfferingFits, _): "no machine of any pool can run it"
            case (.waitsForSpot, _): "there is no spot capacity now, and its deadline leaves time to wait"
            case (.launchCannotPromiseDomain, _): "no pool launches machines into one domain of the required level"
            case (.stillUnplaced, _): "it would not fit with the new nodes either" + self.separations(of: pending.pod)
            default: nil
            }
        return why.map { "No node is bought for it: \($0)" }
    }

    /// A suffix with the label keys over which the pod must spread, or keep away from others.
    private func separations(of pod: PodKey) -> String {
        guard let rules = self.snapshot.podIndex(of: pod).map({ self.snapshot.pods[$0].constraints }) else { return "" }
        let keys =
            rules.topologySpread.filter(\.isRequired).map(\.topologyKey)
            + rules.requiredPodAntiAffinity.map(\.topologyKey)
        guard !keys.isEmpty else { return "" }
        return
            "; check that the pools offer enough values of \(AmountText.list(Set(keys).sorted())) for its spread or anti-affinity"
    }

    /// Why no node is bought for the pod although its pool should offer a suitable one.
    public func shortfall(of pod: PodKey) -> OfferingShortfall? { self.purchases?.unserved(pod)?.shortfall }

    /// What the offering lacks, described for the first pod that is pending because of it.
    package func lacks(of shortfall: OfferingShortfall) -> String {
        self.plan.pending.first { self.shortfall(of: $0.pod) == shortfall }.map { self.lacks(of: shortfall, $0) } ?? ""
    }

    private func lacks(of shortfall: OfferingShortfall, _ pending: PendingPod) -> String {
        shortfall.reasons.map { self.reasons.sentence(for: $0, against: pending) }.joined(separator: "; ")
    }

    func text(of shortfall: OfferingShortfall, _ pending: PendingPod) -> String {
        let isForDaemons = shortfall.reasons.allSatisfy { reason in
            if case .insufficient = reason { true } else { reason.code == .hostPortConflict }
        }
        if shortfall.offersClaimsOnly {
            return "No node is bought: nodes of pool \(shortfall.pool) would offer their devices only through claims; "
                + "set extendedResourceName in the DeviceClass, or install a device plugin"
        }
        let takers: String = AmountText.list(shortfall.daemonSets.map { self.audience.name("DaemonSet", $0) })
        let shown =
            (shortfall.daemonSets.isEmpty ? nil : " beside \(takers)") ?? shortfall.node.map { ", as node \($0) shows" }
            ?? (isForDaemons && !shortfall.lacksDevices ? " after its DaemonSets" : "")
        let lacks = self.lacks(of: shortfall, pending)
        return "No node is bought: \(shortfall.offering) of pool \(shortfall.pool) would not fit it\(shown)"
            + (lacks.isEmpty ? "" : ": \(lacks)")
    }
}
