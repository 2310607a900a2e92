import KubernetesAPI

/// Converts types to OpenAPI schemas.
extension BuiltInType {
    private static let packages = [
        "": "io.k8s.api.core", "meta.k8s.io": "io.k8s.apimachinery.pkg.apis.meta",
        "apiextensions.k8s.io": "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions",
        "apiregistration.k8s.io": "io.k8s.kube-aggregator.pkg.apis.apiregistration",
    ]

    /// The name of the type's OpenAPI schema, such as `io.k8s.api.apps.v1.Deployment`.
    var schemaName: String {
        let parts = self.name.split(separator: "/")
        let group = parts.count == 2 ? String(parts[0]) : ""
        let package = Self.packages[group] ?? "io.k8s.api.\(group.prefix { $0 != "." })"
        return "\(package).\(parts[parts.count - 1])"
    }

    /// The type's schema. Nested structures are referenced by name.
    var schema: JSONTree {
        var schema: JSONTree = ["type": "object"]
        let properties = self.fields.map { JSONTree.Member($0.name, self.schema(of: $0)) }
        if !properties.isEmpty { schema["properties"] = .object(properties.sorted { $0.key < $1.key }) }
        let required = self.fields.filter { $0.isAlwaysWritten && !$0.isPointer }.map(\.name).sorted()
        if !required.isEmpty { schema["required"] = .array(required.map(JSONTree.string)) }
        if self.isAtomic { schema["x-kubernetes-map-type"] = "atomic" }
        return schema
    }

    /// Fields with the patch strategy `retainKeys`: a strategic merge patch keeps only the subfields that it lists.
    private static let retainingFields = ["v1.PodSpec.volumes", "apps/v1.DeploymentSpec.strategy"]

    private func schema(of field: Field) -> JSONTree {
        var schema = field.shape.schema
        // A schema with a reference cannot have other members, so the reference is put into `allOf`.
        if schema["$ref"] != nil { schema = ["allOf": [schema]] }
        var strategies: [String] = []
        if case .list(_, let traits) = field.shape, let key = traits.mergeKey {
            strategies = ["merge"]
            if !key.isEmpty { schema["x-kubernetes-patch-merge-key"] = .string(key) }
        }
        if Self.retainingFields.contains("\(self.name).\(field.name)") { strategies.append("retainKeys") }
        if !strategies.isEmpty {
            schema["x-kubernetes-patch-strategy"] = .string(strategies.joined(separator: ","))
        }
        return schema
    }

    /// The structure types that this type's fields use, directly or in a list or map.
    var parts: [BuiltInType] { self.fields.compactMap(\.shape.structure) }

    /// The schemas of scalar types that OpenAPI documents refer to by name, such as `Quantity`.
    static let valueSchemas: [String: JSONTree] = [
        "io.k8s.apimachinery.pkg.api.resource.Quantity": ["oneOf": [["type": "string"], ["type": "number"]]],
        "io.k8s.apimachinery.pkg.apis.meta.v1.MicroTime": ["type": "string", "format": "date-time"],
        "io.k8s.apimachinery.pkg.apis.meta.v1.Time": ["type": "string", "format": "date-time"],
        "io.k8s.apimachinery.pkg.util.intstr.IntOrString": [
            "oneOf": [["type": "integer"], ["type": "string"]], "format": "int-or-string",
        ],
    ]
}

extension BuiltInType.Shape {
    fileprivate var structure: BuiltInType? {
        switch self {
        case .structure(let type): type
        case .list(let element, _), .map(let element, _): element.structure
        default: nil
        }
    }

    fileprivate var schema: JSONTree {
        switch self {
        case .any: ["type": "object", "x-kubernetes-preserve-unknown-fields": .boolean(true)]
        case .string: ["type": "string"]
        case .boolean: ["type": "boolean"]
        case .integer32: ["type": "integer", "format": "int32"]
        case .integer64: ["type": "integer", "format": "int64"]
        case .bytes: ["type": "string", "format": "byte"]
        case .quantity: OpenAPIDocument.reference("io.k8s.apimachinery.pkg.api.resource.Quantity")
        case .time: OpenAPIDocument.reference("io.k8s.apimachinery.pkg.apis.meta.v1.Time")
        case .microTime: OpenAPIDocument.reference("io.k8s.apimachinery.pkg.apis.meta.v1.MicroTime")
        case .integerOrString: OpenAPIDocument.reference("io.k8s.apimachinery.pkg.util.intstr.IntOrString")
        case .structure(let type): OpenAPIDocument.reference(type.schemaName)
        case .map(let element, _): ["type": "object", "additionalProperties": element.schema]
        case .list(let element, let traits): self.list(of: element, traits.kind)
        }
    }

    private func list(of element: Self, _ kind: FieldStructure.ListKind) -> JSONTree {
        var schema: JSONTree = ["type": "array", "items": element.schema]
        switch kind {
        case .atomic: schema["x-kubernetes-list-type"] = "atomic"
        case .set: schema["x-kubernetes-list-type"] = "set"
        case .map(let keys):
            schema["x-kubernetes-list-type"] = "map"
            schema["x-kubernetes-list-map-keys"] = .array(keys.map(JSONTree.string))
        }
        return schema
    }
}
