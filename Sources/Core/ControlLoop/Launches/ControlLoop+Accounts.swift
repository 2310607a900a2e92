import SchedulingModel

/// The machines that Berth pays for, for cost accounting.
extension ControlLoop {

    /// The machines that Berth pays for, by pool and capacity type. A machine counts from the provider's reply to its
    /// launch until it is known to be gone. Empty on a replica that is not the leader.
    public var heldMachines: [HeldMachines] {
        struct Key: Hashable {
            var pool: String
            var capacityType: CapacityType
        }
        let view = self.view
        var held: [Key: HeldMachines] = [:]
        for claim in self.launches.all.map(\.claim) where !claim.machines.isEmpty {
            let key = Key(pool: claim.pool, capacityType: claim.offering.capacityType)
            var sum = held[key] ?? HeldMachines(pool: key.pool, capacityType: key.capacityType)
            sum.count += claim.machines.count
            sum.pricePerHourMicroUSD += view.price(of: claim) * Int64(claim.machines.count)
            held[key] = sum
        }
        return held.values.sorted { ($0.pool, $0.capacityType) < ($1.pool, $1.capacityType) }
    }
}
