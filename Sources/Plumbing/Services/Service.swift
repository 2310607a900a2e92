/// A part of a program that runs until its task is cancelled.
package protocol Service: Sendable {
    /// Does the work. After cancellation it cleans up, and then returns or throws `CancellationError`.
    func run() async throws
}

extension Task<Never, Never> {
    /// Returns when the current task is cancelled.
    package static func untilCancelled() async {
        while (try? await Task.sleep(for: .seconds(3600))) != nil {}
    }
}
