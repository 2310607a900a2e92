import SchedulingModel

/// The current prices that Karpenter's provider for AWS exports as a metric. They include its NodeOverlays.
package struct KarpenterPrices: Sendable {
    /// The prices, negative for offerings that have not been available for an hour. That time bridges a restart of Karpenter.
    package static let query: String = {
        let (byOffering, prefix) = (
            "max by (instance_type, capacity_type, zone)", "karpenter_cloudprovider_instance_type"
        )
        let prices = "\(byOffering) (last_over_time(\(prefix)_offering_price_estimate[1h]))"
        let missing = "\(byOffering) (max_over_time(\(prefix)_offering_available[1h])) == 0"
        return "(\(prices) unless \(missing)) or -(\(prices) > 0)"
    }()

    private var byType: [String: [PoolSettings.PriceSetting]] = [:]
    private var available: Set<OfferingKey> = []

    package var isEmpty: Bool { self.byType.isEmpty }

    /// - Parameter series: The answer to `query`. Karpenter writes 0 for a price that it does not know.
    package init(_ series: [(labels: [String: String], usdPerHour: Double)] = []) {
        for (labels, value) in series {
            guard let type = labels["instance_type"], let zone = labels["zone"],
                let capacityType = labels["capacity_type"].flatMap(CapacityType.init(rawValue:)),
                capacityType != .reserved
            else { continue }
            if value >= 0 {
                self.available.insert(OfferingKey(instanceType: type, zone: zone, capacityType: capacityType))
            }
            let dollars = abs(value)
            guard dollars > 0, dollars < 1e6 else { continue }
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
            configuration.pools[index].unavailable = self.unavailable(in: pool)
        }
    }

    /// The offerings that Karpenter has only in other zones of the pool.
    private func unavailable(in pool: PoolSettings) -> Set<OfferingKey> {
        var missing: Set<OfferingKey> = []
        for type in pool.instanceTypes {
            for capacityType in pool.capacityTypes {
                let all = Set(pool.zones.map { OfferingKey(instanceType: type, zone: $0, capacityType: capacityType) })
                if !all.isDisjoint(with: self.available) { missing.formUnion(all.subtracting(self.available)) }
            }
        }
        return missing
    }
}
