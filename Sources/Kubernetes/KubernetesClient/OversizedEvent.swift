public import KubernetesAPI

/// A watch event that exceeds the size limit. Only its beginning is kept, which usually identifies the object.
public struct OversizedEvent: Sendable, Equatable, CustomStringConvertible {
    /// The number of bytes that are kept from the beginning of the event. The object's name usually comes first, but it
    /// follows the annotations and managed fields in kinds whose fields are sorted alphabetically.
    static let keptLength = 1 << 20

    public let byteCount: Int
    /// `ADDED`, `MODIFIED` or `DELETED`. Nil if the kept bytes do not contain the type.
    public private(set) var type: String?
    public private(set) var namespace = ""
    public private(set) var name: String?
    public private(set) var uid = ""
    /// Empty if the kept bytes do not contain the version.
    public private(set) var resourceVersion = ""

    init(beginning: [UInt8], byteCount: Int) {
        self.byteCount = byteCount
        var scanner = MemberScanner(beginning)
        while let member = scanner.next() {
            switch member.path {
            case ["type"]: self.type = member.text
            case ["object", "metadata", "name"]: self.name = member.text
            case ["object", "metadata", "namespace"]: self.namespace = member.text
            case ["object", "metadata", "uid"]: self.uid = member.text
            case ["object", "metadata", "resourceVersion"]: self.resourceVersion = member.text
            default: break
            }
        }
    }

    /// The key of the object. Nil if the kept bytes do not contain its name.
    public var key: ManifestObject.Key? {
        self.name.map { ManifestObject.Key(namespace: self.namespace, name: $0) }
    }

    /// A stand-in for the deleted object that has only its name, namespace, UID and resource version.
    var lastState: ManifestObject? {
        let metadata: JSONTree = [
            "name": .string(self.name ?? ""), "namespace": .string(self.namespace), "uid": .string(self.uid),
            "resourceVersion": .string(self.resourceVersion),
        ]
        let tree: JSONTree = ["metadata": metadata]
        guard let document = try? JSONDocument.parse(tree.text) else { return nil }
        return ManifestObject(apiVersion: "", kind: "", value: document.root, origin: ManifestOrigin(file: "watch"))
    }

    public var description: String {
        let name = self.name.map { self.namespace.isEmpty ? $0 : "\(self.namespace)/\($0)" }
        let whose = name.map { "of \($0)" } ?? "of an unknown object"
        return "an event of \(self.byteCount) bytes \(whose), which exceeds the limit"
    }
}

/// Finds string members of objects in a JSON text that may be incomplete. It does not validate the text.
struct MemberScanner {
    struct Member: Equatable {
        /// The keys that lead to the member, outermost first.
        let path: [String]
        let text: String
    }

    /// Members at a deeper level are skipped.
    private static let depthLimit = 3

    private let bytes: [UInt8]
    private var position = 0
    /// For each open object or array the key of the current member. Nil in an array, or before the first key.
    private var keys: [String?] = []
    private var isObject: [Bool] = []
    private var expectsKey = false

    init(_ bytes: [UInt8]) { self.bytes = bytes }

    /// The next string member, or nil at the end.
    mutating func next() -> Member? {
        while self.position < self.bytes.count {
            let byte = self.bytes[self.position]
            self.position += 1
            switch byte {
            case UInt8(ascii: "{"): self.open(isObject: true)
            case UInt8(ascii: "["): self.open(isObject: false)
            case UInt8(ascii: "}"), UInt8(ascii: "]"): self.close()
            case UInt8(ascii: ","): self.expectsKey = self.isObject.last ?? false
            case UInt8(ascii: "\""):
                guard let text = self.string() else { return nil }
                if let member = self.take(text) { return member }
            default: break
            }
        }
        return nil
    }

    private mutating func open(isObject: Bool) {
        self.keys.append(nil)
        self.isObject.append(isObject)
        self.expectsKey = isObject
    }

    private mutating func close() {
        _ = self.keys.popLast()
        _ = self.isObject.popLast()
        self.expectsKey = false
    }

    /// The member for a string value. Nil for a key, for a string outside an object, and for one that is nested too
    /// deeply.
    private mutating func take(_ text: Range<Int>) -> Member? {
        guard let isObject = self.isObject.last, isObject, self.keys.count <= Self.depthLimit else {
            self.expectsKey = false
            return nil
        }
        if self.expectsKey {
            self.keys[self.keys.count - 1] = self.text(text)
            self.expectsKey = false
            return nil
        }
        let path = self.keys.compactMap(\.self)
        return path.count == self.keys.count ? Member(path: path, text: self.text(text)) : nil
    }

    /// Reads a string and returns the range of its bytes between the quotes. Nil if the text ends before the closing
    /// quote.
    private mutating func string() -> Range<Int>? {
        let start = self.position
        while self.position < self.bytes.count {
            let byte = self.bytes[self.position]
            self.position += 1
            if byte == UInt8(ascii: "\"") { return start..<(self.position - 1) }
            if byte == UInt8(ascii: "\\") { self.position += 1 }
        }
        return nil
    }

    /// The string's text. Invalid escapes are kept unchanged.
    private func text(_ range: Range<Int>) -> String {
        let bytes = self.bytes[range]
        let plain = String(decoding: bytes, as: UTF8.self)
        guard bytes.contains(UInt8(ascii: "\\")) else { return plain }
        return (try? JSONDocument.parse("\"\(plain)\""))?.root.string ?? plain
    }
}
