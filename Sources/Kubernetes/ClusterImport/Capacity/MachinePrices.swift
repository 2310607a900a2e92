import SchedulingModel

/// The prices of one machine type in one pool, and whether each is an estimate.
struct MachinePrices {
    struct Price {
        let microUSDPerHour: Int64
        let isEstimate: Bool
    }

    private let machine: MachineType
    private let listed: [PoolSettings.PriceSetting]
    private let factors: [CapacityType: Double]
    private let guessesSpot: Bool

    init(_ machine: MachineType, in settings: PoolSettings) {
        let listed = settings.prices.filter { $0.instanceType == machine.name }
        (self.machine, self.listed, self.factors) = (machine, listed, settings.priceFactors)
        // Karpenter can buy every type on spot. Other providers may have no spot machines at all.
        let hasClaims = if case .nodeClaims? = settings.provider { true } else { false }
        self.guessesSpot =
            settings.priceFactors[.spot] != nil
            || hasClaims && (listed.isEmpty || listed.contains { $0.capacityType == .spot })
    }

    /// Published savings are far above a tenth. Without any saving, spot would never be chosen.
    static func guessedSpotPrice(_ onDemandMicroUSD: Int64) -> Int64 { onDemandMicroUSD / 10 * 9 }

    /// The last matching entry of the pool's `prices`.
    func own(_ capacityType: CapacityType, in zone: String) -> Price? {
        self.listed.last { $0.capacityType == capacityType && $0.zone ?? zone == zone }
            .map { Price(microUSDPerHour: $0.microUSDPerHour, isEstimate: $0.isEstimate) }
    }

    /// The pool's own price, or else the catalogue's times the pool's factor. Without a factor, the catalogue is right
    /// only on demand, and only in its own region.
    func price(_ capacityType: CapacityType, in zone: String) -> Price? {
        if let own = self.own(capacityType, in: zone) { return own }
        let factor = self.factors[capacityType]
        if let price = self.machine.prices[capacityType] {
            let isEstimate =
                capacityType == .spot
                ? factor == nil || self.machine.isSpotPriceEstimated
                : factor == nil && self.machine.cloud?.hasListPrices(in: zone) != true
            return Price(microUSDPerHour: Self.scaled(price, by: factor), isEstimate: isEstimate)
        }
        guard capacityType == .spot, self.guessesSpot, let price = self.machine.prices[.onDemand] else { return nil }
        return Price(
            microUSDPerHour: Self.scaled(Self.guessedSpotPrice(price), by: factor ?? self.factors[.onDemand]),
            isEstimate: true)
    }

    private static func scaled(_ microUSD: Int64, by factor: Double?) -> Int64 {
        Int64(min((Double(microUSD) * (factor ?? 1)).rounded(), 1e12))
    }
}
