import SchedulingModel

/// The machines that Berth pays for, for cost accounting.
extension ControlLoop {

    /// Machines in claims, from the provider's answer until they are known to be gone, by pool and capacity type. Empty
    /// on a replica that does not lead.
    public var heldMachines: [HeldMachines] {
        struct Key: Hashable {
            var pool: String
            var capacityType: CapacityType
        }
        var held: [Key: HeldMachines] = [:]
        for claim in self.launches.all.map(\.claim) where !claim.machines.isEmpty {
            let key = Key(pool: claim.pool, capacityType: claim.offering.capacityType)
            var sum = held[key] ?? HeldMachines(pool: key.pool, capacityType: key.capacityType)
            sum.count += claim.machines.count
            sum.pricePerHourMicroUSD += self.price(of: claim) * Int64(claim.machines.count)
            held[key] = sum
        }
        return held.values.sorted { ($0.pool, $0.capacityType) < ($1.pool, $1.capacityType) }
    }
}
