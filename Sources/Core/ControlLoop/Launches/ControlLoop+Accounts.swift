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
        var held: [Key: HeldMachines] = [:]
        for (priced, count) in self.launches.table.machineCounts {
            let offering = priced.offering
            let key = Key(pool: offering.pool, capacityType: offering.key.capacityType)
            let price = self.templates.price(of: offering.key, in: offering.pool) ?? priced.pricePerHourMicroUSD
            var sum = held[key] ?? HeldMachines(pool: key.pool, capacityType: key.capacityType)
            sum.count += count
            sum.pricePerHourMicroUSD = sum.pricePerHourMicroUSD.addingSaturated(
                price.multipliedSaturated(by: Int64(count)))
            held[key] = sum
        }
        return held.values.sorted { ($0.pool, $0.capacityType) < ($1.pool, $1.capacityType) }
    }
}
