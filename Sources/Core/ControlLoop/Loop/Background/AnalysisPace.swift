/// The pauses between analyses, which limit the share of the time that they take.
struct AnalysisPace: Sendable {
    /// Quick analyses take a thirtieth of the time, and slow ones a sixth.
    private(set) var pauseEnd: Instant = .min
    /// Analyses that nothing waits for take a hundredth of the time, but run at least every 30 s.
    private(set) var longPauseEnd: Instant = .min
    /// Analyses for new pods may run ahead of their pauses by `creditMillis` in all. Never after `pauseEnd`.
    private(set) var arrivalPauseEnd: Instant = .min
    private var hurryEnd: Instant = .min
    /// When the hurry began. Nil once an analysis that began later has left no purchase open.
    private var undecidedSince: Instant?

    private static let hurryMillis: Int64 = 15_000
    private static let creditMillis: Int64 = 30_000

    /// Begins the pauses after an analysis.
    mutating func took(_ time: Duration, until end: Instant) {
        guard end >= self.hurryEnd, self.undecidedSince == nil else { return }
        func millis(_ pause: Duration) -> Int64 { Int64(pause / .milliseconds(1)) }
        let pause: Int64 = millis(min(time * 30, max(.seconds(1), time * 5)))
        self.pauseEnd = end + pause
        self.arrivalPauseEnd = min(max(self.arrivalPauseEnd, end + -Self.creditMillis) + pause, self.pauseEnd)
        self.longPauseEnd = max(self.pauseEnd, end + millis(min(time * 100, .seconds(30))))
    }

    /// Lets analyses run without pauses, so that an interrupted node's replacement is bought in time. That lasts for
    /// `hurryMillis`, and until `noteDecidedPurchases`.
    mutating func hurry(_ now: Instant) {
        (self.pauseEnd, self.longPauseEnd, self.arrivalPauseEnd) = (.min, .min, .min)
        self.hurryEnd = now + Self.hurryMillis
        self.undecidedSince = now
    }

    /// Notes that an analysis that began at `start` has left no purchase to a later one.
    mutating func noteDecidedPurchases(asOf start: Instant) {
        if start >= self.undecidedSince ?? .max { self.undecidedSince = nil }
    }

    mutating func endLongPause() { self.longPauseEnd = self.pauseEnd }
}
