import Primitives
import Synchronization

/// Prints the current step to standard error, if the command takes longer than a short delay.
///
/// Call `show` at the start of each step and `finish` at the end. Nothing is printed until the delay has passed.
package final class ProgressLine: Sendable {
    private struct State {
        var step: String?
        var isDue = false
        var isFinished = false
    }

    private let state = Mutex(State())
    private let timer = Mutex<Task<Void, Never>?>(nil)
    private let due: ContinuousClock.Instant

    package init(afterSeconds delay: Int) {
        self.due = .now + .seconds(delay)
        let task = Task.detached { [weak self] in
            do { try await Task.sleep(for: .seconds(delay)) } catch { return }
            self?.becomeDue()
        }
        self.timer.withLock { $0 = task }
    }

    package func show(_ step: String) {
        self.state.withLock { state in
            state.step = step
            // Check the clock here too, because the timer fires late while calculations occupy all threads.
            if .now >= self.due { state.isDue = true }
            if state.isDue, !state.isFinished { Self.print(step) }
        }
    }

    package func finish() {
        self.state.withLock { $0.isFinished = true }
        self.timer.withLock { $0?.cancel() }
    }

    private func becomeDue() {
        self.state.withLock { state in
            guard !state.isDue else { return }
            state.isDue = true
            if let step = state.step, !state.isFinished { Self.print(step) }
        }
    }

    private static func print(_ step: String) { Terminal.writeError("berth: \(SafeText.line(step))\n") }
}
