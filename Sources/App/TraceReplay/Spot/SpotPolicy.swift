/// A model of another autoscaler: decides in which zones an incomplete gang is launched. It sees only the results of its own launches.
public protocol SpotPolicy {
    /// How long an incomplete gang keeps its nodes. Nil: without a limit.
    var partialLimitSeconds: Int64? { get }

    /// The zones to try now, in order. Empty to wait.
    mutating func zones(atSeconds now: Int64) -> [Int]
    mutating func launched(in zone: Int, asked: Int, given: Int, atSeconds now: Int64)
}

/// At every tick takes every available node, in the order of the zones, and keeps it.
public struct GreedySpotPolicy: SpotPolicy {
    public let partialLimitSeconds: Int64? = nil
    private let zoneCount: Int

    public init(zoneCount: Int) { self.zoneCount = zoneCount }

    public mutating func zones(atSeconds now: Int64) -> [Int] { Array(0..<self.zoneCount) }
    public mutating func launched(in zone: Int, asked: Int, given: Int, atSeconds now: Int64) {}
}

/// Behaves like cluster-autoscaler, with one node group per zone. A group that provides no nodes within 15 minutes is
/// abandoned and not tried for 5 minutes. This time doubles with each failure, up to 30 minutes.
public struct GroupBackoffSpotPolicy: SpotPolicy {
    public let partialLimitSeconds: Int64? = 900
    private var failures: [Int]
    private var blockedUntil: [Int64]

    public init(zoneCount: Int) {
        self.failures = Array(repeating: 0, count: zoneCount)
        self.blockedUntil = Array(repeating: 0, count: zoneCount)
    }

    public mutating func zones(atSeconds now: Int64) -> [Int] {
        self.blockedUntil.indices.filter { self.blockedUntil[$0] <= now }
    }

    public mutating func launched(in zone: Int, asked: Int, given: Int, atSeconds now: Int64) {
        guard given < asked else { return self.failures[zone] = 0 }
        guard given == 0 else { return }
        self.blockedUntil[zone] = now + min(1800, 300 << Int64(min(self.failures[zone], 8)))
        self.failures[zone] += 1
    }
}

/// Behaves like Karpenter: launches nodes one by one, and skips an offering without capacity for 3 minutes.
public struct OfferingCacheSpotPolicy: SpotPolicy {
    public let partialLimitSeconds: Int64? = 900
    private var unavailableUntil: [Int64]

    public init(zoneCount: Int) { self.unavailableUntil = Array(repeating: 0, count: zoneCount) }

    public mutating func zones(atSeconds now: Int64) -> [Int] {
        self.unavailableUntil.indices.filter { self.unavailableUntil[$0] <= now }
    }

    public mutating func launched(in zone: Int, asked: Int, given: Int, atSeconds now: Int64) {
        if given < asked { self.unavailableUntil[zone] = now + 180 }
    }
}
