/// Parses numbers and booleans that a configuration file contains as strings, with or without a unit.
enum WrittenScalar {
    /// - Parameter key: The field's name. The name determines the unit: `bootSeconds`, `memoryMiB`, `usdPerHour`.
    /// - Returns: Nil if the text is not a number, or has a unit that does not fit the field.
    static func number(_ text: String, for key: String) -> Double? {
        let text = text.trimmingSpace
        if let number = self.plain(text[...]) { return number }
        if key.hasSuffix("Seconds") { return DurationText.seconds(text) }
        if key.hasSuffix("Hours") || key.hasPrefix("hours") { return DurationText.seconds(text).map { $0 / 3600 } }
        if key.hasSuffix("Percent"), text.hasSuffix("%") { return self.plain(text.dropLast()) }
        if key.hasPrefix("usd") || key.contains("USD") { return self.dollars(text) }
        if key.contains("MiB") { return self.amount(text).map { $0 / Double(1 << 20) } }
        return key.hasPrefix("bytes") || key.contains("Bytes") || key == "cpu" ? self.amount(text) : nil
    }

    static func boolean(_ text: String) -> Bool? {
        switch text.trimmingSpace.lowercased() {
        case "true", "yes", "on": true
        case "false", "no", "off": false
        default: nil
        }
    }

    /// Parses digits with an optional sign and fraction. `Double` would also accept hexadecimal numbers and words.
    private static func plain(_ text: Substring) -> Double? {
        guard !text.isEmpty, text.utf8.allSatisfy({ "0123456789+-.eE".utf8.contains($0) }) else { return nil }
        return Double(text).flatMap { $0.isFinite ? $0 : nil }
    }

    private static func dollars(_ text: String) -> Double? {
        var rest = text[...]
        if rest.hasPrefix("$") { rest = rest.dropFirst() }
        if rest.uppercased().hasSuffix("USD") { rest = rest.dropLast(3) }
        return self.plain(rest.filter { $0 != " " }[...])
    }

    private static func amount(_ text: String) -> Double? {
        (try? Quantity(parsing: text)).map { Double($0.units(rounding: .up)) }
    }
}

extension String {
    fileprivate var trimmingSpace: String {
        let start = self.utf8.firstIndex { !$0.isJSONSpace } ?? self.endIndex
        let end = self.utf8.lastIndex { !$0.isJSONSpace }.map(self.utf8.index(after:)) ?? start
        return String(self[start..<end])
    }
}
