import Foundation
import HTTPTransport

/// A minimal HTTP/2 server with TLS on a loopback port.
enum HTTP2Server {
    /// Runs `body` with a transport to a new server.
    ///
    /// - Parameters:
    ///   - handler: Python that defines `serve(connection, number, frames)`. It is called for each connection, counted
    ///     from 1. `frames` yields the kind, flags and stream of each frame; settings are already acknowledged.
    ///   - arguments: The handler finds them from `sys.argv[2]` on.
    static func run<Result>(
        _ handler: String, arguments: [String], body: (CurlTransport) async throws -> Result
    ) async throws -> Result {
        let folder = try TestCertificates.make()
        defer { try? FileManager.default.removeItem(at: folder) }
        let server = try LoopbackServer(script: Self.script(handler), arguments: [folder.path] + arguments)
        defer { withExtendedLifetime(server) {} }
        let transport = try CurlTransport(
            configuration: CurlConfiguration(
                server: "https://localhost:\(server.port)", tls: CurlTLS(skipsVerification: true), proxy: .none))
        return try await body(transport)
    }

    private static func script(_ handler: String) -> String {
        """
        import signal, socket, ssl, sys, threading, time
        signal.pthread_sigmask(signal.SIG_UNBLOCK, {signal.SIGTERM})
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(sys.argv[1] + '/server.pem', sys.argv[1] + '/server.key')
        context.set_alpn_protocols(['h2'])
        def frame(kind, flags, stream, body=b''):
            return len(body).to_bytes(3, 'big') + bytes([kind, flags]) + stream.to_bytes(4, 'big') + body
        def read_frames(connection):
            stream = connection.makefile('rb')
            stream.read(24)
            connection.sendall(frame(4, 0, 0))
            while len(head := stream.read(9)) == 9:
                stream.read(int.from_bytes(head[:3], 'big'))
                kind, flags = head[3], head[4]
                if kind == 4 and not flags & 1: connection.sendall(frame(4, 1, 0))
                yield kind, flags, int.from_bytes(head[5:], 'big')
        \(handler)
        def start(connection, number):
            connection = context.wrap_socket(connection, server_side=True)
            serve(connection, number, read_frames(connection))
        server = socket.create_server(('127.0.0.1', 0))
        print(server.getsockname()[1], flush=True)
        number = 0
        while True:
            connection, _ = server.accept()
            number += 1
            threading.Thread(target=start, args=(connection, number), daemon=True).start()
        """
    }
}
