/// A complete request, with its body.
public struct ServedRequest: Sendable {
    /// For example `GET` or `POST`.
    public var method: String
    /// Path and query as sent, percent-encoded.
    public var target: String
    /// In the order of the request, with names as the client wrote them.
    public var headers: [(name: String, value: String)]
    public var body: [UInt8]
    /// The client's certificate in DER format, verified by one of the server's authorities; nil without one.
    public var clientCertificate: [UInt8]?
    /// Whether the client connected from and to 127.0.0.1 or ::1, as `kubectl port-forward` does in a pod.
    package var isFromLoopback = false

    public init(method: String, target: String, headers: [(name: String, value: String)] = [], body: [UInt8] = []) {
        self.method = method
        self.target = target
        self.headers = headers
        self.body = body
    }

    /// Without the query.
    public var path: String { String(self.target.prefix { $0 != "?" }) }

    public func header(_ name: String) -> String? {
        self.headers.first { $0.name.lowercased() == name.lowercased() }?.value
    }
}

/// The response of a handler.
public struct ServedAnswer: Sendable {
    public enum Body: Sendable {
        case bytes([UInt8])
        /// Called for the next part of the body until it returns nil. A slow client delays the next call.
        case stream(@Sendable () async throws -> [UInt8]?)
        /// No response: the connection is closed.
        case lost
    }

    public var status: Int
    public var headers: [(name: String, value: String)]
    public var body: Body

    public init(status: Int = 200, headers: [(name: String, value: String)] = [], body: Body) {
        self.status = status
        self.headers = headers
        self.body = body
    }

    public static func text(_ text: String, status: Int = 200) -> ServedAnswer {
        .init(status: status, headers: [("Content-Type", "text/plain; charset=utf-8")], body: .bytes(Array(text.utf8)))
    }

    public static func json(_ bytes: [UInt8], status: Int = 200) -> ServedAnswer {
        .init(status: status, headers: [("Content-Type", "application/json")], body: .bytes(bytes))
    }
}
