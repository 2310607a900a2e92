/// Parses numbers as written by people and dashboards.
extension UnsafeBufferPointer<UInt8> {
    /// Whether the field has no value, as in a series that starts later.
    var isBlank: Bool {
        self.isEmpty || (self.count <= 9 && ["null", "nan", "undefined"].contains(self.text.lowercased()))
    }

    /// Parses a number. Accepts thousands separators (`1,234`, `1 234`, or `1.234,5` with a decimal comma), short forms
    /// (`1.2 K`) and requests per second (`12.3 req/s`).
    func amount(decimalComma: Bool) -> Double? {
        self.number(decimalComma: decimalComma) ?? self.grouped(decimalComma: decimalComma) ?? self.rateWithUnit
            ?? self.shortened
    }

    /// Parses a request count. With a decimal comma, `1.234` is read as 1234, because counts have no fraction.
    func count(decimalComma: Bool) -> Double? {
        self.grouped(decimalComma: decimalComma) ?? self.amount(decimalComma: decimalComma)
    }

    /// Parses a number with thousands separators: one to three digits, then groups of three digits, then optional
    /// decimals.
    private func grouped(decimalComma: Bool) -> Double? {
        guard let first = self.first, (0x31...0x39).contains(first) else { return nil }
        let (mark, point) =
            decimalComma ? (UInt8(ascii: "."), UInt8(ascii: ",")) : (UInt8(ascii: ","), UInt8(ascii: "."))
        if self.contains(mark) { return Self.grouped(self.map(\.self), mark, point) }
        // In Switzerland, an apostrophe separates thousands.
        if self.contains(UInt8(ascii: "'")) {
            return Self.grouped(self.map(\.self), UInt8(ascii: "'"), UInt8(ascii: "."))
        }
        // In French, a space separates thousands. It is often a non-breaking one.
        guard self.contains(where: { $0 == 0x20 || $0 == 0xA0 || $0 == 0xAF }) else { return nil }
        let plain = self.filter { $0 != 0xC2 && $0 != 0xE2 && $0 != 0x80 }.map { $0 == 0xA0 || $0 == 0xAF ? 0x20 : $0 }
        return Self.grouped(plain, 0x20, decimalComma ? UInt8(ascii: ",") : UInt8(ascii: "."))
    }

    private static func grouped(_ text: [UInt8], _ mark: UInt8, _ point: UInt8) -> Double? {
        let halves = text.split(separator: point, omittingEmptySubsequences: false)
        let groups = halves[0].split(separator: mark, omittingEmptySubsequences: false)
        let isDigits = { (part: ArraySlice<UInt8>) in !part.isEmpty && part.allSatisfy { (0x30...0x39).contains($0) } }
        guard halves.count <= 2, groups.count > 1, groups[0].count <= 3, groups.allSatisfy(isDigits),
            groups.dropFirst().allSatisfy({ $0.count == 3 }), halves.count == 1 || isDigits(halves[1])
        else { return nil }
        let decimals = halves.count == 2 ? "." + String(decoding: halves[1], as: UTF8.self) : ""
        return Double(groups.map { String(decoding: $0, as: UTF8.self) }.joined() + decimals)
    }

    /// Prefixes as used by Grafana: `m` is a thousandth, `M` a million.
    private static var prefixes: [String: Double] {
        ["": 1, "K": 1000, "k": 1000, "M": 1e6, "Mil": 1e6, "m": 1e-3, "B": 1e9, "Bil": 1e9, "G": 1e9]
    }

    private static var requestNames: [String] {
        ["requests", "request", "reqs", "req", "hits", "calls", "ops", "o", "c", "r", "q"]
    }

    /// The number, and the text after it.
    private var parts: (number: Double, unit: Substring)? {
        guard let last = self.last, last > 0x39 else { return nil }
        let text = String(decoding: self, as: UTF8.self)
        let digits = text.prefix { $0.isNumber || $0 == "." || $0 == "-" }
        guard let number = Double(digits) else { return nil }
        return (number, text[digits.endIndex...].drop { $0 == " " })
    }

    private var shortened: Double? {
        guard let (number, unit) = self.parts, unit != "m", let factor = Self.prefixes[String(unit)] else { return nil }
        return number * factor
    }

    /// Requests per second as formatted by Grafana: `12.3 req/s`, `1.2K req/s`, `60 req/m`, `5 rps`.
    var rateWithUnit: Double? {
        guard let (number, unit) = self.parts else { return nil }
        let endings = [("/s", 1.0), ("/sec", 1), ("ps", 1), ("/m", 60), ("/min", 60), ("pm", 60), ("/h", 3600)]
        guard let (ending, seconds) = endings.first(where: { unit.hasSuffix($0.0) }) else { return nil }
        var rest = unit.dropLast(ending.count)
        let name = Self.requestNames.first(where: rest.hasSuffix)
        guard name != nil || (rest.isEmpty && ending.hasPrefix("/")) else { return nil }
        rest = rest.dropLast(name?.count ?? 0)
        while rest.last == " " { rest.removeLast() }
        return Self.prefixes[String(rest)].map { number * $0 / seconds }
    }

    /// Seconds, for a value with its unit: `0.8s`, `350 ms`.
    var duration: Double? {
        guard let last = self.last, last > 0x39, let (number, unit) = self.parts else { return nil }
        let units = ["ms": 1000.0, "µs": 1e6, "μs": 1e6, "us": 1e6, "ns": 1e9, "s": 1, "sec": 1, "seconds": 1]
        return units[unit.lowercased()].map { number / $0 }
    }
}
