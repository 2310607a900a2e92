import KubernetesAPI

/// A kind from a CustomResourceDefinition, with the rules for objects of one version.
struct CustomResource: Sendable {
    let kind: ResourceKind
    let singular: String
    let shortNames: [JSONTree]
    let categories: [String]
    let schema: ValueSchema
    /// The paths of the replica counts for the scale subresource, such as `.spec.replicas`.
    let scale: JSONTree?
    let printerColumns: [JSONTree]
    /// The warning for every client that uses this version. Nil if it is not deprecated.
    let deprecation: String?

    /// One `CustomResource` for each served version of the definition, in the order in which clients prefer them.
    static func all(of definition: JSONTree) -> [CustomResource] {
        let spec = definition["spec"] ?? [:]
        let (group, names) = (spec["group"]?.string ?? "", spec["names"] ?? [:])
        let served = (spec["versions"]?.elements ?? []).filter { $0["served"] == .boolean(true) }
            .sorted { Self.rank($0["name"]?.string ?? "") > Self.rank($1["name"]?.string ?? "") }
        let best = served.first { $0["deprecated"] != .boolean(true) }?["name"]?.string
        return served.map { version in
            let subresources = version["subresources"] ?? [:]
            var kind = ResourceKind(
                custom: group, version["name"]?.string ?? "", names["plural"]?.string ?? "",
                names["kind"]?.string ?? "", namespaced: spec["scope"] != "Cluster",
                hasStatus: subresources["status"] != nil, isScalable: subresources["scale"] != nil)
            kind.selectableFields = (version["selectableFields"]?.elements ?? [])
                .compactMap { $0["jsonPath"]?.string.map { String($0.drop { $0 == "." }) } }
            let isDeprecated = version["deprecated"] == .boolean(true)
            let isOld = best.map { Self.rank($0) > Self.rank(kind.version) } ?? false
            let other = isOld ? "; use \(group)/\(best ?? "") \(kind.kind)" : ""
            return CustomResource(
                kind: kind, singular: names["singular"]?.string ?? kind.kind.lowercased(),
                shortNames: names["shortNames"]?.elements ?? [],
                categories: names["categories"]?.elements.compactMap(\.string) ?? [],
                schema: ValueSchema(tree: version[path: ["schema", "openAPIV3Schema"]] ?? [:]),
                scale: subresources["scale"], printerColumns: version["additionalPrinterColumns"]?.elements ?? [],
                deprecation: isDeprecated
                    ? version["deprecationWarning"]?.string ?? "\(kind.apiVersion) \(kind.kind) is deprecated\(other)"
                    : nil)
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

    // MARK: Validation

    /// The violations of the schema.
    ///
    /// - Parameter old: The previous object; nil for a new one.
    func causes(_ object: JSONTree, old: JSONTree?) -> [APIFailure.Cause] {
        var (content, before) = (object, old)
        content["metadata"] = nil
        before?["metadata"] = nil
        var causes = self.schema.verdict(on: content, at: "", old: before).causes + self.scaleCauses(object)
        if before.map({ Self.duplicates($0, self.schema, "").isEmpty }) ?? true {
            causes += Self.duplicates(content, self.schema, "")
        }
        let blocking = ["TypeInvalid", "Required", "NotSupported", "TooLong", "TooMany"].map { "FieldValue\($0)" }
        guard self.schema.tree.text.contains("\"x-kubernetes-validations\"") else { return causes }
        // Validation rules are checked only if the object's structure is valid.
        guard !causes.contains(where: { blocking.contains($0.reason) }) else {
            let text = "null: some validation rules were not checked because the object was invalid"
            return causes + [.invalid("<nil>", text)]
        }
        return causes + self.schema.ruleCauses(object, at: "", old: old)
    }

    private func scaleCauses(_ object: JSONTree) -> [APIFailure.Cause] {
        ["specReplicasPath", "statusReplicasPath"].compactMap { field in
            guard let place = self.scale?[field]?.string else { return nil }
            let keys = place.split(separator: ".").map(String.init)
            guard let count = object[path: keys]?.integer, !(0...Int64(Int32.max)).contains(count) else { return nil }
            return .invalid(place, "\(count): should be a non-negative integer")
        }
    }

    /// Duplicate elements in lists that are sets or maps.
    private static func duplicates(_ value: JSONTree, _ schema: ValueSchema, _ path: String) -> [APIFailure.Cause] {
        switch value {
        case .object(let members):
            return members.flatMap { member -> [APIFailure.Cause] in
                guard let inner = schema.field(member.key) else { return [] }
                return self.duplicates(member.value, inner, path.isEmpty ? member.key : "\(path).\(member.key)")
            }
        case .array(let elements):
            let keys = schema.tree["x-kubernetes-list-map-keys"]?.elements.compactMap(\.string) ?? []
            var seen: [String: Int] = [:]
            var causes: [APIFailure.Cause] = []
            if ["map", "set"].contains(schema.tree["x-kubernetes-list-type"]?.string) {
                for (index, element) in elements.enumerated() {
                    let key = keys.isEmpty ? element : .object(keys.map { .init($0, element[$0] ?? .null) })
                    seen[key.text, default: 0] += 1
                    if seen[key.text] == 2 { causes.append(.duplicate("\(path)[\(index)]", key.text)) }
                }
            }
            guard let items = schema.items else { return causes }
            return causes + elements.enumerated().flatMap { self.duplicates($1, items, "\(path)[\($0)]") }
        default: return []
        }
    }
}
