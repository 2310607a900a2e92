import Primitives

/// Parses time stamps in all common formats, and reports ambiguous dates.
///
/// Accepts RFC 3339 and similar (`2023-11-16 18:15:46.6805900`, `2023/11/16T18:15`), Unix time with 9 to 10 digits in
/// seconds and with 12 to 13, 15 to 16 and 18 to 19 digits in smaller units, `16/Nov/2023:18:15:46 +0100` of web
/// servers, and `11/16/2023 6:15:46 PM`, `Nov 16, 2023 @ 18:15:46`, `Thu, 16 Nov 2023 18:15:46 GMT` and
/// `20231116T181546Z`. Times without a zone are UTC.
package struct TimestampParser {
    package enum Reading: Hashable {
        /// Seconds since 1970, rounded down.
        case seconds(Int64)
        case ambiguousDate
        case ambiguousUnit
        case unreadable
    }

    var dateOrder: TrafficOptions.DateOrder?
    var timeUnit: TrafficOptions.TimeUnit?
    /// The fractional seconds of the time stamp that was read last.
    private(set) var fraction = 0.0

    package init() {}

    init(dateOrder: TrafficOptions.DateOrder?, timeUnit: TrafficOptions.TimeUnit?) {
        (self.dateOrder, self.timeUnit) = (dateOrder, timeUnit)
    }

    package mutating func read(_ text: String) -> Reading {
        Array(text.utf8).withUnsafeBufferPointer { self.read($0) }
    }

    /// Parses one time stamp. Once a date is valid in only one order of day and month, that order applies to all
    /// further dates.
    mutating func read(_ text: Bytes) -> Reading {
        var cursor = TimestampCursor(text: text)
        self.fraction = 0
        if let letter = cursor.peek, letter > 0x39 {
            cursor.skipWeekday()
            var other = cursor
            if let date = other.monthFirst() { return self.reading(date, &other) }
        }
        guard let first = cursor.number() else { return .unreadable }
        let marks = text.count { $0 == TimestampCursor.dot || $0 == 0x2C }
        if cursor.isAtEnd || ((cursor.peek == TimestampCursor.dot || cursor.peek == 0x2C) && marks == 1) {
            return self.unixTime(first, isWhole: cursor.isAtEnd, rest: cursor)
        }
        if cursor.isAtEnd { return .unreadable }
        guard let date = self.date(first, &cursor) else { return .unreadable }
        return self.reading(date, &cursor)
    }

    private mutating func reading(_ date: DateReading, _ cursor: inout TimestampCursor) -> Reading {
        switch date {
        case .ambiguous: return .ambiguousDate
        case .day(let year, let month, let day):
            guard (1...12).contains(month), (1...31).contains(day), (1970...9999).contains(year),
                let seconds = cursor.timeOfDayAndZone()
            else { return .unreadable }
            self.fraction = cursor.fraction
            let days = UTCCalendar.daysSince1970(year: Int64(year), month: Int64(month), day: Int64(day))
            return .seconds(days * 86_400 + seconds)
        }
    }

    private mutating func unixTime(
        _ whole: TimestampCursor.Number, isWhole: Bool, rest: TimestampCursor
    ) -> Reading {
        var (rest, decimals) = (rest, 0.0)
        if !isWhole {
            rest.position += 1
            guard let digits = rest.number(), rest.isAtEnd else { return .unreadable }
            decimals = (0..<digits.digits).reduce(Double(digits.value)) { value, _ in value / 10 }
        }
        let perSecond: Int64
        switch (self.timeUnit, whole.digits) {
        case (let unit?, _): perSecond = unit.perSecond
        case (nil, 9...10): perSecond = 1
        case (nil, 12...13): perSecond = 1000
        case (nil, 15...16): perSecond = 1_000_000
        case (nil, 18...19): perSecond = 1_000_000_000
        default: return .ambiguousUnit
        }
        self.fraction = (Double(whole.value % perSecond) + decimals) / Double(perSecond)
        return .seconds(whole.value / perSecond)
    }

    enum DateReading {
        case day(year: Int, month: Int, day: Int)
        case ambiguous
    }

    private mutating func date(_ first: TimestampCursor.Number, _ cursor: inout TimestampCursor) -> DateReading? {
        if first.digits == 8, cursor.peek == 0x54 || cursor.peek == 0x20 {
            let day = Int(first.value)
            return .day(year: day / 10_000, month: day / 100 % 100, day: day % 100)
        }
        guard let separator = cursor.next(), [0x2D, 0x2F, 0x2E, 0x20].contains(separator) else { return nil }
        if let month = cursor.monthName() {
            guard cursor.next() == separator, let year = cursor.number(), year.digits == 4 else { return nil }
            return .day(year: Int(year.value), month: month, day: Int(first.value))
        }
        guard let second = cursor.number(), second.digits <= 2, cursor.next() == separator, let third = cursor.number()
        else { return nil }
        // Excel writes years with two digits.
        let century = third.digits == 2 && first.digits <= 2 ? 2000 : 0
        let (one, two, three) = (Int(first.value), Int(second.value), Int(third.value) + century)
        if first.digits == 4, third.digits <= 2 { return .day(year: one, month: two, day: three) }
        guard first.digits <= 2, separator != 0x20, third.digits == 4 || third.digits == 2 else { return nil }
        // Dates with dots always start with the day.
        if separator == TimestampCursor.dot { return .day(year: three, month: two, day: one) }
        if self.dateOrder == nil, one > 12 || two > 12 { self.dateOrder = one > 12 ? .dayFirst : .monthFirst }
        switch self.dateOrder {
        case .dayFirst: return .day(year: three, month: two, day: one)
        case .monthFirst: return .day(year: three, month: one, day: two)
        case nil: return one == two ? .day(year: three, month: one, day: two) : .ambiguous
        }
    }
}
