/// The distribution of many latencies, in little memory. The mean is exact; quantiles are up to 0.8 % too low.
public struct LatencySample: Hashable, Sendable {
    /// A histogram: the number of requests by the leading bits of their latency as a `Double`. The keys sort in the
    /// same order as the latencies.
    private var counts: [UInt64: Int] = [:]
    public private(set) var count = 0
    public private(set) var coldCount = 0
    private var sum = 0.0

    public init() {}

    /// - Parameter count: The number of requests with this latency.
    mutating func add(_ seconds: Double, isCold: Bool = false, count: Int = 1) {
        self.counts[seconds.bitPattern >> 45, default: 0] += count
        self.count += count
        self.sum += seconds * Double(count)
        if isCold { self.coldCount += count }
    }

    /// Joins the samples of several periods. Each sample is weighted by the number of requests that arrived in its
    /// period.
    static func joined(_ stretches: [(sample: LatencySample, requests: Double)]) -> LatencySample {
        guard stretches.count > 1 else { return stretches.first?.sample ?? LatencySample() }
        let total = stretches.reduce(0) { $0 + ($1.sample.count > 0 ? $1.requests : 0) }
        return self.merged(stretches.map { ($0.sample, $0.requests / max(total, 1e-9)) })
    }

    /// Merges the samples of several parts of the traffic. `weight` is each part's share of the result.
    static func merged(_ parts: [(sample: LatencySample, weight: Double)]) -> LatencySample {
        var merged = LatencySample()
        let scale = 1e6
        for part in parts where part.sample.count > 0 {
            let weight = part.weight * scale / Double(part.sample.count)
            for (bits, count) in part.sample.counts {
                merged.counts[bits, default: 0] += Int((Double(count) * weight).rounded())
            }
            merged.sum += part.sample.sum * weight
            merged.coldCount += Int((Double(part.sample.coldCount) * weight).rounded())
        }
        merged.count = merged.counts.values.reduce(0, +)
        return merged
    }

    public var mean: Double { self.count > 0 ? self.sum / Double(self.count) : 0 }
    public var coldShare: Double { self.count > 0 ? Double(self.coldCount) / Double(self.count) : 0 }

    /// The latency that this share of the requests does not exceed; 0 without requests.
    public func quantile(_ share: Double) -> Double {
        let wanted = Int((share * Double(self.count)).rounded(.up))
        var seen = 0
        for (bits, count) in self.counts.sorted(by: { $0.key < $1.key }) {
            seen += count
            if seen >= wanted { return Double(bitPattern: bits << 45) }
        }
        return 0
    }
}
