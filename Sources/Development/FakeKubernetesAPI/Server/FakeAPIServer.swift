public import HTTPTransport
public import KubernetesAPI

/// A Kubernetes API server as a value: it takes a request and returns a response or a watch. It has no thread, socket
/// or clock of its own.
///
/// The same sequence of requests, with the same clock readings and seed, gives identical responses.
/// `docs/designs/fake-apiserver.md` lists what is supported. Everything else returns 501.
public struct FakeAPIServer: Sendable {
    /// The result of a request.
    public enum Reply: Sendable {
        case answer(status: Int, body: JSONTree)
        /// A stream was opened. Read it with `events(for:)`.
        case watch(WatchSubscription)
    }

    var store: ObjectStore
    /// The served kinds. Custom resource definitions add further ones.
    var kinds = ResourceKind.all + ResourceKind.alwaysEmpty
    /// The field manager of the current request. Nil before the first one.
    var writer: FieldOwnership.Manager?
    /// The fields that the current request applies. Nil if it is not an apply.
    var appliedFields: Set<FieldPath>?
    /// Warnings to return in the `Warning` headers of the current response.
    var warnings: [String] = []
    /// Kinds from CustomResourceDefinitions, by `apiVersion/plural`.
    var customResources: [String: CustomResource] = [:]
    private let clock: @Sendable () -> Int64
    /// How far the server's clock is ahead of the real time.
    public var skewSeconds: Int64 = 0
    var uidState: UInt64
    /// Whether requests without credentials are refused. Otherwise such requests are treated as the administrator's.
    public var requiresCredentials = false
    /// Whether `X-Remote-User` and `X-Remote-Group` identify the user. Only for use behind a proxy that authenticates
    /// users and removes these headers from their requests.
    public var trustsRemoteUserHeaders = false
    var tokens: [String: IssuedToken] = [:]
    /// The permissions that users other than the administrator have used.
    public internal(set) var usedPermissions: Set<UsedPermission> = []

    /// - Parameters:
    ///   - seed: The seed of UIDs and generated names.
    ///   - historyLimit: The minimum number of past changes from which a watch can start. At most twice as many are
    ///     kept.
    ///   - now: Returns the seconds since 1970, for timestamps and timeouts.
    public init(seed: UInt64 = 1, historyLimit: Int = 100_000, now: @escaping @Sendable () -> Int64) {
        self.store = ObjectStore(historyLimit: historyLimit)
        self.clock = now
        self.uidState = seed
        for name in ["default", "kube-system", "kube-public", "kube-node-lease"] {
            self.bootstrap("/api/v1/namespaces", ["metadata": ["name": .string(name)]])
        }
        self.addSystemClasses()
        // Changes before the server's start cannot be watched.
        self.store.compact()
    }

    private mutating func addSystemClasses() {
        let uses = [
            "system-cluster-critical": "must run in the cluster, but can be moved to another node if necessary",
            "system-node-critical": "must not be moved from their current node",
        ]
        for (name, value) in Validation.systemPriorities.sorted(by: { $0.key < $1.key }) {
            self.bootstrap(
                "/apis/scheduling.k8s.io/v1/priorityclasses",
                [
                    "metadata": ["name": .string(name)], "value": .integer(value),
                    "description": .string("Used for system critical pods that \(uses[name] ?? "")."),
                ])
        }
    }

    /// The server's current time, in seconds since 1970.
    public func now() -> Int64 { self.clock() + self.skewSeconds }

    /// The version of the most recent write.
    public var resourceVersion: Int64 { self.store.version }

    /// Deletes the history. Older watches and continue tokens then get a 410 response.
    public mutating func compact() { self.store.compact() }

    /// The path of an object's collection. Nil if its kind is not served.
    public func collection(of object: JSONTree) -> String? {
        let kind = self.kinds.first {
            $0.kind == object["kind"]?.string && $0.apiVersion == object["apiVersion"]?.string
        }
        guard let kind else { return nil }
        let namespace = object["metadata"]?["namespace"]?.string ?? "default"
        let prefix = kind.group.isEmpty ? "/api/\(kind.version)" : "/apis/\(kind.apiVersion)"
        return prefix + (kind.isNamespaced ? "/namespaces/\(namespace)" : "") + "/\(kind.plural)"
    }

    public mutating func handle(_ request: HTTPRequest) -> Reply {
        do throws(APIFailure) {
            let user = try self.user(of: request)
            try self.authorize(user, AccessRequest(request))
            try Self.checkMediaTypes(request)
            if let answer = try self.review(request, by: user) { return answer }
            if let answer = try self.discovery(request) { return answer }
            let target = try RequestTarget(request.target, kinds: self.kinds)
            self.writer = Self.manager(request, target)
            self.appliedFields = nil
            if let answer = try self.coreEvents(request, target) { return answer }
            return try self.dispatch(request, target)
        } catch {
            return .answer(
                status: Int(error.code), body: error == .pageNotFound ? .string(error.message) : error.status)
        }
    }

    /// Refuses a request that sends or wants anything but whole objects in JSON. A patch has its own media types.
    private static func checkMediaTypes(_ request: HTTPRequest) throws(APIFailure) {
        let accepted: [Substring] = (request.headers["Accept"] ?? "").filter { $0 != " " }.split(separator: ",")
        let acceptsJSON: Bool = accepted.contains {
            ($0.hasPrefix("application/json") || $0.hasPrefix("*/*")) && !$0.contains(";as=")
        }
        guard accepted.isEmpty || acceptsJSON else { throw .notCopied("responses other than whole objects in JSON") }
        guard ["POST", "PUT", "DELETE"].contains(request.method), !request.body.isEmpty,
            let type = request.headers["Content-Type"], !type.isEmpty, !type.hasPrefix("application/json")
        else { return }
        throw APIFailure(code: 415, reason: "UnsupportedMediaType", message: "the body must be application/json")
    }

    static func object(_ request: HTTPRequest) throws(APIFailure) -> JSONTree {
        guard request.body.count <= 3 << 20 else {
            throw .init(
                code: 413, reason: "RequestEntityTooLarge", message: "Request entity too large: limit is 3145728")
        }
        switch JSONTree(parsing: String(decoding: request.body, as: UTF8.self)) {
        case .object(let members)?: return .object(members)
        case .null?: return [:]
        default: throw .badRequest("the body is not a JSON object")
        }
    }

    /// The object in the requested version, or nil if it does not exist.
    func stored(_ target: RequestTarget, _ name: String) -> JSONTree? {
        self.store.objects[target.key(name)].map(target.kind.inItsVersion)
    }

    func existing(_ target: RequestTarget, _ name: String) throws(APIFailure) -> JSONTree {
        guard let object = self.stored(target, name) else { throw .notFound(target.kind, name) }
        return object
    }
}
