import HTTPTransport
import KubernetesAPI

/// Reviews and token requests, which are answered but not stored.
extension FakeAPIServer {
    /// The response to an access review, token review or token request. Nil for other requests.
    mutating func review(_ request: HTTPRequest, by user: RequestUser) throws(APIFailure) -> Reply? {
        let (parts, options) = RequestTarget.split(request.target)
        let isToken = parts.count == 7 && parts[0] == "api" && parts[4] == "serviceaccounts" && parts[6] == "token"
        let isLocal = parts.count == 6 && parts[3] == "namespaces"
        let group = isToken ? "authentication.k8s.io" : parts.count > 3 && parts[0] == "apis" ? parts[1] : ""
        guard isToken || isLocal || parts.count == 4, let kind = Self.reviews[isToken ? "token" : parts.last ?? ""],
            let type = BuiltInType.all["\(group)/v1.\(kind)"]
        else { return nil }
        guard request.method == "POST" else { throw .methodNotAllowed }
        let sent = try Self.object(request)
        if let mismatch = type.mismatch(sent) { throw .badRequest(mismatch.message) }
        var review = type.written(sent)
        review["kind"] = .string(kind)
        review["apiVersion"] = .string("\(group)/v1")
        if isToken { try self.requestToken(parts[3], parts[5], &review) }
        let spec = review["spec"] ?? [:]
        switch kind {
        case "SelfSubjectReview":
            review["metadata"] = ["creationTimestamp": self.timestamp]
            review["status"] = ["userInfo": user.tree]
        case "SelfSubjectAccessReview": review["status"] = try self.decision(spec, on: user)
        case "SubjectAccessReview", "LocalSubjectAccessReview":
            let groups = spec["groups"]?.elements.compactMap(\.string) ?? []
            let named = RequestUser(name: spec["user"]?.string ?? "", groups: groups)
            guard !named.name.isEmpty || !groups.isEmpty else {
                throw Self.refusal("spec.user", "at least one of user or group must be specified")
            }
            if isLocal, spec[path: ["resourceAttributes", "namespace"]]?.string != parts[4] {
                throw Self.refusal("spec.resourceAttributes.namespace", "must match metadata.namespace")
            }
            review["status"] = try self.decision(spec, on: named)
        case "TokenReview": review["status"] = try self.verdict(on: spec)
        case "SelfSubjectRulesReview":
            guard let namespace = spec["namespace"]?.string else { throw .badRequest("no namespace on request") }
            review["status"] = AccessRules(store: self.store).summary(user, in: namespace)
            review["spec"] = [:]
            return .answer(status: 201, body: review)
        default: break
        }
        if kind != "SelfSubjectReview" {
            let manager = FieldOwnership.Manager(
                name: Self.managerName(request, options), isApplier: false, subresource: isToken ? "token" : "",
                apiVersion: "\(group)/v1")
            var ownership = FieldOwnership()
            let new: JSONTree = ["spec": type.written(sent)["spec"] ?? [:]]
            ownership.note(
                FieldComparison(old: ["spec": type.empty["spec"] ?? [:]], new: new, .builtIn(.structure(type))),
                by: manager,
                at: self.timestamp)
            review[path: ["metadata", "managedFields"]] = ownership.entries
        }
        return .answer(status: 201, body: review)
    }

    /// The kinds by the last part of the path.
    private static let reviews = [
        "token": "TokenRequest", "selfsubjectreviews": "SelfSubjectReview", "tokenreviews": "TokenReview",
        "selfsubjectaccessreviews": "SelfSubjectAccessReview", "subjectaccessreviews": "SubjectAccessReview",
        "localsubjectaccessreviews": "LocalSubjectAccessReview", "selfsubjectrulesreviews": "SelfSubjectRulesReview",
    ]

    /// The 422 response for an invalid access review. As in a real API server, its details name no kind.
    private static func refusal(_ field: String, _ why: String) -> APIFailure {
        var failure = APIFailure.invalid(group: "authorization.k8s.io", kind: "", "", [.invalid(field, why)])
        failure.details?["kind"] = nil
        return failure
    }

    private func decision(_ spec: JSONTree, on user: RequestUser) throws(APIFailure) -> JSONTree {
        let asked = [spec["resourceAttributes"], spec["nonResourceAttributes"]].compactMap(\.self)
        guard asked.count == 1 else {
            throw Self.refusal(
                asked.isEmpty ? "spec.resourceAttributes" : "spec.nonResourceAttributes",
                "exactly one of nonResourceAttributes or resourceAttributes must be specified")
        }
        guard let reason = AccessRules(store: self.store).reason(user, AccessRequest(review: asked[0])) else {
            return ["allowed": .boolean(false)]
        }
        return reason.isEmpty
            ? ["allowed": .boolean(true)] : ["allowed": .boolean(true), "reason": .string(reason)]
    }

    private func verdict(on spec: JSONTree) throws(APIFailure) -> JSONTree {
        guard let token = spec["token"]?.string else {
            throw .badRequest("token is required for TokenReview in authentication")
        }
        let audiences = spec["audiences"]?.elements.compactMap(\.string) ?? [Self.audience]
        guard let user = self.holder(of: token, for: audiences) else {
            return [
                "user": [:],
                "error": .string(spec["audiences"] == nil ? "[invalid bearer token]" : "invalid bearer token"),
            ]
        }
        let shared = audiences.filter { self.tokens[token]?.audiences.contains($0) ?? false }
        return [
            "authenticated": .boolean(true), "user": user.tree, "audiences": .array(shared.map(JSONTree.string)),
        ]
    }

    // MARK: Tokens

    /// Checks the `boundObjectRef` of a token request. The reference must name an existing Secret, Node, or Pod that
    /// uses the service account.
    private func checkBound(_ bound: JSONTree, _ namespace: String, _ account: String) throws(APIFailure) {
        let kind = self.kinds.first { kind in
            ["Pod", "Secret", "Node"].contains(kind.builtInKind) && kind.kind == bound["kind"]?.string
                && kind.apiVersion == bound["apiVersion"]?.string
        }
        guard let kind else { throw .badRequest("cannot bind token to object of type \(bound["kind"]?.text ?? "")") }
        let name = bound["name"]?.string ?? ""
        let place = kind.isNamespaced ? namespace : ""
        guard let object = self.store.objects[.init(kind: kind, namespace: place, name: name)] else {
            throw .notFound(kind, name)
        }
        if kind == .pods, object[path: ["spec", "serviceAccountName"]]?.string != account {
            throw .badRequest(
                "cannot bind token for serviceaccount \"\(account)\" to pod running with a different service account")
        }
        if let uid = bound["uid"], uid != object["metadata"]?["uid"] {
            throw .conflict(kind, name, "the UID in the bound object reference does not match the UID in record")
        }
    }

    private mutating func requestToken(
        _ namespace: String, _ name: String, _ request: inout JSONTree
    ) throws(APIFailure) {
        let key = ObjectStore.Key(kind: .serviceAccounts, namespace: namespace, name: name)
        guard let account = self.store.objects[key] else { throw .notFound(.serviceAccounts, name) }
        let seconds = request[path: ["spec", "expirationSeconds"]]?.integer ?? 3600
        guard (600...1 << 32).contains(seconds) else {
            throw .invalid(
                group: "authentication.k8s.io", kind: "TokenRequest", "",
                [.invalid("spec.expirationSeconds", "\(seconds): must be between 10 minutes and 2^32 seconds")])
        }
        if let bound = request[path: ["spec", "boundObjectRef"]], bound != .null {
            try self.checkBound(bound, namespace, name)
        }
        let audiences = request[path: ["spec", "audiences"]]?.elements.compactMap(\.string) ?? []
        let token = self.issueToken(for: key, audiences.isEmpty ? [Self.audience] : Set(audiences))
        request["metadata"] = [
            "name": .string(name), "namespace": .string(namespace), "uid": account["metadata"]?["uid"] ?? .null,
            "creationTimestamp": self.timestamp,
        ]
        if audiences.isEmpty { request[path: ["spec", "audiences"]] = [.string(Self.audience)] }
        request[path: ["spec", "expirationSeconds"]] = .integer(seconds)
        request["status"] = [
            "token": .string(token ?? ""), "expirationTimestamp": .string(Self.timestamp(self.now() + seconds)),
        ]
    }
}
