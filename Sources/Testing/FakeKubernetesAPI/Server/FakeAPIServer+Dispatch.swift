import HTTPTransport
import KubernetesAPI

/// Selects the operation for a request.
extension FakeAPIServer {
    mutating func dispatch(_ request: HTTPRequest, _ target: RequestTarget) throws(APIFailure) -> Reply {
        let kind = target.kind
        try self.checkOptions(request, target)
        let old = "v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice"
        let deprecation = kind.builtInKind == "Endpoints" ? old : self.customResource(kind)?.deprecation
        if let deprecation { self.warnings.append(deprecation) }
        let form = try self.negotiate(request, kind).form
        if request.method == "GET", target.subresource == nil { return try self.read(target, form) }
        if !["GET", "DELETE"].contains(request.method), ResourceKind.alwaysEmpty.contains(kind) {
            throw .notCopied("writing \(kind.plural)")
        }
        if ["POST", "PUT"].contains(request.method) { try self.checkDuplicates(request, target) }
        guard let name = target.name else { return try self.answerCollection(request, target, form) }
        guard let subresource = target.subresource else { return try self.answerObject(request, target, name, form) }
        guard (kind.subresources + kind.uncopiedSubresources).contains(subresource) else {
            throw kind.isCustom ? .notFound(kind, name) : .resourceNotFound
        }
        // These subresources read and write the whole object, but may change only some of its fields.
        let isPart =
            ["status", "resize", "ephemeralcontainers"].contains(subresource)
            || subresource == "finalize" && request.method == "PUT"
        return isPart
            ? try self.answerObject(request, target, name, form)
            : try self.answerSubresource(request, target, name, subresource)
    }

    /// Reads an object or a list, or opens a watch.
    private mutating func read(_ target: RequestTarget, _ form: ObjectMediaForm) throws(APIFailure) -> Reply {
        if target.name == nil, target.isSet("watch") {
            var watch = try self.watch(target, form)
            guard self.answerEncoding != .yaml else {
                throw .notAcceptable("application/json;stream=watch, \(KubernetesProtobuf.mediaType);stream=watch")
            }
            watch.isProtobuf = self.answerEncoding == .protobuf
            return .watch(watch)
        }
        let whole: JSONTree
        if let name = target.name { whole = try self.existing(target, name) } else { whole = try self.list(target) }
        return try self.answer(200, whole, target, form)
    }

    /// Builds the response to a read or write in the requested form: whole, table or metadata only. A `Status` is
    /// always returned whole.
    ///
    /// Do not write in an argument of this call. Swift copies `self` first, so the write would copy all objects.
    private func answer(
        _ status: Int, _ whole: JSONTree, _ target: RequestTarget, _ form: ObjectMediaForm
    ) throws(APIFailure) -> Reply {
        if whole["kind"] == "Status" { return .answer(status: status, body: whole) }
        if case .table = form { try Self.checkTableOptions(target) }
        let isList = whole["kind"]?.string == "\(target.kind.kind)List"
        if case .metadataOnly(_, let wantsList) = form, wantsList != isList {
            throw APIFailure(
                code: 406, reason: "NotAcceptable",
                message: "the metadata of \(wantsList ? "a list" : "one object") was asked for, and this is the other"
            )
        }
        return .answer(status: status, body: self.formed(whole, target, form))
    }

    private mutating func answerCollection(
        _ request: HTTPRequest, _ target: RequestTarget, _ form: ObjectMediaForm
    ) throws(APIFailure) -> Reply {
        let isEverywhere = target.kind.isNamespaced && target.namespace == nil
        if isEverywhere, target.kind.isCustom { throw .pageNotFound }
        switch request.method {
        case "POST" where !isEverywhere:
            let created = try self.create(target, Self.object(request))
            return try self.answer(201, created, target, form)
        case "DELETE" where !isEverywhere && target.kind != .namespaces:
            let deleted = try self.deleteCollection(target, request)
            return try self.answer(200, deleted, target, form)
        default: throw .methodNotAllowed
        }
    }

    private mutating func answerObject(
        _ request: HTTPRequest, _ target: RequestTarget, _ name: String, _ form: ObjectMediaForm
    ) throws(APIFailure) -> Reply {
        switch request.method {
        case "GET": return try self.answer(200, self.existing(target, name), target, form)
        case "PUT":
            let (status, body) = try self.replace(target, name, request)
            return try self.answer(status, body, target, form)
        case "PATCH" where Self.isApply(request):
            let (status, body) = try self.apply(target, name, request)
            return try self.answer(status, body, target, form)
        case "PATCH":
            let patched = try self.patch(target, name, request)
            return try self.answer(200, patched, target, form)
        case "DELETE" where target.subresource == nil:
            let deleted = try self.delete(target, name, request)
            return try self.answer(200, deleted, target, form)
        default: throw .methodNotAllowed
        }
    }

    private mutating func answerSubresource(
        _ request: HTTPRequest, _ target: RequestTarget, _ name: String, _ subresource: String
    ) throws(APIFailure) -> Reply {
        let kind = target.kind
        switch (request.method, subresource) {
        case (_, "log"), (_, "exec"), (_, "attach"), (_, "portforward"):
            return try self.onNode(target, name, subresource)
        case ("POST", "binding"):
            return .answer(
                status: 201, body: try self.bind(target, name, self.readAction("v1.Binding", target, name, request)))
        case ("POST", "eviction"): return .answer(status: 201, body: try self.evict(target, name, request))
        case ("GET", "scale"): return .answer(status: 200, body: self.scale(try self.existing(target, name), kind))
        case ("PUT", "scale"), ("PATCH", "scale"):
            return .answer(status: 200, body: try self.rescale(target, name, request))
        default:
            if kind.subresources.contains(subresource) { throw .methodNotAllowed }
            _ = try self.existing(target, name)
            throw .notCopied("\(request.method) of \(subresource)")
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

    /// Handles subresources that a kubelet serves, such as `log`. For a pod without a node the response is that of a
    /// real server. For other pods it is 501.
    private func onNode(_ target: RequestTarget, _ name: String, _ subresource: String) throws(APIFailure) -> Reply {
        let pod = try self.existing(target, name)
        let lists = ["containers", "initContainers", "ephemeralContainers"]
        let containers = lists.flatMap { pod[path: ["spec", $0]]?.elements ?? [] }
        if let container = target.options["container"], !container.isEmpty, subresource != "portforward",
            !containers.contains(where: { $0["name"]?.string == container })
        {
            throw .badRequest("container \(container) is not valid for pod \(name)")
        }
        guard pod[path: ["spec", "nodeName"]]?.string ?? "" == "" else { throw .notCopied("\(subresource) of a pod") }
        if subresource == "log" { return .answer(status: 204, body: .null) }
        throw .badRequest("pod \(name) does not have a host assigned")
    }
}
