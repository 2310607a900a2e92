public import HTTPTransport
public import KubernetesAPI

/// The options of a client, except its transport.
public struct KubernetesClientOptions: Sendable {
    /// The field manager for server-side apply and patches.
    public var fieldManager = "berth"
    public var userAgent = "berth"
    /// The number of objects per page of a list.
    public var pageSize = 500
    /// The maximum size of a response in bytes. Longer responses are refused.
    public var answerLimit = 256 << 20
    /// The maximum size of a watch event in bytes. Longer events are skipped, and their objects are read separately. By
    /// default etcd accepts objects of up to 1.5 MiB.
    public var eventLimit = 16 << 20
    /// The maximum number of retries of one call after 429 and 5xx responses with Retry-After. The client does not
    /// retry if Retry-After exceeds `longestRetryAfter`.
    public var retryLimit = 5
    public var longestRetryAfter: Duration = .seconds(32)
    /// The maximum duration of one call, except watches. When it is exceeded, the connection is closed too.
    public var callLimit: Duration = .seconds(60)
    /// The user to impersonate. Nil to act as the authenticated user.
    public var impersonation: Impersonation?

    public init() {}
}

/// A client for the Kubernetes API. Objects are passed as JSON; callers interpret them.
///
/// Every call is one request. It is retried only after 429 or 5xx with Retry-After, after 403 if the server may have
/// just started (`ServerStart`), and once after 401 if the credentials can be renewed. A request without a response is
/// never retried, because only the caller knows whether that is safe.
public struct KubernetesClient: Sendable {
    public private(set) var options: KubernetesClientOptions
    let transport: any HTTPTransport
    let credentials: any CredentialSource
    let pause: Pause
    /// Stores values that many received objects have in common, such as labels, once for all objects.
    let shared = SharedValues()
    private let start: ServerStart
    /// Checked before every attempt of a write. Nil for a client that may always write.
    private var fence: LeadershipFence?

    public init(
        transport: any HTTPTransport, credentials: any CredentialSource = AnonymousCredentials(),
        options: KubernetesClientOptions = KubernetesClientOptions(), pause: Pause = Pause()
    ) {
        self.start = ServerStart()
        self.transport = transport
        self.credentials = credentials
        self.options = options
        self.pause = pause
    }

    /// A client that may write only while the fence is open. The fence is checked immediately before each attempt of
    /// each write, including retries. An attempt is abandoned if its connection is not established before the fence
    /// closes. Requests already sent may still take effect.
    ///
    /// A write that was never attempted fails with `fenced`. If the fence closes before a retry, the write fails with
    /// the server's last response.
    public func fenced(by fence: LeadershipFence) -> KubernetesClient {
        var client = self
        client.fence = fence
        return client
    }

    /// A copy of this client with a shorter limit for the duration of calls.
    func limitingCalls(to limit: Duration) -> KubernetesClient {
        var client = self
        client.options.callLimit = min(limit, self.options.callLimit)
        return client
    }

    /// A copy of this client with a wrapped transport, for example to observe its requests.
    public func sending(through wrap: (any HTTPTransport) -> any HTTPTransport) -> KubernetesClient {
        var client = KubernetesClient(
            transport: wrap(self.transport), credentials: self.credentials, options: self.options, pause: self.pause)
        client.fence = self.fence
        return client
    }

    // MARK: Requests

    /// Sends one request with a JSON response.
    ///
    /// - Parameter target: The path and query.
    public func send(
        _ method: String, _ target: String, body: JSONTree? = nil, contentType: String = "application/json"
    ) async throws(KubernetesError) -> JSONDocument {
        let request = HTTPRequest(
            method: method, target: target,
            headers: body == nil ? HTTPHeaders() : ["Content-Type": contentType], body: body?.bytes ?? [],
            limits: HTTPTimeLimits(total: self.options.callLimit))
        var memory = AnswerMemory(keptLength: 0)
        return try await self.answer(to: request, in: &memory)
    }

    /// Memory that is reused for consecutive responses. The parser's memory is only reused if the previous document has
    /// been released.
    struct AnswerMemory {
        fileprivate var bytes: [UInt8] = []
        fileprivate var parser: JSONParser

        /// - Parameter keptLength: The size in bytes of the largest response whose parser memory is reused.
        init(keptLength: Int) { self.parser = JSONParser(keptLength: keptLength) }
    }

    func answer(to request: HTTPRequest, in memory: inout AnswerMemory) async throws(KubernetesError) -> JSONDocument {
        // The wait comes before the fence is checked.
        let turn = CallQueue.ofEachRequest
        if let turn, await !turn.queue.enter(turn.urgency) { throw .transport(HTTPTransportError(.cancelled)) }
        defer { if let turn { turn.queue.leave(turn.urgency) } }
        let response = try await self.open(request)
        do throws(HTTPTransportError) {
            try await response.body.collect(into: &memory.bytes, upTo: self.options.answerLimit)
        } catch { throw .transport(error) }
        let document = memory.bytes.withUnsafeBytes { bytes in try? memory.parser.parse(bytes) }
        if let document { return document }
        throw .unreadable("\(request.method) \(request.target): \(memory.bytes.count) bytes that are not JSON")
    }

    /// Returns the head of a successful response. Its body is still to be read.
    func open(_ request: HTTPRequest) async throws(KubernetesError) -> HTTPResponse {
        var request = request
        request.headers["Accept"] = "application/json"
        request.headers["User-Agent"] = self.options.userAgent
        for field in self.options.impersonation?.headers.fields ?? [] { request.headers.add(field.name, field.value) }
        var renewed = false
        var retries = 0
        var denials = 0
        var refusal: APIStatus?
        while true {
            request.headers["Authorization"] = try await self.credentials.authorization()
            let response = try await self.answer(to: try self.admitted(request, after: refusal))
            if (200..<300).contains(response.status) { return response }
            let body = try await self.collect(response)
            let status = APIStatus(code: response.status, headers: response.headers, body: body)
            refusal = status
            if status.code == 401, !renewed {
                // The token may have been replaced after it was read.
                renewed = true
                if await self.credentials.renew() { continue }
            }
            let wait: Duration
            if status.code == 403, let delay = self.start.delay(afterRefusals: denials, at: self.pause.now()) {
                denials += 1
                wait = delay
            } else if retries < self.options.retryLimit, let delay = self.retryDelay(status) {
                retries += 1
                wait = delay
            } else {
                throw .refused(status)
            }
            do { try await self.pause.sleep(wait) } catch { throw .transport(HTTPTransportError(.cancelled)) }
        }
    }

    /// Checks that the fence is open if the request is a write. Limits the connect timeout to the time until the fence
    /// closes.
    ///
    /// - Parameter refusal: The last response if this is a retry. It is thrown instead of `fenced`, because after a 5xx
    ///   response the call may have taken effect, and the caller must know that.
    private func admitted(_ request: HTTPRequest, after refusal: APIStatus?) throws(KubernetesError) -> HTTPRequest {
        guard let fence = self.fence, request.method != "GET" else { return request }
        guard let left = fence.remaining else { throw refusal.map(KubernetesError.refused) ?? .fenced }
        var request = request
        request.limits.connect = min(left, request.limits.connect ?? left)
        return request
    }

    /// The time to wait before a retry. Nil if the server did not ask for a retry, or asked for a delay above
    /// `longestRetryAfter`. Also nil if a disruption budget forbids an eviction: the caller decides whether to wait.
    private func retryDelay(_ status: APIStatus) -> Duration? {
        guard status.code == 429 || status.code >= 500, let seconds = status.retryAfter, seconds > 0,
            !status.causes.contains(where: { $0.reason == "DisruptionBudget" })
        else { return nil }
        let wait = Duration.seconds(seconds)
        guard wait <= self.options.longestRetryAfter else { return nil }
        return wait + wait * (0.1 * self.pause.random())
    }

    private func answer(to request: HTTPRequest) async throws(KubernetesError) -> HTTPResponse {
        do throws(HTTPTransportError) {
            let response = try await self.transport.send(request)
            if response.status >= 500 { self.start.failed(at: self.pause.now()) }
            return response
        } catch {
            if error.code != .cancelled { self.start.failed(at: self.pause.now()) }
            throw .transport(error)
        }
    }

    private func collect(_ response: HTTPResponse) async throws(KubernetesError) -> [UInt8] {
        do throws(HTTPTransportError) {
            return try await response.body.collect(upTo: self.options.answerLimit)
        } catch { throw .transport(error) }
    }

    // MARK: Objects

    public func get(_ path: ResourcePath) async throws(KubernetesError) -> JSONDocument {
        try await self.send("GET", path.target)
    }

    /// - Parameter path: The collection.
    @discardableResult
    public func create(_ object: JSONTree, in path: ResourcePath) async throws(KubernetesError) -> JSONDocument {
        try await self.send("POST", path.target + self.managed(), body: object)
    }

    @discardableResult
    public func replace(_ path: ResourcePath, by object: JSONTree) async throws(KubernetesError) -> JSONDocument {
        try await self.send("PUT", path.target + self.managed(), body: object)
    }

    /// - Parameter preconditions: The members of the request's `preconditions`: `uid`, `resourceVersion`.
    @discardableResult
    public func delete(
        _ path: ResourcePath, preconditions: JSONTree? = nil, graceSeconds: Int64? = nil
    ) async throws(KubernetesError) -> JSONDocument {
        var options: JSONTree = ["kind": "DeleteOptions", "apiVersion": "v1"]
        options["gracePeriodSeconds"] = graceSeconds.map(JSONTree.integer)
        options["preconditions"] = preconditions
        return try await self.send("DELETE", path.target, body: options)
    }

    public enum PatchKind: String, Sendable {
        case merge = "application/merge-patch+json"
        case strategic = "application/strategic-merge-patch+json"
        case json = "application/json-patch+json"
        case apply = "application/apply-patch+yaml"
    }

    /// - Parameters:
    ///   - isForced: Takes over fields from other managers. For `apply` only.
    ///   - isDryRun: The server validates and admits the change, but does not store it.
    @discardableResult
    public func patch(
        _ path: ResourcePath, _ kind: PatchKind, _ patch: JSONTree, isForced: Bool = false, isDryRun: Bool = false
    ) async throws(KubernetesError) -> JSONDocument {
        let force = kind == .apply && isForced ? "&force=true" : ""
        let dryRun = isDryRun ? "&dryRun=All" : ""
        return try await self.send(
            "PATCH", path.target + self.managed() + force + dryRun, body: patch, contentType: kind.rawValue)
    }

    private func managed() -> String { "?fieldManager=\(PercentEncoding.encode(self.options.fieldManager))" }
}
