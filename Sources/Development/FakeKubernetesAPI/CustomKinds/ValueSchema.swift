import KubernetesAPI

/// A schema from a CustomResourceDefinition: OpenAPI 3 with Kubernetes' extensions.
struct ValueSchema: Sendable, Equatable {
    let tree: JSONTree

    var isNullable: Bool { self.tree["nullable"] == .boolean(true) }
    /// Whether unknown fields are kept.
    var isOpen: Bool { self.tree["x-kubernetes-preserve-unknown-fields"] == .boolean(true) }
    /// Whether the value is a whole object, whose kind and metadata are allowed without being in the schema.
    var isResource: Bool { self.tree["x-kubernetes-embedded-resource"] == .boolean(true) }
    var preset: JSONTree? { self.tree["default"] }
    var items: ValueSchema? { self.part("items") }
    var properties: [(key: String, schema: ValueSchema)] {
        (self.tree["properties"]?.members ?? []).map { ($0.key, ValueSchema(tree: $0.value)) }
    }

    /// The schema of a field. For a field that is not in `properties`, the `additionalProperties` schema.
    func field(_ name: String) -> ValueSchema? {
        self.tree[path: ["properties", name]].map(ValueSchema.init) ?? self.part("additionalProperties")
    }

    func part(_ key: String) -> ValueSchema? {
        guard let tree = self.tree[key], case .object = tree else { return nil }
        return ValueSchema(tree: tree)
    }

    // MARK: Completing values

    /// Removes fields that are not in the schema.
    ///
    /// - Parameter isRoot: Whether the schema describes a whole object.
    /// - Returns: The paths of the removed fields.
    func prune(_ value: inout JSONTree, at path: String = "", isRoot: Bool = false) -> [String] {
        var dropped: [String] = []
        switch value {
        case .object(let members):
            let isObject = isRoot || self.isResource
            var kept: [JSONTree.Member] = []
            for var member in members {
                let inner = path.isEmpty ? member.key : "\(path).\(member.key)"
                if isObject, ["apiVersion", "kind", "metadata"].contains(member.key) {
                    kept.append(member)
                } else if let schema = self.field(member.key) {
                    dropped += schema.prune(&member.value, at: inner)
                    kept.append(member)
                } else if self.isOpen || self.tree["additionalProperties"] == .boolean(true) {
                    kept.append(member)
                } else {
                    dropped.append(inner)
                }
            }
            value = .object(kept)
        case .array(var elements):
            guard let items else { return [] }
            for index in elements.indices { dropped += items.prune(&elements[index], at: "\(path)[\(index)]") }
            value = .array(elements)
        default: break
        }
        return dropped
    }

    /// Sets the defaults of fields that are missing, or null but not nullable. A non-nullable null field without a
    /// default is removed.
    func fill(_ value: inout JSONTree) {
        switch value {
        case .object:
            for (key, schema) in self.properties {
                let isMissing = value[key] == nil || value[key] == .null && !schema.isNullable
                if isMissing { value[key] = schema.preset }
            }
            for member in value.members {
                guard let schema = self.field(member.key) else { continue }
                var inner = member.value
                schema.fill(&inner)
                value[member.key] = inner == .null && !schema.isNullable ? nil : inner
            }
        case .array(var elements):
            guard let items else { return }
            for index in elements.indices {
                if elements[index] == .null, !items.isNullable { elements[index] = items.preset ?? .null }
                items.fill(&elements[index])
            }
            value = .array(elements)
        default: break
        }
    }
}
