/// Removes comments and trailing commas, which some editors allow in JSON.
enum JSONComments {
    /// The text without comments and trailing commas; nil if it has no comment.
    static func removed(from bytes: UnsafeRawBufferPointer) -> [UInt8]? {
        var (plain, hasComments) = ([UInt8](), false)
        plain.reserveCapacity(bytes.count)
        var rest = bytes[...]
        while let byte = rest.first {
            switch byte {
            case UInt8(ascii: "\""):
                let string = rest.prefix(self.stringLength(rest))
                plain += string
                rest = rest.dropFirst(string.count)
            case UInt8(ascii: "/") where rest.starts(with: "//".utf8):
                rest = rest.drop { $0 != 0x0a }
                hasComments = true
            case UInt8(ascii: "/") where rest.starts(with: "/*".utf8):
                rest = self.behindBlock(rest.dropFirst(2))
                hasComments = true
            case UInt8(ascii: "}"), UInt8(ascii: "]"):
                if let last = plain.lastIndex(where: { !$0.isJSONSpace }), plain[last] == UInt8(ascii: ",") {
                    plain.remove(at: last)
                }
                plain.append(byte)
                rest = rest.dropFirst()
            default:
                plain.append(byte)
                rest = rest.dropFirst()
            }
        }
        return hasComments ? plain : nil
    }

    /// The length including both quotes; up to the end of the text if the closing quote is missing.
    private static func stringLength(_ text: Slice<UnsafeRawBufferPointer>) -> Int {
        var isEscaped = false
        for (offset, byte) in text.enumerated().dropFirst() {
            if isEscaped {
                isEscaped = false
            } else if byte == UInt8(ascii: "\\") {
                isEscaped = true
            } else if byte == UInt8(ascii: "\"") {
                return offset + 1
            }
        }
        return text.count
    }

    private static func behindBlock(_ text: Slice<UnsafeRawBufferPointer>) -> Slice<UnsafeRawBufferPointer> {
        var rest = text
        while !rest.isEmpty, !rest.starts(with: "*/".utf8) { rest = rest.dropFirst() }
        return rest.dropFirst(2)
    }
}
