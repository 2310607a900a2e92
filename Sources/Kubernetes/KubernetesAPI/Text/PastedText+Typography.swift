/// Corrects spaces, quotes and dashes that web pages and word processors have replaced.
extension PastedText {
    /// Replaces special spaces, quotes and dashes by ASCII characters where they are part of the YAML or JSON syntax.
    /// Inside string values they are kept.
    mutating func readTypography() {
        var seen: Set<String> = []
        // The indentation of the key that the current block scalar (`key: |`) belongs to.
        var block: Int?
        for index in self.lines.indices {
            let indentation = self.lines[index].utf8.prefix { $0 == UInt8(ascii: " ") }.count
            if let key = block, self.lines[index].isBlank || indentation > key { continue }
            block = self.lines[index].beginsTextBlock ? indentation : nil
            guard self.lines[index].utf8.contains(where: { $0 >= 0x80 }) else { continue }
            var line = TypographicLine(self.lines[index])
            line.repair()
            self.replace(index, with: line.text)
            // Each kind of correction is reported only once.
            for what in line.repaired where seen.insert(what).inserted {
                self.note(
                    .warning, index, found: what,
                    expected: "the plain character; Berth corrects this, but kubectl refuses it")
            }
        }
    }
}

extension String {
    /// Whether the text has a special space, quote or dash, or an invisible character.
    var hasTypography: Bool { self.unicodeScalars.contains(where: TypographicLine.isSpecial) }

    /// Whether the line ends with the indicator of a literal or folded block scalar.
    fileprivate var beginsTextBlock: Bool {
        let last = self.utf8.split(whereSeparator: \.isJSONSpace).last.map { String(Substring($0)) }
        return last.map { ["|", ">", "|-", ">-", "|+", ">+"].contains($0) } ?? false
    }
}

/// A line that contains characters outside ASCII.
private struct TypographicLine {
    private var scalars: [Unicode.Scalar]
    /// Descriptions of the corrections.
    private(set) var repaired: [String] = []

    init(_ line: String) { self.scalars = Array(line.unicodeScalars) }

    var text: String {
        var view = String.UnicodeScalarView()
        view.append(contentsOf: self.scalars)
        return String(view)
    }

    mutating func repair() {
        self.removeInvisible()
        self.replaceSpaces()
        self.replaceDash()
        // If the line also has plain quotes, the curly quotes are part of a string value.
        if !self.scalars.contains("\"") { self.replaceQuotes() }
    }

    private static let invisible: Set<Unicode.Scalar> = ["\u{200b}", "\u{2060}", "\u{feff}", "\u{200e}", "\u{200f}"]

    private static let dashes: Set<Unicode.Scalar> = [
        "\u{2010}", "\u{2011}", "\u{2012}", "\u{2013}", "\u{2014}", "\u{2212}", "\u{2022}",
    ]
    private static let quotes: Set<Unicode.Scalar> = [
        "\u{201c}", "\u{201d}", "\u{201e}", "\u{201f}", "\u{2018}", "\u{2019}", "\u{201a}", "\u{2032}", "\u{2033}",
    ]

    static func isSpecial(_ scalar: Unicode.Scalar) -> Bool {
        guard !scalar.isASCII else { return false }
        return self.isSpace(scalar) || [self.invisible, self.dashes, self.quotes].contains { $0.contains(scalar) }
    }

    private mutating func removeInvisible() {
        guard let first = self.scalars.first(where: Self.invisible.contains) else { return }
        self.scalars.removeAll(where: Self.invisible.contains)
        // A byte order mark is not reported: it is left over from concatenating files.
        if first != "\u{feff}" { self.repaired.append("an invisible character (\(Self.code(first)))") }
    }

    /// Replaces special spaces at both ends of the line, and after syntax characters.
    private mutating func replaceSpaces() {
        let end = self.scalars.lastIndex { !Self.isSpace($0) }.map { $0 + 1 } ?? 0
        var isStructural = true
        for index in self.scalars.indices {
            let scalar = self.scalars[index]
            if Self.isSpace(scalar) {
                guard isStructural || index >= end, scalar.value >= 0x80 else { continue }
                let name = scalar == "\u{a0}" ? "a no-break space" : "a special space"
                let what = "\(name) (\(Self.code(scalar)))"
                if !self.repaired.contains(what) { self.repaired.append(what) }
                self.scalars[index] = " "
            } else {
                isStructural = ":-,{[".unicodeScalars.contains(scalar)
            }
        }
    }

    /// Replaces the dash of a list item and those of `---`, which word processors make longer.
    private mutating func replaceDash() {
        guard let start = self.scalars.firstIndex(where: { !Self.isSpace($0) }) else { return }
        guard Self.dashes.contains(self.scalars[start]) else { return }
        let what = "a special dash (\(Self.code(self.scalars[start])))"
        let isMarker = self.scalars[start...].allSatisfy { Self.dashes.contains($0) || $0 == "-" || Self.isSpace($0) }
        if isMarker, start == 0 {
            self.scalars = ["-", "-", "-"]
        } else if start + 1 < self.scalars.count, Self.isSpace(self.scalars[start + 1]) {
            self.scalars[start] = "-"
        } else {
            return
        }
        self.repaired.append(what)
    }

    /// Replaces curly quotes around a whole key or value. Quotes inside a value are kept.
    private mutating func replaceQuotes() {
        var opening: Int?
        // A comma ends a value only in a flow-style list or map (`[…]`, `{…}`). Elsewhere it is part of the text.
        let flow = self.scalars.firstIndex { $0 == "[" || $0 == "{" } ?? self.scalars.count
        for index in self.scalars.indices where Self.quotes.contains(self.scalars[index]) {
            if let start = opening {
                let next = self.scalars[(index + 1)...].first { !Self.isSpace($0) }
                guard next.map({ ":,}]#".unicodeScalars.contains($0) }) ?? true else { continue }
                let what = "a curly quote (\(Self.code(self.scalars[start])))"
                if !self.repaired.contains(what) { self.repaired.append(what) }
                self.scalars[start] = "\""
                self.scalars[index] = "\""
                opening = nil
            } else {
                let before = self.scalars[..<index].last { !Self.isSpace($0) }
                if before.map({ ":-{[".unicodeScalars.contains($0) || $0 == "," && flow < index }) ?? true {
                    opening = index
                }
            }
        }
    }

    private static func isSpace(_ scalar: Unicode.Scalar) -> Bool {
        scalar == "\r" || scalar == "\t" || scalar.properties.generalCategory == .spaceSeparator
    }

    private static func code(_ scalar: Unicode.Scalar) -> String {
        let digits = String(scalar.value, radix: 16, uppercase: true)
        return "U+" + String(repeating: "0", count: max(0, 4 - digits.count)) + digits
    }
}
