import Dispatch

/// A thread for long calculations. On the threads of Swift's tasks they would hold up placements and probes, because a
/// small container has only one or two of those.
package struct Background: Sendable {
    private let queue: DispatchQueue

    package init(_ name: String) { self.queue = DispatchQueue(label: "berth.\(name)") }

    /// Runs one calculation after the other. Cancellation does not end a calculation.
    package func run<Result: Sendable>(_ calculate: @escaping @Sendable () -> Result) async -> Result {
        await withCheckedContinuation { continuation in
            self.queue.async { continuation.resume(returning: calculate()) }
        }
    }

    /// Frees a large value on this thread, if the caller keeps no other reference.
    func discard(_ value: consuming some Sendable) {
        self.queue.async { [value] in withExtendedLifetime(value) {} }
    }
}
