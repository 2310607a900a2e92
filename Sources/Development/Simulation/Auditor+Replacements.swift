import ControlLoop
import SchedulingModel

/// Checks that a move to other machines saves money.
extension Auditor {
    /// Checks that a replacement costs less than what it replaces: by the machine, by the device or by the gang. Berth may
    /// leave spot machines for dearer ones only if the cloud has taken such machines away, or refused them. A
    /// drifted node is replaced at any price.
    mutating func checkSaving(of claim: LaunchClaim, _ world: ChaosWorld) {
        guard let old = claim.replaces.flatMap({ world.cloud.instances[MachineID($0.rawValue)] }),
            let offerings = world.cloud.pools.first(where: { $0.name == claim.pool })?.offerings,
            let from = offerings.first(where: { $0.key == old.offering }),
            let to = offerings.first(where: { $0.key == claim.offering })
        else { return }
        guard !world.explainsMoveByDrift(of: NodeName(old.id.rawValue)) else { return }
        let (before, after) = (from.pricePerHourMicroUSD, to.pricePerHourMicroUSD)
        let pods = world.store.pods.values.map(\.state)
        let gangs = Set(pods.filter { $0.node == claim.replaces }.compactMap(\.group))
        let gangPrices = Set(pods.filter { $0.group.map(gangs.contains) ?? false }.compactMap(\.node)).compactMap {
            node in
            offerings.first { $0.key == world.cloud.instances[MachineID(node.rawValue)]?.offering }?
                .pricePerHourMicroUSD
        }
        let isCheaper =
            after < before || after * from.deviceCount < before * to.deviceCount
            || after * Int64(claim.count) < gangPrices.reduce(0, +)
        let hasEnded = world.cloud.instances.values.contains { $0.offering == old.offering && $0.isGone }
        if !isCheaper, old.offering.capacityType != .spot || !hasEnded {
            self.report("\(claim.token) replaces \(old.id) by \(claim.offering), which saves nothing, at \(world.now)")
        }
    }
}

extension NodeOffering {
    fileprivate var deviceCount: Int64 {
        Int64(self.template.devicePools.first?.deviceCount ?? self.template.claimableDevices?.devices.count ?? 0)
    }
}
