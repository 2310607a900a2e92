import CMicroHTTPD
import Glibc
import Synchronization

/// One request and its response, driven by callbacks from the daemon's thread.
///
/// That thread must not wait. For the handler and for each part of a streamed body, the connection is suspended while
/// a task computes the next state.
///
/// `@unchecked Sendable`: the library makes no callback for a suspended connection, and a task touches the state only
/// before it resumes the connection, which takes the library's lock.
final class Exchange: @unchecked Sendable {
    private typealias NextPart = @Sendable () async throws -> [UInt8]?

    private enum State {
        case new
        case receiving
        /// The body is refused. Some more of it is read and dropped, because a client that is still sending could miss
        /// the response.
        case discarding(refusal: ServedAnswer, bytesLeft: Int)
        case received
        case answered(ServedAnswer)
        case streaming(unsent: ArraySlice<UInt8>, next: NextPart)
        case complete
        /// The connection is to be closed.
        case broken
    }

    /// The most bytes of a refused body that are read.
    private static let discardLimit = 8 << 20

    private let connection: OpaquePointer
    private let exchanges: Exchanges
    private var request: ServedRequest
    private var state = State.new
    private var isCounted = false

    init(target: String, on connection: OpaquePointer, in exchanges: Exchanges) {
        self.connection = connection
        self.exchanges = exchanges
        self.request = ServedRequest(method: "", target: target)
    }

    /// Called after the headers, for each part of the body, and then without bytes until there is a response.
    ///
    /// - Returns: False to close the connection.
    func advance(method: UnsafePointer<CChar>, received bytes: UnsafeRawBufferPointer) -> Bool {
        let configuration = self.exchanges.configuration
        switch self.state {
        case .new:
            self.isCounted = self.exchanges.open()
            guard self.isCounted else { return false }
            guard cmhd_header_bytes(self.connection) <= configuration.headerLimit else {
                return self.send(
                    .text("the request's headers exceed the limit of \(configuration.headerLimit) bytes\n", status: 431)
                )
            }
            self.readHead(method: String(cString: method))
            self.updateConnection { $0.rest($1) }
            self.state = .receiving
            let length = self.request.header("Content-Length").flatMap { UInt64($0) }.map(Int.init(clamping:)) ?? 0
            guard length > configuration.bodyLimit else { break }
            guard length <= Self.discardLimit, self.request.header("Expect") == nil else {
                return self.send(self.bodyTooLarge)
            }
            self.discard(self.bodyTooLarge)
        case .receiving where bytes.isEmpty:
            // The library calls again at once. Suspended now, it would go on reading afterwards, and drop a client that
            // has closed its sending side.
            self.state = .received
        case .received:
            guard self.updateConnection({ $0.occupy($1) }) else {
                let limit = configuration.connectionLimit
                return self.send(.text("the server is at its limit of \(limit) requests at a time\n", status: 503))
            }
            self.suspend { [request, exchanges] in .answered(await exchanges.handler(request)) }
        case .receiving where self.request.body.count + bytes.count > configuration.bodyLimit:
            self.discard(self.bodyTooLarge)
        case .receiving:
            if self.updateConnection({ $0.hold(bytes.count, for: $1) }) {
                self.request.body.append(contentsOf: bytes)
            } else {
                self.discard(.text("the server is at its limit of memory for the bodies of requests\n", status: 503))
            }
        case .discarding(let refusal, let left):
            if bytes.isEmpty { return self.send(refusal) }
            // The library takes no response in the middle of a body.
            guard bytes.count <= left else { return false }
            self.state = .discarding(refusal: refusal, bytesLeft: left - bytes.count)
        case .answered(let answer):
            return self.send(answer)
        case .streaming, .complete, .broken:
            return false
        }
        return true
    }

    /// Called once, when the response has been sent or the connection has ended.
    func end() {
        self.updateConnection { $0.rest($1) }
        if self.isCounted { self.exchanges.close() }
    }

    private func updateConnection<Value: Sendable>(_ update: (inout Connections, Connections.ID) -> Value) -> Value {
        let id = Connections.ID(bitPattern: self.connection)
        return self.exchanges.connections.withLock { update(&$0, id) }
    }

    private var bodyTooLarge: ServedAnswer {
        .text("the request's body exceeds the limit of \(self.exchanges.configuration.bodyLimit) bytes\n", status: 413)
    }

    private func discard(_ refusal: ServedAnswer) {
        self.dropBody()
        self.state = .discarding(refusal: refusal, bytesLeft: Self.discardLimit)
    }

    /// Frees the request's body. From then on the connection only waits for its client.
    private func dropBody() {
        self.request.body = []
        self.updateConnection { $0.rest($1) }
    }

    private func readHead(method: String) {
        self.request.method = method
        self.request.isFromLoopback = Loopback.isAtBothEnds(of: cmhd_socket(self.connection))
        MHD_get_connection_values(
            self.connection, cmhd_header_kind,
            { context, _, name, value in
                guard let context, let name else { return cmhd_no }
                Unmanaged<Exchange>.fromOpaque(context).takeUnretainedValue().request.headers
                    .append((String(cString: name), value.map { String(cString: $0) } ?? ""))
                return cmhd_yes
            }, Unmanaged.passUnretained(self).toOpaque())
        if let session = cmhd_tls_session(self.connection) {
            self.request.clientCertificate = self.exchanges.configuration.tls?.clientCertificate(of: session)
        }
    }

    private func suspend(until next: @escaping @Sendable () async -> State) {
        MHD_suspend_connection(self.connection)
        let isScheduled = self.exchanges.schedule { self.resume(in: await next()) }
        if !isScheduled { self.resume(in: .broken) }
    }

    private func resume(in state: State) {
        self.state = state
        MHD_resume_connection(self.connection)
    }

    // MARK: The response

    private func send(_ answer: ServedAnswer) -> Bool {
        let response: OpaquePointer?
        switch answer.body {
        case .bytes(let bytes):
            self.state = .complete
            self.dropBody()
            response = bytes.withUnsafeBytes {
                MHD_create_response_from_buffer($0.count, .init(mutating: $0.baseAddress), cmhd_must_copy)
            }
        case .stream where self.request.method == "HEAD" || answer.status == 304:
            // These have no body, but the library would still send the last chunk of a stream.
            return self.send(ServedAnswer(status: answer.status, headers: answer.headers, body: .bytes([])))
        case .stream(let next):
            self.state = .streaming(unsent: [], next: next)
            response = MHD_create_response_from_callback(
                cmhd_size_unknown, 16 << 10,
                { context, _, buffer, capacity in
                    guard let context else { return cmhd_end_with_error }
                    return Unmanaged<Exchange>.fromOpaque(context).takeUnretainedValue()
                        .fill(UnsafeMutableRawBufferPointer(start: buffer, count: capacity))
                }, Unmanaged.passUnretained(self).toOpaque(), nil)
        case .lost:
            response = nil
        }
        guard let response else { return false }
        defer { MHD_destroy_response(response) }
        // The library drops headers that are malformed, or that it must set itself.
        for (name, value) in answer.headers { MHD_add_response_header(response, name, value) }
        return MHD_queue_response(self.connection, UInt32(clamping: answer.status), response) == cmhd_yes
    }

    /// Called whenever the socket has taken the previous bytes of a streamed body, so a slow client slows the stream.
    ///
    /// - Returns: The number of bytes written to `buffer`, or one of the library's marks for the end.
    private func fill(_ buffer: UnsafeMutableRawBufferPointer) -> Int {
        switch self.state {
        case .streaming(let unsent, let next) where unsent.isEmpty:
            let socket = cmhd_socket(self.connection)
            self.suspend { await Self.state(after: next, socket: socket) }
            return 0
        case .streaming(let unsent, let next):
            let part = unsent.prefix(buffer.count)
            part.withUnsafeBytes { buffer.copyMemory(from: $0) }
            self.state = .streaming(unsent: unsent.dropFirst(part.count), next: next)
            return part.count
        case .complete:
            return cmhd_end_of_stream
        case .new, .receiving, .discarding, .received, .answered, .broken:
            return cmhd_end_with_error
        }
    }

    /// Waits for the next part, unless the client leaves first. The library does not watch a suspended connection, so
    /// a quiet stream would otherwise hold its connection forever.
    private static func state(after next: @escaping NextPart, socket: Int32) async -> State {
        await withTaskGroup(of: State.self) { group in
            group.addTask {
                do {
                    let part = try await next()
                    // A stream may answer cancellation with nil, which must not look like a complete body.
                    try Task.checkCancellation()
                    return part.map { .streaming(unsent: $0[...], next: next) } ?? .complete
                } catch {
                    return .broken
                }
            }
            group.addTask {
                var events = pollfd(fd: socket, events: cmhd_poll_peer_closed, revents: 0)
                while (try? await Task.sleep(for: .seconds(1))) != nil, poll(&events, 1, 0) <= 0 {}
                return .broken
            }
            defer { group.cancelAll() }
            return await group.next() ?? .broken
        }
    }
}
