import CJSONDocument
import Synchronization

/// Values that many objects have in common, each stored once: pods of one template have equal containers, labels,
/// tolerations and owners.
///
/// Keeps the last few thousand values. A value that is evicted from the table stays alive in the objects that refer to
/// it. An equal value that arrives later is stored again.
public final class SharedValues: Sendable {
    private let table = Mutex<Table?>(Table())

    public init() {}

    /// The hash table of shared values. It stays locked while one object is being copied.
    struct Table {
        private struct Entry {
            var hash: UInt64
            var document: JSONDocument
        }

        /// The minimum size of a shared value in bytes. Smaller values are copied, because a separate document would
        /// take as much memory.
        private static let smallest = 128
        private static let size = 1 << 12

        private var entries = [Entry?](repeating: nil, count: Table.size)
        private var scratch = TapeCopy()

        /// The shared document of a value; nil if sharing it does not save memory.
        ///
        /// - Parameter field: The number of the field that the value is in. Values of different fields never share a
        ///   document, so that within one object a document identifies a field.
        mutating func document(
            of source: TapeSource, _ position: Int, _ rule: KeptMembers, field: UInt8
        ) -> JSONDocument? {
            // Move the scratch tape out of `self` while it is in use. Pass no table, so that nested values are not
            // shared separately.
            var copy = self.scratch
            self.scratch = TapeCopy()
            defer { self.scratch = copy }
            copy.clear()
            var none: Table?
            copy.copy(source, position, rule, &none)
            guard copy.byteCount >= Self.smallest, !copy.refersToOthers else { return nil }
            return self.document(&copy, field)
        }

        private mutating func document(_ copy: inout TapeCopy, _ field: UInt8) -> JSONDocument {
            let (tape, strings) = copy.finish()
            let hash = strings.withUnsafeBytes { bytes in
                let seed = tape.withUnsafeBytes { Self.hash($0, UInt64(field)) }
                return Self.hash(bytes, seed)
            }
            let place = Int(truncatingIfNeeded: hash) & (Self.size - 1)
            for place in [place, place ^ 1] {
                guard let entry = self.entries[place], entry.hash == hash, entry.document.isSame(tape, strings),
                    entry.document.decoded?.field == field
                else { continue }
                return entry.document
            }
            let document = JSONDocument(tape: tape, strings: strings, field: field)
            let isTaken = self.entries[place] != nil && self.entries[place ^ 1] == nil
            self.entries[isTaken ? place ^ 1 : place] = Entry(hash: hash, document: document)
            return document
        }

        private static func hash(_ bytes: UnsafeRawBufferPointer, _ seed: UInt64) -> UInt64 {
            bytes.baseAddress.map { cjson_hash($0, bytes.count, seed) } ?? seed
        }
    }

    /// Calls `body` with the table, while holding its lock.
    func withTable(_ body: (inout Table?) -> Void) { self.table.withLock { body(&$0) } }
}

/// The decoded form of a shared value, so that it is decoded only once for all objects that have it.
final class DecodedValue: Sendable {
    /// The number of the field that the value is in.
    let field: UInt8
    private let result = Mutex<(any Sendable)?>(nil)

    init(field: UInt8) { self.field = field }

    /// Nil if nothing is stored, or if it has another type.
    func known<Result: Sendable>(as type: Result.Type) -> Result? {
        self.result.withLock { $0.flatMap { $0 as? Result } }
    }

    func keep(_ result: some Sendable) { self.result.withLock { $0 = result } }
}
