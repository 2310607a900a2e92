internal import Dispatch
internal import Foundation
internal import SchedulingModel
internal import Synchronization
public import Testing

/// A trait for tests that compute for seconds without suspending. They run on separate threads with a lower priority.
///
/// All tests share a pool with one thread per core. A long computation blocks its thread, so a few such computations
/// would delay every test that depends on time, such as a test that renews a lease. On low-priority threads, the
/// computations use only the CPU time that other tests leave.
///
/// These tests also run in the release build, so the trait turns `StateChecks` on.
public struct LongCalculation: SuiteTrait, TestTrait, TestScoping {
    public var isRecursive: Bool { true }

    public func provideScope(
        for test: Test, testCase: Test.Case?, performing function: @Sendable () async throws -> Void
    ) async throws {
        try await withTaskExecutorPreference(CalculationThreads.shared) {
            try await StateChecks.run(enabled: true, function)
        }
    }
}

extension Trait where Self == LongCalculation {
    /// Runs the test on threads that no other kind of test needs.
    public static var longCalculation: Self { Self() }
}

/// Runs jobs on one low-priority thread per core, in addition to the shared pool. Dispatch is not used, because it
/// would take threads from the shared pool, which have normal priority.
private final class CalculationThreads: TaskExecutor {
    static let shared = CalculationThreads()

    private let jobs = Mutex<[UnownedJob]>([])
    private let count = DispatchSemaphore(value: 0)

    private init() {
        for _ in 0..<ProcessInfo.processInfo.activeProcessorCount {
            Thread.detachNewThread {
                // On Linux this changes only the priority of the calling thread.
                setpriority(__priority_which_t(PRIO_PROCESS.rawValue), 0, 10)
                while true { self.runNext() }
            }
        }
    }

    func enqueue(_ job: consuming ExecutorJob) {
        let job = UnownedJob(job)
        self.jobs.withLock { $0.append(job) }
        self.count.signal()
    }

    private func runNext() {
        self.count.wait()
        self.jobs.withLock { $0.removeFirst() }.runSynchronously(on: self.asUnownedTaskExecutor())
    }
}
