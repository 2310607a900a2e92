import HTTPTransport
import KubernetesAPI

/// Server-side apply and the ownership of fields.
extension FakeAPIServer {
    mutating func apply(
        _ target: RequestTarget, _ name: String, _ request: HTTPRequest
    ) throws(APIFailure) -> (status: Int, body: JSONTree) {
        guard let managerName = target.options["fieldManager"], !managerName.isEmpty else {
            throw .invalid(
                group: "meta.k8s.io", kind: "PatchOptions", "",
                [.required("fieldManager", "is required for apply patch")])
        }
        let applied = Self.owned(try self.configuration(target, name, request), target)
        let manager = Self.manager(request, target)
        let structure = self.structure(of: target.kind)
        let fields = applied.fieldSet(structure)
        self.appliedFields = fields
        guard let live = self.stored(target, name) else {
            guard target.subresource == nil else { throw .notFound(target.kind, name) }
            return (201, try self.createMissing(target, name, self.read(applied, target), request))
        }
        var completed = live
        completed.lay(applied, structure)
        completed = self.typed(completed, target.kind)
        let change = FieldComparison(old: live, new: completed, structure)
        let ownership = self.ownership(of: live, target)
        try Self.checkConflicts(ownership, fields.intersection(change.modified), manager, target)
        var new = live
        for path in ownership.given(up: fields, by: manager) { new.removeField(at: path) }
        new.lay(applied, structure)
        if let version = applied["metadata"]?["resourceVersion"] {
            new[path: ["metadata", "resourceVersion"]] = version
        }
        return (200, try self.update(target, name, old: live, new: self.typed(new, target.kind)))
    }

    static func isApply(_ request: HTTPRequest) -> Bool {
        request.headers["Content-Type"]?.hasPrefix("application/apply-patch+yaml") ?? false
    }

    /// Parses the JSON body of an apply request. Throws if it is not valid for the target.
    private func configuration(
        _ target: RequestTarget, _ name: String, _ request: HTTPRequest
    ) throws(APIFailure) -> JSONTree {
        let parsed = JSONTree(parsing: String(decoding: request.body, as: UTF8.self))
        guard let applied = parsed, case .object = applied else { throw .badRequest("the body is not a JSON object") }
        guard applied["apiVersion"]?.string == target.kind.apiVersion, applied["kind"]?.string == target.kind.kind
        else {
            throw .badRequest("apiVersion and kind must be those of the path")
        }
        if applied["metadata"]?["managedFields"] != nil { throw .badRequest("metadata.managedFields must be nil") }
        guard applied["metadata"]?["name"]?.string ?? name == name else {
            throw .badRequest("the name of the object does not match the name on the URL (\(name))")
        }
        guard applied["metadata"]?["namespace"]?.string ?? target.namespace == target.namespace else {
            throw .badRequest("the namespace of the provided object does not match the namespace sent on the request")
        }
        if let field = self.unknownFields(applied, target.kind).first {
            throw .failed("failed to create typed patch object: .\(field): field not declared in schema")
        }
        if let mismatch = BuiltInType.of(target.kind)?.mismatch(applied) {
            throw .failed("failed to create typed patch object: \(mismatch.path): expected \(mismatch.expected)")
        }
        guard Self.hasDistinctElements(applied, self.structure(of: target.kind)) else {
            throw .failed("failed to create typed patch object: an element without its key, or two with the same one")
        }
        return applied
    }

    /// Whether the elements of merged lists are unique.
    private static func hasDistinctElements(_ tree: JSONTree, _ structure: FieldStructure) -> Bool {
        switch tree {
        case .object(let members):
            return members.allSatisfy { Self.hasDistinctElements($0.value, structure.field($0.key)) }
        case .array(let elements):
            if case .map(let keys) = structure.listKind,
                elements.contains(where: { element in keys.contains { structure.element.lacksKey($0, element) } })
            {
                return false
            }
            let steps = structure.listKind == .atomic ? [] : elements.map { $0.step(structure.listKind) }
            return Set(steps).count == steps.count
                && elements.allSatisfy { Self.hasDistinctElements($0, structure.element) }
        default: return true
        }
    }

    func structure(of kind: ResourceKind) -> FieldStructure {
        BuiltInType.of(kind).map { .builtIn(.structure($0)) } ?? .schema(self.customResource(kind)?.schema)
    }

    /// Refuses changes to fields of other managers, unless the request forces them.
    private static func checkConflicts(
        _ ownership: FieldOwnership, _ changed: Set<FieldPath>, _ manager: FieldOwnership.Manager,
        _ target: RequestTarget
    ) throws(APIFailure) {
        let conflicts = ownership.conflicts(of: changed, by: manager)
        guard !conflicts.isEmpty, !target.isSet("force") else { return }
        let causes = conflicts.map { owner, path in
            APIFailure.Cause(
                field: FieldOwnership.title(of: path), reason: "FieldManagerConflict",
                message: "conflict with \"\(owner.name)\"")
        }
        throw APIFailure(
            code: 409, reason: "Conflict", message: "Apply failed with \(causes.count) conflicts",
            details: ["causes": .array(causes.map(\.tree))])
    }

    // MARK: Ownership

    /// The field manager of a request: the `fieldManager` query parameter, or else the user agent up to its first
    /// slash.
    static func manager(_ request: HTTPRequest, _ target: RequestTarget) -> FieldOwnership.Manager {
        FieldOwnership.Manager(
            name: Self.managerName(request, target.options), isApplier: Self.isApply(request),
            subresource: target.subresource ?? "", apiVersion: target.kind.apiVersion)
    }

    static func managerName(_ request: HTTPRequest, _ options: [String: String]) -> String {
        if let named = options["fieldManager"], !named.isEmpty { return named }
        let agent = request.headers["User-Agent"].map { String($0.prefix { $0 != "/" }) } ?? ""
        return agent.isEmpty ? "unknown" : agent
    }

    /// Updates the field managers in `object` after the current request.
    ///
    /// - Parameters:
    ///   - old: The previous object; nil for a new one.
    ///   - sent: The object as the request defines it, without the server's additions. Nil if the server added nothing.
    func noteOwnership(_ target: RequestTarget, old: JSONTree?, sent: JSONTree? = nil, _ object: inout JSONTree) {
        object[path: ["metadata", "managedFields"]] = old?["metadata"]?["managedFields"]
        guard let writer = self.writer else { return }
        var before = old ?? BuiltInType.of(target.kind)?.empty ?? [:]
        if old == nil { before["metadata"] = [:] }
        var change = FieldComparison(
            old: Self.owned(before, target), new: Self.owned(sent ?? object, target),
            self.structure(of: target.kind))
        // Fields of events in the old format are owned under their old names.
        if target.kind == .events, writer.apiVersion == ResourceKind.coreEvents.apiVersion {
            change.rename(Self.oldEventNames)
        }
        var ownership = old.map { self.ownership(of: $0, target) } ?? FieldOwnership()
        if let appliedFields {
            ownership.apply(appliedFields, change, by: writer, at: self.timestamp)
        } else if old != nil, old?["metadata"]?["managedFields"] == nil {
            // For an object without `managedFields`, ownership is only tracked from its first server-side apply.
            return
        } else {
            ownership.note(change, by: writer, at: self.timestamp)
        }
        object[path: ["metadata", "managedFields"]] = ownership.entries
    }

    /// The managers of an object's fields. If the object has none, all fields belong to the manager
    /// `before-first-apply`.
    func ownership(of object: JSONTree, _ target: RequestTarget) -> FieldOwnership {
        var ownership = FieldOwnership(of: object)
        guard ownership.fields.isEmpty else { return ownership }
        let manager = FieldOwnership.Manager(
            name: "before-first-apply", isApplier: false, subresource: "", apiVersion: target.kind.apiVersion)
        var nothing = BuiltInType.of(target.kind)?.empty ?? [:]
        nothing["metadata"] = [:]
        ownership.note(
            FieldComparison(old: nothing, new: Self.owned(object, target), self.structure(of: target.kind)),
            by: manager, at: self.timestamp)
        return ownership
    }

    /// Updates the field managers after the server itself has changed a status.
    func noteServerOwnership(_ kind: ResourceKind, old: JSONTree, _ object: inout JSONTree) {
        let server = FieldOwnership.Manager(
            name: "kube-apiserver", isApplier: false, subresource: "status", apiVersion: kind.apiVersion)
        var ownership = FieldOwnership(of: old)
        ownership.note(
            FieldComparison(old: old, new: object, self.structure(of: kind)), by: server, at: self.timestamp)
        object[path: ["metadata", "managedFields"]] = ownership.entries
    }

    /// The part of the object that a write to the target can own. If the kind has a status subresource, writes to it
    /// cannot own `spec`, and other writes cannot own `status`.
    private static func owned(_ object: JSONTree, _ target: RequestTarget) -> JSONTree {
        var part = object
        if target.kind.hasStatus { part[target.subresource == "status" ? "spec" : "status"] = nil }
        return part
    }
}
