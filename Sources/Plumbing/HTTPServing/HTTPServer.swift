import Services

/// Why the server could not listen for connections.
public struct ListeningError: Error, Hashable, CustomStringConvertible {
    public let address: String
    public let reason: String

    init(_ configuration: HTTPServerConfiguration, reason: String) {
        self.address = "\(configuration.host):\(configuration.port)"
        self.reason = reason
    }

    public var description: String { "\(self.address): \(self.reason)" }
}

/// An HTTP/1.1 server as a service. When it is cancelled, it finishes the requests in progress.
package struct HTTPServer: Service {
    package typealias Handler = @Sendable (ServedRequest) async -> ServedAnswer

    private let configuration: HTTPServerConfiguration
    private let handler: Handler
    private let onReady: @Sendable (Int) -> Void

    /// - Parameter onReady: Called with the port once the server accepts connections.
    package init(
        _ configuration: HTTPServerConfiguration, onReady: @escaping @Sendable (Int) -> Void = { _ in },
        handler: @escaping Handler
    ) {
        self.configuration = configuration
        self.handler = handler
        self.onReady = onReady
    }

    /// - Throws: `ListeningError` if the address or the certificates cannot be used.
    package func run() async throws {
        let exchanges = Exchanges(self.configuration, handler: self.handler)
        let daemon = try Daemon(exchanges)
        self.onReady(daemon.port)
        // The work and the shutdown have tasks of their own, because both must go on after cancellation.
        let work = Task { await exchanges.work() }
        await Task.untilCancelled()
        daemon.refuseConnections()
        await Task { await exchanges.finish() }.value
        await work.value
        daemon.stop()
    }
}
