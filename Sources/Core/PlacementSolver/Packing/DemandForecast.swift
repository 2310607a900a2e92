import SchedulingModel

/// What future pods are expected to do with free capacity, if they are like those of a `PodMix`.
struct DemandForecast: Sendable {
    /// A size that makes up this share of all fractions is counted on to fill a gap. A rarer one counts in proportion.
    private static let reliableShare: Double = 0.03
    /// A model is scarce if the pods that select it would hold more than this share of it in a full cluster.
    private static let scarceShare: Double = 0.35

    /// What the pods on one whole device request on average.
    private(set) var wholeDevice: Footprint = Footprint(thousandths: 1000)
    /// The pods that are expected to fill a device in use, by its free percent. Empty if the mix has no fractions.
    private var gaps: [Footprint] = []
    /// By `DeviceTable.kinds`: how far the model is above `scarceShare`. Empty if no pod selects a model.
    private var scarcities: [Double] = []

    init() {}

    /// - Complexity: O(*s* + *k*) for *s* sizes of fractions, at most 99, and *k* kinds of device pools.
    init(_ mix: PodMix, _ devices: DeviceTable) {
        guard mix.total.thousandths > 0 else { return }
        self.wholeDevice = mix.total * (1000 / mix.total.thousandths)
        if !mix.fractions.isEmpty { self.gaps = Self.gaps(filledBy: mix.fractions) }
        if !mix.selectedThousandths.isEmpty { self.scarcities = Self.scarcities(mix, devices) }
    }

    /// The pods that are expected to take these free thousandths of one device.
    @inline(__always)
    func use(ofFree thousandths: Int32) -> Footprint {
        if thousandths >= 1000 { return self.wholeDevice }
        return self.gaps.isEmpty ? Footprint() : self.gaps[Int(thousandths) / 10]
    }

    @inline(__always)
    func scarcity(ofKind kind: Int) -> Double { self.scarcities.isEmpty ? 0 : self.scarcities[kind] }

    /// Solves an unbounded knapsack for each gap. If a rare size does not arrive, smaller pods take its place.
    private static func gaps(filledBy fractions: [Int: Footprint]) -> [Footprint] {
        let all: Double = fractions.values.reduce(0) { $0 + $1.thousandths }
        let sizes: [(percent: Int, pod: Footprint, chance: Double)] = fractions.sorted { $0.key < $1.key }.map {
            ($0, $1 * (Double(10 * $0) / $1.thousandths), min(1, $1.thousandths / all / Self.reliableShare))
        }
        var gaps: [Footprint] = Array(repeating: Footprint(), count: 100)
        for gap in 1..<gaps.count {
            var best: Footprint = gaps[gap - 1]
            for (percent, pod, chance) in sizes {
                guard percent <= gap else { break }
                let use: Footprint = (pod + gaps[gap - percent]) * chance + gaps[percent - 1] * (1 - chance)
                if use.thousandths > best.thousandths + 1e-6 { best = use }
            }
            gaps[gap] = best
        }
        return gaps
    }

    private static func scarcities(_ mix: PodMix, _ devices: DeviceTable) -> [Double] {
        let counts: [String?: Int] = Dictionary(
            zip(devices.kinds.map(\.product), devices.countByKind), uniquingKeysWith: +)
        let all: Int = devices.countByKind.reduce(0, +)
        return devices.kinds.map { kind in
            guard let model = kind.product, let selected = mix.selectedThousandths[model], let count = counts[model],
                count > 0, count < all
            else { return 0 }
            return max(0, selected / mix.total.thousandths * Double(all) / Double(count) - Self.scarceShare)
        }
    }
}
