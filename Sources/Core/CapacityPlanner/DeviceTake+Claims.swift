import SchedulingModel

extension DeviceTake {
    /// The part of the node's physical devices that the pod's claims use. Nil if the node cannot serve the claims, even
    /// when all devices are free.
    ///
    /// For each request, the first alternative that the node can serve is used. Constraints between devices are checked
    /// only by the planner.
    static func claimed(by pod: PodState, on node: NodeState) -> DeviceTake? {
        var take = DeviceTake.nothing
        for claim in pod.constraints.deviceClaims {
            if let resource = claim.replacedResource, !pod.isReplaced(resource, on: node) { continue }
            guard claim.problem == nil, let inventory = node.claimableDevices else { return nil }
            for request in claim.requests {
                guard let own = request.alternatives.lazy.compactMap({ self.taken(by: $0, inventory) }).first else {
                    return nil
                }
                take.deviceCount += own.deviceCount
                take.thousandths = max(take.thousandths, own.thousandths)
            }
        }
        guard let cardCount = node.claimableDevices?.cardCount else { return take }
        return take.deviceCount * take.thousandths <= cardCount * 1000 ? take : nil
    }

    private static func taken(by alternative: DeviceClaim.Alternative, _ inventory: DeviceInventory) -> DeviceTake? {
        let matching = (inventory.selections[alternative.selection]?.matching ?? []).filter { position in
            let device = inventory.devices[position]
            return device.amounts(for: alternative.capacities) != nil
                && device.untoleratedTaint(by: alternative.tolerations) == nil
        }
        let count = alternative.count ?? matching.count
        guard let first = matching.first, count <= matching.count else { return nil }
        if alternative.hasAdminAccess { return .nothing }
        return DeviceTake(deviceCount: count, thousandths: self.share(of: first, alternative, inventory))
    }

    /// The part of the physical device that the claim uses, in thousandths.
    private static func share(
        of position: Int, _ alternative: DeviceClaim.Alternative, _ inventory: DeviceInventory
    ) -> Int {
        let device = inventory.devices[position]
        let drawn = device.draws.map { (amount: $0.amount, total: inventory.counters[$0.counter].amount) }
        let amounts = device.servesSeveralClaims ? device.amounts(for: alternative.capacities) ?? [] : []
        let parts = drawn + zip(amounts, device.capacities).map { (amount: $0, total: $1.amount) }
        let shares = parts.filter { $0.total > 0 }.map {
            Int((Double($0.amount) / Double($0.total) * 1000).rounded(.up))
        }
        return min(1000, max(1, shares.max() ?? 1000))
    }
}
