/// Removes colours and line numbers that terminals and editors add to a text.
extension PastedText {
    // MARK: Colours

    /// Removes escape sequences such as `ESC [ 36 m`. In copied text, the escape character may be missing or written as
    /// `^[`.
    mutating func removeColours() {
        let hasRemains = self.lines.contains(where: Self.showsColours)
        for index in self.lines.indices {
            let line = self.lines[index]
            guard hasRemains || line.utf8.contains(0x1b) else { continue }
            self.replace(index, with: Self.withoutEscapes(line, takingRemains: hasRemains))
        }
    }

    /// Whether the line has a colour where a manifest has no free text: at its start, or beside an object's kind.
    private static func showsColours(_ line: String) -> Bool {
        let bytes = Array(line.utf8)
        let starts = line.contains("apiVersion") || line.hasPrefix("kind:") ? bytes.count : min(3, bytes.count)
        return (0..<starts).contains { start in
            guard bytes[start] == UInt8(ascii: "["), start == 0 || bytes[start - 1] != 0x1b,
                let rest = self.behindColour(bytes[start...])
            else { return false }
            // `[m` and `[100m,` begin lists.
            return rest.startIndex > start + 2 && !",]".utf8.contains(rest.first ?? 0)
        }
    }

    /// - Parameter takingRemains: Whether to remove colours that have lost their escape character.
    private static func withoutEscapes(_ line: String, takingRemains: Bool) -> String {
        var text: [UInt8] = []
        var rest = Array(line.utf8)[...]
        // `[m` ends a colour. Without one before it in the line, it begins a list.
        var isColoured = false
        while let byte = rest.first {
            if byte == 0x1b || rest.starts(with: "^[[".utf8) {
                rest = self.behindEscape(rest.dropFirst(byte == 0x1b ? 1 : 2))
            } else if takingRemains, byte == UInt8(ascii: "["), let end = self.behindColour(rest),
                isColoured || !rest.starts(with: "[m".utf8)
            {
                isColoured = rest[..<end.startIndex].contains { (0x31...0x39).contains($0) }
                rest = end
            } else {
                text.append(byte)
                rest = rest.dropFirst()
            }
        }
        return String(decoding: text, as: UTF8.self)
    }

    /// The text after an escape sequence.
    ///
    /// - Parameter rest: The text after the escape character.
    private static func behindEscape(_ rest: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
        switch rest.first {
        case UInt8(ascii: "["):
            // The sequence ends with the first byte that is `@` (0x40) or higher.
            return rest.dropFirst().drop { $0 < 0x40 }.dropFirst()
        case UInt8(ascii: "]"):
            // A window title or link. It ends at a bell or the next escape character.
            let end = rest.drop { $0 != 0x07 && $0 != 0x1b }
            return end.dropFirst(end.first == 0x1b ? 2 : 1)
        case UInt8(ascii: "("), UInt8(ascii: ")"): return rest.dropFirst(2)
        default: return rest.dropFirst()
        }
    }

    /// The text after a colour such as `[1;36m`; nil if `text` does not start with a colour.
    private static func behindColour(_ text: ArraySlice<UInt8>) -> ArraySlice<UInt8>? {
        let end = text.dropFirst().drop { (0x30...0x39).contains($0) || $0 == UInt8(ascii: ";") }
        return end.first == UInt8(ascii: "m") ? end.dropFirst() : nil
    }

    // MARK: Line numbers

    /// Removes line numbers: before each line, as written by editors and `cat -n`, or on lines of their own, as copied
    /// from web pages.
    mutating func removeLineNumbers() {
        let full = self.lines.indices.filter { index in
            let line = self.lines[index].trimmingSpace
            return !line.isEmpty && !line.hasPrefix("```") && !Self.isCommand(line)
        }
        let numbered = full.compactMap { NumberedLine(self.lines[$0]) }
        if numbered.count == full.count, NumberedLine.countUp(numbered) {
            for (index, line) in zip(full, numbered) { self.replace(index, with: line.text) }
            return
        }
        let lone = full.filter { NumberedLine(self.lines[$0])?.text.isEmpty ?? false }
        guard let first = lone.first, first == full.first,
            NumberedLine.countUp(lone.compactMap { NumberedLine(self.lines[$0]) })
        else { return }
        for index in lone { self.replace(index, with: "") }
    }
}

/// A line that starts with its number: `  12 kind: Pod`, `12: kind: Pod`, `12 | kind: Pod`.
private struct NumberedLine {
    let number: Int
    /// The line without the number and its separator, with its indentation.
    let text: String

    init?(_ line: String) {
        let start = line.drop { $0 == " " || $0 == "\t" }
        let digits = start.prefix { $0.isASCII && $0.isNumber }
        guard let number = Int(digits) else { return nil }
        let rest = start.dropFirst(digits.count)
        let behindSpace = rest.drop { $0 == " " }
        guard let mark = behindSpace.first, !mark.isNewline else {
            (self.number, self.text) = (number, "")
            return
        }
        if "\t|│".contains(mark) || rest.first == ":" || rest.first == "." {
            self.text = String(behindSpace.dropFirst())
        } else if rest.first == " " {
            self.text = String(rest)
        } else {
            return nil
        }
        self.number = number
    }

    /// Whether each number follows the previous one. Counting may restart at 1 for another file.
    static func countUp(_ lines: [NumberedLine]) -> Bool {
        lines.count > 1 && zip(lines, lines.dropFirst()).allSatisfy { $1.number == $0.number + 1 || $1.number == 1 }
    }
}
