import KubernetesAPI
import SchedulingModel

/// The `price` or `priceAdjustment` of a Karpenter NodeOverlay.
struct PriceOverlay {
    private enum Change {
        case replace(usd: Double)
        case add(usd: Double)
        case addPercent(Double)
    }

    private let name: String
    private let requirements: [MachineRequirement]
    /// Nil if it cannot be read.
    private let change: Change?

    /// Nil if the overlay says nothing about prices, or if Karpenter has refused it.
    init?(_ object: ManifestObject) {
        let (spec, conditions) = (object.value["spec"], KarpenterNodeClass.list(object.value["status"]?["conditions"]))
        guard !conditions.contains(where: { $0["type"]?.string == "Ready" && $0["status"]?.string == "False" }),
            let value = spec?["price"] ?? spec?["priceAdjustment"]
        else { return nil }
        self.name = object.key.name
        self.requirements = MachineRequirement.all(in: spec?["requirements"])
        let isPercent = value.string?.hasSuffix("%") == true
        let number = (value.number ?? value.string.flatMap { Double($0.dropLast(isPercent ? 1 : 0)) })
            .flatMap { abs($0) < 1e6 ? $0 : nil }
        if spec?["price"] != nil {
            self.change = number.flatMap { isPercent || $0 < 0 ? nil : .replace(usd: $0) }
        } else {
            self.change = number.map { isPercent ? .addPercent($0) : .add(usd: $0) }
        }
    }

    /// The offering's new price, from 0 to below a million dollars. It stays an estimate if it rests on one.
    private func price(of offering: NodeOffering) -> PoolSettings.PriceSetting? {
        let old = Double(offering.pricePerHourMicroUSD)
        let new: Double
        var isEstimate = offering.isPriceEstimated
        switch self.change {
        case .replace(let usd)?: (new, isEstimate) = (usd * 1e6, false)
        case .add(let usd)?: new = old + usd * 1e6
        case .addPercent(let percent)?: new = old * (1 + percent / 100)
        case nil: return nil
        }
        var price = PoolSettings.PriceSetting(
            instanceType: offering.key.instanceType, capacityType: offering.key.capacityType, zone: offering.key.zone,
            microUSDPerHour: Int64(min(max(0, new.rounded()), 1e12 - 1)))
        price.isEstimate = isEstimate
        return price
    }

    /// Gives each offering of the pool the price of the last overlay that matches it. Reservations stay paid for.
    static func apply(_ overlays: [PriceOverlay], to pool: inout FoundPool) {
        guard !overlays.isEmpty, case .nodeClaims? = pool.settings.provider else { return }
        var configuration = BerthConfiguration()
        configuration.pools = [pool.settings]
        let built = NodePoolBuilder(configuration: configuration, topology: Topology()).pools().pools
        var notes: Set<String> = []
        for offering in built.flatMap(\.offerings) where offering.key.capacityType != .reserved {
            let overlay = overlays.last { overlay in
                overlay.requirements.allSatisfy { $0.admits(offering.template.labels[$0.key]) == true }
            }
            guard let overlay else { continue }
            if let price = overlay.price(of: offering) {
                pool.settings.prices.append(price)
                notes.insert("NodeOverlay \(overlay.name) changes prices")
            } else {
                notes.insert("NodeOverlay \(overlay.name) is ignored, because its price is not a number")
            }
        }
        pool.notes += notes.sorted()
    }
}
