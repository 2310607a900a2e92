import SchedulingCycle

/// Knows whether an analysis is wanted, and which result is awaited.
///
/// An analysis stays wanted until one that began after the last change has been published. So a lost result needs no
/// timer: the caller simply takes another request.
struct Analyses: Sendable {
    /// How often an analysis was asked for, and how often the cluster has changed.
    private struct Counts {
        var wishes: UInt64 = 0
        var news: UInt64 = 0
    }

    private var present = Counts()
    /// The counts when the last published analysis was requested.
    private var published = Counts()
    private var awaited: (number: UInt64, counts: Counts)?
    private var requestCount: UInt64 = 0
    @Indirect private var received: Analysis?

    /// The largest reach of the changes since the last request.
    private(set) var reach: ChangeReach = .everything
    /// What the last published analysis has left waiting.
    private(set) var waitingWork: WaitingWork = WaitingWork()

    /// Whether pods have come since the last request, and found no place. They wait for a purchase and for their reason.
    var hasArrivals: Bool = false

    mutating func note(_ reach: ChangeReach) { self.reach = max(self.reach, reach) }

    var isWanted: Bool { self.present.wishes > self.published.wishes }

    /// Whether the result of the last request is still missing. `reach` then lacks the changes before that request.
    var isAwaiting: Bool { self.awaited != nil }

    mutating func want(after reach: ChangeReach) {
        self.present.wishes += 1
        self.note(reach)
    }

    mutating func noteNews() { self.present.news += 1 }

    /// Begins to wait for a new result, and no longer for an earlier one.
    ///
    /// - Returns: The request's number, and whether the cluster has changed since the last published analysis.
    mutating func request() -> (number: UInt64, isNews: Bool) {
        self.requestCount += 1
        (self.reach, self.hasArrivals) = (.nodesWithoutDevices, false)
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
        self.published = awaited.counts
        self.waitingWork = analysis.waitingWork
        self.awaited = nil
        return analysis
    }
}
