/// Parses durations in days, hours, minutes and seconds: `90s`, `1h30m`, `1h 30m`, `1.5h`, `2d`. Letter case does not
/// matter.
package enum DurationText {
    private static let units: [Character: Double] = ["s": 1, "m": 60, "h": 3600, "d": 86_400]
    /// About 35,000 years. Adding it to a time in milliseconds cannot overflow.
    private static let longestSeconds = Double(1 << 40)

    static func seconds(_ text: String) -> Double? {
        var rest = text.lowercased().drop(while: \.isWhitespace).trimmingPrefix("+")
        var total = 0.0
        repeat {
            let digits = rest.prefix { $0.isNumber || $0 == "." }
            rest = rest.dropFirst(digits.count).drop(while: \.isWhitespace)
            guard let amount = Double(digits), amount < Double(Int64.max),
                let unit = rest.popFirst().flatMap({ self.units[$0] })
            else { return nil }
            total += amount * unit
            rest = rest.drop(while: \.isWhitespace)
        } while !rest.isEmpty
        // In binary, 1.1 hours would be slightly more than 3,960 seconds.
        return (total * 1e6).rounded() / 1e6
    }

    /// Rounded to the nearest second, and limited to `longestSeconds`.
    package static func wholeSeconds(_ text: String) -> Int64? {
        self.seconds(text).map { Int64(min($0, self.longestSeconds).rounded()) }
    }
}
