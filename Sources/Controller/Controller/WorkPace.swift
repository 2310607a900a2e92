/// Limits the share of the time that repeated work takes. Quick work that is seldom repeated never waits.
package struct WorkPace: Sendable {
    /// The pause that work earns, as a multiple of its duration.
    private let pauses: Int
    /// Pauses that add up to less than this are put off, and are forgotten if the work does not go on.
    private let allowance: Duration
    private let longestPause: Duration
    /// When all pauses so far would end.
    private var pausedUntil: ContinuousClock.Instant?

    /// Most changes wait while imports and cycles take more than a fifth of the time, after 30 ms of work in a row.
    static let following = WorkPace(pauses: 5, allowance: .milliseconds(150), longestPause: .seconds(2))
    /// A new pod waits only while imports and cycles take more than half of the time.
    static let placing = WorkPace(pauses: 2, allowance: .milliseconds(150), longestPause: .seconds(1))
    /// A dry run's packing estimate takes a hundredth of the time, after its first 100 ms.
    static let packingEstimate = WorkPace(pauses: 100, allowance: .seconds(10), longestPause: .seconds(600))
    /// Preparing a plan for the extender takes about a fifth of the time at most.
    package static let extender = WorkPace(pauses: 5, allowance: .milliseconds(150), longestPause: .seconds(1))

    private init(pauses: Int, allowance: Duration, longestPause: Duration) {
        self.pauses = pauses
        self.allowance = allowance
        self.longestPause = longestPause
    }

    /// The earliest time for the next piece of work; nil if there was none yet.
    package var nextStart: ContinuousClock.Instant? { self.pausedUntil.map { $0 - self.allowance } }

    package mutating func took(_ time: Duration, until end: ContinuousClock.Instant) {
        let earned = max(self.pausedUntil ?? end, end) + time * self.pauses
        self.pausedUntil = min(earned, end + self.longestPause)
    }

    /// Returns at `nextStart`, or when the task is cancelled.
    package func wait() async {
        if let start = self.nextStart, start > .now { try? await Task.sleep(until: start) }
    }
}
