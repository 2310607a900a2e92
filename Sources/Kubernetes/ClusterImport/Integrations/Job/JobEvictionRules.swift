import KubernetesAPI
import SchedulingModel

/// What happens to a Job if it loses pods: by an eviction, or because they exit with a lost peer.
///
/// The Job controller counts such a pod as failed, unless a rule of `podFailurePolicy` says otherwise. A JobSet may
/// recreate a failed Job, as far as its own failure policy allows.
struct JobEvictionRules: Equatable {
    /// How many pods the Job can lose in one way.
    private struct Allowance: Equatable {
        let outcome: JobFailurePolicy.Outcome
        /// How many more times a JobSet recreates the Job. Nil: any number.
        let restartsLeft: Int?
        /// For all pods together. It holds beside a limit for each index. Nil: any number.
        let lossesLeft: Int?

        init(_ endings: [JobFailurePolicy.Ending], _ job: Job, of set: JobSet?, failedCount: Int, podCount: Int) {
            let policy: JobFailurePolicy = job.spec.failurePolicy
            let outcome: JobFailurePolicy.Outcome = endings.map(policy.outcome).max() ?? .counts
            self.outcome = outcome
            self.restartsLeft = if let set { set.restartsLeft(for: job, failedBy: outcome == .failsJob) } else { 0 }
            let left: Int? =
                switch outcome {
                case .isIgnored: nil
                // With a limit for each index, the default is the largest number.
                case .counts, .failsIndex:
                    policy.backoffLimit >= Int32.max ? nil : max(0, policy.backoffLimit - failedCount)
                case .failsJob: 0
                }
            // Each restart of the JobSet makes up for one loss of all pods.
            self.lossesLeft = self.restartsLeft.flatMap { left?.addingSaturated($0.multipliedSaturated(by: podCount)) }
        }

        /// - Parameter retries: What `backoffLimitPerIndex` leaves the index.
        func lossesLeft(inIndexWith retries: Int) -> Int? {
            self.restartsLeft != 0 || self.outcome == .isIgnored ? nil : self.outcome == .counts ? max(0, retries) : 0
        }
    }

    private let evictions: Allowance
    private let peerExits: Allowance
    private let backoffLimitPerIndex: Int?
    /// The retries that all pods of the Job share.
    private let shared: JobRetries
    /// The JobSet that created the Job.
    let jobSet: String?
    /// The most pods that run at once.
    let parallelism: Int
    /// With `restartPolicy: OnFailure`, the work ends once the containers of the present pods have restarted so often.
    let containerRestartLimit: Int?
    /// Whether a failure has counted against the Job, or its JobSet has restarted.
    let hasUsedRetries: Bool
    /// See `StopCost.Cause.endingWorkQueue`.
    let isEndingWorkQueue: Bool
    /// Whether no other controller sets the Job's `suspend`. A CronJob leaves its Jobs alone.
    let isOnItsOwn: Bool

    /// Nil if `managedBy` names a controller other than the built-in Job controller, because its rules are unknown.
    ///
    /// - Parameters:
    ///   - set: The JobSet that created the Job.
    ///   - uncounted: The failures that `status.failed` does not show yet.
    init?(_ job: Job, of set: JobSet?, uncounted: Int = 0) {
        let policy = job.spec.failurePolicy
        guard policy.managedBy == nil else { return nil }
        let (podCount, failedCount) = (
            min(job.spec.parallelism, job.spec.completions ?? .max), job.status.failedCount.addingSaturated(uncounted)
        )
        self.parallelism = podCount
        self.hasUsedRetries = failedCount > 0 || set?.restartCount ?? 0 > 0
        self.isEndingWorkQueue = job.spec.completions == nil && job.status.succeededCount > 0
        self.evictions = Allowance(
            JobFailurePolicy.Ending.ofEviction, job, of: set, failedCount: failedCount, podCount: podCount)
        self.peerExits = Allowance([.ofPeer], job, of: set, failedCount: failedCount, podCount: podCount)
        self.backoffLimitPerIndex = policy.backoffLimitPerIndex
        self.containerRestartLimit = self.evictions.restartsLeft == 0 ? policy.backoffLimit : nil
        self.jobSet = job.metadata.controller.flatMap { $0.kind == "JobSet" ? $0.name : nil }
        self.isOnItsOwn = job.metadata.controller.map { $0.kind == "CronJob" } ?? true
        self.shared = JobRetries(
            job: job.metadata.name, index: nil, evictionsLeft: self.evictions.lossesLeft,
            inJob: nil, lossCount: job.status.succeededCount == 0 ? failedCount : 0,
            earlierLossCount: podCount.multipliedSaturated(by: set?.restartCount ?? 0))
    }

    /// Whether a rule of `podFailurePolicy` makes the first eviction final.
    var failsByRule: Bool { self.evictions.outcome >= .failsIndex && self.evictions.restartsLeft == 0 }

    func retries(of pod: Pod) -> JobRetries {
        guard let limit = self.backoffLimitPerIndex, let index = pod.completionIndex else { return self.shared }
        let counted = Self.count(Self.indexFailures, pod)
        let ignored = Self.count("batch.kubernetes.io/job-index-ignored-failure-count", pod)
        return JobRetries(
            job: self.shared.job, index: index, evictionsLeft: self.evictions.lossesLeft(inIndexWith: limit - counted),
            inJob: self.shared.evictionsLeft, lossCount: counted + ignored)
    }

    /// How many of the Job's pods may exit with a lost peer. Nil unless that is fewer than may be evicted.
    func peerExitsLeft(for pod: Pod) -> Int? {
        func left(_ allowance: Allowance) -> Int {
            let ofIndex: Int? = self.backoffLimitPerIndex.flatMap {
                allowance.lossesLeft(inIndexWith: $0 - Self.count(Self.indexFailures, pod))
            }
            return min(allowance.lossesLeft ?? .max, ofIndex?.multipliedSaturated(by: self.parallelism) ?? .max)
        }
        return left(self.peerExits) < left(self.evictions) ? left(self.peerExits) : nil
    }

    /// How many of a new Job's pods may be evicted at once. Nil: any number.
    var evictionsOfNewJob: Int? {
        self.evictions.lossesLeft(inIndexWith: self.backoffLimitPerIndex ?? .max) == 0 ? 0 : self.shared.evictionsLeft
    }

    private static let indexFailures: String = "batch.kubernetes.io/job-index-failure-count"

    private static func count(_ annotation: String, _ pod: Pod) -> Int {
        pod.metadata.annotations[annotation].flatMap(Int.init(index:)) ?? 0
    }
}
