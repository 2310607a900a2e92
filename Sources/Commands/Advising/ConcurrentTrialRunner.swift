import Dispatch
import ServingAdvisor
import Synchronization

/// Runs trials on all cores. The trials block the threads that Swift tasks run on, so a process that also serves
/// requests must not use this runner.
package struct ConcurrentTrialRunner: TrialRunner {
    /// Called after each trial, with the number of finished trials and of all trials.
    var progress: @Sendable (Int, Int) -> Void = { _, _ in }

    package init(progress: @escaping @Sendable (Int, Int) -> Void = { _, _ in }) {
        self.progress = progress
    }

    package func results<Result: Sendable>(of trials: [@Sendable () -> Result]) -> [Result] {
        let results = Mutex([Result?](repeating: nil, count: trials.count))
        DispatchQueue.concurrentPerform(iterations: trials.count) { index in
            let result = trials[index]()
            results.withLock { results in
                results[index] = result
                self.progress(results.count { $0 != nil }, trials.count)
            }
        }
        return results.withLock { $0.compactMap(\.self) }
    }
}
