import CJSONDocument

/// Parses several texts one after another. The memory is reused if the previous text's document has been released.
public struct JSONParser {
    /// Memory for longer texts is freed, not reused.
    private let keptLength: Int
    private var memory: ParsedMemory?

    /// - Parameter keptLength: The length in bytes of the longest text whose memory is reused. The parser needs about
    ///   ten times that length.
    public init(keptLength: Int = 1 << 16) { self.keptLength = keptLength }

    /// The same as `JSONDocument(parsing:)`.
    public mutating func parse(_ bytes: UnsafeRawBufferPointer) throws(JSONSyntaxError) -> JSONDocument {
        let reused = isKnownUniquelyReferenced(&self.memory) ? self.memory : nil
        self.memory = nil
        let isKept = bytes.count <= self.keptLength
        let memory = try ParsedMemory.parse(bytes, reusing: reused, isOneOfMany: isKept)
        if isKept { self.memory = memory }
        return JSONDocument(memory)
    }
}

/// The parser's result for one text.
final class ParsedMemory {
    private var handle: OpaquePointer?
    let tape: UnsafePointer<UInt64>
    let strings: UnsafePointer<UInt8>

    private init(_ handle: OpaquePointer) {
        self.handle = handle
        self.tape = cjson_document_tape(handle)
        self.strings = cjson_document_strings(handle)
    }

    deinit { if let handle { cjson_document_free(handle) } }

    /// - Parameters:
    ///   - reused: Memory that no document uses any more.
    ///   - isOneOfMany: Whether this memory will be reused for further texts.
    static func parse(
        _ bytes: UnsafeRawBufferPointer, reusing reused: ParsedMemory? = nil, isOneOfMany: Bool = false
    ) throws(JSONSyntaxError) -> ParsedMemory {
        guard let base = bytes.baseAddress, !bytes.isEmpty else { throw JSONSyntaxError.empty }
        var code: Int32 = 0
        let start = base.assumingMemoryBound(to: UInt8.self)
        let old = reused?.handle
        reused?.handle = nil
        let parsed = cjson_document_parse(
            old, start, bytes.count, JSONDocument.maximumDepth, isOneOfMany ? 1 : 0, &code)
        guard let handle = parsed else { throw JSONSyntaxError(code: code, in: bytes) }
        return ParsedMemory(handle)
    }
}
