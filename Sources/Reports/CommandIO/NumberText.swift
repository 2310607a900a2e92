/// Formats numbers for the reports of `berth advise` and `berth usage`.
package enum NumberText {
    /// A number with at most this many decimals. Trailing zeros are removed, except for money.
    package static func number(_ value: Double, _ decimals: Int) -> String {
        guard value.isFinite, abs(value) < 1e15 else { return value.isFinite ? "\(value)" : "no limit" }
        let factor = [1.0, 10, 100, 1000][min(3, decimals)]
        let scaled = Int64((abs(value) * factor).rounded())
        let (whole, fraction) = scaled.quotientAndRemainder(dividingBy: Int64(factor))
        var digits = String(whole)
        var position = digits.count - 3
        while position > 0 {
            digits.insert(",", at: digits.index(digits.startIndex, offsetBy: position))
            position -= 3
        }
        let sign = value < 0 && scaled > 0 ? "-" : ""
        guard decimals > 0, decimals == 2 || fraction > 0 else { return sign + digits }
        var rest = String(String(Int64(factor) + fraction).dropFirst())
        while decimals != 2, rest.last == "0" { rest.removeLast() }
        return "\(sign)\(digits).\(rest)"
    }

    package static func seconds(_ value: Double) -> String {
        value < 1
            ? "\(Self.number(value * 1000, value < 0.01 ? 1 : 0)) ms" : "\(Self.number(value, value < 10 ? 2 : 1)) s"
    }

    package static func percent(_ share: Double) -> String { "\(Self.number(share * 100, 2)) %" }

    package static func duration(_ seconds: Double) -> String {
        if seconds >= 2 * 86_400 { return "\(Self.number(seconds / 86_400, 1)) days" }
        if seconds == 60 { return "1 minute" }
        return seconds >= 7200 ? "\(Self.number(seconds / 3600, 1)) hours" : "\(Self.number(seconds / 60, 1)) minutes"
    }
}
