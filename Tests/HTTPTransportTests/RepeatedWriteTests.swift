import HTTPTransport
import Testing

@Suite("A write on a connection that ends")
struct RepeatedWriteTests {
    /// The server answers with 200, but the first request with a body gets a GOAWAY frame and the end of
    /// the connection. The second argument says whether the frame reports that request as processed.
    /// If the third is `true`, the first response stays open like a watch, and so does its connection.
    private static let handler = """
        writes = []
        def serve(connection, number, frames):
            for kind, flags, identifier in frames:
                if kind > 1 or not flags & 1: continue
                if kind == 0 and not writes:
                    writes.append(identifier)
                    last = identifier if sys.argv[2] == 'true' else max(0, identifier - 2)
                    connection.sendall(frame(7, 0, 0, last.to_bytes(4, 'big') + bytes(4)))
                    if sys.argv[3] == 'true': continue
                    connection.shutdown(socket.SHUT_WR)
                    while connection.recv(4096): pass
                    return
                connection.sendall(frame(1, 4 if number == 1 and sys.argv[3] == 'true' else 5, identifier, b'\\x88'))
        """

    /// Sends a read, then a write. On a busy machine the write may get a new connection.
    private func write(isProcessed: Bool, besideWatch: Bool = false) async throws -> Int {
        try await HTTP2Server.run(Self.handler, arguments: ["\(isProcessed)", "\(besideWatch)"]) { transport in
            let read = try await transport.send(HTTPRequest(target: "/"))
            defer { withExtendedLifetime(read) {} }
            if !besideWatch { _ = try await read.body.collect(upTo: 10) }
            return try await transport.send(HTTPRequest(method: "PATCH", target: "/", body: [1])).status
        }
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
