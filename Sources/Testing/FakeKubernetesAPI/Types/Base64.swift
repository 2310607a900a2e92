/// Base64, used for secrets and binary data.
enum Base64 {
    private static let digits = Array("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/".utf8)
    /// The 6-bit value of each base64 digit, indexed by its ASCII code; nil for other bytes.
    private static let values: [UInt32?] = {
        var values = [UInt32?](repeating: nil, count: 256)
        for (value, digit) in Self.digits.enumerated() { values[Int(digit)] = UInt32(value) }
        return values
    }()

    /// Nil if the text is not valid base64. Line breaks are ignored.
    static func bytes(_ text: String) -> [UInt8]? {
        let characters = text.utf8.filter { $0 != 10 && $0 != 13 }
        let content = characters.prefix { $0 != UInt8(ascii: "=") }
        let padding = characters.dropFirst(content.count)
        guard characters.count % 4 == 0, padding.count <= 2, padding.allSatisfy({ $0 == UInt8(ascii: "=") }) else {
            return nil
        }
        var (bytes, buffer, bitCount): ([UInt8], UInt32, UInt32) = ([], 0, 0)
        for character in content {
            guard let value = Self.values[Int(character)] else { return nil }
            buffer = buffer << 6 | value
            bitCount += 6
            guard bitCount >= 8 else { continue }
            bitCount -= 8
            bytes.append(UInt8(truncatingIfNeeded: buffer >> bitCount))
        }
        return bytes
    }

    static func text(_ bytes: [UInt8]) -> String {
        var text: [UInt8] = []
        for start in stride(from: 0, to: bytes.count, by: 3) {
            let group = bytes[start..<min(start + 3, bytes.count)]
            let value = (0..<3).reduce(0 as UInt32) { $0 << 8 | ($1 < group.count ? UInt32(group[start + $1]) : 0) }
            for index in 0..<4 {
                text.append(
                    index <= group.count ? Self.digits[Int(value >> (18 - 6 * UInt32(index)) & 63)] : UInt8(ascii: "="))
            }
        }
        return String(decoding: text, as: UTF8.self)
    }
}
