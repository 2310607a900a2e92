package import PlanReport
import TraceReplay

extension ReportValue {
    /// Rounded to four decimals, to keep the text short.
    package static func rounded(_ value: Double) -> ReportValue { .number((value * 10_000).rounded() / 10_000) }
}

extension JobFigures {
    var reportedWaits: [ReportValue.Member] {
        [
            .init("jobs", .integer(self.jobCount)), .init("meanWaitHours", .rounded(self.meanWaitHours)),
            .init("p95WaitHours", .rounded(self.p95WaitHours)),
            .init("longestWaitHours", .rounded(self.longestWaitHours)),
            .init("meanSlowdown", .rounded(self.meanSlowdown)),
        ]
    }
}
