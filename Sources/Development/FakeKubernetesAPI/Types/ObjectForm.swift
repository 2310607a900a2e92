import KubernetesAPI

/// The format in which the server writes objects.
enum ObjectForm {
    static func normalise(_ kind: ResourceKind, _ object: inout JSONTree) {
        if let type = BuiltInType.of(kind) {
            object = type.written(object)
        } else {
            object["metadata"] = BuiltInType.metadata.written(object["metadata"] ?? [:])
        }
        object[path: ["metadata", "selfLink"]] = nil
    }

    /// The value with all members sorted, so that a different order does not count as a difference.
    static func canonical(_ tree: JSONTree) -> JSONTree {
        switch tree {
        case .object(let members):
            .object(members.map { .init($0.key, Self.canonical($0.value)) }.sorted { $0.key < $1.key })
        case .array(let elements): .array(elements.map(Self.canonical))
        default: tree
        }
    }
}
