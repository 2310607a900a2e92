import Foundation
import HTTPTransport
import Testing

@Suite("A connection without data")
struct SilentConnectionTests {
    /// Each answer of the server is the number of its connection, counted from 1. On the first
    /// connection, the first response stays open like a watch, and the third request gets no answer. With the argument
    /// `events`, the open response sends an event every 50 ms.
    private static let handler = """
        def watch(connection, identifier):
            while True:
                time.sleep(0.05)
                connection.sendall(frame(0, 0, identifier, b'.'))
        def serve(connection, number, frames):
            requests = 0
            for kind, flags, identifier in frames:
                if kind != 1: continue
                requests += 1
                if number == 1 and requests == 3: continue
                isWatch = number == 1 and requests == 1
                connection.sendall(
                    frame(1, 4, identifier, b'\\x88') + frame(0, 0 if isWatch else 1, identifier, str(number).encode()))
                if isWatch and 'events' in sys.argv:
                    threading.Thread(target=watch, args=(connection, identifier), daemon=True).start()
        """

    @Test(
        "a request that times out over HTTP/2 closes the connection and the watch on it; the next request opens another one",
        arguments: [HTTPTimeLimits(idle: .seconds(1.5)), HTTPTimeLimits(idle: nil, total: .seconds(1.5))])
    func silentConnection(limits: HTTPTimeLimits) async throws {
        try await self.withServer { transport in
            let watch = try await transport.send(HTTPRequest(target: "/watch", limits: .none)).body
                .makeAsyncIterator()
            #expect(try await watch.text() == "1")
            #expect(try await transport.text() == "1")
            await #expect(throws: HTTPTransportError(.timedOut)) {
                try await transport.send(HTTPRequest(target: "/", limits: limits))
            }
            await #expect(throws: HTTPTransportError(.connectionLost)) { try await watch.text() }
            #expect(try await transport.text() == "2")
        }
    }

    @Test("a slow request over HTTP/2 ends alone while the watch on its connection has events")
    func slowRequest() async throws {
        try await self.withServer("events") { transport in
            let watch = try await transport.send(HTTPRequest(target: "/watch", limits: .none)).body
                .makeAsyncIterator()
            #expect(try await watch.text()?.first == "1")
            #expect(try await transport.text() == "1")
            await #expect(throws: HTTPTransportError(.timedOut)) {
                try await transport.send(HTTPRequest(target: "/", limits: HTTPTimeLimits(idle: .seconds(1.5))))
            }
            #expect(try await watch.text()?.first == ".")
            #expect(try await transport.text() == "1")
        }
    }

    private func withServer(_ arguments: String..., body: (CurlTransport) async throws -> Void) async throws {
        try await HTTP2Server.run(Self.handler, arguments: arguments, body: body)
    }

    @Test("a server that accepts connections and never responds: no connection, and nothing was sent")
    func neverSpeaks() async throws {
        let script = """
            import signal, socket
            signal.pthread_sigmask(signal.SIG_UNBLOCK, {signal.SIGTERM})
            server = socket.create_server(('127.0.0.1', 0))
            print(server.getsockname()[1], flush=True)
            while True: connections = [server.accept()]
            """
        let server = try LoopbackServer(script: script, arguments: [])
        let transport = try CurlTransport(
            configuration: CurlConfiguration(server: "https://127.0.0.1:\(server.port)", proxy: .none))
        let waiting = Task { try await transport.send(HTTPRequest(target: "/")).status }
        let limits = HTTPTimeLimits(idle: nil, total: .milliseconds(300))
        await #expect(throws: HTTPTransportError(.connectFailed)) {
            try await transport.send(HTTPRequest(target: "/", limits: limits))
        }
        waiting.cancel()
        _ = await waiting.result
    }
}

extension HTTPTimeLimits {
    /// No limits, for tests that may have to wait while other processes use the machine.
    fileprivate static let none = HTTPTimeLimits(connect: nil, idle: nil)
}

extension CurlTransport {
    fileprivate func text() async throws -> String? {
        try await self.send(HTTPRequest(target: "/", limits: .none)).body.makeAsyncIterator().text()
    }
}

extension HTTPBody.AsyncIterator {
    fileprivate func text() async throws -> String? {
        var iterator = self
        return try await iterator.next().map { String(decoding: $0, as: UTF8.self) }
    }
}
