import CMicroHTTPD
import Glibc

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
        /// The body is over the limit. Its rest is read and dropped, because a client that is still sending would
        /// miss the response.
        case discarding
        case received
        case answered(ServedAnswer)
        case streaming(unsent: ArraySlice<UInt8>, next: NextPart)
        case complete
        /// The connection is to be closed.
        case broken
    }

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
            self.state = .receiving
        case .receiving where bytes.isEmpty:
            // The library calls again at once. Suspended now, it would go on reading afterwards, and drop a client that
            // has closed its sending side.
            self.state = .received
        case .received:
            self.suspend { [request, exchanges] in .answered(await exchanges.handler(request)) }
        case .receiving where self.request.body.count + bytes.count > configuration.bodyLimit:
            self.request.body = []
            self.state = .discarding
        case .receiving:
            self.request.body.append(contentsOf: bytes)
        case .discarding:
            guard bytes.isEmpty else { break }
            return self.send(
                .text("the request's body exceeds the limit of \(configuration.bodyLimit) bytes\n", status: 413))
        case .answered(let answer):
            return self.send(answer)
        case .streaming, .complete, .broken:
            return false
        }
        return true
    }

    /// Called once, when the response has been sent or the connection has ended.
    func end() {
        if self.isCounted { self.exchanges.close() }
    }

    private func readHead(method: String) {
        self.request.method = method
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
