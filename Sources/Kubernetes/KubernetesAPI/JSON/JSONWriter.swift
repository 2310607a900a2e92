/// Writes JSON text. It has no white space and only the escapes that JSON requires, so equal strings give equal bytes.
public struct JSONWriter {
    public private(set) var bytes: [UInt8] = []

    /// - Parameter capacity: The expected number of bytes.
    public init(capacity: Int = 0) { self.bytes.reserveCapacity(capacity) }

    public mutating func write(_ byte: UInt8) { self.bytes.append(byte) }

    public mutating func write(raw: some Sequence<UInt8>) { self.bytes.append(contentsOf: raw) }

    public mutating func write(integer: Int64) {
        if 0..<10 ~= integer { return self.write(UInt8(ascii: "0") + UInt8(integer)) }
        self.write(raw: String(integer).utf8)
    }

    /// Writes JSON that is known at compile time.
    public mutating func write(literal: StaticString) {
        self.bytes.append(
            contentsOf: UnsafeBufferPointer(start: literal.utf8Start, count: literal.utf8CodeUnitCount))
    }

    public mutating func write(string: String) {
        var string = string
        string.withUTF8 { self.write(stringBytes: $0) }
    }

    /// - Parameter stringBytes: UTF-8 text.
    mutating func write(stringBytes: UnsafeBufferPointer<UInt8>) {
        guard !Self.hasEscapes(stringBytes) else {
            self.bytes.append(UInt8(ascii: "\""))
            for byte in stringBytes { self.write(escaping: byte) }
            self.bytes.append(UInt8(ascii: "\""))
            return
        }
        // Written in one step, because answers to kube-scheduler contain thousands of names.
        self.bytes.append(addingCapacity: stringBytes.count + 2) { text in
            text.withUnsafeMutableBufferPointer { buffer, count in
                buffer[0] = UInt8(ascii: "\"")
                _ = UnsafeMutableBufferPointer(rebasing: buffer[1...]).update(fromContentsOf: stringBytes)
                count = stringBytes.count + 2
                buffer[count - 1] = UInt8(ascii: "\"")
            }
        }
    }

    /// Whether the text contains a control character, a quote or a backslash. Checks eight bytes at a time: a match
    /// sets the highest bit of a byte in `found`.
    private static func hasEscapes(_ text: UnsafeBufferPointer<UInt8>) -> Bool {
        let bytes = UnsafeRawBufferPointer(text)
        let (ones, highBits) = (0x0101_0101_0101_0101 as UInt64, 0x8080_8080_8080_8080 as UInt64)
        var found: UInt64 = 0
        var offset = 0
        while offset + 8 <= bytes.count {
            let word = bytes.loadUnaligned(fromByteOffset: offset, as: UInt64.self)
            let quotes = word ^ (ones &* UInt64(UInt8(ascii: "\"")))
            let backslashes = word ^ (ones &* UInt64(UInt8(ascii: "\\")))
            found |= ((word &- ones &* 0x20) | (quotes &- ones) | (backslashes &- ones)) & ~word
            offset += 8
        }
        return found & highBits != 0 || bytes[offset...].contains(where: Self.isEscaped)
    }

    private static func isEscaped(_ byte: UInt8) -> Bool {
        byte < 0x20 || byte == UInt8(ascii: "\"") || byte == UInt8(ascii: "\\")
    }

    private mutating func write(escaping byte: UInt8) {
        switch byte {
        case UInt8(ascii: "\""), UInt8(ascii: "\\"):
            self.bytes.append(UInt8(ascii: "\\"))
            self.bytes.append(byte)
        case 0..<0x20: self.writeControl(byte)
        default: self.bytes.append(byte)
        }
    }

    private mutating func writeControl(_ byte: UInt8) {
        let digits = Array("0123456789abcdef".utf8)
        self.write(raw: "\\u00".utf8)
        self.bytes.append(digits[Int(byte >> 4)])
        self.bytes.append(digits[Int(byte & 15)])
    }

    mutating func removeSuffix(from position: Int) -> [UInt8] {
        let suffix = Array(self.bytes[position...])
        self.bytes.removeLast(self.bytes.count - position)
        return suffix
    }
}

/// Splits JSON text that `JSONWriter` has written and that is therefore valid.
enum WrittenJSON {
    /// The members of an object. `key` is the key with its quotes; `member` is the text of both key and value.
    static func members(of object: [UInt8]) -> [(key: ArraySlice<UInt8>, member: ArraySlice<UInt8>)] {
        self.elements(of: object).map { member in
            (member[member.startIndex..<self.endOfString(in: member)], member)
        }
    }

    /// The text of each element of an array or object.
    static func elements(of container: [UInt8]) -> [ArraySlice<UInt8>] {
        var parts: [ArraySlice<UInt8>] = []
        var depth = 0
        var start = 1
        var position = 1
        while position < container.count - 1 {
            switch container[position] {
            case UInt8(ascii: "\""): position = self.endOfString(in: container[position...]) - 1
            case UInt8(ascii: "{"), UInt8(ascii: "["): depth += 1
            case UInt8(ascii: "}"), UInt8(ascii: "]"): depth -= 1
            case UInt8(ascii: ",") where depth == 0:
                parts.append(container[start..<position])
                start = position + 1
            default: break
            }
            position += 1
        }
        if start < container.count - 1 { parts.append(container[start..<container.count - 1]) }
        return parts
    }

    /// The position after the closing quote of the string at the start of `text`.
    private static func endOfString(in text: ArraySlice<UInt8>) -> Int {
        var position = text.startIndex + 1
        while position < text.endIndex, text[position] != UInt8(ascii: "\"") {
            position += text[position] == UInt8(ascii: "\\") ? 2 : 1
        }
        return min(position + 1, text.endIndex)
    }
}
