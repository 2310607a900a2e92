/// Reads the parts of a time stamp one after another.
struct TimestampCursor {
    struct Number {
        let value: Int64
        let digits: Int
    }

    static let dot = UInt8(ascii: ".")
    private static let months = ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"]

    /// Hours ahead of UTC. Ambiguous names, such as CST and IST, are left out.
    private static let zones: [String: Double] = [
        "UTC": 0, "GMT": 0, "WET": 0, "WEST": 1, "BST": 1, "CET": 1, "CEST": 2, "EET": 2, "EEST": 3, "MSK": 3, "SGT": 8,
        "HKT": 8, "JST": 9, "KST": 9, "AEST": 10, "AEDT": 11, "NZST": 12, "NZDT": 13, "EST": -5, "EDT": -4, "CDT": -5,
        "MST": -7, "MDT": -6, "PST": -8, "PDT": -7, "AKST": -9, "AKDT": -8, "HST": -10,
    ]

    let text: Bytes
    var position = 0
    /// The fractional seconds of the time of day that was read last.
    private(set) var fraction = 0.0

    init(text: Bytes) { self.text = text }

    var isAtEnd: Bool { self.position == self.text.count }
    var peek: UInt8? { self.isAtEnd ? nil : self.text[self.position] }

    mutating func next() -> UInt8? {
        guard let byte = self.peek else { return nil }
        self.position += 1
        return byte
    }

    /// Nil if there is no digit, or more than 19.
    mutating func number() -> Number? {
        var value: Int64 = 0
        let start = self.position
        while let byte = self.peek, byte &- 0x30 < 10 {
            let (tenfold, overflow) = value.multipliedReportingOverflow(by: 10)
            let (sum, carry) = tenfold.addingReportingOverflow(Int64(byte - 0x30))
            if overflow || carry { return nil }
            value = sum
            self.position += 1
        }
        return self.position == start ? nil : Number(value: value, digits: self.position - start)
    }

    mutating func monthName() -> Int? {
        guard self.position + 3 <= self.text.count, self.text[self.position] > 0x39 else { return nil }
        let name = (0..<3).map { self.text[self.position + $0] | 0x20 }
        guard let month = Self.months.firstIndex(where: { Array($0.utf8) == name }) else { return nil }
        self.skipLetters()
        return month + 1
    }

    private mutating func skipLetters() {
        while let byte = self.peek, byte | 0x20 >= 0x61, byte | 0x20 <= 0x7A || byte > 0x7F { self.position += 1 }
        if self.peek == Self.dot { self.position += 1 }
    }

    /// Skips a weekday such as `Thu, `.
    mutating func skipWeekday() {
        guard self.position + 3 <= self.text.count else { return }
        let name = String(decoding: (0..<3).map { self.text[self.position + $0] | 0x20 }, as: UTF8.self)
        guard ["mon", "tue", "wed", "thu", "fri", "sat", "sun"].contains(name) else { return }
        self.skipLetters()
        while self.peek == 0x2C || self.peek == 0x20 { self.position += 1 }
    }

    /// Reads a date such as `Nov 16, 2023`.
    mutating func monthFirst() -> TimestampParser.DateReading? {
        guard let month = self.monthName(), self.next() == 0x20, let day = self.number() else { return nil }
        while self.peek == 0x2C || self.peek == 0x20 { self.position += 1 }
        guard let year = self.number(), year.digits == 4 else { return nil }
        return .day(year: Int(year.value), month: month, day: Int(day.value))
    }

    /// Seconds since midnight in UTC. Midnight if nothing is left; nil if the rest is not a time of day.
    mutating func timeOfDayAndZone() -> Int64? {
        guard !self.isAtEnd else { return 0 }
        // The separator between date and time: `T`, the colon that web servers write, or a column separator.
        guard let separator = self.next(), [0x54, 0x74, 0x20, 0x09, 0x3A, 0x2C, 0x3B, 0x5F].contains(separator) else {
            return nil
        }
        while self.peek == 0x20 || self.peek == 0x22 || self.peek == 0x40 { self.position += 1 }
        guard let hour = self.number() else { return nil }
        if hour.digits == 6 { return self.compactTime(hour.value) }
        guard hour.value < 24, self.next() == 0x3A, let minute = self.number(), minute.value < 60 else { return nil }
        var seconds = hour.value * 3600 + minute.value * 60
        if self.peek == 0x3A {
            self.position += 1
            guard let second = self.number(), second.value <= 60 else { return nil }
            seconds += second.value
        }
        if self.peek == Self.dot || self.peek == 0x2C {
            self.position += 1
            var unit = 0.1
            while let byte = self.peek, byte &- 0x30 < 10 {
                self.fraction += Double(byte - 0x30) * unit
                unit /= 10
                self.position += 1
            }
        }
        while self.peek == 0x20 { self.position += 1 }
        guard let half = self.halfOfDay(hour.value), let offset = self.zone() else { return nil }
        return seconds + half - offset
    }

    /// Reads `181546`, with an optional zone.
    private mutating func compactTime(_ time: Int64) -> Int64? {
        let (hour, minute, second) = (time / 10_000, time / 100 % 100, time % 100)
        guard hour < 24, minute < 60, second <= 60, let offset = self.zone() else { return nil }
        return hour * 3600 + minute * 60 + second - offset
    }

    /// The seconds that `AM` or `PM` adds to the hour; 0 if there is neither.
    private mutating func halfOfDay(_ hour: Int64) -> Int64? {
        guard let letter = self.peek.map({ $0 | 0x20 }), letter == 0x61 || letter == 0x70,
            self.position + 1 < self.text.count, self.text[self.position + 1] | 0x20 == 0x6D
        else { return 0 }
        guard (1...12).contains(hour) else { return nil }
        self.position += 2
        while self.peek == 0x20 { self.position += 1 }
        return (letter == 0x70 ? (hour == 12 ? 0 : 12) : (hour == 12 ? -12 : 0)) * 3600
    }

    private mutating func zone() -> Int64? {
        guard let byte = self.next() else { return 0 }
        if byte == 0x5A || byte == 0x7A { return self.isAtEnd ? 0 : nil }
        if byte | 0x20 >= 0x61, byte | 0x20 <= 0x7A {
            let name = String(decoding: (self.position - 1..<self.text.count).map { self.text[$0] }, as: UTF8.self)
            return Self.zones[name.uppercased()].map { Int64($0 * 3600) }
        }
        guard byte == 0x2B || byte == 0x2D, let hours = self.number() else { return nil }
        var (hour, minute) = (hours.value, Int64(0))
        if hours.digits == 4 { (hour, minute) = (hour / 100, hour % 100) }
        if self.peek == 0x3A {
            self.position += 1
            guard let minutes = self.number() else { return nil }
            minute = minutes.value
        }
        guard hour <= 14, minute < 60, self.isAtEnd else { return nil }
        return (hour * 3600 + minute * 60) * (byte == 0x2D ? -1 : 1)
    }
}
