public import HTTPTransport
import KubernetesAPI

/// The reason why a call failed.
public enum KubernetesError: Error, Sendable, Equatable, CustomStringConvertible {
    /// There was no response. The call may have taken effect, unless `isCertainlyUndone` is true.
    case transport(HTTPTransportError)
    /// The server refused the request.
    case refused(APIStatus)
    /// The response could not be parsed.
    case unreadable(String)
    /// No credentials are available, for the given reason.
    case credentials(String)
    /// The write was not sent, because another replica may be the leader.
    case fenced

    /// Whether the call certainly had no effect, so that it can safely be repeated.
    public var isCertainlyUndone: Bool {
        switch self {
        case .transport(let error): error.isBeforeRequest
        // A 5xx response does not say whether the call took effect.
        case .refused(let status): status.code < 500
        case .credentials, .fenced: true
        case .unreadable: false
        }
    }

    /// Whether the same call may succeed later without any change.
    public var isTemporary: Bool {
        switch self {
        case .transport(let error): error.code != .tlsFailed && error.code != .cancelled
        case .refused(let status): status.code == 429 || status.code >= 500
        case .unreadable, .credentials, .fenced: false
        }
    }

    public var status: APIStatus? {
        if case .refused(let status) = self { status } else { nil }
    }

    public var description: String {
        switch self {
        case .transport(let error): "\(error)"
        case .refused(let status): "\(status)"
        case .unreadable(let what): "cannot parse the response: \(what)"
        case .credentials(let why): "no credentials: \(why)"
        case .fenced: "not sent: another replica may be the leader"
        }
    }
}

/// The `Status` object with which the server explains a refusal.
public struct APIStatus: Sendable, Equatable, CustomStringConvertible {
    public struct Cause: Sendable, Equatable {
        public var reason: String
        public var field: String
        public var message: String
    }

    /// The HTTP status.
    public var code: Int
    /// For example `Conflict`, `AlreadyExists` or `Expired`. Empty if the server gave none.
    public var reason: String
    public var message: String
    /// The number of seconds to wait before a retry, from the header or the details.
    public var retryAfter: Int64?
    public var causes: [Cause]

    public init(code: Int, reason: String = "", message: String = "", retryAfter: Int64? = nil, causes: [Cause] = []) {
        self.code = code
        self.reason = reason
        self.message = message
        self.retryAfter = retryAfter
        self.causes = causes
    }

    /// Creates the status of an unsuccessful response. A body that is not a `Status` object becomes the message.
    init(code: Int, headers: HTTPHeaders, body: [UInt8]) {
        let header = headers["Retry-After"].flatMap(Int64.init)
        guard let document = body.withUnsafeBytes({ try? JSONDocument(parsing: $0) }),
            document.root["kind"]?.string == "Status"
        else {
            let text = String(decoding: body.prefix(512), as: UTF8.self)
            self.init(code: code, message: text, retryAfter: header)
            return
        }
        self.init(document.root, code: code)
        self.retryAfter = header ?? self.retryAfter
    }

    init(_ value: JSONValue, code: Int? = nil) {
        let details = value["details"]
        let causes = details?["causes"].map { $0.elements.map(Cause.init) } ?? []
        self.init(
            code: code ?? value["code"]?.integer.map { Int(clamping: $0) } ?? 500,
            reason: value["reason"]?.string ?? "", message: value["message"]?.string ?? "",
            retryAfter: details?["retryAfterSeconds"]?.integer, causes: causes)
    }

    /// Whether the requested version of a list or watch has expired, so that a new list is needed.
    public var isExpired: Bool { self.code == 410 }

    public var description: String {
        let head = self.reason.isEmpty ? "HTTP \(self.code)" : "\(self.reason) (HTTP \(self.code))"
        return self.message.isEmpty ? head : "\(head): \(self.message)"
    }
}

extension APIStatus.Cause {
    fileprivate init(_ value: JSONValue) {
        self.reason = value["reason"]?.string ?? ""
        self.field = value["field"]?.string ?? ""
        self.message = value["message"]?.string ?? ""
    }
}
