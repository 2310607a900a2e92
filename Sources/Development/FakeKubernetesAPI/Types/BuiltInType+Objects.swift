import KubernetesAPI

/// Checks and normalizes objects against their type, as the API server does when it decodes and encodes them.
extension BuiltInType {
    /// The error for a value of the wrong type.
    struct Mismatch: Error, Equatable {
        let path: String
        let expected: String

        var message: String { "json: cannot unmarshal into Go struct field \(self.path) of type \(self.expected)" }
    }

    /// The paths of fields that the type does not have, in the order of the object.
    func unknownFields(_ object: JSONTree, at path: String = "") -> [String] {
        object.members.flatMap { member -> [String] in
            let inner = path.isEmpty ? member.key : "\(path).\(member.key)"
            return self.field(member.key)?.shape.unknownFields(member.value, at: inner) ?? [inner]
        }
    }

    /// The first value with the wrong type for its field. Null is valid for every field.
    func mismatch(_ object: JSONTree, at path: String = "") -> Mismatch? {
        guard case .object(let members) = object else { return Shape.structure(self).mismatch(object, at: path) }
        return members.lazy.compactMap { member in
            self.field(member.key)?.shape.mismatch(
                member.value, at: path.isEmpty ? member.key : "\(path).\(member.key)")
        }.first
    }

    /// The object as the server writes it. Fields are in the order of the type, without unknown or empty ones.
    /// Quantities and times are in their canonical form.
    func written(_ object: JSONTree) -> JSONTree {
        var values = [JSONTree?](repeating: nil, count: self.fields.count)
        for member in object.members {
            if let position = self.position(of: member.key) { values[position] = member.value }
        }
        return .object(
            zip(self.fields, values).compactMap { field, value in
                field.written(value).map { .init(field.name, $0) }
            })
    }

    /// The result of writing an object without any content.
    var empty: JSONTree { self.written([:]) }
}

extension BuiltInType.Field {
    /// Nil if the field is left out.
    fileprivate func written(_ value: JSONTree?) -> JSONTree? {
        guard let value, value != .null else {
            if self.isPointer { return self.isAlwaysWritten ? .null : nil }
            return self.isLeftOutIfZero ? nil : self.shape.zero(isAlwaysWritten: self.isAlwaysWritten)
        }
        let written = self.shape.written(value)
        if self.isPointer { return written }
        switch written {
        // Lists and maps are stored in protobuf, which does not distinguish empty from missing ones.
        case .array([]): return self.isAlwaysWritten ? .null : nil
        case .object([]):
            guard case .map = self.shape else { return written }
            return self.isAlwaysWritten ? .null : nil
        case .string(""), .boolean(false), .integer(0):
            switch self.shape {
            case .any, .quantity, .integerOrString: return written
            default: return self.isAlwaysWritten ? written : nil
            }
        default: return written
        }
    }
}

extension BuiltInType.Shape {
    fileprivate func unknownFields(_ value: JSONTree, at path: String) -> [String] {
        switch self {
        case .structure(let type): type.unknownFields(value, at: path)
        case .list(let element, _):
            value.elements.enumerated().flatMap { element.unknownFields($1, at: "\(path)[\($0)]") }
        case .map(let element, _): value.members.flatMap { element.unknownFields($0.value, at: "\(path).\($0.key)") }
        default: []
        }
    }

    fileprivate func mismatch(_ value: JSONTree, at path: String) -> BuiltInType.Mismatch? {
        let isRead: Bool
        switch (self, value) {
        case (_, .null), (.any, _), (.string, .string), (.boolean, .boolean), (.integer64, .integer),
            (.integerOrString, .string), (.integerOrString, .integer):
            isRead = true
        case (.integer32, .integer(let number)): isRead = Int32(exactly: number) != nil
        case (.quantity, _): isRead = CanonicalQuantity.text(value) != nil
        case (.bytes, .string(let text)): isRead = Self.isBase64(text)
        case (.time, .string(let text)): isRead = ObjectTime.seconds(text) != nil
        case (.microTime, .string(let text)): isRead = ObjectTime.microseconds(text) != nil
        case (.list(let element, _), .array(let elements)):
            return elements.lazy.enumerated().compactMap { element.mismatch($1, at: "\(path)[\($0)]") }.first
        case (.map(let element, _), .object(let members)):
            return members.lazy.compactMap { element.mismatch($0.value, at: "\(path).\($0.key)") }.first
        case (.structure(let type), .object): return type.mismatch(value, at: path)
        default: isRead = false
        }
        return isRead ? nil : BuiltInType.Mismatch(path: path, expected: self.typeName)
    }

    private static func isBase64(_ text: String) -> Bool {
        let digits = text.utf8.prefix { NameRule.isAlphanumeric($0) || "+/".utf8.contains($0) }
        return text.utf8.count % 4 == 0 && ["", "=", "=="].contains(text[digits.endIndex...])
    }

    private var typeName: String {
        switch self {
        case .any: "interface {}"
        case .string: "string"
        case .boolean: "bool"
        case .integer32: "int32"
        case .integer64: "int64"
        case .quantity: "resource.Quantity"
        case .time, .microTime: "time.Time"
        case .bytes: "[]uint8"
        case .integerOrString: "intstr.IntOrString"
        case .list(let element, _): "[]\(element.typeName)"
        case .map(let element, _): "map[string]\(element.typeName)"
        case .structure(let type): type.name
        }
    }

    fileprivate func written(_ value: JSONTree) -> JSONTree {
        switch (self, value) {
        case (.structure(let type), .object), (.structure(let type), .null): return type.written(value)
        case (.list(let element, _), .array(let elements)): return .array(elements.map(element.written))
        case (.map(let element, _), .object(let members)):
            return .object(
                members.map { .init($0.key, element.written($0.value)) }.sorted { $0.key < $1.key })
        case (.string, .null): return ""
        case (.quantity, _): return CanonicalQuantity.text(value).map(JSONTree.string) ?? value
        case (.time, .string(let text)): return ObjectTime.seconds(text).map(JSONTree.string) ?? value
        case (.microTime, .string(let text)): return ObjectTime.microseconds(text).map(JSONTree.string) ?? value
        default: return value
        }
    }

    /// The value of a field that is not set. Nil if it is left out.
    fileprivate func zero(isAlwaysWritten: Bool) -> JSONTree? {
        switch self {
        case .any, .time, .microTime: .null
        case .string: isAlwaysWritten ? "" : nil
        case .boolean: isAlwaysWritten ? .boolean(false) : nil
        case .integer32, .integer64: isAlwaysWritten ? 0 : nil
        case .quantity: "0"
        case .integerOrString: 0
        case .bytes, .list, .map: isAlwaysWritten ? .null : nil
        case .structure(let type): type.empty
        }
    }
}
