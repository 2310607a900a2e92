import SchedulingCycle

/// Knows whether an analysis is wanted, and which result is awaited.
///
/// An analysis stays wanted until a whole one that began after the last change has been published. So a lost result needs no
/// timer: the caller simply takes another request.
struct Analyses: Sendable {
    /// How often an analysis was asked for, and how often the cluster has changed.
    private struct Counts {
        var wishes: UInt64 = 0
        var news: UInt64 = 0
    }

    private var present = Counts()
    /// The counts when the last published whole analysis was requested.
    private var published = Counts()
    /// The wishes when the last published analysis of any scope was requested.
    private var answeredWishes: UInt64 = 0
    private var awaited: (number: UInt64, counts: Counts)?
    private var requestCount: UInt64 = 0
    @Indirect private var received: Analysis?

    /// The largest reach of the changes since the last request for a whole analysis.
    private(set) var reach: ChangeReach = .everything
    /// That of the last request.
    private(set) var scope: Analysis.Scope = .whole
    /// What the last published whole analysis has left waiting.
    private(set) var waitingWork: WaitingWork = WaitingWork()

    /// Whether pods have come since the last request, and found no place. They wait for a purchase and for their reason.
    var hasArrivals: Bool = false

    mutating func note(_ reach: ChangeReach) { self.reach = max(self.reach, reach) }

    var isWanted: Bool { self.present.wishes > self.published.wishes }

    /// Whether not even a pass for purchases has seen the last change.
    var hasUnseenChange: Bool { self.present.wishes > self.answeredWishes }

    /// Whether the result of the last request is still missing. `reach` then lacks the changes before that request.
    var isAwaiting: Bool { self.awaited != nil }

    mutating func want(after reach: ChangeReach) {
        self.present.wishes += 1
        self.note(reach)
    }

    mutating func noteNews() { self.present.news += 1 }

    /// Begins to wait for a new result, and no longer for an earlier one.
    ///
    /// - Returns: The request's number, and whether the cluster has changed since the last published whole analysis.
    mutating func request(_ scope: Analysis.Scope) -> (number: UInt64, isNews: Bool) {
        self.requestCount += 1
        (self.scope, self.hasArrivals) = (scope, false)
        if scope == .whole { self.reach = .nodesWithoutDevices }
        self.awaited = (self.requestCount, self.present)
        return (self.requestCount, self.present.news > self.published.news)
    }

    /// No result that is on its way will be used.
    mutating func forgetRequest() { self.awaited = nil }

    mutating func receive(_ analysis: Analysis) {
        if analysis.number == self.awaited?.number { self.received = analysis }
    }

    /// The received result, if it is still the awaited one. The caller publishes it.
    mutating func takeResult() -> Analysis? {
        guard let analysis = self.received.take(), let awaited, analysis.number == awaited.number else { return nil }
        if self.scope == .whole { (self.published, self.waitingWork) = (awaited.counts, analysis.waitingWork) }
        self.answeredWishes = awaited.counts.wishes
        self.awaited = nil
        return analysis
    }
}
