/// Converts a traffic file, chunk by chunk, to UTF-8 with line feeds.
struct TrafficText {
    private enum Form {
        case plain
        case utf16(isLittleEndian: Bool)
        /// Lines end with only a carriage return.
        case carriageReturns
    }

    private var form: Form?
    /// The first byte of a character that was split between two chunks.
    private var rest: UInt8?

    /// Recognizes compressed files that are not supported, with the command that unpacks them.
    static func archive(_ start: ArraySlice<UInt8>) -> (name: String, command: String)? {
        let known: [([UInt8], String, String)] = [
            ([0x28, 0xB5, 0x2F, 0xFD], "a Zstandard file", "zstd -dc"),
            ([0x50, 0x4B, 0x03, 0x04], "a ZIP archive", "unzip -p"),
            ([0xFD, 0x37, 0x7A, 0x58, 0x5A], "an xz file", "xz -dc"),
            ([0x42, 0x5A, 0x68], "a bzip2 file", "bzip2 -dc"),
            ([0x50, 0x41, 0x52, 0x31], "a Parquet file", ""), ([0x37, 0x7A, 0xBC, 0xAF], "a 7z archive", "7z x -so"),
        ]
        return known.first { start.starts(with: $0.0) }.map { ($0.1, $0.2) }
    }

    mutating func decode(
        _ part: UnsafeBufferPointer<UInt8>, _ receive: (UnsafeBufferPointer<UInt8>) throws -> Void
    ) rethrows {
        let form = self.form ?? Self.form(of: part)
        self.form = form
        switch form {
        case .plain: try receive(part)
        case .carriageReturns: try part.map { $0 == 0x0D ? 0x0A : $0 }.withUnsafeBufferPointer(receive)
        case .utf16(let isLittleEndian):
            var bytes = self.rest.map { [$0] } ?? []
            bytes += part
            self.rest = bytes.count % 2 == 1 ? bytes.removeLast() : nil
            let units = stride(from: 0, to: bytes.count, by: 2).map { index in
                let (one, two) = (UInt16(bytes[index]), UInt16(bytes[index + 1]))
                return isLittleEndian ? two << 8 | one : one << 8 | two
            }
            var text = String(decoding: units, as: UTF16.self)
            try text.withUTF8(receive)
        }
    }

    /// Detects the encoding and the line endings. UTF-16 has a byte order mark, or a zero byte in each Latin character.
    private static func form(of start: UnsafeBufferPointer<UInt8>) -> Form {
        guard start.count >= 2 else { return .plain }
        if start.starts(with: [0xFF, 0xFE]) || (start[0] != 0 && start[1] == 0) { return .utf16(isLittleEndian: true) }
        if start.starts(with: [0xFE, 0xFF]) || (start[0] == 0 && start[1] != 0) {
            return .utf16(isLittleEndian: false)
        }
        return start.contains(0x0D) && !start.contains(0x0A) ? .carriageReturns : .plain
    }
}
