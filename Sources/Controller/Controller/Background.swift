import Dispatch
import Synchronization

/// A thread for long calculations. On the threads of Swift's tasks they would hold up placements and probes, because a
/// small container has only one or two of those.
package final class Background: Sendable {
    private let queue: DispatchQueue
    private let spent = Mutex(Duration.zero)

    package init(_ name: String) { self.queue = DispatchQueue(label: "berth.\(name)") }

    /// The CPU time of all finished calculations.
    var cpuTime: Duration { self.spent.withLock { $0 } }

    /// Runs one calculation after the other. Cancellation does not end a calculation.
    ///
    /// Values that only the calculation holds are freed on this thread too, and count towards its time.
    package func run<Result: Sendable>(_ calculate: consuming @escaping @Sendable () -> Result) async -> Result {
        let handover = Mutex(Optional(consume calculate))
        return await withCheckedContinuation { continuation in
            self.queue.async {
                let watch = Stopwatch()
                guard let result = handover.withLock({ $0.take()?() }) else { preconditionFailure("calculated twice") }
                self.spent.withLock { $0 += watch.cpuTime }
                continuation.resume(returning: result)
            }
        }
    }

    /// Frees a large value on this thread, if the caller keeps no other reference.
    func discard(_ value: consuming some Sendable) async {
        await self.run { [value = consume value] in withExtendedLifetime(value) {} }
    }
}
