import KubernetesAPI

/// Validates the metadata of all objects, and the content that Berth writes.
enum Validation {
    typealias Cause = APIFailure.Cause

    /// The error if a value does not have the type of its field.
    static func unreadable(_ kind: ResourceKind, _ object: JSONTree) -> String? {
        BuiltInType.of(kind)?.mismatch(object)?.message
    }

    /// - Parameter old: The previous object; nil for a new one.
    static func causes(
        _ kind: ResourceKind, _ object: JSONTree, old: JSONTree?, subresource: String?
    ) -> [Cause] {
        let isStatus = subresource == "status"
        guard let old else { return self.metadata(kind, object) + self.content(kind, object, old: nil) }
        // As in the real server, errors appear twice: the generic validation reports them first, and the kind's own
        // validation repeats them.
        let changes = self.changes(object, old)
        var causes = self.metadata(kind, object, isNameJudged: false) + changes + changes + self.finalizers(object)
        let judgedAnew = ["ConfigMap", "Node", "Pod", "Secret", "Service"]
        if judgedAnew.contains(kind.builtInKind), !isStatus { causes += self.metadata(kind, object) }
        return causes
            + (isStatus ? self.status(kind, object, old: old) : self.content(kind, object, old: old))
    }

    // MARK: Values by their type

    /// Validates all values inside an object.
    ///
    /// - Parameter path: The path of the object.
    static func values(_ type: BuiltInType, _ object: JSONTree, at path: String) -> [Cause] {
        var causes = self.placement(type.name, object, at: path)
        for member in object.members {
            guard let shape = type.field(member.key)?.shape else { continue }
            causes += self.values(shape, member.value, at: path.isEmpty ? member.key : "\(path).\(member.key)")
        }
        return causes
    }

    private static func values(_ shape: BuiltInType.Shape, _ value: JSONTree, at path: String) -> [Cause] {
        switch (shape, value) {
        case (.structure(let type), .object): self.values(type, value, at: path)
        case (.list(.structure(let type), _), .array(let elements)):
            elements.enumerated().flatMap { self.values(type, $1, at: "\(path)[\($0)]") }
        default: []
        }
    }

    // MARK: Metadata

    /// - Parameter isNameJudged: Whether the name is validated by the kind's own rules. Otherwise only the rules common
    ///   to all kinds apply.
    private static func metadata(_ kind: ResourceKind, _ object: JSONTree, isNameJudged: Bool = true) -> [Cause] {
        let metadata = object["metadata"] ?? [:]
        let (name, prefix) = (metadata["name"]?.string ?? "", metadata["generateName"]?.string ?? "")
        let rule = isNameJudged ? kind.nameRule : .pathSegment
        // Unlike a name, `generateName` may end with a dash.
        let start = prefix.hasSuffix("-") ? prefix + "a" : prefix
        var causes: [Cause] =
            prefix.isEmpty ? [] : rule.problems(start).map { .invalid("metadata.generateName", "\"\(prefix)\": \($0)") }
        causes +=
            name.isEmpty
            ? [.required("metadata.name", "name or generateName is required")]
            : rule.problems(name).map { .invalid("metadata.name", "\"\(name)\": \($0)") }
        let finalizers = FakeAPIServer.finalizers(object)
        for finalizer in finalizers {
            causes += self.name(.qualified, finalizer.string ?? "", at: "metadata.finalizers")
        }
        if finalizers.contains("orphan"), finalizers.contains("foregroundDeletion") {
            causes.append(.invalid("metadata.finalizers", "finalizer orphan and foregroundDeletion cannot be both set"))
        }
        return causes + (isNameJudged ? self.finalizers(object) : []) + self.ownership(metadata)
    }

    /// For built-in kinds a finalizer's name must contain its domain, unless it is a standard finalizer.
    private static func finalizers(_ object: JSONTree) -> [Cause] {
        FakeAPIServer.finalizers(object).enumerated().compactMap { index, finalizer in
            let name = finalizer.string ?? ""
            guard !name.contains("/"), !["orphan", "foregroundDeletion", "kubernetes"].contains(name) else {
                return nil
            }
            let text = "name is neither a standard finalizer name nor is it fully qualified"
            return .invalid("metadata.finalizers[\(index)]", "\"\(name)\": \(text)")
        }
    }

    private static func ownership(_ metadata: JSONTree) -> [Cause] {
        var causes = self.labels(metadata["labels"], at: "metadata.labels")
        let annotations = metadata["annotations"]?.members ?? []
        causes += annotations.flatMap { self.name(.qualified, $0.key.lowercased(), at: "metadata.annotations") }
        if annotations.reduce(0, { $0 + $1.key.utf8.count + ($1.value.string?.utf8.count ?? 0) }) > 256 << 10 {
            causes.append(.tooLong("metadata.annotations", 262_144))
        }
        let owners = metadata["ownerReferences"]?.elements ?? []
        for owner in owners {
            causes += ["apiVersion", "kind", "name", "uid"].filter { owner[$0]?.string ?? "" == "" }
                .map { .invalid("metadata.ownerReferences.\($0)", "\"\": must not be empty") }
        }
        if owners.count(where: { $0["controller"] == .boolean(true) }) > 1 {
            causes.append(.invalid("metadata.ownerReferences", "Only one reference can have Controller set to true"))
        }
        return causes
    }

    /// Validates a metadata update: immutable fields, new finalizers, labels, annotations and owner references.
    private static func changes(_ object: JSONTree, _ old: JSONTree) -> [Cause] {
        let (metadata, before) = (object["metadata"] ?? [:], old["metadata"] ?? [:])
        var causes: [Cause] = []
        let added = FakeAPIServer.finalizers(object).filter { !FakeAPIServer.finalizers(old).contains($0) }
        if before["deletionTimestamp"] != nil, !added.isEmpty {
            let text = "no new finalizers can be added if the object is being deleted, found \(added.map(\.text))"
            causes.append(.forbidden("metadata.finalizers", text))
        }
        for field in ["uid", "deletionTimestamp", "deletionGracePeriodSeconds"] where metadata[field] != before[field] {
            causes.append(.invalid("metadata.\(field)", "field is immutable"))
        }
        return causes + self.ownership(metadata)
    }

    static func labels(_ labels: JSONTree?, at path: String) -> [Cause] {
        (labels?.members ?? []).flatMap { label in
            self.name(.qualified, label.key, at: path) + self.name(.labelValue, label.value.string ?? "", at: path)
        }
    }

    static func name(_ rule: NameRule, _ text: String, at path: String) -> [Cause] {
        rule.problems(text).map { .invalid(path, "\"\(text)\": \($0)") }
    }

    // MARK: Changes

    /// Whether two values are equal, regardless of the order of their fields.
    static func isSame(_ left: JSONTree?, _ right: JSONTree?) -> Bool {
        ObjectForm.canonical(left ?? .null) == ObjectForm.canonical(right ?? .null)
    }

    static func isFixed(_ object: JSONTree, _ old: JSONTree?, _ path: [String]) -> [Cause] {
        guard let old, !self.isSame(object[path: path], old[path: path]) else { return [] }
        return [.invalid(path.joined(separator: "."), "field is immutable")]
    }
}
