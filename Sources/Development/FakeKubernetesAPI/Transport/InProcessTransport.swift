public import HTTPTransport
import KubernetesAPI
import Synchronization

/// Passes requests to a `FakeAPIServer` in the same process. Watches stream as over a socket, with one event per chunk.
///
/// The time limits of requests are ignored. After each change of the server's clock `clockMoved()` must be called.
public final class InProcessTransport: HTTPTransport {
    private struct State {
        var server: FakeAPIServer
        var watches: [Int: WatchSubscription] = [:]
        /// Events that the server has returned but the reader has not taken yet.
        var unread: [Int: [JSONTree]] = [:]
        var waiters: [Int: CheckedContinuation<Void, Never>] = [:]
        var nextID = 0
        var isClosing = false

        mutating func takeWaiters() -> [CheckedContinuation<Void, Never>] {
            defer { self.waiters.removeAll() }
            return Array(self.waiters.values)
        }
    }

    private enum Next {
        case chunk([UInt8])
        case end
        case wait
    }

    private let state: Mutex<State>

    public init(_ server: FakeAPIServer) { self.state = Mutex(State(server: server)) }

    /// Reads or changes the server between requests, then notifies the open watches.
    public func withServer<Result: Sendable>(_ body: @Sendable (inout FakeAPIServer) -> Result) -> Result {
        let (result, waiters) = self.state.withLock { state in
            (body(&state.server), state.takeWaiters())
        }
        for waiter in waiters { waiter.resume() }
        return result
    }

    /// Lets watches check whether their time limit has passed.
    public func clockMoved() { self.withServer { _ in } }

    /// Ends all open watches, like a server that shuts down. Watches that are opened later end immediately.
    public func endWatches() {
        let waiters = self.state.withLock { state in
            state.isClosing = true
            state.watches = [:]
            state.unread = [:]
            return state.takeWaiters()
        }
        for waiter in waiters { waiter.resume() }
    }

    /// Ends all open watches. Later ones work.
    package func cutWatches() { self.withState { ($0.watches, $0.unread) = ([:], [:]) } }

    /// The number of open watches. A watch closes when its response body is released.
    public var openWatchCount: Int { self.state.withLock { $0.watches.count } }

    public func send(_ request: HTTPRequest) async throws(HTTPTransportError) -> HTTPResponse {
        if Task.isCancelled { throw HTTPTransportError(.cancelled) }
        let (response, watchID) = self.withState { state -> (FakeAPIServer.Response, Int) in
            let response = state.server.respond(to: request)
            guard case .watch(let watch) = response.body else { return (response, 0) }
            state.nextID += 1
            if !state.isClosing { state.watches[state.nextID] = watch }
            return (response, state.nextID)
        }
        let body: HTTPBody
        switch response.body {
        case .watch: body = HTTPBody(nextChunk: WatchReader(transport: self, id: watchID).next)
        case .bytes(let bytes): body = HTTPBody(whole: bytes)
        }
        return HTTPResponse(status: response.status, headers: response.headers, body: body)
    }

    private func withState<Result: Sendable>(_ body: @Sendable (inout State) -> Result) -> Result {
        let (result, waiters) = self.state.withLock { state in
            (body(&state), state.takeWaiters())
        }
        for waiter in waiters { waiter.resume() }
        return result
    }

    fileprivate func close(_ id: Int) {
        self.state.withLock { state in
            state.watches[id] = nil
            state.unread[id] = nil
        }
    }

    fileprivate func nextChunk(_ id: Int) async throws(HTTPTransportError) -> [UInt8]? {
        while true {
            if Task.isCancelled { throw HTTPTransportError(.cancelled) }
            switch self.state.withLock({ Self.read(id, &$0) }) {
            case .chunk(let bytes): return bytes
            case .end: return nil
            case .wait: await self.wait(id)
            }
        }
    }

    private static func read(_ id: Int, _ state: inout State) -> Next {
        guard var watch = state.watches[id] else { return .end }
        if state.unread[id, default: []].isEmpty {
            state.unread[id] = state.server.events(for: &watch).reversed()
            state.watches[id] = watch
        }
        if let event = state.unread[id]?.popLast() { return .chunk(Array((event.text + "\n").utf8)) }
        return watch.isEnded ? .end : .wait
    }

    /// Waits for a write, a change of the clock or a cancellation. Returns immediately if there is something to read.
    private func wait(_ id: Int) async {
        await withTaskCancellationHandler {
            await withCheckedContinuation { continuation in
                let isReady = self.state.withLock { state in
                    if Task.isCancelled || Self.hasNews(id, state) { return true }
                    state.waiters[id] = continuation
                    return false
                }
                if isReady { continuation.resume() }
            }
        } onCancel: {
            self.state.withLock { $0.waiters.removeValue(forKey: id) }?.resume()
        }
    }

    /// Whether there are new events or the watch has ended. Does not advance the watch.
    private static func hasNews(_ id: Int, _ state: State) -> Bool {
        guard var watch = state.watches[id] else { return true }
        return !state.server.events(for: &watch).isEmpty || watch.isEnded
    }
}

/// Owns an open watch, which closes when the last body that refers to it is released.
private final class WatchReader: Sendable {
    private let transport: InProcessTransport
    private let id: Int

    init(transport: InProcessTransport, id: Int) {
        self.transport = transport
        self.id = id
    }

    deinit { self.transport.close(self.id) }

    @Sendable func next() async throws(HTTPTransportError) -> [UInt8]? { try await self.transport.nextChunk(self.id) }
}

extension HTTPBody {
    /// A body with a single chunk.
    init(whole bytes: [UInt8]) {
        let piece = Mutex<[UInt8]?>(bytes)
        self.init { () throws(HTTPTransportError) in
            piece.withLock { piece in
                defer { piece = nil }
                return piece
            }
        }
    }
}
