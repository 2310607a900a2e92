import Primitives

/// The whole hours about which `berth usage` reports.
package struct UsagePeriod: Hashable, Sendable {
    let hours: Int
    /// In seconds since 1970.
    let endSeconds: Int64
    /// Whether the period ended so long ago that today's pods say nothing about it.
    private(set) var isPast: Bool = false
    /// Nil unless the period is a calendar month, or its beginning.
    private(set) var month: String?

    package init(hours: Int, until now: Int64) { (self.hours, self.endSeconds) = (hours, now) }

    /// A month in UTC. The current one ends with its last whole hour. Nil for other text, and for a future month.
    ///
    /// - Parameter text: Such as `2026-12`, or `last` or `this`.
    package init?(month text: String, atSeconds now: Int64) {
        guard let start = Self.start(ofMonth: text, atSeconds: now), start <= now else { return nil }
        let next: Int64 = UTCCalendar.monthStart(atSeconds: start + 31 * 86_400)
        let hours: Int64 = max(1, (min(next, now) - start) / 3600)
        self.init(hours: Int(hours), until: start + hours * 3600)
        self.isPast = next <= now
        self.month = String(UTCCalendar.text(secondsSince1970: start).prefix(7))
    }

    var startSeconds: Int64 { self.endSeconds - Int64(self.hours) * 3600 }

    private static func start(ofMonth text: String, atSeconds now: Int64) -> Int64? {
        let current: Int64 = UTCCalendar.monthStart(atSeconds: now)
        if text == "this" { return current }
        if text == "last" { return UTCCalendar.monthStart(atSeconds: current - 1) }
        let parts: [Int64?] = text.split(separator: "-", omittingEmptySubsequences: false).map { Int64($0) }
        guard parts.count == 2, let year = parts[0], let month = parts[1], (1970...9999).contains(year),
            (1...12).contains(month)
        else { return nil }
        return UTCCalendar.daysSince1970(year: year, month: month, day: 1) * 86_400
    }
}
