public import SchedulingModel

/// What the provider reports about a pool: actual machine shapes, prices and limits.
public struct PoolSupply: Hashable, Sendable {
    public var machineTypes: [PoolSettings.MachineSetting] = []
    public var prices: [PoolSettings.PriceSetting] = []
    public var minNodes: Int?
    public var maxNodes: Int?
    /// Labels that all machines of the pool have.
    public var labels: [String: String] = [:]
    /// Taints that at least one machine of the pool has.
    public var taints: [Taint] = []
    /// Provider queries that failed, as text for users. Values from the settings and the catalogue are used instead.
    public var problems: [String] = []

    public init() {}
}

extension PoolSettings {
    /// The settings, completed with what the provider reports.
    ///
    /// In order of precedence, prices come from `berth.yaml`, the provider, then the catalogue. Machine shapes come
    /// from `berth.yaml`, the catalogue, then the provider. Labels in `berth.yaml` override the provider's labels. The
    /// lower of the two `maxNodes` applies, and the higher of the two `minNodes`, up to `maxNodes`.
    public func completed(by supply: PoolSupply) -> PoolSettings {
        var settings = self
        settings.add(reported: supply.prices)
        settings.machineTypes += supply.machineTypes.filter { type in
            self.catalog[type.name] == nil && !self.machineTypes.contains { $0.name == type.name }
        }
        settings.minNodes = max(self.minNodes, supply.minNodes ?? 0)
        settings.maxNodes = min(self.maxNodes, supply.maxNodes ?? self.maxNodes)
        settings.minNodes = min(settings.minNodes, settings.maxNodes)
        settings.labels = supply.labels.merging(self.labels) { $1 }
        settings.taints += supply.taints.filter { !self.taints.contains($0) }
        return settings
    }

    /// Adds current prices. They take precedence over estimates, but not over the user's own prices and factors.
    ///
    /// - Parameter isDiscovered: Whether Berth derived the pool's prices, so that none is the user's.
    mutating func add(reported: [PriceSetting], isDiscovered: Bool = false) {
        let usable = reported.filter {
            self.priceFactors[$0.capacityType] == nil || self.catalog[$0.instanceType]?.prices[$0.capacityType] == nil
        }
        guard !usable.isEmpty else { return }
        func isOwn(_ price: PriceSetting) -> Bool { !isDiscovered && !price.isEstimate }
        self.prices = self.prices.filter { !isOwn($0) } + usable + self.prices.filter(isOwn)
    }
}
