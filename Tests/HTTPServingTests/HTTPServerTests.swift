import HTTPServing
import HTTPTransport
import Synchronization
import Testing

@Suite("The HTTP server", .timeLimit(.minutes(20)))
struct HTTPServerTests {
    private static let limits = HTTPTimeLimits.patient

    private static func echo(_ request: ServedRequest) -> ServedAnswer { .text("\(request.body.count)") }

    private static func text(_ response: HTTPResponse) async throws -> String {
        String(decoding: try await response.body.collect(upTo: 1 << 20), as: UTF8.self)
    }

    @Test("a body up to the limit is read, a longer one is a 413 that names the limit")
    func bodyLimit() async throws {
        try await Serving.run({ $0.bodyLimit = 1000 }, handler: { Self.echo($0) }) { transport, _ in
            for (count, status) in [(1000, 200), (1001, 413), (2_000_000, 413), (3, 200)] {
                let response = try await transport.send(
                    HTTPRequest(
                        method: "POST", target: "/", body: Array(repeating: 65, count: count), limits: Self.limits))
                #expect(response.status == status)
                let expected = status == 200 ? "\(count)" : "the request's body exceeds the limit of 1000 bytes\n"
                #expect(try await Self.text(response) == expected)
            }
        }
    }

    @Test("a request with too large headers never reaches the handler, and the next client is served")
    func headerLimit() async throws {
        try await Serving.run({ $0.headerLimit = 1000 }, handler: { Self.echo($0) }) { transport, _ in
            let long = HTTPRequest(
                target: "/", headers: ["X-Long": String(repeating: "x", count: 5000)], limits: Self.limits)
            let answer = try? await transport.send(long)
            #expect(answer?.status == 431)
            let next = try await transport.send(HTTPRequest(target: "/", limits: Self.limits))
            #expect(next.status == 200)
        }
    }

    @Test("a request in progress during shutdown is answered before the server ends")
    func shutdown() async throws {
        let (started, go) = (Gate(), Gate())
        try await Serving.run(handler: { _ in
            started.open()
            await go.wait()
            return .text("done")
        }) { transport, shutDown in
            async let answer = transport.send(HTTPRequest(target: "/", limits: Self.limits))
            await started.wait()
            await shutDown()
            go.open()
            let response = try await answer
            #expect(try await Self.text(response) == "done")
        }
    }

    @Test("a port that is in use is an error that names the address")
    func busyPort() async throws {
        try await Serving.run(
            handler: { Self.echo($0) },
            onPort: { port in
                let error = await #expect(throws: ListeningError.self) {
                    try await HTTPServer(.init(host: "127.0.0.1", port: port)) { Self.echo($0) }.run()
                }
                #expect(error?.description == "127.0.0.1:\(port): Address already in use")
            })
    }

    @Test("one connection serves several requests, and the handler gets each as it was sent")
    func keepAlive() async throws {
        try await Serving.run(
            handler: { .text("\($0.method) \($0.target) \($0.headers.map { "\($0.name)=\($0.value)" }) \($0.body);") },
            onPort: { port in
                try await offThePool {
                    let client = try RawConnection(port: port)
                    defer { client.close() }
                    try client.send("GET /a%2Fb?c=%20+d&e HTTP/1.1\r\nHost: a\r\nx-B: 1\r\nX-b: 2\r\n\r\n")
                    #expect(
                        try client.receive(until: "];").hasSuffix(
                            #"GET /a%2Fb?c=%20+d&e ["Host=a", "x-B=1", "X-b=2"] [];"#))
                    try client.send("PUT / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nA\r\n1\r\nB\r\n0\r\n\r\n")
                    #expect(
                        try client.receive(until: "];").hasSuffix(#"PUT / ["Transfer-Encoding=chunked"] [65, 66];"#))
                }
            })
    }

    @Test("a client that closes its sending side after the request gets the response")
    func halfClosed() async throws {
        try await Serving.run(
            handler: { request in
                try? await Task.sleep(for: .milliseconds(50))
                return Self.echo(request)
            },
            onPort: { port in
                try await offThePool {
                    let client = try RawConnection(port: port)
                    defer { client.close() }
                    try client.send("\(Self.get)\r\n")
                    client.closeSendingSide()
                    #expect(try client.receiveAll().hasSuffix("\r\n\r\n0"))
                }
            })
    }

    // MARK: Streams

    @Test(
        "a response that may have no body ends with its headers",
        arguments: [("HEAD", 200), ("GET", 204), ("GET", 304)])
    func withoutBody(method: String, status: Int) async throws {
        try await Serving.run(
            handler: { _ in ServedAnswer(status: status, body: .stream { nil }) },
            onPort: { port in
                try await offThePool {
                    let client = try RawConnection(port: port)
                    defer { client.close() }
                    try client.send("\(method) / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n")
                    let response = try client.receiveAll()
                    #expect(response.hasPrefix("HTTP/1.1 \(status)"))
                    #expect(response.firstRange(of: "\r\n\r\n")?.upperBound == response.endIndex)
                }
            })
    }

    @Test("a stream is read only as fast as the client receives it")
    func backPressure() async throws {
        let (partCount, asked) = (2000, Counter())
        try await Serving.run(
            handler: { _ in
                ServedAnswer(body: .stream { asked.next() < partCount ? Array(repeating: 65, count: 100_000) : nil })
            },
            onPort: { port in
                try await offThePool {
                    let stalled = try RawConnection(port: port)
                    defer { stalled.close() }
                    try stalled.send("\(Self.get)\r\n")
                    #expect(try stalled.receive(until: "AAA").hasPrefix("HTTP/1.1 200"))
                    let idle = try RawConnection(port: port)
                    defer { idle.close() }
                    #expect(!idle.hasNews(within: 500))
                    // The sockets' buffers hold a few megabytes.
                    #expect(asked.next() < partCount / 4)
                }
            })
    }

    /// A body that sends one part and then waits until it is cancelled.
    private static func quietStream(onCancel: Gate) -> ServedAnswer {
        let asked = Counter()
        return ServedAnswer(
            body: .stream {
                if asked.next() == 0 { return Array("first".utf8) }
                try? await Task.sleep(for: .seconds(3600))
                onCancel.open()
                return nil
            })
    }

    @Test("a quiet stream is cancelled when its client leaves")
    func abandonedStream() async throws {
        let cancelled = Gate()
        try await Serving.run(
            handler: { _ in Self.quietStream(onCancel: cancelled) },
            onPort: { port in
                try await offThePool {
                    let client = try RawConnection(port: port)
                    try client.send("\(Self.get)\r\n")
                    #expect(try client.receive(until: "first").hasPrefix("HTTP/1.1 200"))
                    client.close()
                }
                await cancelled.wait()
            })
    }

    @Test("shutdown cuts off a stream that does not end, and the client sees that it is incomplete")
    func endlessStream() async throws {
        try await Serving.run({ $0.idleSeconds = 3 }, handler: { _ in Self.quietStream(onCancel: Gate()) }) {
            transport, shutDown in
            let response = try await transport.send(HTTPRequest(target: "/"))
            await shutDown()
            await #expect(throws: HTTPTransportError.self) { try await Self.text(response) }
        }
    }

    // MARK: Limits

    private static let get = "GET / HTTP/1.1\r\nHost: a\r\n"

    @Test("a client that stops in the middle of its request is disconnected, and others are served in the meantime")
    func slowClient() async throws {
        try await Serving.run(
            { $0.idleSeconds = 1 }, handler: { Self.echo($0) },
            onPort: { port in
                try await offThePool {
                    let slow = try RawConnection(port: port)
                    try slow.send("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 100\r\n\r\nabc")
                    let other = try RawConnection(port: port)
                    try other.send("\(Self.get)Connection: close\r\n\r\n")
                    #expect(try other.receive(until: "\r\n\r\n0").hasPrefix("HTTP/1.1 200"))
                    // The server must close the connection, with or without an error response, but it must not report
                    // success.
                    #expect(!(try slow.receiveAll().hasPrefix("HTTP/1.1 200")))
                    slow.close()
                    other.close()
                }
            })
    }
}

private final class Counter: Sendable {
    private let count = Atomic(0)

    /// Returns 0, 1, 2 and so on.
    func next() -> Int { self.count.add(1, ordering: .relaxed).oldValue }
}
