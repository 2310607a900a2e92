/// Writes protobuf messages, with only the wire types that Kubernetes' types need.
struct ProtobufWriter: Sendable {
    private(set) var bytes: [UInt8] = []

    mutating func write(_ number: UInt64, varint value: Int64) {
        self.append(number << 3)
        self.append(UInt64(bitPattern: value))
    }

    mutating func write(_ number: UInt64, _ value: [UInt8]) {
        self.append(number << 3 | 2)
        self.append(UInt64(value.count))
        self.bytes += value
    }

    private mutating func append(_ value: UInt64) {
        var rest = value
        while rest >= 0x80 {
            self.bytes.append(UInt8(truncatingIfNeeded: rest) | 0x80)
            rest >>= 7
        }
        self.bytes.append(UInt8(rest))
    }
}

struct ProtobufReader: Sendable {
    enum Value: Sendable {
        case varint(Int64)
        case bytes(ArraySlice<UInt8>)
    }

    private var rest: ArraySlice<UInt8>

    init(_ bytes: ArraySlice<UInt8>) { self.rest = bytes }

    var isAtEnd: Bool { self.rest.isEmpty }

    /// The next field. Nil at the end, and for wire types that no Kubernetes type uses.
    mutating func next() -> (number: UInt64, value: Value)? {
        guard let key = self.varint() else { return nil }
        switch key & 7 {
        case 0: return self.varint().map { (key >> 3, .varint(Int64(bitPattern: $0))) }
        case 2:
            guard let count = self.varint(), count <= UInt64(self.rest.count) else { return nil }
            let bytes = self.rest.prefix(Int(count))
            self.rest = self.rest.dropFirst(Int(count))
            return (key >> 3, .bytes(bytes))
        default: return nil
        }
    }

    private mutating func varint() -> UInt64? {
        var value: UInt64 = 0
        for shift in stride(from: 0 as UInt64, to: 64, by: 7) {
            guard let byte = self.rest.popFirst() else { return nil }
            value |= UInt64(byte & 0x7F) << shift
            if byte < 0x80 { return value }
        }
        return nil
    }
}
