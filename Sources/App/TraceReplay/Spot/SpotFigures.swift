/// The results of a policy on a spot market.
public struct SpotFigures: Hashable, Sendable {
    public var jobs = 0
    public var finishedInTime = 0
    public var interruptions = 0
    public var launchCalls = 0
    /// The work of finished jobs.
    public var usefulGPUSeconds: Int64 = 0
    /// Work that had to be repeated.
    public var lostGPUSeconds: Int64 = 0
    public var spotMicroUSD = 0.0
    public var onDemandMicroUSD = 0.0
    /// The time during which jobs had arrived but did not run.
    public var waitingSeconds: Int64 = 0
    /// The time during which an incomplete gang held nodes and paid for them.
    public var partialGangSeconds: Int64 = 0

    public init() {}

    public var dollars: Double { (self.spotMicroUSD + self.onDemandMicroUSD) / 1e6 }

    /// Nil if no useful work was done.
    public var dollarsPerUsefulGPUHour: Double? {
        self.usefulGPUSeconds > 0 ? self.dollars / (Double(self.usefulGPUSeconds) / 3600) : nil
    }

    public mutating func add(_ other: SpotFigures) {
        self.jobs += other.jobs
        self.finishedInTime += other.finishedInTime
        self.interruptions += other.interruptions
        self.launchCalls += other.launchCalls
        self.usefulGPUSeconds += other.usefulGPUSeconds
        self.lostGPUSeconds += other.lostGPUSeconds
        self.spotMicroUSD += other.spotMicroUSD
        self.onDemandMicroUSD += other.onDemandMicroUSD
        self.waitingSeconds += other.waitingSeconds
        self.partialGangSeconds += other.partialGangSeconds
    }
}
