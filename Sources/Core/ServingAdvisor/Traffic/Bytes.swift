import Primitives

/// A part of a line. It points into the line's memory, and is valid only as long as that memory is.
typealias Bytes = UnsafeBufferPointer<UInt8>

extension Bytes {
    var text: String { String(decoding: self, as: UTF8.self) }

    func part(_ start: Int, _ end: Int) -> Bytes { Bytes(rebasing: self[start..<end]) }

    /// The bytes without spaces and control characters at both ends.
    var trimmed: Bytes {
        var (start, end) = (0, self.count)
        while start < end, self[start] <= 0x20 { start += 1 }
        while end > start, self[end - 1] <= 0x20 { end -= 1 }
        return self.part(start, end)
    }

    /// The text after the last `=`, such as `0.055` in `rt=0.055`. The whole text if it has no `=`.
    var afterSign: Bytes {
        self.lastIndex(of: UInt8(ascii: "=")).map { self.part($0 + 1, self.count) } ?? self
    }

    func position(of byte: UInt8, from start: Int) -> Int? {
        var position = start
        while position < self.count {
            if self[position] == byte { return position }
            position += 1
        }
        return nil
    }

    func endOfString(from start: Int) -> Int {
        var position = start
        while position < self.count, self[position] != UInt8(ascii: "\"") {
            position += self[position] == UInt8(ascii: "\\") ? 2 : 1
        }
        return position
    }

    /// The position where a JSON value ends.
    func endOfValue(from start: Int) -> Int {
        var (position, depth) = (start, 0)
        while position < self.count {
            switch self[position] {
            case UInt8(ascii: "\""): position = self.endOfString(from: position + 1)
            case UInt8(ascii: "{"), UInt8(ascii: "["): depth += 1
            case UInt8(ascii: "}"), UInt8(ascii: "]"):
                if depth == 0 { return position }
                depth -= 1
            case UInt8(ascii: ",") where depth == 0: return position
            default: break
            }
            position += 1
        }
        return Swift.min(position, self.count)
    }

    /// Parses a number; nil for other text. If `decimalComma` is true, a comma is also accepted as the decimal
    /// separator.
    func number(decimalComma: Bool) -> Double? {
        var (value, scale, digits) = (0.0, 0.0, 0)
        for (index, byte) in self.enumerated() {
            if byte &- 0x30 < 10 {
                value = value * 10 + Double(byte - 0x30)
                scale *= 10
                digits += 1
            } else if scale == 0, byte == UInt8(ascii: ".") || (decimalComma && byte == UInt8(ascii: ",")) {
                scale = 1
            } else {
                return index > 0 || byte == UInt8(ascii: "-") ? Double(self.text) : nil
            }
        }
        guard digits > 0 else { return nil }
        return digits <= 15 ? value / Swift.max(1, scale) : Double(self.text)
    }

    /// A hash of the line, for finding duplicates.
    var fingerprint: UInt64 { FNV1a.hash(self) }
}
