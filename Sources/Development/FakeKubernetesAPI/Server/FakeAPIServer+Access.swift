import HTTPTransport
import KubernetesAPI

/// A permission that a user has used. Shows which permissions are needed.
public struct UsedPermission: Sendable, Hashable, Comparable {
    public let user: String
    public let verb: String
    public let group: String
    /// The resource with its subresource, such as `pods/binding`.
    public let resource: String

    public static func < (lhs: Self, rhs: Self) -> Bool {
        (lhs.user, lhs.group, lhs.resource, lhs.verb) < (rhs.user, rhs.group, rhs.resource, rhs.verb)
    }
}

/// A service account's token.
struct IssuedToken: Sendable {
    let user: RequestUser
    let account: ObjectStore.Key
    /// The audiences for which the token is valid.
    let audiences: Set<String>
}

extension FakeAPIServer {
    /// The token audience of this API server.
    static let audience = "https://kubernetes.default.svc"
    private static let bearer = "Bearer "

    /// The user that makes the request. Without credentials this is the administrator, unless credentials are required.
    func user(of request: HTTPRequest) throws(APIFailure) -> RequestUser {
        let user = try self.authenticated(request)
        guard let other = request.headers["Impersonate-User"] else {
            guard request.headers["Impersonate-Group"] != nil else { return user }
            throw .badRequest("requested a group without impersonating a user name")
        }
        guard user.isAdministrator else { throw AccessRequest(request).forbidden(to: user) }
        let uid = request.headers["Impersonate-Uid"] ?? ""
        let groups = request.headers.fields.filter { $0.name.lowercased() == "impersonate-group" }.map(\.value)
        let parts = other.split(separator: ":").map(String.init)
        if groups.isEmpty, parts.count == 4, other.hasPrefix("system:serviceaccount:") {
            return .serviceAccount(parts[2], parts[3], uid: uid)
        }
        return RequestUser(name: other, uid: uid, groups: groups + ["system:authenticated"])
    }

    private func authenticated(_ request: HTTPRequest) throws(APIFailure) -> RequestUser {
        let unauthorized = APIFailure(code: 401, reason: "Unauthorized", message: "Unauthorized")
        if self.trustsRemoteUserHeaders, let name = request.headers["X-Remote-User"] {
            let groups = request.headers.fields.filter { $0.name.lowercased() == "x-remote-group" }.map(\.value)
            return RequestUser(name: name, groups: groups + ["system:authenticated"])
        }
        guard let credentials = request.headers["Authorization"] else {
            if self.requiresCredentials { throw unauthorized }
            return .administrator
        }
        guard credentials.hasPrefix(Self.bearer) else { throw unauthorized }
        guard let user = self.holder(of: String(credentials.dropFirst(Self.bearer.count))) else { throw unauthorized }
        return user
    }

    /// The user that a token authenticates. Nil if the token is unknown or not valid for any of the audiences, or if
    /// its service account no longer exists.
    func holder(of token: String, for audiences: [String] = [Self.audience]) -> RequestUser? {
        guard let issued = self.tokens[token], !issued.audiences.isDisjoint(with: audiences) else { return nil }
        let account = self.store.objects[issued.account]
        return account?["metadata"]?["uid"]?.string == issued.user.uid ? issued.user : nil
    }

    /// A PUT or apply that creates an object also needs the permission to create.
    mutating func authorizeCreation(_ request: HTTPRequest) throws(APIFailure) {
        var access = AccessRequest(request)
        access.verb = "create"
        try self.authorize(self.user(of: request), access)
    }

    /// Refuses the request if the user lacks the permission. Otherwise records the permission as used.
    mutating func authorize(_ user: RequestUser, _ access: AccessRequest) throws(APIFailure) {
        guard AccessRules(store: self.store).reason(user, access) != nil else { throw access.forbidden(to: user) }
        if !user.isAdministrator, access.resource != nil {
            self.usedPermissions.insert(
                UsedPermission(
                    user: user.name, verb: access.verb, group: access.group, resource: access.ruleResource))
        }
    }

    /// Creates a token for a service account, like `kubectl create token`. For programs that start controllers.
    public mutating func issueToken(namespace: String, serviceAccount name: String) -> String? {
        self.issueToken(for: ObjectStore.Key(kind: .serviceAccounts, namespace: namespace, name: name), [Self.audience])
    }

    mutating func issueToken(for account: ObjectStore.Key, _ audiences: Set<String>) -> String? {
        guard let uid = self.store.objects[account]?["metadata"]?["uid"]?.string else { return nil }
        let token = "fake-\(self.makeUID())"
        let user = RequestUser.serviceAccount(account.namespace, account.name, uid: uid)
        self.tokens[token] = IssuedToken(user: user, account: account, audiences: audiences)
        return token
    }
}
