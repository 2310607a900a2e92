import Synchronization

/// The shared state of one exchange, between the task that waits for it and the thread that runs it.
///
/// The libcurl thread only adds to the buffer, and the task only empties it. Both hold the lock very briefly. Only one
/// task may wait at a time.
final class CurlTransfer: Sendable {
    struct Head: Sendable {
        let status: Int
        let headers: HTTPHeaders
    }

    private enum Waiter {
        case head(CheckedContinuation<Result<Head, HTTPTransportError>, Never>)
        case body(CheckedContinuation<Result<[UInt8]?, HTTPTransportError>, Never>)
    }

    private struct State {
        var head: Head?
        var buffer: [UInt8] = []
        var isPaused = false
        /// How the exchange ended; nil while it runs. Set only once.
        var end: Result<Void, HTTPTransportError>?
        var waiter: Waiter?
    }

    let request: HTTPRequest
    let configuration: CurlConfiguration
    private let loop: CurlLoop
    private let state = Mutex(State())

    init(request: HTTPRequest, configuration: CurlConfiguration, loop: CurlLoop) {
        self.request = request
        self.configuration = configuration
        self.loop = loop
    }

    // MARK: The waiting task

    func head() async throws(HTTPTransportError) -> Head {
        let result = await withTaskCancellationHandler {
            await withCheckedContinuation { continuation in
                self.wait(.head(continuation))
            }
        } onCancel: {
            self.cancel()
        }
        return try result.get()
    }

    func nextChunk() async throws(HTTPTransportError) -> [UInt8]? {
        let result = await withTaskCancellationHandler {
            await withCheckedContinuation { continuation in
                self.wait(.body(continuation))
            }
        } onCancel: {
            self.cancel()
        }
        return try result.get()
    }

    private func wait(_ waiter: Waiter) {
        self.change { state in
            assert(state.waiter == nil, "two tasks read one body")
            state.waiter = waiter
        }
    }

    func cancel() {
        let isLive = self.change { state in
            guard state.end == nil else { return false }
            state.end = .failure(HTTPTransportError(.cancelled))
            state.buffer = []
            return true
        }
        if isLive { self.loop.post(.cancel(self)) }
    }

    // MARK: The thread

    var isEnded: Bool { self.state.withLock { $0.end != nil } }
    var isPaused: Bool { self.state.withLock { $0.isPaused } }

    func received(_ head: Head) { self.change { $0.head = head } }

    /// - Returns: Whether the bytes were accepted. If not, libcurl delivers them again when the reader has caught up.
    func received(_ bytes: UnsafeBufferPointer<UInt8>) -> Bool {
        self.change { state in
            guard state.buffer.isEmpty || state.buffer.count + bytes.count <= self.configuration.bodyBufferBytes else {
                state.isPaused = true
                return false
            }
            state.buffer.append(contentsOf: bytes)
            return true
        }
    }

    func finished(_ result: Result<Void, HTTPTransportError>) {
        self.change { state in
            if state.end == nil { state.end = result }
        }
    }

    // MARK: Resuming

    /// Changes the state, then resumes the waiting task if its result is ready. Also unpauses the exchange once the
    /// buffer is empty.
    ///
    /// The task is resumed outside the lock. Resuming takes the task's own lock, which the runtime holds while it calls
    /// `cancel`.
    private func change<Value: Sendable>(_ body: (inout State) -> Value) -> Value {
        let (value, resume, mustContinue) = self.state.withLock { state in
            let value = body(&state)
            let resume = Self.takeAnswer(&state)
            let mustContinue = state.isPaused && state.buffer.isEmpty && state.end == nil
            if mustContinue { state.isPaused = false }
            return (value, resume, mustContinue)
        }
        resume?()
        if mustContinue { self.loop.post(.unpause(self)) }
        return value
    }

    /// - Returns: A closure that resumes the waiting task; nil if no task waits, or if its result is not ready.
    private static func takeAnswer(_ state: inout State) -> (@Sendable () -> Void)? {
        switch state.waiter {
        case nil: return nil
        case .head(let continuation):
            let answer: Result<Head, HTTPTransportError>
            if let head = state.head {
                answer = .success(head)
            } else if case .failure(let error) = state.end {
                answer = .failure(error)
            } else if state.end != nil {
                answer = .failure(HTTPTransportError(.protocolViolation, "no head"))
            } else {
                return nil
            }
            state.waiter = nil
            return { continuation.resume(returning: answer) }
        case .body(let continuation):
            let answer: Result<[UInt8]?, HTTPTransportError>
            if !state.buffer.isEmpty {
                answer = .success(state.buffer)
                state.buffer = []
            } else if let end = state.end {
                answer = end.map { nil }
            } else {
                return nil
            }
            state.waiter = nil
            return { continuation.resume(returning: answer) }
        }
    }
}
