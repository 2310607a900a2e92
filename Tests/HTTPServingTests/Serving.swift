import HTTPServing
import HTTPTransport
import Synchronization

/// Runs a server on a free port of 127.0.0.1 during a test.
enum Serving {
    /// Runs `body` with a client of the server, then shuts the server down gracefully.
    static func run(
        _ change: (inout HTTPServerConfiguration) -> Void = { _ in }, handler: @escaping HTTPServer.Handler,
        body:
            @escaping (_ transport: CurlTransport, _ shutDown: @escaping @Sendable () async -> Void) async throws ->
            Void
    ) async throws {
        try await self.run(
            change, handler: handler,
            onReady: { port, shutDown in
                let transport = try CurlTransport(
                    configuration: CurlConfiguration(server: "http://127.0.0.1:\(port)", proxy: .none))
                try await body(transport, shutDown)
            })
    }

    /// Runs `body` with the server's port, for tests that make their own connections.
    static func run(
        _ change: (inout HTTPServerConfiguration) -> Void = { _ in }, handler: @escaping HTTPServer.Handler,
        onPort body: @escaping (_ port: Int) async throws -> Void
    ) async throws {
        try await self.run(change, handler: handler, onReady: { port, _ in try await body(port) })
    }

    private static func run(
        _ change: (inout HTTPServerConfiguration) -> Void, handler: @escaping HTTPServer.Handler,
        onReady body: (_ port: Int, _ shutDown: @escaping @Sendable () async -> Void) async throws -> Void
    ) async throws {
        var configuration = HTTPServerConfiguration(host: "127.0.0.1", port: 0)
        change(&configuration)
        let (ports, sender) = AsyncStream<Int>.makeStream()
        let server = HTTPServer(configuration, onReady: { sender.yield($0) }, handler: handler)
        let running = Task {
            defer { sender.finish() }
            try await server.run()
        }
        do {
            if let port = await ports.first(where: { _ in true }) { try await body(port) { running.cancel() } }
        } catch {
            running.cancel()
            _ = await running.result
            throw error
        }
        running.cancel()
        try await running.value
    }
}

/// Makes callers wait until it is opened.
final class Gate: Sendable {
    private let state = Mutex<(isOpen: Bool, waiters: [CheckedContinuation<Void, Never>])>((false, []))

    func wait() async {
        await withCheckedContinuation { continuation in
            let isOpen = self.state.withLock { state in
                if !state.isOpen { state.waiters.append(continuation) }
                return state.isOpen
            }
            if isOpen { continuation.resume() }
        }
    }

    func open() {
        let waiters = self.state.withLock { state in
            state.isOpen = true
            defer { state.waiters = [] }
            return state.waiters
        }
        for waiter in waiters { waiter.resume() }
    }
}
