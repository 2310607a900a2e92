import Dispatch
import Glibc

/// Runs services side by side, and stops them one at a time, the last one first.
package struct ServiceGroup: Service {
    /// A service returned although it was not cancelled.
    package struct UnexpectedEnd: Error, Hashable, CustomStringConvertible {
        package let service: String

        package var description: String { "\(self.service) ended unexpectedly" }
    }

    private let services: [any Service]

    package init(_ services: [any Service]) { self.services = services }

    /// Runs until the task is cancelled or a service ends, and then stops all services.
    ///
    /// - Throws: The error of the first service that failed.
    package func run() async throws {
        let (failures, reporter) = AsyncStream<any Error>.makeStream()
        // The tasks are not children of this one, because cancellation would reach all children at once.
        let tasks = self.services.map { service in
            Task {
                do {
                    try await service.run()
                    if !Task.isCancelled { throw UnexpectedEnd(service: "\(type(of: service))") }
                } catch is CancellationError where Task.isCancelled {
                } catch {
                    reporter.yield(error)
                    throw error
                }
            }
        }
        var failure = await failures.first { _ in true }
        for task in tasks.reversed() {
            task.cancel()
            if case .failure(let error) = await task.result { failure = failure ?? error }
        }
        if let failure { throw failure }
    }

    /// Like `run()`, but SIGTERM and SIGINT also stop the services.
    package func runUntilSignal() async throws {
        let (signals, sender) = AsyncStream<Void>.makeStream()
        let sources = [SIGTERM, SIGINT].map { DispatchSource.makeSignalSource(signal: $0) }
        defer { for source in sources { source.cancel() } }
        for source in sources {
            source.setEventHandler { sender.yield() }
            // No service starts while a signal would still kill the process.
            await withCheckedContinuation { registered in
                source.setRegistrationHandler { registered.resume() }
                source.activate()
            }
        }
        try await withThrowingTaskGroup { group in
            group.addTask { try await self.run() }
            group.addTask { for await _ in signals { return } }
            try await group.next()
            group.cancelAll()
            try await group.waitForAll()
        }
    }
}
