import Services
import Synchronization
import Testing

@Suite("A group of services", .timeLimit(.minutes(5)))
struct ServiceGroupTests {
    private struct Failure: Error, Equatable {
        let name: String
    }

    private struct Scripted: Service {
        let body: @Sendable () async throws -> Void

        func run() async throws { try await self.body() }
    }

    private final class Log: Sendable {
        let lines = Mutex<[String]>([])

        /// A service that needs a moment to stop.
        func service(_ name: String) -> Scripted {
            Scripted {
                await Task.untilCancelled()
                self.lines.withLock { $0.append("\(name) stops") }
                for _ in 0..<20 { await Task.yield() }
                self.lines.withLock { $0.append("\(name) stopped") }
            }
        }
    }

    @Test("cancellation stops one service at a time, the last one first")
    func order() async throws {
        let log = Log()
        let sleeper = Scripted { try await Task.sleep(for: .seconds(3600)) }
        let task = Task { try await ServiceGroup([log.service("a"), sleeper, log.service("b")]).run() }
        task.cancel()
        try await task.value
        #expect(log.lines.withLock { $0 } == ["b stops", "b stopped", "a stops", "a stopped"])
    }

    @Test("a failure stops the other services, and is thrown instead of later failures")
    func failure() async {
        let log = Log()
        let late = Scripted {
            await Task.untilCancelled()
            throw Failure(name: "late")
        }
        await #expect(throws: Failure(name: "first")) {
            try await ServiceGroup([log.service("a"), Scripted { throw Failure(name: "first") }, late]).run()
        }
        #expect(log.lines.withLock { $0 } == ["a stops", "a stopped"])
    }

    @Test("a service that returns early is a failure")
    func earlyEnd() async {
        let error = await #expect(throws: ServiceGroup.UnexpectedEnd.self) {
            try await ServiceGroup([Log().service("a"), Scripted {}]).run()
        }
        #expect(error?.description == "Scripted ended unexpectedly")
    }
}
