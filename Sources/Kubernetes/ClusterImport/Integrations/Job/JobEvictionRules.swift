import KubernetesAPI
import SchedulingModel

/// What happens to a Job if its pods are evicted.
///
/// The Job controller counts an evicted pod as failed, unless a rule of `podFailurePolicy` says otherwise. A JobSet may
/// recreate a failed Job, as far as its own failure policy allows.
struct JobEvictionRules: Equatable {
    private enum Outcome: Comparable {
        case isIgnored, counts, failsIndex, failsJob
    }

    private let outcome: Outcome
    private let backoffLimitPerIndex: Int?
    private let isRestartedWhole: Bool
    /// The retries that all pods of the Job share. They hold beside a limit for each index.
    private let shared: JobRetries
    /// The JobSet that created the Job.
    let jobSet: String?
    /// The most pods that run at once.
    let parallelism: Int
    /// With `restartPolicy: OnFailure`, the work ends once the containers of the present pods have restarted so often.
    let containerRestartLimit: Int?
    /// The retries that are left, if a crash uses them and an eviction does not.
    let retriesOnlyForCrashes: Int?
    /// Whether no other controller sets the Job's `suspend`. A CronJob leaves its Jobs alone.
    let isOnItsOwn: Bool

    /// Nil if `managedBy` names a controller other than the built-in Job controller, because its rules are unknown.
    ///
    /// - Parameter set: The JobSet that created the Job.
    init?(_ job: Job, of set: JobSet?) {
        let policy = job.spec.failurePolicy
        guard policy.managedBy == nil else { return nil }
        let outcome = Self.outcome(policy.rules)
        self.outcome = outcome
        self.parallelism = min(job.spec.parallelism, job.spec.completions ?? .max)
        self.backoffLimitPerIndex = policy.backoffLimitPerIndex
        let restartsLeft: Int? = if let set { set.restartsLeft(for: job, failedBy: outcome == .failsJob) } else { 0 }
        self.isRestartedWhole = restartsLeft != 0
        self.containerRestartLimit = restartsLeft == 0 ? policy.backoffLimit : nil
        let countsCrashes = policy.rules.first { $0.matchesExit(code: 1) }?.action != .ignore && restartsLeft == 0
        self.retriesOnlyForCrashes =
            outcome == .isIgnored && countsCrashes ? max(0, policy.backoffLimit - job.status.failedCount) : nil
        self.jobSet = job.metadata.controller.flatMap { $0.kind == "JobSet" ? $0.name : nil }
        self.isOnItsOwn = job.metadata.controller.map { $0.kind == "CronJob" } ?? true
        let left: Int? =
            switch outcome {
            case .isIgnored: nil
            // With a limit for each index, the default is the largest number.
            case .counts, .failsIndex:
                policy.backoffLimit >= Int32.max ? nil : max(0, policy.backoffLimit - job.status.failedCount)
            case .failsJob: 0
            }
        // Each restart of the JobSet makes up for one loss of all pods.
        let podCount = self.parallelism
        self.shared = JobRetries(
            job: job.metadata.name, index: nil,
            evictionsLeft: restartsLeft.flatMap { left?.addingSaturated($0.multipliedSaturated(by: podCount)) },
            inJob: nil, lossCount: job.status.succeededCount == 0 ? job.status.failedCount : 0,
            earlierLossCount: podCount.multipliedSaturated(by: set?.restartCount ?? 0))
    }

    /// Whether a rule of `podFailurePolicy` makes the first eviction final.
    var failsByRule: Bool { self.outcome >= .failsIndex && !self.isRestartedWhole }

    func retries(of pod: Pod) -> JobRetries {
        guard let limit = self.backoffLimitPerIndex, let index = pod.completionIndex else { return self.shared }
        let counted = Self.count("batch.kubernetes.io/job-index-failure-count", pod)
        let ignored = Self.count("batch.kubernetes.io/job-index-ignored-failure-count", pod)
        let left: Int? =
            switch self.outcome {
            case .isIgnored: nil
            case .counts: max(0, limit - counted)
            case .failsIndex, .failsJob: 0
            }
        return JobRetries(
            job: self.shared.job, index: index, evictionsLeft: self.isRestartedWhole ? nil : left,
            inJob: self.shared.evictionsLeft, lossCount: counted + ignored)
    }

    /// How many of a new Job's pods may be evicted at once. Nil: any number.
    var evictionsOfNewJob: Int? {
        let failsIndex = self.outcome == .failsIndex || self.outcome == .counts && self.backoffLimitPerIndex == 0
        return failsIndex && !self.isRestartedWhole ? 0 : self.shared.evictionsLeft
    }

    private static func count(_ annotation: String, _ pod: Pod) -> Int {
        pod.metadata.annotations[annotation].flatMap(Int.init(index:)) ?? 0
    }

    /// Exit codes of containers that do not handle signals: after SIGTERM, and after SIGKILL at the end of the grace
    /// period.
    private static let exitCodes: [Int64] = [143, 137]

    /// The worst possible outcome of an eviction under these rules.
    private static func outcome(_ rules: [JobFailurePolicy.Rule]) -> Outcome {
        self.exitCodes.map { code in
            let rule = rules.first { $0.matchesEviction(exitCode: code) }
            return switch rule?.action {
            case .ignore: Outcome.isIgnored
            case .count, nil: .counts
            case .failIndex: .failsIndex
            case .failJob: .failsJob
            }
        }.max() ?? .counts
    }
}

extension JobFailurePolicy.Rule {
    fileprivate func matchesExit(code: Int64) -> Bool {
        if case .exitCodes = self.pattern { self.matchesEviction(exitCode: code) } else { false }
    }

    fileprivate func matchesEviction(exitCode: Int64) -> Bool {
        switch self.pattern {
        case .exitCodes(let codes, let isNegated): codes.contains(exitCode) != isNegated
        case .conditions(let conditions): conditions.contains { $0.type == "DisruptionTarget" && $0.status == "True" }
        }
    }
}

/// The eviction rules of all Jobs that have pods.
///
/// Pods depend on these rules and not on the Job object, because a Job's status changes often and its rules hardly
/// ever.
struct JobEvictionIndex {
    private var rules: [PodGroupKey: JobEvictionRules] = [:]
    private var jobsBySet: [PodKey: Set<String>] = [:]

    static func dependency(_ key: PodGroupKey) -> Dependency { Dependency("what evictions mean to Job \(key)") }

    mutating func rules(of key: PodGroupKey, _ objects: ObjectDirectory) -> JobEvictionRules? {
        if let known = self.rules[key] { return known }
        let rules = Self.read(key, objects)
        self.store(rules, of: key)
        return rules
    }

    private mutating func store(_ rules: JobEvictionRules?, of job: PodGroupKey) {
        func set(_ rules: JobEvictionRules?) -> PodKey? {
            rules?.jobSet.map { PodKey(namespace: job.namespace, name: $0) }
        }
        self.jobsBySet.move(job.name, from: set(exchange(&self.rules[job], with: rules)), to: set(rules))
    }

    /// Recomputes the rules of the Jobs that a changed object affects.
    ///
    /// - Returns: The dependencies that changed.
    mutating func update(_ key: ObjectKey, _ objects: ObjectDirectory) -> [Dependency] {
        let jobs: [PodGroupKey]
        switch key.kind {
        case .job: jobs = [PodGroupKey(namespace: key.namespace, name: key.name)]
        case .jobSet:
            let names = self.jobsBySet[PodKey(namespace: key.namespace, name: key.name)] ?? []
            jobs = names.map { PodGroupKey(namespace: key.namespace, name: $0) }
        default: return []
        }
        return jobs.filter { job in
            let before = self.rules[job]
            self.store(before == nil ? nil : Self.read(job, objects), of: job)
            return before == nil || self.rules[job] != before
        }.map(Self.dependency)
    }

    private static func read(_ key: PodGroupKey, _ objects: ObjectDirectory) -> JobEvictionRules? {
        guard let job: Job = objects.stored(.job, key.namespace, key.name) else { return nil }
        let owner = job.metadata.controller
        let set: JobSet? = owner?.kind == "JobSet" ? objects.stored(.jobSet, key.namespace, owner?.name ?? "") : nil
        return JobEvictionRules(job, of: set)
    }
}
