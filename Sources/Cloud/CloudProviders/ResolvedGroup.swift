import BerthSettings
import SchedulingModel

/// A group of machines whose offering is known.
struct ResolvedGroup: Sendable {
    let name: String
    let offering: OfferingKey

    /// - Throws: `invalid` if a group omits a field for which the pool has several choices.
    static func all(
        _ groups: [ProviderSetting.MachineGroup], of pool: PoolSettings
    ) throws(NodePoolError) -> [ResolvedGroup] {
        var resolved: [ResolvedGroup] = []
        for group in groups {
            let type = try self.only(group.instanceType, pool.instanceTypes, "instanceType", group.name)
            let zone = try self.only(group.zone, pool.zones, "zone", group.name)
            let capacityType = try self.only(group.capacityType, pool.capacityTypes, "capacityType", group.name)
            resolved.append(
                ResolvedGroup(
                    name: group.name,
                    offering: OfferingKey(instanceType: type, zone: zone, capacityType: capacityType)))
        }
        return resolved
    }

    private static func only<Choice>(
        _ said: Choice?, _ choices: [Choice], _ field: String, _ group: String
    ) throws(NodePoolError) -> Choice {
        if let said { return said }
        guard choices.count == 1, let choice = choices.first else {
            throw NodePoolError(.invalid, "set \(field) for group \(group): the pool allows several values")
        }
        return choice
    }

    /// The first group with the requested offering.
    static func matching(_ request: LaunchRequest, _ groups: [ResolvedGroup]) throws(NodePoolError) -> ResolvedGroup {
        try request.validate()
        guard let group = groups.first(where: { $0.offering == request.offering }) else {
            throw NodePoolError(.invalid, "no group of pool \(request.pool) provides \(request.offering)")
        }
        return group
    }

    func launched(_ name: String, _ clientToken: String?, providerID: String?) -> LaunchedMachine {
        LaunchedMachine(
            id: MachineID(name), offering: self.offering, clientToken: clientToken, providerID: providerID)
    }
}
