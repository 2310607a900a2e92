/// Decides in which zones an incomplete gang is launched. It sees only the results of its own launches.
public protocol SpotPolicy {
    /// Whether a launch provides either all nodes of a gang or none.
    var launchesWhole: Bool { get }
    /// Whether gangs write a checkpoint at the first interruption notice.
    var checkpointsOnNotice: Bool { get }
    /// Whether the policy considers deadlines. Gangs with the least spare time then come first, and a gang returns from
    /// on-demand to spot nodes if it has time for another interruption.
    var weighsDeadlines: Bool { get }
    /// How long an incomplete gang keeps its nodes. Nil: without a limit.
    var partialLimitSeconds: Int64? { get }

    /// The zones to try now, in order. Empty to wait.
    mutating func zones(atSeconds now: Int64) -> [Int]
    mutating func launched(in zone: Int, asked: Int, given: Int, atSeconds now: Int64)
    /// Records that a gang held nodes in the zone for one tick, and whether it was interrupted at the end.
    mutating func held(in zone: Int, seconds: Int64, interrupted: Bool)
}

/// At every tick takes every available node, in the order of the zones, and keeps it.
public struct GreedySpotPolicy: SpotPolicy {
    public let launchesWhole = false
    public let checkpointsOnNotice = false
    public let weighsDeadlines = false
    public let partialLimitSeconds: Int64? = nil
    private let zoneCount: Int

    public init(zoneCount: Int) { self.zoneCount = zoneCount }

    public mutating func zones(atSeconds now: Int64) -> [Int] { Array(0..<self.zoneCount) }
    public mutating func launched(in zone: Int, asked: Int, given: Int, atSeconds now: Int64) {}
    public mutating func held(in zone: Int, seconds: Int64, interrupted: Bool) {}
}

/// Behaves like cluster-autoscaler, with one node group per zone. A group that provides no nodes within 15 minutes is
/// abandoned and not tried for 5 minutes. This time doubles with each failure, up to 30 minutes.
public struct GroupBackoffSpotPolicy: SpotPolicy {
    public let launchesWhole = false
    public let checkpointsOnNotice = false
    public let weighsDeadlines = false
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

    public mutating func held(in zone: Int, seconds: Int64, interrupted: Bool) {}
}

/// Behaves like Karpenter: launches nodes one by one, and skips an offering without capacity for 3 minutes.
public struct OfferingCacheSpotPolicy: SpotPolicy {
    public let launchesWhole = false
    public let checkpointsOnNotice = false
    public let weighsDeadlines = false
    public let partialLimitSeconds: Int64? = 900
    private var unavailableUntil: [Int64]

    public init(zoneCount: Int) { self.unavailableUntil = Array(repeating: 0, count: zoneCount) }

    public mutating func zones(atSeconds now: Int64) -> [Int] {
        self.unavailableUntil.indices.filter { self.unavailableUntil[$0] <= now }
    }

    public mutating func launched(in zone: Int, asked: Int, given: Int, atSeconds now: Int64) {
        if given < asked { self.unavailableUntil[zone] = now + 180 }
    }

    public mutating func held(in zone: Int, seconds: Int64, interrupted: Bool) {}
}

/// Berth's policy: launches whole gangs in one zone, prefers the zone with the fewest interruptions, and writes a
/// checkpoint at each notice.
///
/// A zone's interruption rate is its interruptions divided by the time for which nodes were held there. Each zone
/// starts with one interruption in `priorSeconds`, so that an untried zone ranks between good and bad zones.
public struct BerthSpotPolicy: SpotPolicy {
    public let launchesWhole = true
    public let checkpointsOnNotice = true
    public let weighsDeadlines = true
    public let partialLimitSeconds: Int64? = 0
    private static let priorSeconds = 4.0 * 3600
    private var heldSeconds: [Double]
    private var interruptions: [Double]

    public init(zoneCount: Int) {
        self.heldSeconds = Array(repeating: 0, count: zoneCount)
        self.interruptions = Array(repeating: 0, count: zoneCount)
    }

    public mutating func zones(atSeconds now: Int64) -> [Int] {
        let rates = self.heldSeconds.indices.map { zone in
            (self.interruptions[zone] + 1) / (self.heldSeconds[zone] + Self.priorSeconds)
        }
        return rates.indices.sorted { (rates[$0], $0) < (rates[$1], $1) }
    }

    public mutating func launched(in zone: Int, asked: Int, given: Int, atSeconds now: Int64) {}

    public mutating func held(in zone: Int, seconds: Int64, interrupted: Bool) {
        self.heldSeconds[zone] += Double(seconds)
        if interrupted { self.interruptions[zone] += 1 }
    }
}
