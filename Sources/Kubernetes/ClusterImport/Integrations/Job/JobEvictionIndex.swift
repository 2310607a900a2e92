import KubernetesAPI
import SchedulingModel

/// The eviction rules of all Jobs that have pods.
///
/// Pods depend on these rules and not on the Job object, because a Job's status changes often and its rules hardly
/// ever.
struct JobEvictionIndex {
    private var rules: [PodGroupKey: JobEvictionRules] = [:]
    private var jobsBySet: [PodKey: Set<String>] = [:]
    private var failures: [PodGroupKey: UncountedFailures] = [:]
    private var jobsToCount: Set<PodGroupKey> = []

    static func dependency(_ key: PodGroupKey) -> Dependency { Dependency("what evictions mean to Job \(key)") }

    mutating func rules(of key: PodGroupKey, _ objects: ObjectDirectory) -> JobEvictionRules? {
        if let known = self.rules[key] { return known }
        let rules = self.read(key, objects)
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
        case .job:
            jobs = [PodGroupKey(namespace: key.namespace, name: key.name)]
            self.failures[jobs[0]]?.dropCounted(by: objects.storedObject(.job, key.namespace, key.name))
            if self.failures[jobs[0]]?.isEmpty == true { self.failures[jobs[0]] = nil }
        case .jobSet:
            let names = self.jobsBySet[PodKey(namespace: key.namespace, name: key.name)] ?? []
            jobs = names.map { PodGroupKey(namespace: key.namespace, name: $0) }
        default: return []
        }
        return jobs.filter { job in
            let before = self.rules[job]
            self.store(before == nil ? nil : self.read(job, objects), of: job)
            return before == nil || self.rules[job] != before
        }.map(Self.dependency)
    }

    /// Takes a new version of one of a Job's pods. The next `countFailures` applies it.
    ///
    /// - Parameter wasTracked: Whether its last version had the Job's finalizer.
    mutating func note(_ pod: ManifestObject, of job: PodGroupKey, isGone: Bool, wasTracked: Bool) {
        guard wasTracked || pod.isTrackedByJob || self.failures[job] != nil else { return }
        self.failures[job, default: UncountedFailures()].note(pod, isGone: isGone, wasTracked: wasTracked)
        self.jobsToCount.insert(job)
    }

    /// - Returns: The dependencies that changed.
    mutating func countFailures(_ objects: ObjectDirectory) -> [Dependency] {
        exchange(&self.jobsToCount, with: []).flatMap { self.update(ObjectKey(.job, $0.namespace, $0.name), objects) }
    }

    private func read(_ key: PodGroupKey, _ objects: ObjectDirectory) -> JobEvictionRules? {
        guard let job: Job = objects.stored(.job, key.namespace, key.name) else { return nil }
        let owner = job.metadata.controller
        let set: JobSet? = owner?.kind == "JobSet" ? objects.stored(.jobSet, key.namespace, owner?.name ?? "") : nil
        let uncounted: Int? = objects.storedObject(.job, key.namespace, key.name).map {
            (self.failures[key] ?? UncountedFailures()).count(of: $0, job.spec.failurePolicy)
        }
        return JobEvictionRules(job, of: set, uncounted: uncounted ?? 0)
    }
}
