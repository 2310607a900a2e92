import ControlLoop
import SchedulingModel

/// A Kubernetes Job. It backs off before it replaces a lost pod, and fails once it exceeds its `backoffLimit`.
struct SimulatedJob {
    var backoffLimit: Int
    /// Whether evictions count towards `backoffLimit`, as they do without a `podFailurePolicy`.
    var countsEvictions: Bool
    /// The number of lost pods that count towards `backoffLimit`.
    var failureCount = 0
    /// The number of lost pods. Each loss doubles the back-off.
    var lossCount = 0
    var replacesAtMillis: Int64 = 0

    /// False for an owner whose kind Berth does not know. Its pods do not show its retries.
    var isKnown: Bool = true

    /// An owner that fails with its first lost pod, as a step of a workflow does.
    static let unknown: SimulatedJob = SimulatedJob(backoffLimit: 0, countsEvictions: true, isKnown: false)

    /// Nil for an owner that never gives up, as half of them are.
    static func any(_ generator: inout SeededGenerator) -> SimulatedJob? {
        switch generator.int(in: 0...7) {
        case 0, 1: SimulatedJob(backoffLimit: generator.pick([0, 2, 6]), countsEvictions: true)
        case 2: SimulatedJob(backoffLimit: 1, countsEvictions: false)
        case 3: .unknown
        default: nil
        }
    }

    var hasFailed: Bool { self.failureCount > self.backoffLimit }

    func retries(of workload: String) -> JobRetries? {
        guard self.isKnown else { return nil }
        return JobRetries(
            job: workload, evictionsLeft: self.countsEvictions ? max(0, self.backoffLimit - self.failureCount) : nil,
            lossCount: self.lossCount)
    }

    /// - Parameter isEviction: Whether the pod had the condition `DisruptionTarget`.
    mutating func lose(isEviction: Bool, atMillis now: Int64) {
        self.lossCount += 1
        if !isEviction || self.countsEvictions { self.failureCount += 1 }
        self.replacesAtMillis = now + min(600_000, 10_000 << Int64(min(16, self.lossCount - 1)))
    }
}

/// Simulates the Job controller.
extension ChaosWorld {
    /// Counts the lost pod. If the Job has lost too many, it fails and its other pods are deleted.
    mutating func jobLoses(_ uid: String, of index: Int) {
        guard var job = self.workloads[index].job, !self.workloads[index].isDeleted else { return }
        job.lose(isEviction: self.store.evictedUIDs.contains(uid), atMillis: self.now)
        self.workloads[index].job = job
        let workload = self.workloads[index]
        if job.hasFailed {
            self.count("Job that has lost too many pods")
            self.note("Job \(workload.name) fails after \(job.failureCount) lost pods")
            self.delete(index)
        } else {
            for ordinal in 0..<workload.podCount where self.store.pods[workload.podKey(ordinal)] != nil {
                self.store.update(workload.podKey(ordinal)) {
                    $0.observed.state.jobRetries = job.retries(of: workload.name)
                    $0.observed.state.stopCost = workload.stopCost(of: $0.state)
                }
            }
        }
    }

    /// Whether a Job still waits before it replaces its pods. If so, a later reconciliation is scheduled.
    mutating func isBackingOff(_ index: Int) -> Bool {
        guard let job = self.workloads[index].job, job.replacesAtMillis > self.now else { return false }
        self.queue.schedule(.reconcile(index), atMillis: job.replacesAtMillis)
        return true
    }
}

extension Auditor {
    /// Whether evicting these pods would make their owner give up. Berth normally leaves such pods alone.
    func endsJob(_ pods: [PodState]) -> Bool {
        pods.contains { pod in
            if case .unknownOwner = pod.stopCost.ownCause { return true }
            return pods.count { $0.jobRetries?.job == pod.jobRetries?.job } > pod.jobRetries?.evictionsLeft ?? .max
        }
    }
}
