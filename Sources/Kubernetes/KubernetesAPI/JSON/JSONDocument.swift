import CJSONDocument

/// A parsed JSON text. Each of its `JSONValue`s keeps it alive.
///
/// Memory: the parser reserves about ten times the size of the text, but for a large document most of that is never
/// used. A copy needs 8 bytes per value, and the bytes of its strings without the keys. The text itself is not kept.
///
/// `@unchecked Sendable` is safe because the stored pointers are `let`, and the memory is only written before `init`
/// returns. It is freed, or reused for the next document of a `JSONParser`, only when no reference is left.
public final class JSONDocument: @unchecked Sendable {
    /// The maximum nesting of arrays and objects. Kubernetes' own limit is much lower.
    public static let maximumDepth = 1024

    private enum Memory {
        case parsed(ParsedMemory)
        /// One block of memory: the tape, followed by the strings.
        case copied(UnsafeMutableRawPointer, refersToOthers: Bool)
    }

    private let memory: Memory
    let tape: UnsafePointer<UInt64>
    let strings: UnsafePointer<UInt8>
    /// Caches the decoded form if this document holds a value that several objects share; nil otherwise.
    let decoded: DecodedValue?

    /// Parses exactly one JSON value, which may be surrounded by white space.
    ///
    /// - Parameter bytes: UTF-8 without a byte order mark, from 1 byte to 4 GiB. No padding is needed.
    /// - Throws: The error and its position. A second, slower pass finds the position, and runs only after a failure.
    public convenience init(parsing bytes: UnsafeRawBufferPointer) throws(JSONSyntaxError) {
        self.init(try ParsedMemory.parse(bytes))
    }

    init(_ memory: ParsedMemory) {
        self.memory = .parsed(memory)
        self.tape = memory.tape
        self.strings = memory.strings
        self.decoded = nil
    }

    public static func parse(_ text: String) throws(JSONSyntaxError) -> JSONDocument {
        var text = text
        let result = text.withUTF8 { utf8 -> Result<JSONDocument, JSONSyntaxError> in
            do throws(JSONSyntaxError) {
                return .success(try JSONDocument(parsing: UnsafeRawBufferPointer(utf8)))
            } catch {
                return .failure(error)
            }
        }
        return try result.get()
    }

    /// - Parameters:
    ///   - tape: A complete and valid tape, as described in `CJSONDocument.h`. The document takes over its references.
    ///   - strings: The bytes that the strings on the tape refer to.
    ///   - field: For a value that objects share, the number of the field that it is in.
    init(tape: [UInt64], strings: [UInt8], refersToOthers: Bool = false, field: UInt8? = nil) {
        let tapeBytes = tape.count * MemoryLayout<UInt64>.stride
        let memory = UnsafeMutableRawPointer.allocate(
            byteCount: tapeBytes + strings.count, alignment: MemoryLayout<UInt64>.alignment)
        tape.withUnsafeBytes { UnsafeMutableRawBufferPointer(start: memory, count: tapeBytes).copyMemory(from: $0) }
        strings.withUnsafeBytes {
            UnsafeMutableRawBufferPointer(start: memory + tapeBytes, count: strings.count).copyMemory(from: $0)
        }
        self.memory = .copied(memory, refersToOthers: refersToOthers)
        self.tape = UnsafePointer(memory.assumingMemoryBound(to: UInt64.self))
        self.strings = UnsafePointer((memory + tapeBytes).assumingMemoryBound(to: UInt8.self))
        self.decoded = field.map(DecodedValue.init)
    }

    deinit {
        guard case .copied(let memory, let refersToOthers) = self.memory else { return }
        if refersToOthers { TapeCopy.releaseOthers(UnsafeBufferPointer(start: self.tape, count: self.tapeCount)) }
        memory.deallocate()
    }

    public var root: JSONValue { self.value(at: Int(cjson_root_position)) }

    /// The value at a position. If the element refers to another document, the result is that document's root.
    func value(at position: Int) -> JSONValue {
        guard cjson_type(self.tape, position) == TapeCopy.sharedType else {
            return JSONValue(document: self, position: position)
        }
        return JSONValue(document: self.other(at: position), position: Int(cjson_root_position))
    }

    /// The document that the element at `position` refers to. The element must be of type `TapeCopy.sharedType`.
    private func other(at position: Int) -> JSONDocument {
        TapeCopy.other(self.tape[position]).takeUnretainedValue()
    }

    /// Whether an element in the range refers to the other document.
    func refers(to other: JSONDocument, in range: Range<Int>) -> Bool {
        var position = range.lowerBound
        while position < range.upperBound {
            let type = cjson_type(self.tape, position)
            if type == TapeCopy.sharedType, self.other(at: position) === other { return true }
            position += TapeCopy.width(ofType: type)
        }
        return false
    }

    /// The number of words on the tape. Only valid for a copied document.
    private var tapeCount: Int { Int(cjson_payload(self.tape, 0)) }

    /// Whether this copied document has the same tape and strings.
    func isSame(_ tape: [UInt64], _ strings: [UInt8]) -> Bool {
        self.tapeCount == tape.count
            && tape.withUnsafeBytes { UnsafeRawBufferPointer(start: self.tape, count: $0.count).isSame($0) }
            // The last word of the tape is the number of string bytes.
            && strings.withUnsafeBytes { UnsafeRawBufferPointer(start: self.strings, count: $0.count).isSame($0) }
    }

    /// Whether the documents have the same content and key order. A document with `.parsed` memory equals only itself.
    func isSame(as other: JSONDocument) -> Bool {
        if self === other { return true }
        guard case .copied = self.memory, case .copied = other.memory, self.tapeCount == other.tapeCount else {
            return false
        }
        var position = 0
        while position < self.tapeCount {
            let type = cjson_type(self.tape, position)
            let end = position + TapeCopy.width(ofType: type)
            if type == TapeCopy.sharedType, cjson_type(other.tape, position) == type {
                // Equal shared values may have been stored in separate documents.
                guard self.other(at: position).isSame(as: other.other(at: position)) else { return false }
            } else {
                for word in position..<end where self.tape[word] != other.tape[word] { return false }
            }
            position = end
        }
        let count = Int(cjson_payload(self.tape, self.tapeCount - 1))
        return UnsafeRawBufferPointer(start: self.strings, count: count)
            .isSame(UnsafeRawBufferPointer(start: other.strings, count: count))
    }
}

extension UnsafeRawBufferPointer {
    fileprivate func isSame(_ other: Self) -> Bool {
        guard self.count == other.count, let mine = self.baseAddress, let others = other.baseAddress else {
            return self.count == other.count
        }
        return cjson_is_same(mine, others, self.count) != 0
    }
}
