/// A manifest that was copied from a terminal, web page, issue or mail, without the text around it.
///
/// Line numbers stay the same: a removed line becomes empty or `---`. Only lines without indentation are checked, so
/// text inside a ConfigMap is not changed.
struct PastedText {
    /// A warning or error about one line of the text. It is reported as a `Finding`.
    struct Note: Hashable {
        let severity: Finding.Severity
        /// Counted from 1.
        let line: Int
        let found: String
        let expected: String
    }

    private(set) var lines: [String]
    private(set) var notes: [Note] = []
    /// Whether any line was changed.
    private(set) var isChanged = false

    /// - Parameter needsKind: False if objects may omit `apiVersion` and `kind`.
    /// - Returns: Nil if the text needs no changes, which is the usual case, and always for a valid file.
    init?(_ bytes: UnsafeRawBufferPointer, needsKind: Bool = true) {
        guard Self.mayNeedWork(bytes) else { return nil }
        let text = String(decoding: bytes, as: UTF8.self)
        // Split as bytes, because Swift treats a carriage return followed by a line feed as one character.
        self.lines = text.utf8.split(separator: 0x0a, omittingEmptySubsequences: false).map { String(Substring($0)) }
        self.removeColours()
        self.removeLineNumbers()
        self.removeTimes()
        self.removeCommonPrefix()
        self.readMarkup()
        self.readTerminal()
        self.removeTalk()
        self.readTypography()
        guard self.isChanged || !self.notes.isEmpty else { return nil }
        // This check parses the text, so it comes last.
        if ValidText(needsKind: needsKind).accepts(bytes) { return nil }
    }

    var bytes: [UInt8] { Array(self.lines.joined(separator: "\n").utf8) }

    /// A quick check for unusual lines without indentation, characters outside ASCII and escape sequences.
    private static func mayNeedWork(_ bytes: UnsafeRawBufferPointer) -> Bool {
        var line = 0
        var isIndented = true
        while line < bytes.count {
            let end = bytes[line...].firstIndex(of: 0x0a) ?? bytes.count
            let text = bytes[line..<end]
            if text.contains(where: { $0 >= 0x80 || $0 == 0x1b }) { return true }
            if let first = text.first, !first.isJSONSpace {
                isIndented = false
                if !self.isOrdinary(text, first) { return true }
            }
            line = end + 1
        }
        return isIndented
    }

    /// Whether the line starts like one of a manifest: with a key in lower case or a syntax character of YAML or JSON.
    static func isOrdinary(_ line: some BidirectionalCollection<UInt8>, _ first: UInt8) -> Bool {
        switch first {
        case UInt8(ascii: "a")...UInt8(ascii: "z"):
            let rest = line.drop { $0.isLetterOrDigit }
            return rest.first == UInt8(ascii: ":") && !line.starts(with: "error:".utf8)
        case UInt8(ascii: "["): return !(line.dropFirst().first?.isLetterOrDigit ?? false)
        case UInt8(ascii: "{"): return !JiraMarkup.isMark(line)
        case UInt8(ascii: "."): return line.starts(with: "...".utf8)
        case UInt8(ascii: "\""): return !TerminalText.isStatusOfVim(line)
        case UInt8(ascii: "-"):
            // Accepts `- a` and `---`, but not `--More--` and `-----`.
            let dashes = line.prefix { $0 == first }.count
            return dashes == 1 || dashes == 3
        default: return "#}]',".utf8.contains(first)
        }
    }

    mutating func replace(_ index: Int, with line: String) {
        guard self.lines[index] != line else { return }
        self.lines[index] = line
        self.isChanged = true
    }

    mutating func note(_ severity: Finding.Severity, _ index: Int, found: String, expected: String) {
        self.notes.append(Note(severity: severity, line: index + 1, found: found, expected: expected))
    }

    // MARK: Prefixes

    /// Removes the `>` of a quoted mail, the `+` of a diff, or the indentation of a Markdown list.
    private mutating func removeCommonPrefix() {
        let full = self.lines.indices.filter { !self.lines[$0].isBlank }
        guard !full.isEmpty else { return }
        // Every line has to start with the mark.
        for mark in [">", "+"] where full.allSatisfy({ self.lines[$0].hasPrefix(mark) }) {
            for index in full {
                let rest = self.lines[index].dropFirst()
                self.replace(index, with: String(rest.first == " " ? rest.dropFirst() : rest))
            }
        }
        let indentation = full.map { self.lines[$0].prefix { $0 == " " }.count }.min() ?? 0
        guard indentation > 0 else { return }
        for index in full { self.replace(index, with: String(self.lines[index].dropFirst(indentation))) }
    }
}

extension String {
    var isBlank: Bool { self.utf8.allSatisfy(\.isJSONSpace) }
}

extension UInt8 {
    var isLetterOrDigit: Bool {
        (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(self | 0x20)
            || (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(self)
    }
}
