import PlanReport
import TraceReplay

/// The jobs of a replay that did not finish.
struct FailuresReport {
    private let interruptedCount: Int
    private let evictedCount: Int
    private let unfinishedCount: Int

    /// Nil if no job states its checkpoints or retries. None can fail then.
    init?(_ outcomes: [JobOutcome]) {
        guard outcomes.contains(where: { $0.job.checkpointSeconds != nil || $0.job.retries != nil }) else { return nil }
        self.interruptedCount = outcomes.count { $0.failure == .interrupted }
        self.evictedCount = outcomes.count { $0.failure == .evicted }
        self.unfinishedCount = outcomes.count { $0.failure == .unfinished }
    }

    var line: String {
        guard self.interruptedCount + self.evictedCount + self.unfinishedCount > 0 else { return "All jobs finished." }
        return
            "Jobs that did not finish: \(self.interruptedCount) failed by an interruption, \(self.evictedCount) by Berth's eviction, "
            + "and \(self.unfinishedCount) were given up after 30 days of repeated work."
    }

    var member: ReportValue.Member {
        .init(
            "failedJobs",
            .object([
                .init("interrupted", .integer(self.interruptedCount)), .init("evicted", .integer(self.evictedCount)),
                .init("unfinished", .integer(self.unfinishedCount)),
            ]))
    }
}
