/// Performs HTTP exchanges with one server. The product uses libcurl; tests without a socket call the fake API server
/// directly.
///
/// A transport contains the server's address and how to reach it (TLS, proxy). Its caller is responsible for the
/// request's content, the credentials and the handling of refusals.
public protocol HTTPTransport: Sendable {
    /// Sends a request and returns when the head of the response has arrived. The body follows as it is read.
    ///
    /// Every status is a response, not an error. Cancelling the task that waits here or reads the body also ends the
    /// exchange with the server. If this throws, the request may still have taken effect: only the caller knows whether
    /// it may be repeated.
    func send(_ request: HTTPRequest) async throws(HTTPTransportError) -> HTTPResponse
}

/// One request to the transport's server.
public struct HTTPRequest: Sendable, Equatable {
    /// `GET`, `POST`, `PUT`, `PATCH` or `DELETE`.
    public var method: String
    /// Path and query, percent-encoded, starting with a slash: `/api/v1/pods?limit=500`.
    public var target: String
    public var headers: HTTPHeaders
    public var body: [UInt8]
    public var limits: HTTPTimeLimits

    public init(
        method: String = "GET", target: String, headers: HTTPHeaders = HTTPHeaders(), body: [UInt8] = [],
        limits: HTTPTimeLimits = HTTPTimeLimits()
    ) {
        self.method = method
        self.target = target
        self.headers = headers
        self.body = body
        self.limits = limits
    }
}

/// The time limits of an exchange. Nil means no limit.
public struct HTTPTimeLimits: Sendable, Equatable {
    /// The longest time until the connection is established, including name resolution and TLS.
    public var connect: Duration?
    /// The longest time without any byte from the server, before or during the response.
    public var idle: Duration?
    /// The longest time from the call of `send` to the last byte of the body.
    public var total: Duration?

    public init(connect: Duration? = .seconds(10), idle: Duration? = .seconds(60), total: Duration? = nil) {
        self.connect = connect
        self.idle = idle
        self.total = total
    }
}

/// The head of a response, with its body still to be read.
public struct HTTPResponse: Sendable {
    public var status: Int
    public var headers: HTTPHeaders
    public var body: HTTPBody

    public init(status: Int, headers: HTTPHeaders = HTTPHeaders(), body: HTTPBody) {
        self.status = status
        self.headers = headers
        self.body = body
    }
}

/// Header fields in the order in which they are sent. Names are compared without regard to ASCII case.
public struct HTTPHeaders: Sendable, Equatable, ExpressibleByDictionaryLiteral {
    public struct Field: Sendable, Equatable {
        public let name: String
        public let value: String
    }

    public private(set) var fields: [Field] = []

    public init() {}

    public init(dictionaryLiteral elements: (String, String)...) {
        self.fields = elements.map(Field.init(name:value:))
    }

    public mutating func add(_ name: String, _ value: String) { self.fields.append(Field(name: name, value: value)) }

    /// The first field with that name. Setting it replaces all fields with that name.
    public subscript(name: String) -> String? {
        get { self.fields.first { Self.isSame($0.name, name) }?.value }
        set {
            self.fields.removeAll { Self.isSame($0.name, name) }
            if let newValue { self.add(name, newValue) }
        }
    }

    private static func isSame(_ lhs: String, _ rhs: String) -> Bool {
        lhs.utf8.count == rhs.utf8.count
            && zip(lhs.utf8, rhs.utf8).allSatisfy { Self.lowercased($0) == Self.lowercased($1) }
    }

    private static func lowercased(_ byte: UInt8) -> UInt8 {
        (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains(byte) ? byte | 0x20 : byte
    }
}
