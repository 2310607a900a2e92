import FoundationEssentials
import HTTPTransport
import Synchronization

/// A certificate and its key, both as PEM text, with which the client authenticates.
struct ClientCertificate: Sendable, Equatable {
    let certificate: [UInt8]
    let key: [UInt8]

    /// Nil if either is missing.
    init?(certificate: [UInt8]?, key: [UInt8]?) {
        guard let certificate, let key else { return nil }
        self.certificate = certificate
        self.key = key
    }
}

extension CurlTLS {
    var client: ClientCertificate? { ClientCertificate(certificate: self.clientCertificate, key: self.clientKey) }
}

/// A source of client certificates that are replaced while the process runs.
protocol ClientCertificateSource: Sendable {
    /// The newest known certificate. Does not wait for a new one.
    var clientCertificate: ClientCertificate? { get }
}

/// Sends every request with the newest client certificate. Watches that use an older certificate end, so that they
/// restart with the new one.
struct RenewingTransport: HTTPTransport {
    let transport: CurlTransport
    let source: any ClientCertificateSource

    func send(_ request: HTTPRequest) async throws(HTTPTransportError) -> HTTPResponse {
        if let newest = self.source.clientCertificate {
            self.transport.present(certificate: newest.certificate, key: newest.key)
        }
        return try await self.transport.send(request)
    }
}

/// Client certificate and key files that another program replaces before the certificate expires. The files are read
/// again if the last read was at least a minute ago.
///
/// During a replacement the two files may not match. Both are therefore read twice, and used once they no longer
/// change.
final class ClientCertificateFiles: ClientCertificateSource {
    private struct State {
        var known: ClientCertificate
        var readAt: ContinuousClock.Instant
    }

    private static let lifetime = Duration.seconds(60)

    private let read: @Sendable () -> ClientCertificate?
    private let now: @Sendable () -> ContinuousClock.Instant
    private let state: Mutex<State>

    init(
        _ known: ClientCertificate, now: @escaping @Sendable () -> ContinuousClock.Instant = { .now },
        read: @escaping @Sendable () -> ClientCertificate?
    ) {
        self.read = read
        self.now = now
        self.state = Mutex(State(known: known, readAt: now()))
    }

    var clientCertificate: ClientCertificate? {
        let now = self.now()
        return self.state.withLock { state in
            if now - state.readAt >= Self.lifetime {
                state.readAt = now
                if let found = self.read(), found == self.read() { state.known = found }
            }
            return state.known
        }
    }
}
