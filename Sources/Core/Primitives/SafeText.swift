/// Prepares text for readers. Any user who can create a pod chooses some of the names and values that Berth shows, so
/// these must not control a terminal, begin a line of their own, or reorder the text around them.
package enum SafeText {
    /// Whether the character acts on the display: a control character, a line or paragraph separator, or a mark that
    /// changes the direction of writing. U+FFFE and U+FFFF count too, because YAML forbids them.
    package static func isControl(_ scalar: Unicode.Scalar) -> Bool {
        switch scalar.value {
        case 0..<0x20, 0x7F...0x9F, 0x61C, 0x200E, 0x200F, 0x2028...0x202E, 0x2066...0x2069, 0xFFFE, 0xFFFF: true
        default: false
        }
    }

    /// Whether the text has a character for which `isControl` is true.
    package static func hasControls(_ text: String) -> Bool {
        text.utf8.contains { $0 < 0x20 || $0 >= 0x7F } && text.unicodeScalars.contains(where: self.isControl)
    }

    /// The text as one line, with escapes such as `\n` and `\u{1B}` in place of control characters. Applying it twice
    /// changes nothing more.
    package static func line(_ text: String) -> String {
        guard self.hasControls(text) else { return text }
        return text.unicodeScalars.map { self.isControl($0) ? $0.escaped(asASCII: true) : String($0) }.joined()
    }

    /// Each element as one line, followed by a line break.
    package static func lines(_ lines: [String]) -> String { lines.map { self.line($0) + "\n" }.joined() }

    /// Like `line`, for text whose line breaks are intended.
    package static func keepingLineBreaks(_ text: String) -> String {
        text.utf8.split(separator: 0x0A, omittingEmptySubsequences: false)
            .map { self.line(String(decoding: $0, as: UTF8.self)) }.joined(separator: "\n")
    }

    /// Like `line`, but at most `limit` bytes long in UTF-8. A longer line is cut between two characters.
    package static func line(_ text: String, limitBytes limit: Int) -> String {
        var left = limit
        let kept = self.line(text).unicodeScalars.prefix { scalar in
            left -= UTF8.width(scalar)
            return left >= 0
        }
        return String(kept)
    }

    // MARK: Secrets

    /// The text with `***` in place of the user, the password and the query of each URL in it.
    package static func withoutURLSecrets(_ text: String) -> String {
        var (output, rest) = ([UInt8](), Array(text.utf8)[...])
        while let start = self.endOfScheme(in: rest) {
            output += rest[..<start]
            let url = rest[start...].prefix { $0 > 0x20 && $0 != UInt8(ascii: "\"") }
            // Punctuation at the end belongs to the sentence.
            let end = url.lastIndex { !",:;)'".utf8.contains($0) }.map { $0 + 1 } ?? start
            var shown = url[..<end].prefix { $0 != UInt8(ascii: "?") }
            let hasQuery = shown.endIndex < end
            // A password may contain a slash that its author has not encoded.
            if let at = shown.lastIndex(of: UInt8(ascii: "@")) {
                output += "***".utf8
                shown = shown[at...]
            }
            output += shown
            if hasQuery { output += "?***".utf8 }
            rest = rest[end...]
        }
        return output.isEmpty ? text : String(decoding: output + rest, as: UTF8.self)
    }

    /// The position after the first `://`.
    private static func endOfScheme(in bytes: ArraySlice<UInt8>) -> Int? {
        bytes.indices.first { bytes[$0] == UInt8(ascii: ":") && bytes[$0...].starts(with: "://".utf8) }.map { $0 + 3 }
    }
}
