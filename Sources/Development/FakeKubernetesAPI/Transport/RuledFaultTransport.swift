public import HTTPTransport
import KubernetesAPI
import Synchronization

/// A transport to the fake API server that injects faults according to `FaultRules`. Clients control the faults and the
/// server with these requests:
///
/// - `POST /fake/faults` replaces the rules;
/// - `POST /fake/compact` deletes the history;
/// - `POST /fake/clock` moves the server's clock forward or back;
/// - `GET /fake/permissions` lists the permissions that users have used so far.
///
/// Requests below `/fake/` have no faults and need no credentials.
public final class RuledFaultTransport: HTTPTransport {
    private let server: InProcessTransport
    private let rules: Mutex<FaultRules>

    public init(_ server: InProcessTransport, rules: FaultRules = FaultRules()) {
        self.server = server
        self.rules = Mutex(rules)
    }

    public func send(_ request: HTTPRequest) async throws(HTTPTransportError) -> HTTPResponse {
        if request.method == "GET", request.target == "/fake/permissions" {
            return Self.reply(200, self.permissions.text)
        }
        if request.target.hasPrefix("/fake/") { return Self.answer(self.control(request)) }
        let fault = self.rules.withLock { $0.fault(method: request.method, target: request.target) }
        switch fault {
        case nil: return try await self.server.send(request)
        case .status(let code, let wait):
            var headers: HTTPHeaders = [:]
            if let wait { headers.add("Retry-After", String(wait)) }
            return Self.answer(
                APIFailure(code: Int64(code), reason: Self.reason(code), message: "injected fault"), headers)
        case .reset: throw HTTPTransportError(.connectionLost)
        case .lostReply:
            _ = try await self.server.send(request)
            throw HTTPTransportError(.connectionLost)
        case .cut(let count):
            let whole = try await self.server.send(request)
            let cut = CutBody(whole.body, afterPieces: count)
            return HTTPResponse(
                status: whole.status, headers: whole.headers,
                body: HTTPBody { () async throws(HTTPTransportError) in try await cut.next() })
        case .delay(let milliseconds):
            try await Self.wait(milliseconds)
            return try await self.server.send(request)
        case .slow(let milliseconds):
            let whole = try await self.server.send(request)
            let pieces = whole.body
            return HTTPResponse(
                status: whole.status, headers: whole.headers,
                body: HTTPBody { () async throws(HTTPTransportError) in
                    try await Self.wait(milliseconds)
                    var iterator = pieces.makeAsyncIterator()
                    return try await iterator.next()
                })
        }
    }

    private static func wait(_ milliseconds: Int) async throws(HTTPTransportError) {
        do { try await Task.sleep(for: .milliseconds(milliseconds)) } catch { throw HTTPTransportError(.cancelled) }
    }

    private var permissions: JSONTree {
        let used = self.server.withServer { $0.usedPermissions }
        return .array(
            used.sorted().map { permission in
                [
                    "user": .string(permission.user), "verb": .string(permission.verb),
                    "apiGroup": .string(permission.group), "resource": .string(permission.resource),
                ]
            })
    }

    private func control(_ request: HTTPRequest) -> APIFailure {
        switch (request.method, request.target) {
        case ("POST", "/fake/compact"):
            self.server.withServer { $0.compact() }
            return APIFailure(code: 200, reason: "", message: "history compacted")
        case ("POST", "/fake/clock"):
            let tree = JSONTree(parsing: String(decoding: request.body, as: UTF8.self))
            guard let skew = tree?["skewSeconds"]?.integer, (-1_000_000_000...1_000_000_000).contains(skew) else {
                return .badRequest("skewSeconds: -1000000000 to 1000000000 is needed")
            }
            self.server.withServer { $0.skewSeconds = skew }
            return APIFailure(code: 200, reason: "", message: "\(skew) s ahead")
        case ("POST", "/fake/faults"):
            guard let tree = JSONTree(parsing: String(decoding: request.body, as: UTF8.self)) else {
                return .badRequest("the body is not JSON")
            }
            do throws(FaultRules.Invalid) {
                let rules = try FaultRules(tree)
                self.rules.withLock { $0 = rules }
                return APIFailure(code: 200, reason: "", message: "\(rules.rules.count) rules")
            } catch {
                return .badRequest(error.description)
            }
        default:
            return APIFailure(
                code: 404, reason: "NotFound",
                message: "POST /fake/faults, /fake/compact and /fake/clock, and GET /fake/permissions are known")
        }
    }

    private static func answer(_ failure: APIFailure, _ headers: HTTPHeaders = [:]) -> HTTPResponse {
        var status = failure.status
        if failure.code < 300 { status["status"] = "Success" }
        return Self.reply(Int(failure.code), status.text, headers)
    }

    private static func reply(_ code: Int, _ text: String, _ headers: HTTPHeaders = [:]) -> HTTPResponse {
        var headers = headers
        headers.add("Content-Type", "application/json")
        return HTTPResponse(status: code, headers: headers, body: HTTPBody(whole: Array(text.utf8)))
    }

    /// The `Status` reason for an HTTP status code; empty for other codes.
    private static func reason(_ code: Int) -> String {
        switch code {
        case 401: "Unauthorized"
        case 403: "Forbidden"
        case 404: "NotFound"
        case 409: "Conflict"
        case 410: "Expired"
        case 429: "TooManyRequests"
        case 500: "InternalError"
        case 503: "ServiceUnavailable"
        case 504: "Timeout"
        default: ""
        }
    }
}

/// A body that breaks: some complete chunks, then half a chunk, then the connection ends.
private actor CutBody {
    private var iterator: HTTPBody.AsyncIterator
    private var wholeLeft: Int
    private var isCut = false

    init(_ body: HTTPBody, afterPieces: Int) {
        self.iterator = body.makeAsyncIterator()
        self.wholeLeft = afterPieces
    }

    func next() async throws(HTTPTransportError) -> [UInt8]? {
        if self.isCut { throw HTTPTransportError(.connectionLost) }
        var iterator = self.iterator
        defer { self.iterator = iterator }
        guard let piece = try await iterator.next(isolation: self) else { return nil }
        if self.wholeLeft > 0 {
            self.wholeLeft -= 1
            return piece
        }
        self.isCut = true
        return Array(piece.prefix(piece.count / 2))
    }
}
