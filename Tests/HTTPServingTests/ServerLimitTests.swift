import HTTPServing
import Testing

@Suite("Clients that take more than their share of a server")
struct ServerLimitTests {
    private static let get = "GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n"

    private static func post(length: Int) -> String {
        "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: \(length)\r\n\r\n"
    }

    private static func answer(to request: String, at port: Int) throws -> String {
        let client = try RawConnection(port: port)
        defer { client.close() }
        try client.send(request)
        return try client.receiveAll()
    }

    @Test(
        "connections that wait for their clients do not keep a probe out",
        arguments: ["", "GET / HT", "GET / HTTP/1.1\r\nHost: a\r\n\r\n", Self.post(length: 100) + "abc"])
    func waitingConnections(sent: String) async throws {
        try await Serving.run(
            { ($0.connectionLimit, $0.idleSeconds) = (4, 3600) }, handler: { _ in .text("ok") },
            onPort: { port in
                try await offThePool {
                    let others = try (0..<40).map { _ in
                        let other = try RawConnection(port: port)
                        try other.send(sent)
                        if sent.hasSuffix("a\r\n\r\n") { _ = try other.receive(until: "ok") }
                        return other
                    }
                    defer { for other in others { other.close() } }
                    #expect(try Self.answer(to: Self.get, at: port).hasPrefix("HTTP/1.1 200"))
                    // The oldest one was closed.
                    _ = try others[0].receiveAll()
                }
            })
    }

    @Test("a request in progress keeps its connection, and one above the limit is refused at once")
    func busyConnections() async throws {
        let (begun, finished) = (Gate(), Gate())
        try await Serving.run(
            { $0.connectionLimit = 1 },
            handler: { _ in
                begun.open()
                await finished.wait()
                return .text("ok")
            },
            onPort: { port in
                defer { finished.open() }
                async let first = offThePool { try Self.answer(to: Self.get, at: port) }
                await begun.wait()
                let second = try await offThePool { try Self.answer(to: Self.get, at: port) }
                #expect(second.hasPrefix("HTTP/1.1 503") && second.hasSuffix("limit of 1 requests at a time\n"))
                finished.open()
                #expect(try await first.hasPrefix("HTTP/1.1 200"))
            })
    }

    @Test("a large upload is refused before its body is sent")
    func declaredBody() async throws {
        try await Serving.run(
            { $0.bodyLimit = 0 }, handler: { _ in .text("ok") },
            onPort: { port in
                let answer = try await offThePool { try Self.answer(to: Self.post(length: 30_000_000), at: port) }
                #expect(answer.hasPrefix("HTTP/1.1 413") && answer.hasSuffix("the limit of 0 bytes\n"))
            })
    }

    @Test("unfinished uploads do not fill the memory: the largest is ended, and a small request is served")
    func unfinishedUploads() async throws {
        try await Serving.run(
            { ($0.bodyLimit, $0.idleSeconds) = (1000, 3600) }, handler: { .text("\($0.body.count)") },
            onPort: { port in
                try await offThePool {
                    let uploads = try [999, 990, 990, 990].map { count in
                        let upload = try RawConnection(port: port)
                        try upload.send(Self.post(length: 1000) + String(repeating: "x", count: count))
                        // Once a later request is answered, the server has read this one.
                        _ = try Self.answer(to: Self.get, at: port)
                        return upload
                    }
                    let small = try RawConnection(port: port)
                    defer { for connection in uploads + [small] { connection.close() } }
                    try small.send(Self.post(length: 100) + String(repeating: "x", count: 100))
                    #expect(try small.receive(until: "\r\n\r\n100").hasPrefix("HTTP/1.1 200"))
                    #expect(try uploads[0].receiveAll().isEmpty)
                    try uploads[1].send(String(repeating: "x", count: 10))
                    #expect(try uploads[1].receive(until: "\r\n\r\n1000").hasPrefix("HTTP/1.1 200"))
                }
            })
    }

    @Test("only 127.0.0.1 counts as the loopback address", arguments: [(1 as UInt8, true), (6, false)])
    func loopback(lastByte: UInt8, isLoopback: Bool) async throws {
        try await Serving.run(
            handler: { .text("\($0.isFromLoopback)") },
            onPort: { port in
                try await offThePool {
                    let client = try RawConnection(port: port, fromLoopback: lastByte)
                    defer { client.close() }
                    try client.send(Self.get)
                    #expect(try client.receiveAll().hasSuffix("\(isLoopback)"))
                }
            })
    }
}
