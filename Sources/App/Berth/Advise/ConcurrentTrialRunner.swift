import Dispatch
import ServingAdvisor
import Synchronization

/// Runs trials on all cores. It occupies the threads that tasks run on, so a process that also serves requests must not
/// use it.
struct ConcurrentTrialRunner: TrialRunner {
    func results<Result: Sendable>(of trials: [@Sendable () -> Result]) -> [Result] {
        let results = Mutex([Result?](repeating: nil, count: trials.count))
        DispatchQueue.concurrentPerform(iterations: trials.count) { index in
            let result = trials[index]()
            results.withLock { $0[index] = result }
        }
        return results.withLock { $0.compactMap(\.self) }
    }
}
