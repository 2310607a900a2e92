import Foundation
import HTTPTransport
import Testing

@Suite("A write on a connection that ends")
struct RepeatedWriteTests {
    /// A minimal HTTP/2 server. It answers with 200, but the first request with a body gets a GOAWAY frame and the end of
    /// the connection. The second argument says whether the frame reports that request as processed.
    /// If the third is `true`, the first response stays open like a watch, and so does its connection.
    private static let script = """
        import signal, socket, ssl, sys, threading
        signal.pthread_sigmask(signal.SIG_UNBLOCK, {signal.SIGTERM})
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(sys.argv[1] + '/server.pem', sys.argv[1] + '/server.key')
        context.set_alpn_protocols(['h2'])
        def frame(kind, flags, stream, body=b''):
            return len(body).to_bytes(3, 'big') + bytes([kind, flags]) + stream.to_bytes(4, 'big') + body
        writes = []
        def serve(connection, number):
            connection = context.wrap_socket(connection, server_side=True)
            stream = connection.makefile('rb')
            stream.read(24)
            connection.sendall(frame(4, 0, 0))
            while len(head := stream.read(9)) == 9:
                stream.read(int.from_bytes(head[:3], 'big'))
                kind, flags, identifier = head[3], head[4], int.from_bytes(head[5:], 'big')
                if kind == 4 and not flags & 1: connection.sendall(frame(4, 1, 0))
                if kind > 1 or not flags & 1: continue
                if kind == 0 and not writes:
                    writes.append(identifier)
                    last = identifier if sys.argv[2] == 'true' else max(0, identifier - 2)
                    connection.sendall(frame(7, 0, 0, last.to_bytes(4, 'big') + bytes(4)))
                    if sys.argv[3] == 'true': continue
                    connection.shutdown(socket.SHUT_WR)
                    return stream.read()
                connection.sendall(frame(1, 4 if number == 1 and sys.argv[3] == 'true' else 5, identifier, b'\\x88'))
        server = socket.create_server(('127.0.0.1', 0))
        print(server.getsockname()[1], flush=True)
        number = 0
        while True:
            connection, _ = server.accept()
            number += 1
            threading.Thread(target=serve, args=(connection, number), daemon=True).start()
        """

    /// Sends a read, then a write. On a busy machine the write may get a new connection.
    private func write(isProcessed: Bool, besideWatch: Bool = false) async throws -> Int {
        let folder = try TestCertificates.make()
        defer { try? FileManager.default.removeItem(at: folder) }
        let server = try LoopbackServer(
            script: Self.script, arguments: [folder.path, "\(isProcessed)", "\(besideWatch)"])
        defer { withExtendedLifetime(server) {} }
        let transport = try CurlTransport(
            configuration: CurlConfiguration(
                server: "https://localhost:\(server.port)", tls: CurlTLS(skipsVerification: true), proxy: .none))
        let read = try await transport.send(HTTPRequest(target: "/"))
        defer { withExtendedLifetime(read) {} }
        if !besideWatch { _ = try await read.body.collect(upTo: 10) }
        return try await transport.send(HTTPRequest(method: "PATCH", target: "/", body: [1])).status
    }

    @Test("is repeated if the server says that it did not process it", arguments: [false, true])
    func unprocessed(besideWatch: Bool) async throws {
        #expect(try await self.write(isProcessed: false, besideWatch: besideWatch) == 200)
    }

    @Test("is not repeated if it may have taken effect, and the error says so")
    func processed() async {
        let error = await #expect(throws: HTTPTransportError.self) { try await self.write(isProcessed: true) }
        #expect(error?.code == .connectionLost)
        #expect(error?.detail.contains("may have taken effect") == true, "\(String(describing: error))")
    }
}
