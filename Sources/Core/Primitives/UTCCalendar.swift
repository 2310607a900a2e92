/// Converts between dates of the proleptic Gregorian calendar and the time since 1970, without leap seconds.
///
/// Years are counted from March, so that the leap day is the last day of a year. An era has 400 years.
///
/// - SeeAlso: Hinnant, "chrono-Compatible Low-Level Date Algorithms" (2013).
package enum UTCCalendar {
    private static let daysPerEra: Int64 = 146_097
    /// From 1 March of the year 0.
    private static let daysBefore1970: Int64 = 719_468

    /// - Parameters:
    ///   - month: 1 to 12.
    ///   - day: From 1. A day after the end of the month continues into the next month.
    package static func daysSince1970(year: Int64, month: Int64, day: Int64) -> Int64 {
        let (era, yearOfEra) = self.divide(month <= 2 ? year - 1 : year, by: 400)
        let dayOfYear = (153 * (month > 2 ? month - 3 : month + 9) + 2) / 5 + day - 1
        return era * self.daysPerEra + self.daysBefore(yearOfEra) + dayOfYear - self.daysBefore1970
    }

    /// The time in the form of RFC 3339: `2015-08-30T12:36:00Z`.
    package static func text(secondsSince1970 seconds: Int64) -> String {
        let (days, second) = self.divide(seconds, by: 86_400)
        let (year, month, day) = self.date(daysSince1970: days)
        let date = [self.padded(year, to: 4), self.padded(month, to: 2), self.padded(day, to: 2)]
        let time = [second / 3_600, second / 60 % 60, second % 60].map { self.padded($0, to: 2) }
        return "\(date.joined(separator: "-"))T\(time.joined(separator: ":"))Z"
    }

    /// The first second of the month in which this time lies.
    package static func monthStart(atSeconds seconds: Int64) -> Int64 {
        let days = self.divide(seconds, by: 86_400).quotient
        return (days - self.date(daysSince1970: days).day + 1) * 86_400
    }

    private static func date(daysSince1970 days: Int64) -> (year: Int64, month: Int64, day: Int64) {
        let (era, dayOfEra) = self.divide(days + self.daysBefore1970, by: self.daysPerEra)
        let yearOfEra = (dayOfEra - dayOfEra / 1_460 + dayOfEra / 36_524 - dayOfEra / 146_096) / 365
        let dayOfYear = dayOfEra - self.daysBefore(yearOfEra)
        let marchMonth = (5 * dayOfYear + 2) / 153
        let month = marchMonth < 10 ? marchMonth + 3 : marchMonth - 9
        return (era * 400 + yearOfEra + (month <= 2 ? 1 : 0), month, dayOfYear - (153 * marchMonth + 2) / 5 + 1)
    }

    private static func daysBefore(_ yearOfEra: Int64) -> Int64 { yearOfEra * 365 + yearOfEra / 4 - yearOfEra / 100 }

    /// Rounds down, so that the remainder is never negative.
    private static func divide(_ number: Int64, by divisor: Int64) -> (quotient: Int64, remainder: Int64) {
        let (quotient, remainder) = number.quotientAndRemainder(dividingBy: divisor)
        return remainder < 0 ? (quotient - 1, remainder + divisor) : (quotient, remainder)
    }

    private static func padded(_ number: Int64, to width: Int) -> String {
        let text = String(number)
        return String(repeating: "0", count: max(0, width - text.count)) + text
    }
}
