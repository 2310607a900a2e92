import HTTPTransport
import KubernetesAPI

/// The user that makes a request.
struct RequestUser: Sendable, Hashable {
    var name: String
    var uid = ""
    var groups: [String] = []

    static let administrator = RequestUser(name: "admin", groups: ["system:masters", "system:authenticated"])

    var isAdministrator: Bool { self.groups.contains("system:masters") }

    static func serviceAccount(_ namespace: String, _ name: String, uid: String) -> RequestUser {
        RequestUser(
            name: "system:serviceaccount:\(namespace):\(name)", uid: uid,
            groups: ["system:serviceaccounts", "system:serviceaccounts:\(namespace)", "system:authenticated"])
    }

    var tree: JSONTree {
        var tree: JSONTree = ["username": .string(self.name), "groups": .array(self.groups.map(JSONTree.string))]
        if !self.uid.isEmpty {
            tree["uid"] = .string(self.uid)
            tree["extra"] = ["authentication.kubernetes.io/credential-id": [.string("JTI=\(self.uid)")]]
        } else if self == .administrator {
            tree["extra"] = ["authentication.kubernetes.io/credential-id": ["X509SHA256=0"]]
        }
        return tree
    }
}

/// The access that a request needs.
struct AccessRequest: Sendable, Hashable {
    var verb: String
    /// Nil for a path that is not a resource.
    var resource: String?
    var group = ""
    var subresource = ""
    var namespace = ""
    var name = ""
    var path = ""

    /// Uses only the path, so it also works for resources that are not served.
    init(_ request: HTTPRequest) {
        let (parts, options) = RequestTarget.split(request.target)
        self.path = "/" + parts.joined(separator: "/")
        self.verb = request.method.lowercased()
        var rest = parts[...]
        guard let root = rest.popFirst(), root == "api" || root == "apis" else { return }
        if root == "apis" { self.group = rest.popFirst() ?? "" }
        guard rest.popFirst() != nil else { return }
        let isOldWatch = rest.count > 1 && rest.first == "watch"
        if isOldWatch { rest = rest.dropFirst() }
        guard let first = rest.first else { return }
        if first == "namespaces", rest.count > 2, !["status", "finalize"].contains(rest[rest.startIndex + 2]) {
            self.namespace = rest[rest.startIndex + 1]
            rest = rest.dropFirst(2)
        }
        self.resource = rest.popFirst()
        self.name = rest.popFirst() ?? ""
        self.subresource = rest.popFirst() ?? ""
        if self.resource == "namespaces" { self.namespace = self.name }
        let verb = Self.verb(request.method, isNamed: !self.name.isEmpty, options)
        // A list restricted to one name can be allowed by a rule for that name.
        if self.name.isEmpty, let field = options["fieldSelector"], field.hasPrefix("metadata.name="),
            !field.contains(",")
        {
            self.name = String(field.dropFirst("metadata.name=".count))
        }
        self.verb = isOldWatch && request.method == "GET" ? "watch" : verb
    }

    /// Creates the request from the attributes of an access review.
    init(review: JSONTree) {
        self.verb = review["verb"]?.string ?? ""
        self.path = review["path"]?.string ?? ""
        guard self.path.isEmpty else { return }
        self.resource = review["resource"]?.string
        self.group = review["group"]?.string ?? ""
        self.subresource = review["subresource"]?.string ?? ""
        self.namespace = review["namespace"]?.string ?? ""
        self.name = review["name"]?.string ?? ""
    }

    private static func verb(_ method: String, isNamed: Bool, _ options: [String: String]) -> String {
        switch method {
        case "POST": return "create"
        case "PUT": return "update"
        case "PATCH": return "patch"
        case "DELETE": return isNamed ? "delete" : "deletecollection"
        default:
            if let watch = options["watch"], watch != "false", watch != "0" { return "watch" }
            return isNamed ? "get" : "list"
        }
    }

    /// The name in RBAC rules, such as `pods/binding`.
    var ruleResource: String { (self.resource ?? "") + (self.subresource.isEmpty ? "" : "/\(self.subresource)") }

    func forbidden(to user: RequestUser) -> APIFailure {
        guard let resource else {
            return APIFailure(
                code: 403, reason: "Forbidden",
                message: "forbidden: User \"\(user.name)\" cannot \(self.verb) path \"\(self.path)\"", details: [:])
        }
        let title = self.group.isEmpty ? resource : "\(resource).\(self.group)"
        let place = self.namespace.isEmpty ? "at the cluster scope" : "in the namespace \"\(self.namespace)\""
        let named = self.name.isEmpty ? "" : " \"\(self.name)\""
        return APIFailure(
            code: 403, reason: "Forbidden",
            message: "\(title)\(named) is forbidden: User \"\(user.name)\" cannot \(self.verb) resource "
                + "\"\(self.ruleResource)\" in API group \"\(self.group)\" \(place)",
            details: APIFailure.details(self.name, self.group, resource))
    }
}

/// Role-based access control with the roles and bindings in a store.
struct AccessRules {
    let store: ObjectStore

    /// The reason why the user may make the request, as in an access review. Empty for an administrator; nil if access
    /// is denied.
    func reason(_ user: RequestUser, _ access: AccessRequest) -> String? {
        if user.isAdministrator { return "" }
        return self.bindings(user, in: access.namespace).first { rules, _ in
            rules.contains { access.resource == nil ? self.allows($0, path: access) : self.allows($0, access) }
        }?.why
    }

    /// The default ClusterRoles that every cluster has, each with the group that it is bound to.
    private static let commonRoles: [(name: String, group: String, rules: [JSONTree])] = [
        (
            "system:basic-user", "system:authenticated",
            [
                [
                    "verbs": ["create"], "apiGroups": ["authorization.k8s.io"],
                    "resources": ["selfsubjectaccessreviews"],
                ]
            ]
        ),
        (
            "system:discovery", "system:authenticated",
            [
                [
                    "verbs": ["get"],
                    "nonResourceURLs": [
                        "/api", "/api/*", "/apis", "/apis/*", "/healthz", "/livez", "/readyz", "/version",
                    ],
                ]
            ]
        ),
    ]

    private func allows(_ rule: JSONTree, _ access: AccessRequest) -> Bool {
        func holds(_ field: String, _ wanted: String) -> Bool {
            (rule[field]?.elements ?? []).contains { $0 == "*" || $0.string == wanted }
        }
        let names = rule["resourceNames"]?.elements ?? []
        let resources = rule["resources"]?.elements.compactMap(\.string) ?? []
        let isResource = resources.contains { resource in
            resource == "*" || resource == access.ruleResource
                || (resource == "*/\(access.subresource)" && !access.subresource.isEmpty)
        }
        return holds("verbs", access.verb) && holds("apiGroups", access.group) && isResource
            && (names.isEmpty || names.contains { $0.string == access.name && !access.name.isEmpty })
    }

    private func allows(_ rule: JSONTree, path access: AccessRequest) -> Bool {
        let verbs = rule["verbs"]?.elements.compactMap(\.string) ?? []
        let paths = rule["nonResourceURLs"]?.elements.compactMap(\.string) ?? []
        return verbs.contains { $0 == "*" || $0 == access.verb }
            && paths.contains { path in
                path == "*" || path == access.path || (path.hasSuffix("*") && access.path.hasPrefix(path.dropLast()))
            }
    }

    /// The rules that bindings grant to the user, with an explanation for each. Cluster-wide bindings come first.
    private func bindings(_ user: RequestUser, in namespace: String) -> [(rules: [JSONTree], why: String)] {
        let common = Self.commonRoles.filter { user.groups.contains($0.group) }.map { name, group, rules in
            (rules, "RBAC: allowed by ClusterRoleBinding \"\(name)\" of ClusterRole \"\(name)\" to Group \"\(group)\"")
        }
        let kinds = ["ClusterRoleBinding", "RoleBinding"]
        let bindings = self.store.objects.filter { kinds.contains($0.key.kind.kind) }
        return common
            + bindings.sorted { $0.key < $1.key }.compactMap { key, binding in
                let isCluster = key.kind.kind == "ClusterRoleBinding"
                guard isCluster || (key.namespace == namespace && !namespace.isEmpty),
                    let subject = binding["subjects"]?.elements.first(where: { Self.isMeant($0, user) })
                else { return nil }
                let (kind, name) = (
                    binding[path: ["roleRef", "kind"]]?.string, binding[path: ["roleRef", "name"]]?.string
                )
                let role = ResourceKind.all.first { $0.kind == kind }.flatMap { kind in
                    self.store.objects[
                        .init(kind: kind, namespace: kind.isNamespaced ? key.namespace : "", name: name ?? "")]
                }
                guard let rules = role?["rules"]?.elements else { return nil }
                let title = isCluster ? key.name : "\(key.name)/\(key.namespace)"
                let holder = [subject["name"]?.string, subject["namespace"]?.string].compactMap(\.self)
                return (
                    rules,
                    "RBAC: allowed by \(key.kind.kind) \"\(title)\" of \(kind ?? "") \"\(name ?? "")\" to "
                        + "\(subject["kind"]?.string ?? "") \"\(holder.joined(separator: "/"))\""
                )
            }
    }

    private static func isMeant(_ subject: JSONTree, _ user: RequestUser) -> Bool {
        let name = subject["name"]?.string ?? ""
        switch subject["kind"]?.string {
        case "ServiceAccount":
            return user.name == "system:serviceaccount:\(subject["namespace"]?.string ?? ""):\(name)"
        case "User": return user.name == name
        case "Group": return user.groups.contains(name)
        default: return false
        }
    }
}
