import FoundationEssentials

/// The one way from the bytes of a file to text. Text is UTF-8, unless its byte order mark declares UTF-16, which
/// Windows PowerShell writes. No encoding is guessed.
package enum InputText {
    /// Why a file cannot be read as text.
    package struct Problem: Error, Hashable {
        package let found: String
        package let expected: String
    }

    private static let encodings: String = "UTF-8, or UTF-16 with a byte order mark: save the file as UTF-8"

    private static let mixedEncodings = Problem(
        found: "UTF-8 and UTF-16 in one file", expected: "one encoding: save each part as UTF-8, and join them again")
    /// The first bytes of files that are not text, for the message.
    private static let formats: [(start: [UInt8], name: String)] = [
        ([0x50, 0x4B, 0x03, 0x04], "a ZIP archive or a spreadsheet"), ([0xD0, 0xCF, 0x11, 0xE0], "a spreadsheet"),
        ([0x28, 0xB5, 0x2F, 0xFD], "a Zstandard file"), ([0xFD, 0x37, 0x7A, 0x58, 0x5A], "an xz file"),
        ([0x42, 0x5A, 0x68], "a bzip2 file"), ([0x37, 0x7A, 0xBC, 0xAF], "a 7z archive"),
        ([0x50, 0x41, 0x52, 0x31], "a Parquet file"), ([0x25, 0x50, 0x44, 0x46], "a PDF document"),
    ]

    package static func declaresUTF16(_ bytes: some Collection<UInt8>) -> Bool {
        bytes.starts(with: [0xFF, 0xFE]) || bytes.starts(with: [0xFE, 0xFF])
    }

    /// The text of a whole file.
    package static func decode(_ bytes: some Collection<UInt8>) throws(Problem) -> String {
        guard let text = String(bytes: bytes, encoding: self.declaresUTF16(bytes) ? .utf16 : .utf8) else {
            if self.declaresUTF16(bytes) { throw Problem(found: "damaged UTF-16", expected: self.encodings) }
            try self.checkStart(of: bytes)
            let lines = bytes.split(separator: 0x0A, omittingEmptySubsequences: false)
            let line: Int = lines.prefix { String(validating: $0, as: UTF8.self) != nil }.count + 1
            throw Problem(found: "bytes that are not UTF-8 at line \(line)", expected: self.encodings)
        }
        try self.checkStart(of: text.utf8)
        if self.declaresUTF16(bytes), self.hasLineOfASCII(bytes) { throw self.mixedEncodings }
        return text
    }

    /// The UTF-8 of a log, in which damaged lines of other programs must not hide the rest.
    package static func utf8(ofLog bytes: [UInt8]) throws(Problem) -> [UInt8] {
        if self.declaresUTF16(bytes) { return Array(try self.decode(bytes).utf8) }
        // A log that was truncated while a program wrote to it begins with zeros.
        try self.checkStart(of: bytes.drop { $0 == 0 })
        if bytes.contains(0), bytes.contains(Array("{\0\"\0".utf8)) { throw self.mixedEncodings }
        return bytes
    }

    /// Whether UTF-8 was joined to UTF-16. It would decode without an error, as Chinese letters.
    private static func hasLineOfASCII(_ bytes: some Collection<UInt8>) -> Bool {
        var (length, endsLine): (Int, Bool) = (0, false)
        for byte in bytes {
            if endsLine, byte != 0 { return true }
            length = (0x09..<0x7F).contains(byte) ? length + 1 : 0
            endsLine = byte == 0x0A && length > 32
        }
        return endsLine
    }

    /// Refuses a file whose first bytes show that it is not UTF-8 text. This is for readers that check the rest
    /// themselves, because a copy of the file may not fit in memory.
    package static func checkStart(of bytes: some Collection<UInt8>) throws(Problem) {
        let start: [UInt8] = Array(bytes.prefix(4096))
        let isTar: Bool = start.dropFirst(257).starts(with: "ustar".utf8) && start.contains(0)
        if let name = isTar ? "a tar archive" : self.formats.first(where: { start.starts(with: $0.start) })?.name {
            throw Problem(found: name, expected: "text, plain or gzip: unpack or export it first")
        }
        if start.prefix(4).contains(0) {
            throw Problem(found: "binary data, UTF-32, or UTF-16 without a byte order mark", expected: self.encodings)
        }
        if start.dropLast().contains(0x0D), !start.contains(0x0A) {
            throw Problem(found: "lines that end with only a carriage return", expected: "LF or CRLF as line ends")
        }
    }
}
