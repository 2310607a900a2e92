import Synchronization

/// HTTP over libcurl. One thread runs all exchanges and uses HTTP/2 over TLS if the server supports it.
///
/// Connections are kept and shared. Redirects are returned to the caller and not followed: no API server sends them,
/// and credentials must not be sent elsewhere. Releasing the transport ends its exchanges with `closed`.
///
/// If a request exceeds its idle or total limit and its connection has received nothing in the last second, the
/// connection is closed, and every other exchange on it ends with `connectionLost`. A connection that is silent for one
/// request is probably dead, and later requests must not use it.
public final class CurlTransport: HTTPTransport {
    /// Returns the current certificate authorities as PEM text, or nil if they cannot be read.
    package typealias AuthorityReader = @Sendable () -> [UInt8]?

    private let loop: CurlLoop
    private let configuration: Mutex<CurlConfiguration>
    private let readAuthorities: AuthorityReader?

    /// - Throws: `connectFailed` if libcurl or the thread cannot be started.
    public convenience init(configuration: CurlConfiguration) throws(HTTPTransportError) {
        try self.init(configuration: configuration, readAuthorities: nil)
    }

    /// A transport that follows a rotation of the server's certificate authority.
    ///
    /// - Parameter readAuthorities: Called after each TLS failure. Other authorities replace the known ones, with the
    ///   same effect on running requests as `present`. A failed GET is then sent again. A write is not, because its
    ///   caller may no longer have the right to send it.
    package init(configuration: CurlConfiguration, readAuthorities: AuthorityReader?) throws(HTTPTransportError) {
        self.configuration = Mutex(configuration)
        self.readAuthorities = readAuthorities
        self.loop = try CurlLoop.start()
    }

    deinit { self.loop.post(.shutDown) }

    /// Uses this client certificate for all later requests, over new connections.
    ///
    /// Running requests with a total time limit continue. Those without one, such as watches, end with
    /// `connectionLost`. Otherwise they would remain on the old connection, where no short request could time out and
    /// reveal that the connection is dead.
    public func present(certificate: [UInt8], key: [UInt8]) {
        self.changeTLS { ($0.clientCertificate, $0.clientKey) = (certificate, key) }
    }

    private func changeTLS(_ change: (inout CurlTLS) -> Void) {
        self.configuration.withLock { configuration in
            let before: CurlTLS = configuration.tls
            change(&configuration.tls)
            if configuration.tls != before { self.loop.post(.endStreams(exceptWith: configuration.tls)) }
        }
    }

    public func send(_ request: HTTPRequest) async throws(HTTPTransportError) -> HTTPResponse {
        try Self.check(request)
        let used: CurlConfiguration = self.configuration.withLock { $0 }
        do throws(HTTPTransportError) {
            return try await self.send(request, with: used)
        } catch {
            guard error.code == .tlsFailed, let authorities = self.readAuthorities?(), !authorities.isEmpty,
                authorities != used.tls.authorities
            else { throw error }
            self.changeTLS { $0.authorities = authorities }
            guard request.method == "GET" else { throw error }
            return try await self.send(request, with: self.configuration.withLock { $0 })
        }
    }

    private func send(
        _ request: HTTPRequest, with configuration: CurlConfiguration
    ) async throws(HTTPTransportError) -> HTTPResponse {
        let transfer = CurlTransfer(request: request, configuration: configuration, loop: self.loop)
        let lifetime = CurlTransferLifetime(transfer)
        self.loop.post(.start(transfer))
        let head = try await transfer.head()
        return HTTPResponse(
            status: head.status, headers: head.headers,
            body: HTTPBody { () async throws(HTTPTransportError) in try await lifetime.transfer.nextChunk() })
    }

    /// Refuses text that could end a line of the request and start another (header injection).
    private static func check(_ request: HTTPRequest) throws(HTTPTransportError) {
        guard request.target.utf8.first == UInt8(ascii: "/"), request.target.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7f })
        else {
            throw HTTPTransportError(
                .protocolViolation, "target: found \(request.target.debugDescription), expected a percent-encoded path")
        }
        for field in request.headers.fields {
            let isPlain = (field.name + field.value).utf8.allSatisfy { $0 != 0 && $0 != 10 && $0 != 13 }
            guard isPlain, !field.name.isEmpty else {
                throw HTTPTransportError(
                    .protocolViolation, "header \(field.name.debugDescription): found a line break or NUL")
            }
        }
    }
}

/// Ends the exchange when the body is released.
private final class CurlTransferLifetime: Sendable {
    let transfer: CurlTransfer

    init(_ transfer: CurlTransfer) { self.transfer = transfer }

    deinit { self.transfer.cancel() }
}
