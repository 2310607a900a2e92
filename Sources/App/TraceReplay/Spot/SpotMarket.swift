import SchedulingModel

/// The number of spot nodes available in each zone over time. Policies cannot see it.
public struct SpotMarket: Sendable {
    public struct Zone: Sendable {
        public let name: String
        /// The number of nodes that can be held at each tick.
        public let capacity: [Int]

        public init(name: String, capacity: [Int]) {
            self.name = name
            self.capacity = capacity
        }
    }

    public let name: String
    public let zones: [Zone]
    public let secondsPerTick: Int64

    public init(name: String, zones: [Zone], secondsPerTick: Int64) {
        self.name = name
        self.zones = zones
        self.secondsPerTick = secondsPerTick
    }

    /// The number of ticks for which every zone has data.
    public var tickCount: Int { self.zones.map(\.capacity.count).min() ?? 0 }
    public var largestCapacity: Int { self.zones.flatMap(\.capacity).max() ?? 0 }
}

/// A training job: a gang of nodes in one zone that runs only when it is complete.
public struct SpotJob: Hashable, Sendable {
    public let nodeCount: Int
    public let arrivalSeconds: Int64
    public let workSeconds: Int64
    /// The time by which the job must finish. If spot nodes would make it late, its remaining work runs on demand.
    public let deadlineSeconds: Int64

    public init(nodeCount: Int, arrivalSeconds: Int64, workSeconds: Int64, deadlineSeconds: Int64) {
        self.nodeCount = nodeCount
        self.arrivalSeconds = arrivalSeconds
        self.workSeconds = workSeconds
        self.deadlineSeconds = deadlineSeconds
    }
}

/// The durations and prices of the simulation.
public struct SpotTerms: Sendable {
    public var spotMicroUSDPerHour: Int64 = 394_100
    public var onDemandMicroUSDPerHour: Int64 = 3_060_000
    public var gpusPerNode = 1
    /// The time from a launch until the node is usable.
    public var bootSeconds: Int64 = 180
    /// The time that a complete gang needs to restore its last state.
    public var restartSeconds: Int64 = 120
    public var checkpointSeconds: Int64 = 3600
    /// The work that is lost when a checkpoint is written after an interruption notice.
    public var noticeCheckpointSeconds: Int64 = 60
    /// Whether the cloud sends a notice before it reclaims a node.
    public var givesNotice = true

    public init() {}
}

extension SpotJob {
    /// Random jobs that on average use half of the largest zone. Each gang has between one node and a whole zone, and 2
    /// to 12 hours of work. Its deadline is twice the work plus one hour after its arrival. All deadlines are before
    /// the end of the trace.
    public static func drawn(for market: SpotMarket, seed: UInt64) -> [SpotJob] {
        var generator = SeededGenerator(seed: seed)
        let largest = market.largestCapacity
        guard largest > 0 else { return [] }
        let sizes = [1, largest / 4, largest / 2, largest].filter { $0 > 0 }
        let horizon = Int64(market.tickCount) * market.secondsPerTick
        let meanNodeSeconds = Double(sizes.reduce(0, +)) / Double(sizes.count) * 7 * 3600
        var (jobs, time) = ([SpotJob](), 0.0)
        while true {
            time += generator.exponential() * meanNodeSeconds / (0.5 * Double(largest))
            let work = Int64(generator.int(in: 2 * 3600...12 * 3600))
            let job = SpotJob(
                nodeCount: sizes[generator.int(in: 0...sizes.count - 1)], arrivalSeconds: Int64(time),
                workSeconds: work, deadlineSeconds: Int64(time) + 2 * work + 3600)
            if Int64(time) > horizon { return jobs }
            if job.deadlineSeconds + 3600 < horizon { jobs.append(job) }
        }
    }
}
