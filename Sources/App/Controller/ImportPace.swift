/// Decides when changes are imported and planned.
///
/// In a small cluster, changes wait 20 ms so that related ones are handled together. In a large, busy cluster the
/// controller would otherwise plan without a pause. There the wait grows, up to 2 s, so that imports and plans take a
/// tenth of the time.
struct ImportPace {
    private static let shortestWait = Duration.milliseconds(20)
    /// The longest wait, however long a plan takes.
    private static let longestWait = Duration.seconds(2)
    /// The wait after an import or plan, as a multiple of its duration.
    private static let pauses = 9

    private var nextStart: ContinuousClock.Instant?

    /// The time at which to import a change that arrived at `change`. The time may move later, so ask again after
    /// waiting.
    func start(after change: ContinuousClock.Instant) -> ContinuousClock.Instant {
        max(change + Self.shortestWait, self.nextStart ?? change)
    }

    mutating func took(_ time: Duration, until end: ContinuousClock.Instant) {
        self.nextStart = max(self.nextStart ?? end, end + min(time * Self.pauses, Self.longestWait))
    }
}
