/// A training job that runs every week.
public struct WeeklyTraining: Hashable, Sendable {
    public var name = "training"
    public var gpuCount: Int
    public var hoursPerWeek: Double
    /// The GPU memory that the job needs, in MiB per GPU; nil if not given.
    public var gpuMemoryMiB: Double?
    /// The machine type on which the hours were measured; nil for the cheapest suitable one.
    public var machine: String?
    /// The time between checkpoints; nil if the job starts from the beginning after an interruption.
    public var checkpointHours: Double?
    /// The time from an interruption until the job continues.
    public var restartHours = 0.2

    public init(gpuCount: Int, hoursPerWeek: Double) {
        self.gpuCount = gpuCount
        self.hoursPerWeek = hoursPerWeek
    }

    /// The memory assumed if neither memory nor machine type is given.
    public static let assumedMemoryMiB = 40_960.0

    var neededMemoryMiB: Double { self.gpuMemoryMiB ?? (self.machine == nil ? Self.assumedMemoryMiB : 0) }

    /// The factor by which interruptions lengthen the job; 1 if there are none. Interruptions are assumed to be
    /// independent of each other.
    ///
    /// Work of c hours that is repeated until it succeeds without an interruption takes (e^(rc) − 1) · (1/r + s) hours
    /// on average, for r interruptions per hour and s hours to restart. Here c is the time between checkpoints, or the
    /// whole week's work without checkpoints.
    ///
    /// - Returns: Infinity if the job would practically never finish.
    func stretch(interruptionsPerHour rate: Double) -> Double {
        let length = self.checkpointHours.map { min($0, self.hoursPerWeek) } ?? self.hoursPerWeek
        guard rate > 0, length > 0 else { return 1 }
        guard rate * length < 20 else { return .infinity }
        let growth = InstanceTimes.exponential(rate * length) - 1
        return max(1, growth * (1 / rate + self.restartHours) / length)
    }
}
