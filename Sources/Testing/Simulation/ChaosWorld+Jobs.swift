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

    /// The Job for the workload with this number; nil if the workload is not a Job. Two in five workloads are Jobs.
    static func any(number: Int) -> SimulatedJob? {
        switch number % 5 {
        case 1: SimulatedJob(backoffLimit: [0, 2, 6][number / 5 % 3], countsEvictions: true)
        case 4: SimulatedJob(backoffLimit: 1, countsEvictions: false)
        default: nil
        }
    }

    var hasFailed: Bool { self.failureCount > self.backoffLimit }

    func retries(of workload: String) -> JobRetries {
        JobRetries(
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
    /// Whether evicting these pods would make a Job exceed its `backoffLimit`. Berth normally leaves such pods alone.
    func endsJob(_ pods: [PodState]) -> Bool {
        pods.contains { pod in
            pod.jobRetries?.evictionsLeft.map { left in pods.count { $0.jobRetries?.job == pod.jobRetries?.job } > left
            }
                ?? false
        }
    }

    /// Checks that an eviction makes a Job fail only for a preemption, for an interrupted node, or if the pod's gang
    /// can never be complete.
    mutating func checkJobs(_ actions: [Action], of replica: SimulatedReplica, atMillis now: Int64) {
        for action in actions {
            guard case .evict(let target, let reason) = action.kind, let victim = replica.pod(target.key),
                let retries = victim.state.jobRetries, let left = retries.evictionsLeft
            else { continue }
            switch reason {
            case .preempted, .overran, .interrupted, .gangMoves, .gangBroken: continue
            case .pinnedToLostNode, .pinnedWithoutRoom, .gangIncomplete, .consolidated, .moved, .notStarted, .replaced:
                break
            }
            let lost = replica.view.pods.values.count {
                $0.state.jobRetries?.job == retries.job && replica.isLeaving($0)
            }
            if lost > left {
                self.report(
                    "Job \(retries.job) fails for \(target.key), evicted as \(reason), although that was avoidable, at \(now)"
                )
            }
        }
    }
}
