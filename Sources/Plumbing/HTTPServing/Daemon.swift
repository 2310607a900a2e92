import CMicroHTTPD
import Glibc
import Synchronization

/// A running libmicrohttpd server. Its thread reads and writes all connections, and passes each request to an
/// `Exchange`.
///
/// 1. `init` starts it.
/// 2. `refuseConnections()` begins the shutdown.
/// 3. `stop()` ends it. No connection may be suspended by then: `Exchanges.work()` must have returned.
struct Daemon {
    private let exchanges: Unmanaged<Exchanges>
    private let socket: ListeningSocket
    private let daemon: OpaquePointer
    /// The library keeps pointers to the PEM texts.
    private let texts: [UnsafeMutablePointer<CChar>?]

    /// A connection's memory beyond the headers, for parts of the request's and the response's body.
    private static let bufferBytes = 64 << 10

    /// Connections beyond the limit, for those that are being closed or refused.
    private static let spareConnections = 16

    var port: Int { self.socket.port }

    init(_ exchanges: Exchanges) throws(ListeningError) {
        let configuration = exchanges.configuration
        if let problem = configuration.tls?.problem { throw ListeningError(configuration, reason: problem) }
        self.socket = try ListeningSocket(configuration)
        self.exchanges = .passRetained(exchanges)
        self.texts = [
            configuration.tls?.certificateChain, configuration.tls?.key, configuration.tls?.clientAuthorities,
        ]
        .map { $0.flatMap { strdup(String(decoding: $0, as: UTF8.self)) } }

        var options = Self.callbacks()
        options.context = self.exchanges.toOpaque()
        options.listening_socket = self.socket.descriptor
        options.connection_limit = UInt32(clamping: configuration.connectionLimit + Self.spareConnections)
        options.idle_seconds = UInt32(clamping: configuration.idleSeconds)
        options.connection_memory_bytes = configuration.headerLimit + Self.bufferBytes
        options.certificates = UnsafePointer(self.texts[0])
        options.key = UnsafePointer(self.texts[1])
        options.authorities = UnsafePointer(self.texts[2])
        guard let daemon = cmhd_start(options) else {
            // The socket is not closed here, because the library has done so after some of its failures.
            for text in self.texts { free(text) }
            self.exchanges.release()
            throw ListeningError(configuration, reason: "libmicrohttpd did not start")
        }
        self.daemon = daemon
    }

    func refuseConnections() {
        MHD_quiesce_daemon(self.daemon)
        // The library's thread may still use the descriptor, so it stays open until `stop()`.
        shutdown(self.socket.descriptor, Int32(SHUT_RDWR))
    }

    /// Closes all connections.
    func stop() {
        MHD_stop_daemon(self.daemon)
        close(self.socket.descriptor)
        for text in self.texts { free(text) }
        self.exchanges.release()
    }

    private static func callbacks() -> cmhd_options {
        var options = cmhd_options()
        options.on_connection = { context, connection, _, event in
            guard let context, let connection else { return }
            let exchanges = Unmanaged<Exchanges>.fromOpaque(context).takeUnretainedValue()
            let id = Connections.ID(bitPattern: connection)
            guard event == cmhd_connection_started else { return exchanges.connections.withLock { $0.remove(id) } }
            let socket = cmhd_socket(connection)
            exchanges.connections.withLock { $0.add(id, socket: socket) }
            if let session = cmhd_tls_session(connection) { exchanges.configuration.tls?.verifyClients(of: session) }
        }
        options.on_request_line = { context, target, connection in
            guard let context, let target, let connection else { return nil }
            let exchanges = Unmanaged<Exchanges>.fromOpaque(context).takeUnretainedValue()
            let exchange = Exchange(target: String(cString: target), on: connection, in: exchanges)
            return Unmanaged.passRetained(exchange).toOpaque()
        }
        options.on_request_data = { _, _, _, method, _, data, count, request in
            guard let method, let count, let request = request?.pointee else { return cmhd_no }
            let bytes = UnsafeRawBufferPointer(start: data, count: count.pointee)
            count.pointee = 0
            let exchange = Unmanaged<Exchange>.fromOpaque(request).takeUnretainedValue()
            return exchange.advance(method: method, received: bytes) ? cmhd_yes : cmhd_no
        }
        options.on_request_end = { _, _, request, _ in
            guard let exchange = request?.pointee else { return }
            request?.pointee = nil
            Unmanaged<Exchange>.fromOpaque(exchange).takeRetainedValue().end()
        }
        return options
    }
}
