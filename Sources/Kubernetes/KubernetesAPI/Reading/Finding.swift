import Primitives

/// Where an object was read: the file, the document in it, and for a list the item.
public struct ManifestOrigin: Hashable, Comparable, Sendable, CustomStringConvertible {
    /// The file name as given by the user; `-` for standard input.
    public let file: String
    /// Counted from 0, without empty documents.
    public let documentIndex: Int
    /// Counted from 0; nil for an object that is not in a list.
    public let itemIndex: Int?

    public init(file: String, documentIndex: Int = 0, itemIndex: Int? = nil) {
        self.file = file
        self.documentIndex = documentIndex
        self.itemIndex = itemIndex
    }

    /// For example `cluster.json, document 2, item 14`, counted from 1. The first document is not mentioned.
    public var description: String {
        var parts = [self.file]
        if self.documentIndex > 0 { parts.append("document \(self.documentIndex + 1)") }
        if let itemIndex { parts.append("item \(itemIndex + 1)") }
        return parts.joined(separator: ", ")
    }

    public static func < (lhs: Self, rhs: Self) -> Bool {
        (lhs.file, lhs.documentIndex, lhs.itemIndex ?? -1) < (rhs.file, rhs.documentIndex, rhs.itemIndex ?? -1)
    }
}

/// A problem in the input, with what was found and what was expected.
public struct Finding: Hashable, Sendable, CustomStringConvertible {
    public enum Severity: String, Hashable, Sendable {
        /// The input was used, in the way that the user most likely meant.
        case warning
        /// Something in the input was ignored.
        case error
    }

    public let severity: Severity
    public let origin: ManifestOrigin
    /// For example `Pod ml/trainer-0`; nil if unknown.
    public let object: String?
    /// For example `spec.containers[0].resources.limits.nvidia.com/gpu`; nil if the problem concerns the whole object
    /// or file.
    public let field: String?
    public let found: String
    public let expected: String

    public init(
        _ severity: Severity, origin: ManifestOrigin, object: String? = nil, field: String? = nil, found: String,
        expected: String
    ) {
        self.severity = severity
        self.origin = origin
        self.object = object
        self.field = field
        self.found = found
        self.expected = expected
    }

    /// For example `cluster.json, item 3: Pod ml/trainer-0: spec.nodeName: found 5, expected a string`.
    public var description: String {
        let place = [self.origin.description, self.object, self.field].compactMap(\.self).joined(separator: ": ")
        return SafeText.line("\(place): found \(self.found), expected \(self.expected)")
    }
}
