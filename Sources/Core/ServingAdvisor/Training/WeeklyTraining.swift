import CapacityPlanner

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
    public var restartHours = InterruptionModel().restartHours

    public init(gpuCount: Int, hoursPerWeek: Double) {
        self.gpuCount = gpuCount
        self.hoursPerWeek = hoursPerWeek
    }

    /// The memory assumed if neither memory nor machine type is given.
    public static let assumedMemoryMiB = 40_960.0

    var neededMemoryMiB: Double { self.gpuMemoryMiB ?? (self.machine == nil ? Self.assumedMemoryMiB : 0) }

    /// The time between checkpoints, or the whole week's work without them.
    private var unsavedHours: Double { min(self.checkpointHours ?? .infinity, self.hoursPerWeek) }

    var unsavedWork: UnsavedWork { UnsavedWork(seconds: Int64(exactly: (self.unsavedHours * 3600).rounded()) ?? 0) }

    /// The factor by which repeats and restarts lengthen the job; 1 if there are no interruptions.
    ///
    /// - Returns: Infinity if the job would practically never finish.
    func stretch(interruptionsPerHour rate: Double) -> Double {
        guard rate * self.unsavedHours < 20 else { return .infinity }
        return self.unsavedWork.stretch(interruptionsPerHour: rate) * (1 + rate * self.restartHours)
    }
}
