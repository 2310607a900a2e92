import KubernetesAPI

/// A kind from a CustomResourceDefinition, in one version. Its schema removes unknown fields and sets defaults, but
/// values are not validated.
struct CustomResource: Sendable {
    let kind: ResourceKind
    let schema: ValueSchema
    /// The paths of the replica counts for the scale subresource, such as `.spec.replicas`.
    let scale: JSONTree?

    /// One `CustomResource` for each served version of the definition, in the order in which clients prefer them.
    static func all(of definition: JSONTree) -> [CustomResource] {
        let spec = definition["spec"] ?? [:]
        let (group, names) = (spec["group"]?.string ?? "", spec["names"] ?? [:])
        let served = (spec["versions"]?.elements ?? []).filter { $0["served"] == .boolean(true) }
            .sorted { Self.rank($0["name"]?.string ?? "") > Self.rank($1["name"]?.string ?? "") }
        return served.map { version in
            let subresources = version["subresources"] ?? [:]
            let kind = ResourceKind(
                custom: group, version["name"]?.string ?? "", names["plural"]?.string ?? "",
                names["kind"]?.string ?? "", namespaced: spec["scope"] != "Cluster",
                hasStatus: subresources["status"] != nil, isScalable: subresources["scale"] != nil)
            let schema: ValueSchema = ValueSchema(tree: version[path: ["schema", "openAPIV3Schema"]] ?? [:])
            return CustomResource(kind: kind, schema: schema, scale: subresources["scale"])
        }
    }

    /// Higher for versions that clients prefer: stable versions before betas before alphas, newer ones before older
    /// ones.
    private static func rank(_ version: String) -> (Int, Int, Int) {
        guard let parts = version.wholeMatch(of: /v(\d+)(?:(alpha|beta)(\d+))?/) else { return (0, 0, 0) }
        let stage = parts.2.map { $0 == "beta" ? 2 : 1 } ?? 3
        return (stage, Int(parts.1) ?? 0, parts.3.flatMap { Int($0) } ?? 0)
    }

    /// Removes fields that are not in the schema, and sets the schema's defaults.
    func complete(_ object: inout JSONTree) {
        _ = self.schema.prune(&object, isRoot: true)
        var content = object
        content["metadata"] = nil
        self.schema.fill(&content)
        content["metadata"] = object["metadata"]
        object = content
    }

    /// The paths of fields that are not in the schema.
    func unknownFields(_ object: JSONTree) -> [String] {
        var pruned = object
        let metadata = BuiltInType.metadata.unknownFields(object["metadata"] ?? [:], at: "metadata")
        return metadata + self.schema.prune(&pruned, isRoot: true)
    }
}
