import Synchronization

/// What the requests of one server share. It counts them, and runs their asynchronous steps.
final class Exchanges: Sendable {
    typealias Step = @Sendable () async -> Void

    let configuration: HTTPServerConfiguration
    let handler: HTTPServer.Handler
    let connections: Mutex<Connections>
    private let steps = AsyncStream<Step>.makeStream()
    private let state = Mutex((openCount: 0, isFinishing: false))

    init(_ configuration: HTTPServerConfiguration, handler: @escaping HTTPServer.Handler) {
        self.configuration = configuration
        self.handler = handler
        self.connections = Mutex(Connections(configuration))
    }

    /// Counts a new request. Returns false, without counting it, during shutdown.
    func open() -> Bool {
        self.state.withLock { state in
            if !state.isFinishing { state.openCount += 1 }
            return !state.isFinishing
        }
    }

    func close() { self.state.withLock { $0.openCount -= 1 } }

    /// Has `work()` run the step. Returns false if the step will never run, because the server has finished.
    func schedule(_ step: @escaping Step) -> Bool {
        if case .terminated = self.steps.continuation.yield(step) { false } else { true }
    }

    /// Runs steps until `finish()` returns, then cancels those that remain and waits for them.
    func work() async {
        await withDiscardingTaskGroup { group in
            for await step in self.steps.stream { group.addTask(operation: step) }
            group.cancelAll()
        }
    }

    /// Refuses new requests, and waits at most five seconds for those in progress, well within a pod's grace period.
    func finish() async {
        self.state.withLock { $0.isFinishing = true }
        let deadline = ContinuousClock.now + .seconds(min(5, self.configuration.idleSeconds))
        while self.state.withLock({ $0.openCount > 0 }), ContinuousClock.now < deadline {
            try? await Task.sleep(for: .milliseconds(10))
        }
        self.steps.continuation.finish()
    }
}
