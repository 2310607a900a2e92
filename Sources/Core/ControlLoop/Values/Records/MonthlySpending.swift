import Primitives

/// What the bought machines have cost in the current calendar month (UTC). The record is stored, so it survives restarts
/// and changes of the leader. The machines also count for the time in which no controller ran.
package struct MonthlySpending: Hashable, Sendable {
    package private(set) var spentMicroUSD: Int64
    /// When the record was made, in seconds since 1970.
    package private(set) var atSeconds: Int64
    /// The price of all machines at that time.
    package private(set) var perHourMicroUSD: Int64

    package init(atSeconds: Int64, spentMicroUSD: Int64 = 0, perHourMicroUSD: Int64 = 0) {
        self.atSeconds = atSeconds
        self.spentMicroUSD = spentMicroUSD
        self.perHourMicroUSD = perHourMicroUSD
    }

    /// Adds the time since the record was made, at the higher of the recorded and the current price.
    package mutating func advance(toSeconds now: Int64, perHourMicroUSD rate: Int64) {
        self.atSeconds = min(self.atSeconds, now)
        let monthStart = UTCCalendar.monthStart(atSeconds: now)
        if self.atSeconds < monthStart { (self.spentMicroUSD, self.atSeconds) = (0, monthStart) }
        let cost = Double(max(rate, self.perHourMicroUSD)) * Double(now - self.atSeconds) / 3600
        self.spentMicroUSD = Int64(min(Double(self.spentMicroUSD) + cost, 9e18))
        (self.atSeconds, self.perHourMicroUSD) = (now, rate)
    }
}
