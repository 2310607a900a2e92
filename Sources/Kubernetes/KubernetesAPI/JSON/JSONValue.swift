import CJSONDocument

/// One value in a `JSONDocument`, stored as a reference to the document and a position. Reading allocates memory only
/// for requested strings.
public struct JSONValue: Sendable {
    public enum Kind: Hashable, Sendable {
        case null, boolean, integer, number, string, array, object
    }

    public let document: JSONDocument
    let position: Int

    public var kind: Kind {
        switch self.type {
        case .openBrace: .object
        case .openBracket: .array
        case .quote: .string
        case .int64, .uint64: .integer
        case .double: .number
        case .true, .false: .boolean
        default: .null
        }
    }

    public var isNull: Bool { self.kind == .null }
    public var isObject: Bool { self.type == .openBrace }

    /// Identifies a value by its document and position, so two equal values have different identities. Ordered by
    /// memory position.
    public struct Identity: Hashable, Comparable, Sendable {
        private let document: ObjectIdentifier
        private let position: Int

        fileprivate init(_ value: JSONValue) {
            self.document = ObjectIdentifier(value.document)
            self.position = value.position
        }

        public static func < (lhs: Self, rhs: Self) -> Bool {
            (lhs.document, lhs.position) < (rhs.document, rhs.position)
        }
    }

    public var identity: Identity { Identity(self) }

    // MARK: Scalars

    /// The text of a string; nil for other kinds.
    public var string: String? {
        guard self.type == .quote else { return nil }
        return String(decoding: self.stringBytes, as: UTF8.self)
    }

    /// A whole number in the range of `Int64`, also if written as `1.0` or `1e3`; nil for other kinds.
    public var integer: Int64? {
        let bits = cjson_number_bits(self.document.tape, self.position)
        switch self.type {
        case .int64: return Int64(bitPattern: bits)
        case .uint64: return Int64(exactly: bits)
        case .double: return Int64(exactly: Double(bitPattern: bits))
        default: return nil
        }
    }

    public var number: Double? {
        let bits = cjson_number_bits(self.document.tape, self.position)
        switch self.type {
        case .int64: return Double(Int64(bitPattern: bits))
        case .uint64: return Double(bits)
        case .double: return Double(bitPattern: bits)
        default: return nil
        }
    }

    public var boolean: Bool? {
        switch self.type {
        case .true: true
        case .false: false
        default: nil
        }
    }

    // MARK: Containers

    /// The elements of an array; empty for other kinds.
    public var elements: Elements {
        Elements(document: self.document, position: self.type == .openBracket ? self.position + 1 : nil)
    }

    /// The members of an object in their written order; empty for other kinds.
    public var members: Members {
        Members(document: self.document, position: self.type == .openBrace ? self.position + 1 : nil)
    }

    /// - Complexity: As for `subscript`.
    var memberCount: Int {
        guard self.isObject else { return 0 }
        var (count, position) = (0, self.position + 1)
        while cjson_type(self.document.tape, position) != ElementType.closeBrace.rawValue {
            count += 1
            position = cjson_next(self.document.tape, position + 1)
        }
        return count
    }

    /// The value of `key`. Of duplicate keys the last one counts, as in Kubernetes.
    ///
    /// - Complexity: O(*k*) for *k* members of the object, whatever their size.
    public subscript(key: String) -> JSONValue? { self.lookUp(key).value }

    /// The value of `key`, and how often the key occurs.
    func lookUp(_ key: String) -> (value: JSONValue?, count: Int) {
        guard self.type == .openBrace else { return (nil, 0) }
        var key = key
        return key.withUTF8 { wanted in
            var found: Int?
            var count = 0
            var position = self.position + 1
            let tape = self.document.tape
            while cjson_type(tape, position) != ElementType.closeBrace.rawValue {
                if self.document.stringBytes(at: position).elementsEqualBytes(wanted) {
                    found = position + 1
                    count += 1
                }
                position = cjson_next(tape, position + 1)
            }
            return (found.map { self.document.value(at: $0) }, count)
        }
    }

    // MARK: Tape

    enum ElementType: UInt8 {
        case openBrace = 0x7b, closeBrace = 0x7d, openBracket = 0x5b, closeBracket = 0x5d
        case quote = 0x22, int64 = 0x6c, uint64 = 0x75, double = 0x64
        case `true` = 0x74, `false` = 0x66, null = 0x6e
    }

    var type: ElementType { ElementType(rawValue: cjson_type(self.document.tape, self.position)) ?? .null }

    /// The bytes of a string. Only call it for a string, and use the result only while the document exists.
    var stringBytes: UnsafeBufferPointer<UInt8> { self.document.stringBytes(at: self.position) }

    /// The position after this value and everything inside it.
    private var endPosition: Int { cjson_next(self.document.tape, self.position) }

    /// Whether the other value is this one or is inside it.
    func contains(_ other: JSONValue) -> Bool {
        if self.document === other.document {
            return self.position <= other.position && other.position < self.endPosition
        }
        return self.document.refers(to: other.document, in: self.position..<self.endPosition)
    }

    /// The cache for the decoded form of this value, if several objects share the value; nil otherwise.
    var decoded: DecodedValue? { self.position == Int(cjson_root_position) ? self.document.decoded : nil }
}

extension JSONValue {
    public struct Elements: Sequence, IteratorProtocol, Sendable {
        let document: JSONDocument
        var position: Int?

        public mutating func next() -> JSONValue? {
            guard let position = self.position,
                cjson_type(self.document.tape, position) != ElementType.closeBracket.rawValue
            else { return nil }
            self.position = cjson_next(self.document.tape, position)
            return self.document.value(at: position)
        }
    }

    public struct Members: Sequence, IteratorProtocol, Sendable {
        let document: JSONDocument
        var position: Int?

        public mutating func next() -> (key: String, value: JSONValue)? {
            guard let position = self.position,
                cjson_type(self.document.tape, position) != ElementType.closeBrace.rawValue
            else { return nil }
            self.position = cjson_next(self.document.tape, position + 1)
            let key = KeyTexts.text(self.document.stringBytes(at: position))
            return (key, self.document.value(at: position + 1))
        }
    }
}

extension JSONDocument {
    func stringBytes(at position: Int) -> UnsafeBufferPointer<UInt8> {
        UnsafeBufferPointer(
            start: cjson_string_bytes(self.tape, self.strings, position),
            count: Int(cjson_string_length(self.tape, self.strings, position)))
    }

    func positionsOfStrings(inArrayAt array: Int) -> [Int] {
        var positions: [Int] = []
        var position = array + 1
        while true {
            switch JSONValue.ElementType(rawValue: cjson_type(self.tape, position)) {
            case .closeBracket: return positions
            case .quote: positions.append(position)
            default: break
            }
            position = cjson_next(self.tape, position)
        }
    }
}

extension UnsafeBufferPointer<UInt8> {
    func elementsEqualBytes(_ other: UnsafeBufferPointer<UInt8>) -> Bool {
        guard self.count == other.count, let mine = self.baseAddress, let others = other.baseAddress else {
            return self.count == other.count
        }
        return cjson_is_same(mine, others, self.count) != 0
    }
}
