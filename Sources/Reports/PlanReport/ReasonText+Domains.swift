import SchedulingModel

/// What fixes say about a gang that no domain fits: whether the domains are too small, or only in use.
extension ReasonText {
    /// The most usable devices in one domain, idle or not, on each axis that keeps a gang waiting.
    static func mostDevicesByAxis(for pending: [PendingPod], in snapshot: ClusterSnapshot) -> [TopologyAxis: Int] {
        var most: [TopologyAxis: Int] = [:]
        for axis in Set(pending.compactMap { Self.bestDomain(of: $0)?.domain.axis }) {
            var devices: [TopologyDomain: Int] = [:]
            // The size of a TPU slice is not the user's choice.
            for node in snapshot.nodes where !node.isClosed && node.isLabeled(for: axis) && node.slice == nil {
                devices[node.domain(on: axis), default: 0] += node.offeredDeviceCount
            }
            most[axis] = devices.values.max()
        }
        return most
    }

    /// A prefix for the fix of a gang whose subgroup needs more devices than any domain has. Empty for other gangs.
    func smallerSubgroups(_ pending: PendingPod) -> String {
        guard let best = Self.bestDomain(of: pending),
            let subgroup = pending.evidence.subgroup.flatMap(self.snapshot.group),
            subgroup.topology.contains(where: { $0.isRequired && $0.axis == best.domain.axis }),
            let most = self.mostDevicesByAxis[best.domain.axis], most > 0, most < best.neededAccelerators
        else { return "" }
        return "use smaller subgroups or segments, because no \(self.noun(for: best.domain)) has more than "
            + "\(AmountText.count(most, "usable GPU")); or "
    }

    /// A suffix that says why a gang needs one zone although its manifest may not say so. Empty for other reasons.
    func zoneForEFA(_ pending: PendingPod) -> String {
        guard let axis = pending.evidence.domains.first?.domain.axis else { return "" }
        let keys: [PodGroupKey?] = [pending.evidence.subgroup, pending.group, self.pods([pending.pod]).first?.group]
        return keys.contains { $0.flatMap(self.snapshot.group)?.efaZoneAxis == axis }
            ? "; EFA works only within one zone" : ""
    }

    /// Whether the gang fits if it may spread, and a domain has enough devices for it that are not all idle.
    func waitsForBusyDomain(_ pending: PendingPod) -> Bool {
        guard case .widenTopology? = pending.fix, let best = Self.bestDomain(of: pending) else { return false }
        return best.freeAccelerators < best.neededAccelerators
            && best.neededAccelerators <= self.mostDevicesByAxis[best.domain.axis] ?? 0
    }

    /// Nil unless the fix is a wider topology, or more nodes for a subgroup.
    private static func bestDomain(of pending: PendingPod) -> Evidence.DomainFit? {
        switch pending.fix {
        case .widenTopology?: pending.evidence.domains.first
        case .addNodes? where pending.evidence.subgroup != nil: pending.evidence.domains.first
        default: nil
        }
    }
}
