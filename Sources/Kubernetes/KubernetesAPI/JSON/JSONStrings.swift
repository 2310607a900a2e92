/// Strings of one document, stored as positions. This avoids a `String` or a reference for each of thousands of names.
public struct JSONStrings: Sendable {
    private let document: JSONDocument
    private let positions: [Int]

    /// The strings of an array; other elements are skipped. Nil if the value is not an array.
    ///
    /// - Complexity: O(*n*) for *n* elements.
    public init?(elementsOf array: JSONValue) {
        guard array.type == .openBracket else { return nil }
        self.document = array.document
        self.positions = array.document.positionsOfStrings(inArrayAt: array.position)
    }

    /// - Parameter values: Strings of this document. Other values are skipped.
    public init(_ values: some Sequence<JSONValue>, of document: JSONDocument) {
        self.document = document
        self.positions = values.compactMap { $0.type == .quote && $0.document === document ? $0.position : nil }
    }

    public var count: Int { self.positions.count }

    public subscript(index: Int) -> String {
        String(decoding: self.document.stringBytes(at: self.positions[index]), as: UTF8.self)
    }

    /// Calls `body` with the bytes of each string. The bytes are only valid during the call.
    public func forEachBytes(_ body: (UnsafeBufferPointer<UInt8>) -> Void) {
        for position in self.positions { body(self.document.stringBytes(at: position)) }
    }

    /// Writes one string as JSON, including the quotes.
    public func write(_ index: Int, to writer: inout JSONWriter) {
        writer.write(stringBytes: self.document.stringBytes(at: self.positions[index]))
    }
}
