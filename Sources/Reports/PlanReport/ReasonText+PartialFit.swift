import SchedulingModel

extension PendingPod {
    /// Whether the evidence about single nodes was found after other members of the gang were placed for a trial. Its
    /// free amounts are then not those of the cluster, and no text quotes them.
    var hasFiguresOfTrial: Bool {
        guard let best = self.evidence.domains.first, best.fittingMembers > 0 else { return false }
        return self.reason.isLackOfCapacity || [.topologyDomainTooSmall, .siblingsUnplaced].contains(self.reason)
    }
}

extension ReasonCode {
    fileprivate var isLackOfCapacity: Bool {
        [
            .insufficientGPUs, .insufficientGPUMemory, .insufficientCPU, .insufficientMemory, .insufficientResource,
            .tooManyPods, .tooManyVolumes, .insufficientDevices, .insufficientDeviceCounters,
            .insufficientDeviceCapacity,
        ].contains(self)
    }
}

extension ReasonText {
    /// The reason of a gang of which only some members fit: `insufficient nvidia.com/gpu: 4 of 6 members fit, and the
    /// next requests 8`. Nil for other pods, and if a member is too large for every node.
    func partialFit(_ pending: PendingPod, in gang: GroupPlacement?) -> String? {
        guard pending.hasFiguresOfTrial, pending.reason.isLackOfCapacity, let best = pending.evidence.domains.first,
            best.fittingMembers < best.neededMembers
        else { return nil }
        let shortfalls = pending.evidence.shortfalls.filter { Self.code(of: $0.resource) == pending.reason }
        guard shortfalls.allSatisfy({ self.sentence(ifHopeless: $0) == nil }) else { return nil }
        let cause = shortfalls.first.map { "insufficient \($0.resource)" } ?? Self.words(for: pending.reason)
        let members = AmountText.count(best.neededMembers, gang?.placedCount ?? 0 > 0 ? "waiting member" : "member")
        let subgroup = pending.evidence.subgroup.map { " of subgroup \($0)" } ?? ""
        let level = self.noun(for: best.domain)
        let place = level == Self.wholeCluster ? "" : " in \(level) \(Self.text(of: best.domain))"
        let next = shortfalls.first.map {
            ", and the next requests \(AmountText.amount($0.requested, of: $0.resource))"
        }
        return "\(cause): \(best.fittingMembers) of \(members)\(subgroup) \(best.fittingMembers == 1 ? "fits" : "fit")"
            + place + (next ?? "") + self.origins(of: pending)
    }
}
