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
            let digits = rest.prefix { $0.isNumber || $0 == "." || $0.isWhitespace }
            rest = rest.dropFirst(digits.count)
            guard let amount = self.amount(digits), let unit = rest.popFirst().flatMap({ self.units[$0] }) else {
                return nil
            }
            total += amount * unit
            rest = rest.drop(while: \.isWhitespace)
        } while !rest.isEmpty
        // In binary, 1.1 hours would be slightly more than 3,960 seconds.
        return (total * 1e6).rounded() / 1e6
    }

    /// Spaces may separate thousands, as in `3 600`. Otherwise a unit is missing, as in `1 30m`.
    private static func amount(_ digits: Substring) -> Double? {
        let groups = digits.split(whereSeparator: \.isWhitespace)
        guard groups.dropFirst().allSatisfy({ $0.prefix(while: \.isNumber).count == 3 }) else { return nil }
        return Double(String(groups.joined())).flatMap { $0 < Double(Int64.max) ? $0 : nil }
    }

    /// Rounded to the nearest second, and limited to `longestSeconds`.
    package static func wholeSeconds(_ text: String) -> Int64? {
        self.seconds(text).map { Int64(min($0, self.longestSeconds).rounded()) }
    }
}
