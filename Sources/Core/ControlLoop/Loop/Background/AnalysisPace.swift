/// The pauses between analyses, which limit the share of the time that they take. Each scope pays for its own cost.
struct AnalysisPace: Sendable {
    /// Whole analyses take a thirtieth of the time if they are quick, and a sixth if they are slow.
    private(set) var pauseEnd: Instant = .min
    /// Analyses that nothing waits for take a hundredth of the time, but run at least every 30 s.
    private(set) var longPauseEnd: Instant = .min
    /// Analyses for new pods take up to a third of the time. They may run ahead of their pauses by `creditMillis` in all.
    private(set) var arrivalPauseEnd: Instant = .min
    /// Whether the last whole analysis took so long that no purchase should wait for one.
    private(set) var isSlow: Bool = false
    /// The end of the first pass for purchases since the last whole analysis.
    private var postponedSince: Instant?
    private var hurryEnd: Instant = .min
    /// When the hurry began. Nil once an analysis that began later has left no purchase open.
    private var undecidedSince: Instant?

    private static let hurryMillis: Int64 = 15_000
    private static let creditMillis: Int64 = 30_000
    private static let postponementMillis: Int64 = 30_000
    private static let slowTime: Duration = .milliseconds(100)

    /// Begins the pauses after an analysis.
    mutating func took(_ time: Duration, for scope: Analysis.Scope, until end: Instant) {
        func millis(_ pause: Duration) -> Int64 { Int64(pause / .milliseconds(1)) }
        func pause(atLeast factor: Int) -> Int64 { millis(min(time * 30, max(.seconds(1), time * factor))) }
        switch scope {
        case .whole:
            (self.isSlow, self.postponedSince) = (time > Self.slowTime, nil)
            self.pauseEnd = end + pause(atLeast: 5)
            self.longPauseEnd = max(self.pauseEnd, end + millis(min(time * 100, .seconds(30))))
        case .purchases: self.postponedSince = self.postponedSince ?? end
        }
        guard scope == .purchases || !self.isSlow, !self.isHurried(end) else { return }
        self.arrivalPauseEnd = min(max(self.arrivalPauseEnd, end + -Self.creditMillis), end) + pause(atLeast: 3)
    }

    /// The scope of an analysis that a purchase waits for.
    ///
    /// - Parameter mayPostpone: Whether new pods may put the whole analysis off beyond its pause, for a while.
    func scopeForPurchase(at now: Instant, mayPostpone: Bool) -> Analysis.Scope {
        let latest: Instant = self.postponedSince.map { $0 + Self.postponementMillis } ?? .max
        let due: Instant = max(self.pauseEnd, mayPostpone ? latest : .min)
        return self.isSlow && now < due ? .purchases : .whole
    }

    /// Lets every change have its analysis at once, so that an interrupted node's replacement is bought in time. That lasts
    /// for `hurryMillis`, and until `noteDecidedPurchases`.
    mutating func hurry(_ now: Instant) {
        (self.arrivalPauseEnd, self.hurryEnd, self.undecidedSince) = (.min, now + Self.hurryMillis, now)
    }

    func isHurried(_ now: Instant) -> Bool { now < self.hurryEnd || self.undecidedSince != nil }

    /// Notes that an analysis that began at `start` has left no purchase to a later one.
    mutating func noteDecidedPurchases(asOf start: Instant) {
        if start >= self.undecidedSince ?? .max { self.undecidedSince = nil }
    }

    mutating func endLongPause() { self.longPauseEnd = self.pauseEnd }
}
