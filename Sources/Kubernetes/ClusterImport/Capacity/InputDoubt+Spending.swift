package import SchedulingModel

extension InputDoubt {
    /// A warning if a limit in dollars covers one of these pools, and the pool has an estimated price.
    package static func estimatedPrices(in pools: [NodePool]) -> InputDoubt? {
        let unsure = pools.filter { !$0.spendLimits.isEmpty && $0.offerings.contains(where: \.isPriceEstimated) }
        guard !unsure.isEmpty else { return nil }
        return InputDoubt(
            .estimatedPrices,
            "the limit in dollars rests on estimated prices of \(Self.list(unsure.map { "pool \($0.name)" })), so the bill may exceed it; set priceFactor or prices"
        )
    }

    /// A warning if one of these pools allows spot, but offers a machine only on other terms for lack of a price.
    package static func noSpotPrice(in pools: [NodePool], _ settings: BerthConfiguration) -> InputDoubt? {
        let allowing = Set(settings.pools.filter { $0.capacityTypes.contains(.spot) }.map(\.name))
        let texts = pools.filter { allowing.contains($0.name) }.compactMap { pool -> String? in
            let keys = Set(pool.offerings.map(\.key))
            let unpriced = keys.filter {
                !keys.contains(OfferingKey(instanceType: $0.instanceType, zone: $0.zone, capacityType: .spot))
            }
            let types = Set(unpriced.map(\.instanceType)).sorted()
            return types.isEmpty ? nil : "pool \(pool.name) has no spot price for \(Self.list(types))"
        }
        guard !texts.isEmpty else { return nil }
        return InputDoubt(
            .noSpotPrice,
            "spot is left out: \(texts.joined(separator: "; ")); set one under prices, or remove spot from capacityTypes"
        )
    }
}
