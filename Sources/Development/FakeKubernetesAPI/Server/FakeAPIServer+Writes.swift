import HTTPTransport
import KubernetesAPI

extension FakeAPIServer {
    // MARK: Reading

    /// Decodes the body of a write as the target's kind: removes unknown fields and sets defaults.
    mutating func read(_ sent: JSONTree, _ target: RequestTarget) throws(APIFailure) -> JSONTree {
        let kind = target.kind
        try self.check(sent, is: target)
        let title = "\(kind.kind) in version \"\(kind.version)\" cannot be handled as a \(kind.kind)"
        if let why = Validation.unreadable(kind, sent) { throw .badRequest("\(title): \(why)") }
        let unknown = self.unknownFields(sent, kind)
        if target.options["fieldValidation"] == "Strict", !unknown.isEmpty {
            let fields = unknown.map { "unknown field \"\($0)\"" }.joined(separator: ", ")
            throw .badRequest("\(title): strict decoding error: \(fields)")
        }
        self.warn(ofUnknown: unknown, target)
        return self.typed(sent, kind)
    }

    /// The paths of fields that the kind does not have.
    func unknownFields(_ object: JSONTree, _ kind: ResourceKind) -> [String] {
        self.customResource(kind)?.unknownFields(object) ?? BuiltInType.of(kind)?.unknownFields(object) ?? []
    }

    /// The object with its defaults, as the server uses it internally.
    func typed(_ object: JSONTree, _ kind: ResourceKind) -> JSONTree {
        var typed = object
        typed["kind"] = .string(kind.kind)
        typed["apiVersion"] = .string(kind.apiVersion)
        ObjectForm.normalise(kind, &typed)
        if let type = BuiltInType.of(kind) { Defaults.fill(type, &typed) }
        self.customResource(kind)?.complete(&typed)
        if kind == .definitions { Self.completeDefinition(&typed) }
        return typed
    }

    private mutating func check(_ sent: JSONTree, is target: RequestTarget) throws(APIFailure) {
        if target.kind.isCustom { try self.checkCustom(sent, is: target) }
        if let found = sent["kind"]?.string, found != target.kind.kind {
            throw .badRequest("the body is a \(found), the path names a \(target.kind.kind)")
        }
        if let found = sent["apiVersion"]?.string, found != target.kind.apiVersion {
            throw .badRequest("the body is of \(found), the path names \(target.kind.apiVersion)")
        }
        if let found = sent["metadata"]?["namespace"]?.string, !found.isEmpty, found != target.namespace ?? "" {
            throw .badRequest("the namespace of the provided object does not match the namespace sent on the request")
        }
    }

    /// Warns about unknown fields that are dropped, unless the request disables the warnings or refuses such fields.
    mutating func warn(ofUnknown fields: [String], _ target: RequestTarget) {
        guard !["Ignore", "Strict"].contains(target.options["fieldValidation"] ?? "Warn") else { return }
        self.warnings += fields.map { "unknown field \"\($0)\"" }
    }

    // MARK: Creating

    mutating func create(_ target: RequestTarget, _ sent: JSONTree) throws(APIFailure) -> JSONTree {
        let read = try self.read(sent, target)
        // A resource version that is not a number is ignored on create.
        if (try? Self.wantedVersion(read)) != nil {
            throw .failed("resourceVersion should not be set on objects to be created")
        }
        return try self.create(target, read: read)
    }

    /// Creates an object that a PUT or apply did not find. The user needs the permission to create, and the object must
    /// not contain a UID.
    mutating func createMissing(
        _ target: RequestTarget, _ name: String, _ read: JSONTree, _ request: HTTPRequest
    ) throws(APIFailure) -> JSONTree {
        if read["metadata"]?["uid"] != nil { throw .conflict(target.kind, name, "uid mismatch: it does not exist") }
        _ = try Self.wantedVersion(read)
        try self.authorizeCreation(request)
        return try self.create(target, read: read)
    }

    private mutating func create(_ target: RequestTarget, read: JSONTree) throws(APIFailure) -> JSONTree {
        let kind = target.kind
        var object = read
        var metadata = object["metadata"] ?? [:]
        if metadata["name"] == nil, let prefix = metadata["generateName"]?.string {
            metadata["name"] = .string(prefix.prefix(58) + self.makeSuffix())
        }
        let name = metadata["name"]?.string ?? ""
        metadata["namespace"] = target.namespace.map(JSONTree.string)
        metadata["uid"] = .string(self.makeUID())
        metadata["creationTimestamp"] = self.timestamp
        for field in ["deletionTimestamp", "deletionGracePeriodSeconds", "managedFields", "resourceVersion"] {
            metadata[field] = nil
        }
        object["metadata"] = metadata
        if let namespace = target.namespace { try self.checkNamespace(namespace, kind, name) }
        try self.admit(kind, &object, name)
        ResourceStrategy.prepareCreate(kind, &object, servesPodGroups: self.servesPodGroups)
        let causes = Validation.causes(self.judged(kind), object, old: nil, subresource: nil)
        guard causes.isEmpty else { throw .invalid(kind, name, causes) }
        try Self.checkAdmitted(kind, object, name)
        guard self.store.objects[target.key(name)] == nil else { throw .alreadyExists(kind, name) }
        ObjectForm.normalise(kind, &object)
        self.noteOwnership(target, old: nil, sent: read, &object)
        if target.isDryRun { return object }
        let written = self.store.write(object, at: target.key(name)) ?? .null
        if kind == .definitions { self.establish(written, at: target.key(name)) }
        if kind == .namespaces { self.addDefaultAccount(to: name) }
        return written
    }

    /// Refuses new objects in a namespace that does not exist or is being deleted.
    private func checkNamespace(_ namespace: String, _ kind: ResourceKind, _ name: String) throws(APIFailure) {
        guard let object = self.store.objects[.namespace(namespace)] else { throw .notFound(.namespaces, namespace) }
        guard object["metadata"]?["deletionTimestamp"] != nil else { return }
        var failure = APIFailure.forbidden(
            kind, name, "unable to create new content in namespace \(namespace) because it is being terminated")
        failure.details?["causes"] = [
            [
                "reason": "NamespaceTerminating", "message": .string("namespace \(namespace) is being terminated"),
                "field": "metadata.namespace",
            ]
        ]
        throw failure
    }

    // MARK: Updates

    /// Replaces an object (PUT). For some kinds, creates the object if it does not exist.
    mutating func replace(
        _ target: RequestTarget, _ name: String, _ request: HTTPRequest
    ) throws(APIFailure) -> (status: Int, body: JSONTree) {
        let new = try self.read(Self.object(request), target)
        try Self.checkName(new, name, target)
        guard let old = self.stored(target, name) else {
            guard target.kind.isCreatedByUpdate, target.subresource == nil else { throw .notFound(target.kind, name) }
            return (201, try self.createMissing(target, name, new, request))
        }
        if let uid = new["metadata"]?["uid"], uid != old["metadata"]?["uid"] {
            throw .conflict(target.kind, name, "the uid in the request is not the uid of the object")
        }
        return (200, try self.update(target, name, old: old, new: new))
    }

    /// The `resourceVersion` precondition of a write. Nil if the version is missing, empty or zero.
    static func wantedVersion(_ sent: JSONTree) throws(APIFailure) -> UInt64? {
        guard let text = sent["metadata"]?["resourceVersion"]?.string, !text.isEmpty else { return nil }
        guard let version = UInt64(text) else {
            throw .failed("strconv.ParseUint: parsing \"\(text)\": invalid syntax")
        }
        return version == 0 ? nil : version
    }

    /// Checks that the body contains the name in the path.
    static func checkName(_ sent: JSONTree, _ name: String, _ target: RequestTarget) throws(APIFailure) {
        guard sent["metadata"]?["name"]?.string == name else {
            throw .badRequest("the name of the object does not match the name on the URL (\(name))")
        }
        if let namespace = sent["metadata"]?["namespace"]?.string, namespace != target.namespace {
            throw .badRequest("the namespace of the object does not match the namespace on the request")
        }
    }

    mutating func patch(_ target: RequestTarget, _ name: String, _ request: HTTPRequest) throws(APIFailure) -> JSONTree
    {
        let old = try self.existing(target, name)
        return try self.update(target, name, old: old, new: self.patched(old, target, request))
    }

    /// The object after the patch, without unknown fields and with defaults set.
    mutating func patched(
        _ old: JSONTree, _ target: RequestTarget, _ request: HTTPRequest
    ) throws(APIFailure) -> JSONTree {
        let kind = target.kind
        let new = try Self.merged(old, kind, request)
        if let why = Validation.unreadable(kind, new) { throw .unreadablePatch(why) }
        if new["kind"] != old["kind"] || new["apiVersion"] != old["apiVersion"] {
            throw .unreadablePatch("a patch may not change kind or apiVersion")
        }
        let unknown = self.unknownFields(new, kind)
        if target.options["fieldValidation"] == "Strict", let field = unknown.first {
            throw .unreadablePatch("strict decoding error: unknown field \"\(field)\"")
        }
        self.warn(ofUnknown: unknown, target)
        try Self.checkName(new, target.name ?? "", target)
        return self.typed(new, kind)
    }

    private static func merged(
        _ old: JSONTree, _ kind: ResourceKind, _ request: HTTPRequest
    ) throws(APIFailure) -> JSONTree {
        let contentType = request.headers["Content-Type"].map { String($0.prefix { $0 != ";" }) } ?? ""
        var new = old
        switch contentType {
        case "application/merge-patch+json":
            guard JSONTree(parsing: String(decoding: request.body, as: UTF8.self)) != .null else {
                throw .badRequest("Invalid JSON Patch")
            }
            let patch = try Self.object(request)
            new.merge(patch)
            return new
        case "application/json-patch+json":
            guard case .array(let operations)? = JSONTree(parsing: String(decoding: request.body, as: UTF8.self)) else {
                throw .badRequest("the body is not a JSON array")
            }
            guard operations.count <= 10_000 else {
                let text = "The allowed maximum operations in a JSON patch is 10000, got \(operations.count)"
                throw .init(code: 413, reason: "RequestEntityTooLarge", message: text)
            }
            do throws(PatchFailure) { try new.apply(jsonPatch: operations) } catch {
                throw APIFailure(
                    code: 422, reason: "Invalid", message: "the server rejected our request: \(error.message)",
                    details: [:])
            }
            return new
        case "application/strategic-merge-patch+json":
            if kind.isCustom { fallthrough }
            guard let type = BuiltInType.of(kind) else { throw .notCopied("strategic patches of \(kind.plural)") }
            let patch = try Self.object(request)
            do throws(PatchFailure) { return try StrategicMergePatch.apply(patch, to: old, type) } catch {
                throw error.isMalformed ? .badRequest(error.message) : .failed(error.message)
            }
        default:
            throw APIFailure(
                code: 415, reason: "UnsupportedMediaType", message: "415: Unsupported Media Type",
                details: kind.isCustom ? nil : [:])
        }
    }

    /// Validates and stores an update. Fields that the request may not change keep their old values. Nothing is written
    /// if the result equals the old object.
    ///
    /// - Parameter read: The new object, as returned by `typed`.
    mutating func update(
        _ target: RequestTarget, _ name: String, old: JSONTree, new read: JSONTree
    ) throws(APIFailure) -> JSONTree {
        let kind = target.kind
        let version = try Self.wantedVersion(read)
        if version == nil, !kind.allowsUnconditionalUpdate {
            throw .invalid(
                group: kind.group, kind: kind.plural, name,
                [.invalid("metadata.resourceVersion", "0: must be specified for an update")])
        }
        let current = try Self.wantedVersion(old)
        guard version == nil || version == current else {
            throw .conflict(kind, name, "the object has been modified; please apply your changes to the latest version")
        }
        var new = read
        for field in ["namespace", "resourceVersion"] { new[path: ["metadata", field]] = old["metadata"]?[field] }
        if kind == .pods, target.subresource == nil { Self.admitUpdate(of: &new, old: old) }
        ResourceStrategy.prepareUpdate(
            kind, &new, old: old, subresource: target.subresource, servesPodGroups: self.servesPodGroups)
        ObjectForm.normalise(kind, &new)
        if read["metadata"]?["managedFields"] == [[:]] {
            // A request can remove all field managers by setting `managedFields` to `[{}]`.
            new[path: ["metadata", "managedFields"]] = nil
        } else {
            self.noteOwnership(target, old: old, sent: read, &new)
        }
        guard ObjectForm.canonical(new) != ObjectForm.canonical(old) else { return old }
        let causes = Validation.causes(self.judged(kind), new, old: old, subresource: target.subresource)
        guard causes.isEmpty else { throw .invalid(kind, name, causes) }
        if target.isDryRun { return new }
        let metadata = old["metadata"] ?? [:]
        let isOver =
            metadata["deletionGracePeriodSeconds"]?.integer ?? 0 == 0 && (kind != .namespaces || !Self.isHeld(new))
        if metadata["deletionTimestamp"] != nil, isOver, Self.finalizers(new).isEmpty {
            self.store.write(nil, at: target.key(name))
            return new
        }
        let written = self.store.write(new, at: target.key(name)) ?? .null
        if kind == .definitions { self.serve(written) }
        return written
    }

    /// The kind whose validation rules apply. Events are validated by the rules of the API group through which they are
    /// written.
    private func judged(_ kind: ResourceKind) -> ResourceKind {
        kind == .events && self.writer?.apiVersion == ResourceKind.coreEvents.apiVersion ? .coreEvents : kind
    }

    static func finalizers(_ object: JSONTree) -> [JSONTree] { object["metadata"]?["finalizers"]?.elements ?? [] }
}
