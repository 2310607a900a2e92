/// The body of a response, in chunks as they arrive. Only one task can read it, and only once.
///
/// A slow reader applies backpressure to the server. The exchange ends if the body is released unread or its reader is
/// cancelled.
public struct HTTPBody: AsyncSequence, Sendable {
    public typealias Element = [UInt8]
    public typealias Failure = HTTPTransportError

    private let nextChunk: @Sendable () async throws(HTTPTransportError) -> [UInt8]?

    /// - Parameter nextChunk: Returns the next chunk, which is never empty. At the end, and on every later call, it
    ///   returns nil.
    public init(nextChunk: @escaping @Sendable () async throws(HTTPTransportError) -> [UInt8]?) {
        self.nextChunk = nextChunk
    }

    public struct AsyncIterator: AsyncIteratorProtocol {
        fileprivate let nextChunk: @Sendable () async throws(HTTPTransportError) -> [UInt8]?

        public mutating func next() async throws(HTTPTransportError) -> [UInt8]? { try await self.nextChunk() }

        public mutating func next(
            isolation actor: isolated (any Actor)?
        ) async throws(HTTPTransportError) -> [UInt8]? { try await self.nextChunk() }
    }

    public func makeAsyncIterator() -> AsyncIterator { AsyncIterator(nextChunk: self.nextChunk) }

    /// Reads the whole body.
    ///
    /// - Throws: `bodyTooLarge` if more than `limit` bytes arrive. The exchange then ends.
    public func collect(upTo limit: Int) async throws(HTTPTransportError) -> [UInt8] {
        var bytes: [UInt8] = []
        try await self.collect(into: &bytes, upTo: limit)
        return bytes
    }

    /// Reads the whole body into an existing array. Its content is replaced, and its memory is reused.
    public func collect(into bytes: inout [UInt8], upTo limit: Int) async throws(HTTPTransportError) {
        bytes.removeAll(keepingCapacity: true)
        while let chunk = try await self.nextChunk() {
            guard bytes.count + chunk.count <= limit else {
                throw HTTPTransportError(.bodyTooLarge, "more than \(limit) bytes")
            }
            bytes += chunk
        }
    }
}

/// The reason why an exchange failed. Errors are equal if their codes are.
public struct HTTPTransportError: Error, Equatable, Sendable, CustomStringConvertible {
    public enum Code: String, Sendable {
        /// There was no connection: it was refused, the host was unreachable, or its name is unknown. The server
        /// received nothing.
        case connectFailed
        /// The TLS handshake failed because of a certificate or host name, or the server rejected the client
        /// certificate. The server received no request.
        case tlsFailed
        /// One of the request's time limits was exceeded.
        case timedOut
        /// The connection ended before the response was complete.
        case connectionLost
        /// The body exceeds the caller's limit.
        case bodyTooLarge
        /// The response is not valid HTTP.
        case protocolViolation
        case cancelled
        /// The transport has been shut down.
        case closed
    }

    public let code: Code
    /// Details for messages. Callers must branch on `code`, never on this text.
    public let detail: String

    public init(_ code: Code, _ detail: String = "") {
        self.code = code
        self.detail = detail
    }

    public static func == (lhs: Self, rhs: Self) -> Bool { lhs.code == rhs.code }

    /// Whether the server certainly received nothing of the request, so that any request may be sent again.
    public var isBeforeRequest: Bool {
        switch self.code {
        case .connectFailed, .tlsFailed, .closed: true
        case .timedOut, .connectionLost, .bodyTooLarge, .protocolViolation, .cancelled: false
        }
    }

    public var description: String {
        self.detail.isEmpty ? self.code.rawValue : "\(self.code.rawValue): \(self.detail)"
    }
}
