import SchedulingModel

/// The current prices that Karpenter's provider for AWS exports as a metric. They include its NodeOverlays.
package struct KarpenterPrices: Sendable {
    /// The range bridges a restart of Karpenter.
    package static let query: String =
        "max by (instance_type, capacity_type, zone) "
        + "(last_over_time(karpenter_cloudprovider_instance_type_offering_price_estimate[1h]))"

    private var byType: [String: [PoolSettings.PriceSetting]] = [:]

    package var isEmpty: Bool { self.byType.isEmpty }

    /// - Parameter series: The answer to `query`. Karpenter writes 0 for a price that it does not know.
    package init(_ series: [(labels: [String: String], usdPerHour: Double)] = []) {
        for (labels, dollars) in series where dollars > 0 && dollars < 1e6 {
            guard let type = labels["instance_type"], let zone = labels["zone"],
                let capacityType = labels["capacity_type"].flatMap(CapacityType.init(rawValue:)),
                capacityType != .reserved
            else { continue }
            let price = Int64((dollars * 1e6).rounded())
            self.byType[type, default: []].append(
                .init(instanceType: type, capacityType: capacityType, zone: zone, microUSDPerHour: price))
        }
    }

    /// Whether Karpenter may buy for the pool.
    private static func apply(to pool: PoolSettings) -> Bool {
        if case .nodeClaims? = pool.provider { true } else { pool.provider == nil }
    }

    /// Whether the prices could change a pool of the configuration.
    package static func matter(to configuration: BerthConfiguration) -> Bool {
        configuration.findsPools || configuration.pools.contains(where: Self.apply)
    }

    /// Adds the prices to the pools for which Karpenter may buy.
    package func complete(_ configuration: inout BerthConfiguration) {
        let isDiscovered = configuration.findsPools
        for (index, pool) in configuration.pools.enumerated() where Self.apply(to: pool) {
            let prices = pool.instanceTypes.flatMap { type in
                pool.zones.flatMap { zone in
                    self.byType[type, default: []].filter { $0.zone == zone }
                        .sorted { $0.capacityType < $1.capacityType }
                }
            }
            configuration.pools[index].add(reported: prices, isDiscovered: isDiscovered)
        }
    }
}
