import Dispatch
import Synchronization

/// Runs a replay on another core, beside the one whose progress is shown. Replays share nothing, so the number of cores
/// changes no result.
package final class BackgroundReplay<Success: Sendable, Fault: Error>: Sendable {
    private let group: DispatchGroup = DispatchGroup()
    private let result: Mutex<Result<Success, Fault>?> = Mutex(nil)

    package init(_ replay: @escaping @Sendable () throws(Fault) -> Success) {
        DispatchQueue.global().async(group: self.group) {
            let result: Result<Success, Fault> = Result(catching: replay)
            self.result.withLock { $0 = result }
        }
    }

    /// Blocks until the replay has ended.
    package func wait() throws(Fault) -> Success {
        self.group.wait()
        guard let result = self.result.withLock({ $0 }) else {
            preconditionFailure("a replay has ended without a result")
        }
        return try result.get()
    }
}
