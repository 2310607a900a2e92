/// How good the loop's estimates of the jobs' starts were.
package struct EstimateFigures: Hashable, Sendable {
    /// The number of jobs that got an estimate.
    package let jobCount: Int
    /// The share of these jobs that started within their first estimate.
    package let shareWithin: Double
    package let medianWidthHours: Double
    /// The median distance between the likely start and the real one.
    package let medianErrorHours: Double
    /// The same for the middle of the range, for comparison.
    package let medianErrorOfMiddleHours: Double

    /// Nil if no job got an estimate.
    package init?(_ outcomes: [JobOutcome]) {
        let widths = outcomes.compactMap(\.estimatedStart).map { $0.upperBound - $0.lowerBound }.sorted()
        guard !widths.isEmpty else { return nil }
        let hits = outcomes.count { outcome in
            outcome.runs.first.flatMap { outcome.estimatedStart?.contains($0.startSeconds) } ?? false
        }
        self.jobCount = widths.count
        self.shareWithin = Double(hits) / Double(widths.count)
        self.medianWidthHours = Double(widths[widths.count / 2]) / 3600
        self.medianErrorHours = Self.medianErrorHours(of: \.likelyStart, outcomes)
        self.medianErrorOfMiddleHours = Self.medianErrorHours(
            of: { $0.estimatedStart.map { ($0.lowerBound + $0.upperBound) / 2 } }, outcomes)
    }

    private static func medianErrorHours(of guess: (JobOutcome) -> Int64?, _ outcomes: [JobOutcome]) -> Double {
        let errors = outcomes.compactMap { outcome in
            guess(outcome).flatMap { guess in outcome.runs.first.map { abs($0.startSeconds - guess) } }
        }.sorted()
        return errors.isEmpty ? 0 : Double(errors[errors.count / 2]) / 3600
    }
}
