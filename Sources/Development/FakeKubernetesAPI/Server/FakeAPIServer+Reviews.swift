import HTTPTransport
import KubernetesAPI

/// Reviews and token requests, which are answered but not stored.
extension FakeAPIServer {
    /// The response to an access review, token review or token request. Nil for other requests.
    mutating func review(_ request: HTTPRequest, by user: RequestUser) throws(APIFailure) -> Reply? {
        let (parts, options) = RequestTarget.split(request.target)
        let isToken = parts.count == 7 && parts[0] == "api" && parts[4] == "serviceaccounts" && parts[6] == "token"
        let group = isToken ? "authentication.k8s.io" : parts.count > 3 && parts[0] == "apis" ? parts[1] : ""
        guard isToken || parts.count == 4, let kind = Self.reviews[isToken ? "token" : parts.last ?? ""],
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
        case "SelfSubjectAccessReview": review["status"] = try self.decision(spec, on: user)
        case "SubjectAccessReview":
            let groups = spec["groups"]?.elements.compactMap(\.string) ?? []
            let named = RequestUser(name: spec["user"]?.string ?? "", groups: groups)
            guard !named.name.isEmpty || !groups.isEmpty else {
                throw Self.refusal("spec.user", "at least one of user or group must be specified")
            }
            review["status"] = try self.decision(spec, on: named)
        case "TokenReview": review["status"] = try self.verdict(on: spec)
        default: break
        }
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
        return .answer(status: 201, body: review)
    }

    /// The kinds by the last part of the path.
    private static let reviews = [
        "token": "TokenRequest", "tokenreviews": "TokenReview", "selfsubjectaccessreviews": "SelfSubjectAccessReview",
        "subjectaccessreviews": "SubjectAccessReview",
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
        if request[path: ["spec", "boundObjectRef"]] ?? .null != .null { throw .notCopied("bound tokens") }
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
