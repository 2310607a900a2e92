import Primitives
import Synchronization

/// Prints the current step to standard error, at most every two seconds. Shorter work prints nothing.
///
/// Call `show` at the start of each step and `finish` at the end.
package final class ProgressLine: Sendable {
    /// Decides which steps are printed. Times count from the start of the work.
    struct Pace {
        private static let pause: Duration = .seconds(2)

        /// Nil once it is printed.
        var step: String?
        private var due: Duration = Self.pause

        mutating func takeStep(at now: Duration) -> String? {
            guard now >= self.due, let step = self.step.take() else { return nil }
            self.due = now + Self.pause
            return step
        }
    }

    /// Nil after `finish`.
    private let pace = Mutex<Pace?>(Pace())
    private let timer = Mutex<Task<Void, Never>?>(nil)
    private let start: ContinuousClock.Instant = .now

    package init() {
        let task = Task.detached { [weak self] in
            while self != nil {
                do { try await Task.sleep(for: .milliseconds(250)) } catch { return }
                self?.printIfDue()
            }
        }
        self.timer.withLock { $0 = task }
    }

    /// Runs work that names its steps, and ends the progress before the caller prints the result.
    package static func showing<Result>(
        _ work: (@escaping @Sendable (String) -> Void) async -> Result
    ) async -> Result {
        let line: ProgressLine = ProgressLine()
        defer { line.finish() }
        return await work { line.show($0) }
    }

    package func show(_ step: String) {
        self.pace.withLock { $0?.step = step }
        // The timer fires late while calculations occupy all threads.
        self.printIfDue()
    }

    package func finish() {
        self.pace.withLock { $0 = nil }
        self.timer.withLock { $0?.cancel() }
    }

    private func printIfDue() {
        self.pace.withLock { pace in
            guard let step = pace?.takeStep(at: self.start.duration(to: .now)) else { return }
            Terminal.writeError("berth: \(SafeText.line(step))\n")
        }
    }
}
