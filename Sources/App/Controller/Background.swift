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
    package func run<Result: Sendable>(_ calculate: @escaping @Sendable () -> Result) async -> Result {
        await withCheckedContinuation { continuation in
            self.queue.async {
                let watch = Stopwatch()
                let result = calculate()
                self.spent.withLock { $0 += watch.cpuTime }
                continuation.resume(returning: result)
            }
        }
    }

    /// Frees a large value on this thread, if the caller keeps no other reference.
    func discard(_ value: consuming some Sendable) {
        self.queue.async { [value] in withExtendedLifetime(value) {} }
    }
}
