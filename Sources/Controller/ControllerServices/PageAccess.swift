import HTTPServing
import KubernetesAPI
import KubernetesClient
import Synchronization

/// Decides what a client of the pages may read: the plan for those pods that the API server lets it list.
///
/// A client on the loopback interface reads everything. In a pod that is `kubectl port-forward`, which the API server
/// has authorized. Any other client needs a bearer token.
final class PageAccess: Sendable {
    enum Verdict {
        case everything
        /// Only the pods and gangs of this namespace.
        case namespace(String)
        case refused(ServedAnswer)
    }

    /// The value of `WWW-Authenticate` in a response that asks for a token.
    static let challenge = #"Bearer realm="berth""#
    /// The most requests that are reviewed at once, so that clients cannot flood the API server in Berth's name.
    private static let reviewLimit = 16

    private let client: KubernetesClient
    private let reviewCount = Atomic(0)
    /// The tokens that could read all metrics in the last hour, each with the time of its last review.
    private let scrapers: Mutex<[String: ContinuousClock.Instant]> = Mutex([:])

    init(_ client: KubernetesClient) { self.client = client }

    /// - Parameter namespace: The namespace that the request is about; nil if it is about the whole cluster.
    func verdict(on request: ServedRequest, about namespace: String?) async -> Verdict {
        if request.isFromLoopback { return .everything }
        guard let token = Self.token(of: request) else {
            return Self.askingForToken("this page needs kubectl port-forward, or a bearer token that may list pods")
        }
        let count = self.reviewCount.add(1, ordering: .relaxed).newValue
        defer { self.reviewCount.subtract(1, ordering: .relaxed) }
        guard count <= Self.reviewLimit else {
            return .refused(.text("\(Self.reviewLimit) tokens are being checked, the limit; try again\n", status: 429))
        }
        do throws(KubernetesError) {
            guard let user = try await self.user(of: token) else {
                return Self.askingForToken("the API server does not accept the token")
            }
            if try await self.mayListPods(user, in: nil) { return .everything }
            if let namespace, try await self.mayListPods(user, in: namespace) { return .namespace(namespace) }
            let place = namespace == nil ? "all namespaces" : "that namespace"
            return .refused(.text("the token's user may not list pods in \(place)\n", status: 403))
        } catch {
            let hint = error.status?.code == 403 ? ": Berth may not create TokenReviews and SubjectAccessReviews" : ""
            return .refused(.text("the API server did not check the token\(hint)\n", status: 503))
        }
    }

    /// Whether the client gets the series about teams and dollars: its user may get `/metrics`, or list all pods.
    ///
    /// Alerts matter most while the API server is down. So a review gets two seconds, well within Prometheus' timeout,
    /// and without an answer the token's last review counts.
    func mayReadAllMetrics(_ request: ServedRequest) async -> Bool {
        if request.isFromLoopback { return true }
        guard let token = Self.token(of: request) else { return false }
        let isAllowed: Bool? = await withTaskGroup(of: Bool?.self) { group in
            group.addTask { try? await self.reviewScraper(token) }
            group.addTask {
                try? await Task.sleep(for: .seconds(2))
                return nil
            }
            defer { group.cancelAll() }
            return await group.next() ?? nil
        }
        return self.scrapers.withLock { scrapers in
            scrapers = scrapers.filter { $0.value.duration(to: .now) < .seconds(3600) }
            if let isAllowed { scrapers[token] = isAllowed ? .now : nil }
            return scrapers[token] != nil
        }
    }

    /// Nil if too many reviews are in progress.
    private func reviewScraper(_ token: String) async throws(KubernetesError) -> Bool? {
        let count: Int = self.reviewCount.add(1, ordering: .relaxed).newValue
        defer { self.reviewCount.subtract(1, ordering: .relaxed) }
        guard count <= Self.reviewLimit else { return nil }
        guard let user = try await self.user(of: token) else { return false }
        if try await self.allows(user, ["nonResourceAttributes": ["verb": "get", "path": "/metrics"]]) { return true }
        return try await self.mayListPods(user, in: nil)
    }

    private static func token(of request: ServedRequest) -> String? {
        let words: [Substring] = request.header("Authorization")?.split(separator: " ") ?? []
        return words.count == 2 && words[0].lowercased() == "bearer" ? String(words[1]) : nil
    }

    private static func askingForToken(_ message: String) -> Verdict {
        var answer = ServedAnswer.text(message + "\n", status: 401)
        answer.headers.append(("WWW-Authenticate", Self.challenge))
        return .refused(answer)
    }

    /// The token's `UserInfo`; nil if the token is not valid.
    private func user(of token: String) async throws(KubernetesError) -> JSONTree? {
        let status = try await self.review("TokenReview", of: "authentication.k8s.io/v1", ["token": .string(token)])
        return status["authenticated"] == .boolean(true) ? status["user"] : nil
    }

    /// - Parameter namespace: Nil for all namespaces.
    private func mayListPods(_ user: JSONTree, in namespace: String?) async throws(KubernetesError) -> Bool {
        try await self.allows(
            user, ["resourceAttributes": ["verb": "list", "resource": "pods", "namespace": .string(namespace ?? "")]])
    }

    private func allows(_ user: JSONTree, _ attributes: JSONTree) async throws(KubernetesError) -> Bool {
        var spec: JSONTree = attributes
        spec["user"] = user["username"]
        for key in ["uid", "groups", "extra"] { spec[key] = user[key] }
        let status = try await self.review("SubjectAccessReview", of: "authorization.k8s.io/v1", spec)
        return status["allowed"] == .boolean(true)
    }

    /// - Returns: The review's status.
    private func review(_ kind: String, of version: String, _ spec: JSONTree) async throws(KubernetesError) -> JSONTree
    {
        let answer = try await self.client.create(
            ["apiVersion": .string(version), "kind": .string(kind), "spec": spec],
            in: ResourcePath(apiVersion: version, plural: kind.lowercased() + "s"))
        return answer.root["status"].map(JSONTree.init) ?? [:]
    }
}
