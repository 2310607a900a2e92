package import ControlLoop

/// What became of one job in a replay.
package struct JobOutcome: Hashable, Sendable {
    /// One run of all the job's pods.
    package struct Run: Hashable, Sendable {
        package var startSeconds: Int64
        package var endSeconds: Int64
        /// The nodes' numbers, in the order of the ranks.
        package var nodes: [Int]
    }

    /// The loop has ended a run.
    package struct Stop: Hashable, Sendable {
        package let reason: EvictionReason
        /// The position in `runs`.
        package let runIndex: Int
        /// What the restart and the repeated work add to the job.
        package let lostSeconds: Int64
    }

    /// Why a job did not finish.
    package enum Failure: Hashable, Sendable {
        /// An interruption or a fault took its last retry.
        case interrupted
        /// Berth evicted it by choice, and it had no retry left.
        case evicted
        /// The replay gave up, because the job had repeated 30 days of work.
        case unfinished
    }

    package let job: Job
    package internal(set) var failure: Failure?
    /// The number of pods that count against `Job.retries`.
    var lostPodCount = 0
    /// More than one if the job was interrupted or moved.
    package internal(set) var runs: [Run] = []
    /// The evictions after which the job went on.
    package internal(set) var stops: [Stop] = []
    /// How many runs a fault of a node has ended.
    package internal(set) var interruptions = 0
    /// The GPU time that the other members held while they waited for the successor of a lost one.
    package internal(set) var idleGPUSeconds: Int64 = 0
    /// Whether some of the job's pods held nodes before all could start.
    package internal(set) var hasStartedInPart = false
    /// The first range in which the loop expected the first run to start. Nil if it gave none.
    package internal(set) var estimatedStart: ClosedRange<Int64>?
    /// The likely start that came with `estimatedStart`.
    package internal(set) var likelyStart: Int64?

    init(_ job: Job) { self.job = job }

    var runningSeconds: Int64 { self.runs.reduce(0) { $0 + $1.endSeconds - $1.startSeconds } }

    /// All waits together, before the first run and between runs.
    package var waitSeconds: Int64 {
        self.runs.last.map { $0.endSeconds - self.job.submitSeconds - self.runningSeconds } ?? 0
    }

    /// The time spent on restarts, and on work that had been done before. A job that fails loses all its time.
    package var lostSeconds: Int64 { self.runningSeconds - (self.failure == nil ? self.job.durationSeconds : 0) }

    /// The time from submission to the end, as a multiple of the duration. Jobs count as at least a minute long, so that
    /// the shortest do not decide the mean.
    package var slowdown: Double {
        let duration = self.job.durationSeconds
        return max(1, Double(self.waitSeconds + self.runningSeconds) / Double(max(duration, 60)))
    }
}
