import HTTPTransport
import KubernetesAPI

/// Selects the operation for a request.
extension FakeAPIServer {
    mutating func dispatch(_ request: HTTPRequest, _ target: RequestTarget) throws(APIFailure) -> Reply {
        let kind = target.kind
        try self.checkOptions(request, target)
        if request.method == "GET", target.subresource == nil { return try self.read(target) }
        if !["GET", "DELETE"].contains(request.method), ResourceKind.alwaysEmpty.contains(kind) {
            throw .notCopied("writing \(kind.plural)")
        }
        guard let name = target.name else { return try self.answerCollection(request, target) }
        guard let subresource = target.subresource else { return try self.answerObject(request, target, name) }
        guard kind.subresources.contains(subresource) else {
            throw kind.isCustom ? .notFound(kind, name) : .resourceNotFound
        }
        // These subresources read and write the whole object, but may change only some of its fields.
        let isPart = subresource == "status" || subresource == "finalize" && request.method == "PUT"
        return isPart
            ? try self.answerObject(request, target, name)
            : try self.answerSubresource(request, target, name, subresource)
    }

    /// Reads an object or a list, or opens a watch.
    private func read(_ target: RequestTarget) throws(APIFailure) -> Reply {
        if let name = target.name { return .answer(status: 200, body: try self.existing(target, name)) }
        if target.isSet("watch") { return .watch(try self.watch(target)) }
        return .answer(status: 200, body: try self.list(target))
    }

    private mutating func answerCollection(
        _ request: HTTPRequest, _ target: RequestTarget
    ) throws(APIFailure) -> Reply {
        let isEverywhere = target.kind.isNamespaced && target.namespace == nil
        if isEverywhere, target.kind.isCustom { throw .pageNotFound }
        switch request.method {
        case "POST" where !isEverywhere:
            let created = try self.create(target, Self.object(request))
            return .answer(status: 201, body: created)
        case "DELETE" where !isEverywhere && target.kind != .namespaces:
            let deleted = try self.deleteCollection(target, request)
            return .answer(status: 200, body: deleted)
        default: throw .methodNotAllowed
        }
    }

    private mutating func answerObject(
        _ request: HTTPRequest, _ target: RequestTarget, _ name: String
    ) throws(APIFailure) -> Reply {
        switch request.method {
        case "GET": return .answer(status: 200, body: try self.existing(target, name))
        case "PUT":
            let (status, body) = try self.replace(target, name, request)
            return .answer(status: status, body: body)
        case "PATCH" where Self.isApply(request):
            let (status, body) = try self.apply(target, name, request)
            return .answer(status: status, body: body)
        case "PATCH":
            let patched = try self.patch(target, name, request)
            return .answer(status: 200, body: patched)
        case "DELETE" where target.subresource == nil:
            let deleted = try self.delete(target, name, request)
            return .answer(status: 200, body: deleted)
        default: throw .methodNotAllowed
        }
    }

    private mutating func answerSubresource(
        _ request: HTTPRequest, _ target: RequestTarget, _ name: String, _ subresource: String
    ) throws(APIFailure) -> Reply {
        let kind = target.kind
        switch (request.method, subresource) {
        case ("POST", "binding"):
            return .answer(
                status: 201, body: try self.bind(target, name, self.readAction("v1.Binding", target, name, request)))
        case ("POST", "eviction"): return .answer(status: 201, body: try self.evict(target, name, request))
        case ("GET", "scale"): return .answer(status: 200, body: self.scale(try self.existing(target, name), kind))
        case ("PUT", "scale"), ("PATCH", "scale"):
            return .answer(status: 200, body: try self.rescale(target, name, request))
        default: throw .methodNotAllowed
        }
    }

    /// Checks the options that are common to all requests.
    func checkOptions(_ request: HTTPRequest, _ target: RequestTarget) throws(APIFailure) {
        if request.method != "GET" {
            let causes = Self.optionCauses(target.options, request)
            guard causes.isEmpty else {
                throw .invalid(group: "meta.k8s.io", kind: Self.optionsKind(request.method), "", causes)
            }
        }
        if request.method == "GET", target.name != nil, target.subresource == nil,
            let asked = target.options["resourceVersion"], !asked.isEmpty
        {
            guard let version = Int64(asked) else {
                throw .failed("resourceVersion: Invalid value: \"\(asked)\": invalid syntax")
            }
            if version > self.store.version { throw Self.fromTheFuture(version, self.store.version) }
        }
    }

    private static func optionCauses(_ options: [String: String], _ request: HTTPRequest) -> [APIFailure.Cause] {
        var causes: [APIFailure.Cause] = []
        if options["force"] != nil, request.method == "PATCH", !Self.isApply(request) {
            causes.append(.forbidden("force", "may not be specified for non-apply patch"))
        }
        let manager = options["fieldManager"] ?? ""
        if manager.utf8.count > 128 { causes.append(.tooLong("fieldManager", 128)) }
        if let odd = manager.unicodeScalars.first(where: { $0.value < 32 || $0.value == 127 }) {
            causes.append(.invalid("fieldManager", "invalid character U+\(String(odd.value, radix: 16))"))
        }
        if let dryRun = options["dryRun"], dryRun != "All" { causes.append(.notSupported("dryRun", dryRun, ["All"])) }
        let validations = ["", "Ignore", "Strict", "Warn"]
        if let validation = options["fieldValidation"], !validations.contains(validation) {
            causes.append(.notSupported("fieldValidation", validation, validations))
        }
        return causes
    }

    private static func optionsKind(_ method: String) -> String {
        switch method {
        case "POST": "CreateOptions"
        case "PUT": "UpdateOptions"
        case "PATCH": "PatchOptions"
        default: "DeleteOptions"
        }
    }
}
