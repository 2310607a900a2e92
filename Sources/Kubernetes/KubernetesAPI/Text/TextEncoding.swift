/// Converts files that are not UTF-8, as written by Windows and older editors.
package enum TextEncoding {
    /// Converts UTF-16, UTF-32 or Windows-1252 text to UTF-8, and line ends that are only a carriage return to line
    /// feeds.
    package static func utf8(_ bytes: [UInt8]) -> [UInt8] {
        bytes.withUnsafeBytes { raw in
            let text = self.unicode(raw) ?? self.western(raw)?.bytes
            guard let text else { return self.lineFeeds(raw) ?? bytes }
            return text.withUnsafeBytes(self.lineFeeds) ?? text
        }
    }

    /// Text that was converted to UTF-8.
    struct Converted {
        let bytes: [UInt8]
        /// The encoding that was assumed because the file does not declare one.
        let guess: String
    }

    /// Converts UTF-16 and UTF-32, with or without a byte order mark. Nil for other encodings.
    ///
    /// Windows PowerShell writes UTF-16 when output is redirected with `>`.
    static func unicode(_ bytes: UnsafeRawBufferPointer) -> [UInt8]? {
        // UTF-32 is checked first, because its byte order mark starts with that of UTF-16.
        if bytes.starts(with: [0xff, 0xfe, 0, 0]) { return self.utf32(bytes.dropFirst(4), isBigEndian: false) }
        if bytes.starts(with: [0, 0, 0xfe, 0xff]) { return self.utf32(bytes.dropFirst(4), isBigEndian: true) }
        if bytes.starts(with: [0xff, 0xfe]) { return self.utf16(bytes.dropFirst(2), isBigEndian: false) }
        if bytes.starts(with: [0xfe, 0xff]) { return self.utf16(bytes.dropFirst(2), isBigEndian: true) }
        // A manifest starts with ASCII characters. In UTF-16, one of the two bytes of such a character is 0.
        guard bytes.count >= 4 else { return nil }
        switch (bytes[0] == 0, bytes[1] == 0, bytes[2] == 0, bytes[3] == 0) {
        case (false, true, false, true): return self.utf16(bytes[...], isBigEndian: false)
        case (true, false, true, false): return self.utf16(bytes[...], isBigEndian: true)
        default: return self.appended(bytes)
        }
    }

    /// Converts UTF-8 text to which UTF-16 was appended, as by `>>` in Windows PowerShell.
    private static func appended(_ bytes: UnsafeRawBufferPointer) -> [UInt8]? {
        // The second byte of an ASCII character in UTF-16 is 0.
        guard bytes.count <= ManifestReader.maximumYAMLBytes, let zero = bytes.firstIndex(of: 0), zero > 1 else {
            return nil
        }
        let hasMark = zero > 2 && bytes[zero - 3] == 0xff && bytes[zero - 2] == 0xfe
        let rest = bytes[(zero - 1)...]
        let isText = stride(from: zero, to: min(bytes.count, zero + 64), by: 2).allSatisfy { place in
            bytes[place] == 0 && bytes[place - 1] != 0
        }
        guard isText, rest.count > 3 else { return nil }
        return Array(bytes[..<(hasMark ? zero - 3 : zero - 1)]) + [0x0a] + self.utf16(rest, isBigEndian: false)
    }

    /// Converts text that is not valid UTF-8 from Windows-1252, which includes Latin-1. Nil for UTF-8 and for binary
    /// data.
    static func western(_ bytes: UnsafeRawBufferPointer) -> Converted? {
        guard bytes.contains(where: { $0 >= 0x80 }), String(validating: bytes, as: UTF8.self) == nil,
            !bytes.contains(where: { $0 < 0x20 && !$0.isJSONSpace || self.unassigned.contains($0) })
        else { return nil }
        var text = String.UnicodeScalarView()
        for byte in bytes {
            let isSpecial = (0x80..<0xa0).contains(byte)
            let code = isSpecial ? self.windows1252[Int(byte) - 0x80] : UInt16(byte)
            text.append(Unicode.Scalar(code) ?? "\u{fffd}")
        }
        return Converted(bytes: Array(String(text).utf8), guess: "Windows-1252")
    }

    /// Converts text whose lines end with a carriage return only. Nil for other text.
    static func lineFeeds(_ bytes: UnsafeRawBufferPointer) -> [UInt8]? {
        guard !bytes.contains(0x0a), bytes.contains(0x0d) else { return nil }
        return bytes.map { $0 == 0x0d ? 0x0a : $0 }
    }

    private static func utf16(_ bytes: Slice<UnsafeRawBufferPointer>, isBigEndian: Bool) -> [UInt8] {
        let units = stride(from: bytes.startIndex, to: bytes.endIndex - 1, by: 2).map { place in
            let (first, second) = (UInt16(bytes[place]), UInt16(bytes[place + 1]))
            return isBigEndian ? first << 8 | second : second << 8 | first
        }
        return Array(String(decoding: units, as: UTF16.self).utf8)
    }

    private static func utf32(_ bytes: Slice<UnsafeRawBufferPointer>, isBigEndian: Bool) -> [UInt8] {
        let units = stride(from: bytes.startIndex, to: bytes.endIndex - 3, by: 4).map { place in
            let word = bytes[place..<place + 4]
            return (isBigEndian ? Array(word) : word.reversed()).reduce(0) { $0 << 8 | UInt32($1) }
        }
        return Array(String(decoding: units, as: UTF32.self).utf8)
    }

    /// Bytes that are not used in Windows-1252.
    private static let unassigned: Set<UInt8> = [0x81, 0x8d, 0x8f, 0x90, 0x9d]

    /// The characters for bytes 0x80 to 0x9f. All others are as in Latin-1.
    private static let windows1252: [UInt16] = [
        0x20ac, 0xfffd, 0x201a, 0x0192, 0x201e, 0x2026, 0x2020, 0x2021, 0x02c6, 0x2030, 0x0160, 0x2039, 0x0152, 0xfffd,
        0x017d, 0xfffd, 0xfffd, 0x2018, 0x2019, 0x201c, 0x201d, 0x2022, 0x2013, 0x2014, 0x02dc, 0x2122, 0x0161, 0x203a,
        0x0153, 0xfffd, 0x017e, 0x0178,
    ]
}
