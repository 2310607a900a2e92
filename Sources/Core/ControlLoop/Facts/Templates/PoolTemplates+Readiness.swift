import SchedulingModel

/// Whether a node has finished starting, judged by the template of its offering.
extension PoolTemplates {
    /// Whether the node is ready and complete, has the expected devices, and has no start-up taints.
    func isUsable(_ node: NodeState, _ claim: LaunchClaim) -> Bool {
        self.isUsable(node, claim.offering, in: claim.pool)
    }

    func isUsable(_ node: NodeState, _ key: OfferingKey, in pool: String) -> Bool {
        guard self.works(node, key, in: pool) else { return false }
        guard let template = self.offering(key, in: pool)?.template else { return true }
        return !node.hasFewerDevices(than: template) && !node.taints.contains { $0.isOfStart(besides: template) }
    }

    /// Whether the node is ready and complete, and reports no fault.
    private func works(_ node: NodeState, _ key: OfferingKey, in pool: String) -> Bool {
        !node.isDown && node.closingReport == nil && self.declaredOffering(key, in: pool).map(node.isComplete) ?? true
    }

    /// Whether the offering's nodes will have `nvidia.com/gpu`. With DRA, MIG or renamed time-slices they may not.
    func expectsDevicePlugin(_ key: OfferingKey, in pool: String) -> Bool {
        guard let template = self.offering(key, in: pool)?.template else { return false }
        return template.allocatable[.nvidiaGPU] > 0 && template.claimableDevices?.cardCount ?? 0 == 0
    }

    /// What a ready node lacks to be usable; nil if it is not ready, or has neither a start-up taint nor missing
    /// devices.
    func shortfall(of node: NodeState, _ claim: LaunchClaim) -> OfferingShortfall? {
        guard !node.taints.contains(where: \.isCondition),
            let declared = self.declaredOffering(claim.offering, in: claim.pool)
        else { return nil }
        let template: NodeState = declared.template
        var reasons = node.taints.filter { $0.isOfStart(besides: template) }.map(RejectionReason.untoleratedTaint)
        var amounts = template.devicePools.map {
            ($0.resource, template.allocatable[$0.resource], node.allocatable[$0.resource])
        }
        // Claimable devices are named after their driver.
        let expected = Dictionary(grouping: template.claimableDevices?.devices ?? [], by: \.driver)
        amounts += expected.sorted { $0.key < $1.key }.map { driver, devices in
            (
                ResourceName(driver), Int64(devices.count),
                Int64(node.claimableDevices?.devices.count { $0.driver == driver } ?? 0)
            )
        }
        for (resource, wanted, found) in amounts where found < wanted && !node.isComplete(as: declared) {
            reasons.append(.insufficient(resource: resource, requested: wanted, free: found, allocatable: found))
        }
        guard !reasons.isEmpty else { return nil }
        var shortfall = OfferingShortfall(pool: claim.pool, offering: claim.offering, node: node.name, reasons: reasons)
        shortfall.isOfStart = true
        return shortfall
    }

    /// Whether a ready node is not usable, or still lacks expected labels or a CSI driver. Some node agents add a taint
    /// or restart the device plugin after the node has been usable for a moment.
    func isIncomplete(_ node: NodeState, _ offering: NodeOffering) -> Bool {
        if node.isDown { return false }
        return offering.template.labels.contains { node.labels[$0.key] == nil } || node.volumeLimits.values.contains(0)
            || !self.isUsable(node, offering.key, in: offering.pool)
    }

    /// Whether the node is usable. After its start-up deadline, a complete node also counts as joined if only permanent
    /// taints remain on it; the pool's next node will have those, too.
    ///
    /// - Parameter isLate: Whether the node's start-up deadline has passed.
    func hasJoined(_ node: NodeState, _ claim: LaunchClaim, isLate: Bool) -> Bool {
        self.isUsable(node, claim)
            || isLate && self.works(node, claim.offering, in: claim.pool) && self.pool(named: claim.pool) != nil
                && node.taints.filter(\.isHard).allSatisfy(\.staysOnNodes)
    }
}
