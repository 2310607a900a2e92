import HTTPTransport
import KubernetesAPI

/// Discovery: the API groups, their versions and their resources.
extension FakeAPIServer {
    /// The kinds that are answered but not stored.
    private static let reviewKinds: [ResourceKind] = [
        .init("authentication.k8s.io", "v1", "tokenreviews", "TokenReview", namespaced: false, .plain),
        .init("authorization.k8s.io", "v1", "subjectaccessreviews", "SubjectAccessReview", namespaced: false, .plain),
        .init(
            "authorization.k8s.io", "v1", "selfsubjectaccessreviews", "SelfSubjectAccessReview", namespaced: false,
            .plain),
    ]

    /// The response to a request for discovery, `/version` or a health check. Nil for other requests.
    func discovery(_ request: HTTPRequest) throws(APIFailure) -> Reply? {
        guard request.method == "GET" else { return nil }
        let (parts, _) = RequestTarget.split(request.target)
        let body: JSONTree
        switch (parts.first, parts.count) {
        case ("version", 1): body = ["major": "1", "minor": "36", "gitVersion": "v1.36.2"]
        case ("healthz", 1), ("livez", 1), ("readyz", 1): body = "ok"
        case ("openapi", _), ("metrics", _): throw .notCopied("/\(parts[0])")
        case ("api", 1): body = ["kind": "APIVersions", "versions": ["v1"]]
        case ("api", 2): body = try self.resources(group: "", version: parts[1])
        case ("apis", 1):
            body = ["kind": "APIGroupList", "apiVersion": "v1", "groups": .array(self.groups.map(self.describe))]
        case ("apis", 2) where self.groups.contains(parts[1]):
            let head: JSONTree = ["kind": "APIGroup", "apiVersion": "v1"]
            body = .object(head.members + self.describe(group: parts[1]).members)
        case ("apis", 3) where self.groups.contains(parts[1]):
            body = try self.resources(group: parts[1], version: parts[2])
        default: return nil
        }
        return .answer(status: 200, body: body)
    }

    private var listed: [ResourceKind] { Self.reviewKinds + self.kinds }

    /// The named groups. Built-in groups come first.
    private var groups: [String] { Self.distinct(self.listed.map(\.group).filter { !$0.isEmpty }) }

    private static func distinct(_ names: [String]) -> [String] {
        var seen: Set<String> = []
        return names.filter { seen.insert($0).inserted }
    }

    private func describe(group: String) -> JSONTree {
        let versions: [JSONTree] = Self.distinct(self.listed.filter { $0.group == group }.map(\.version)).map {
            ["groupVersion": .string("\(group)/\($0)"), "version": .string($0)]
        }
        var tree: JSONTree = ["name": .string(group), "versions": .array(versions)]
        tree["preferredVersion"] = versions.first
        return tree
    }

    /// The resources of a group version by name, each followed by its subresources.
    private func resources(group: String, version: String) throws(APIFailure) -> JSONTree {
        let kinds: [ResourceKind] = self.listed.filter { $0.group == group && $0.version == version }
        guard let apiVersion = kinds.first?.apiVersion else { throw .resourceNotFound }
        let resources: [JSONTree] = kinds.sorted { $0.plural < $1.plural }.flatMap { kind -> [JSONTree] in
            func entry(_ name: String, _ verbs: JSONTree) -> JSONTree {
                [
                    "name": .string(name), "namespaced": .boolean(kind.isNamespaced), "kind": .string(kind.kind),
                    "verbs": verbs,
                ]
            }
            if Self.reviewKinds.contains(kind) { return [entry(kind.plural, ["create"])] }
            return [entry(kind.plural, ["create", "delete", "get", "list", "patch", "update", "watch"])]
                + kind.subresources.map {
                    entry("\(kind.plural)/\($0)", ["status", "scale"].contains($0) ? ["get", "patch", "update"] : [])
                }
        }
        return [
            "kind": "APIResourceList", "apiVersion": "v1", "groupVersion": .string(apiVersion),
            "resources": .array(resources),
        ]
    }
}
