/// How a Job reacts when it loses pods. Each lost pod counts as a failure and lengthens the Job's delay before it
/// creates new pods. After too many failures, the Job fails permanently.
///
/// All pods of a Job share one `JobRetries`. If each completion index has its own limit, only the pods of one index
/// share it. For the pods of other controllers, see `StopCost`.
public final class JobRetries: Hashable, Sendable {
    /// The name of the Job, which is in the same namespace as its pods.
    public let job: String
    /// The completion index, if the Job counts failures per index.
    public let index: Int?
    /// How many more pods may be evicted before the Job fails permanently. Nil: any number.
    public let evictionsLeft: Int?
    /// The number of pods that the Job has lost since one of its pods last succeeded.
    public let lossCount: Int

    /// If `index` is set: how many more pods of all indexes together may be evicted. Nil: any number.
    package let evictionsLeftInJob: Int?

    /// `lossCount`, and the pods that the Job's predecessors have lost before their JobSet restarted.
    package let spentCount: Int

    public convenience init(job: String, index: Int? = nil, evictionsLeft: Int?, lossCount: Int = 0) {
        self.init(job: job, index: index, evictionsLeft: evictionsLeft, inJob: nil, lossCount: lossCount)
    }

    package init(job: String, index: Int?, evictionsLeft: Int?, inJob: Int?, lossCount: Int, earlierLossCount: Int = 0)
    {
        self.job = job
        self.index = index
        self.evictionsLeft = evictionsLeft
        self.evictionsLeftInJob = index == nil ? nil : inJob
        self.lossCount = lossCount
        self.spentCount = Int(Int64(lossCount).addingSaturated(Int64(earlierLossCount)))
    }

    /// The limit that the indexes share; nil if there is none. The delay depends only on the losses of one index.
    fileprivate var ofAllIndexes: JobRetries? {
        self.evictionsLeftInJob.map { JobRetries(job: self.job, evictionsLeft: $0) }
    }

    /// The limits against which the loss of a pod counts.
    fileprivate var limits: [JobRetries] { self.ofAllIndexes.map { [self, $0] } ?? [self] }

    /// How long the Job waits before it replaces lost pods: 10 s after the first loss, doubled with each further one,
    /// at most 10 minutes.
    public func waitSeconds(afterLosing count: Int) -> Int {
        guard count > 0 else { return 0 }
        let doublings = min(16, max(0, self.lossCount) + count - 1)
        return min(Self.longestWaitSeconds, Self.firstWaitSeconds << doublings)
    }

    private static let firstWaitSeconds = 10
    package static let longestWaitSeconds = 600

    public static func == (lhs: JobRetries, rhs: JobRetries) -> Bool {
        lhs === rhs
            || lhs.job == rhs.job && lhs.index == rhs.index && lhs.evictionsLeft == rhs.evictionsLeft
                && lhs.lossCount == rhs.lossCount && lhs.spentCount == rhs.spentCount
                && lhs.evictionsLeftInJob == rhs.evictionsLeftInJob
    }

    public func hash(into hasher: inout Hasher) {
        hasher.combine(self.job)
        hasher.combine(self.index)
    }
}

/// The effect of evictions on the Jobs of a cluster.
public struct JobLosses: Sendable {
    /// Identifies pods whose failures are counted together.
    private struct Account: Hashable {
        let namespace: String
        let job: String
        let index: Int?

        init(_ pod: PodState, _ retries: JobRetries) {
            self.namespace = pod.key.namespace
            self.job = retries.job
            self.index = retries.index
        }
    }

    /// True if it is known that no pod belongs to a Job.
    public let isEmpty: Bool
    /// The number of terminating pods. Their Job may not have counted them as failures yet.
    private var leaving: [Account: Int]

    public init(_ pods: some Sequence<PodState>) {
        var leaving: [Account: Int] = [:]
        var isEmpty = true
        for pod in pods {
            guard let retries = pod.jobRetries else { continue }
            isEmpty = false
            guard pod.isTerminating else { continue }
            for limit in retries.limits { leaving[Account(pod, limit), default: 0] += 1 }
        }
        self.isEmpty = isEmpty
        self.leaving = leaving
    }

    /// Needs only the terminating pods, and assumes that there are Jobs.
    package init(leaving pods: [PodState]) {
        self.isEmpty = false
        self.leaving = Self(pods).leaving
    }

    /// Counts a pod that is about to terminate.
    package mutating func add(_ pod: PodState) {
        for limit in pod.jobRetries?.limits ?? [] { self.leaving[Account(pod, limit), default: 0] += 1 }
    }

    /// Jobs that fail permanently if these pods are evicted together, as `namespace/name`, sorted.
    public func endedJobs(byEvicting pods: some Sequence<PodState>) -> [String] {
        if self.isEmpty { return [] }
        return Set(
            self.losses(pods, against: \.limits).filter { self.isEnded($0.key, $0.value) }.map {
                "\($0.key.namespace)/\($0.key.job)"
            }
        )
        .sorted()
    }

    /// The longest time that any Job waits before it creates new pods, if these pods are evicted.
    public func waitSeconds(afterEvicting pods: some Sequence<PodState>) -> Int {
        if self.isEmpty { return 0 }
        return self.losses(pods, against: { [$0] }).map { account, loss in
            loss.retries.waitSeconds(afterLosing: loss.count + self.leaving[account, default: 0])
        }.max() ?? 0
    }

    /// The number of `endedJobs`, and `waitSeconds`. Quick if the pods' failures all count together.
    package func effect(ofEvicting victims: [Int], in pods: [PodState]) -> (endedJobCount: Int, waitSeconds: Int) {
        var first: (account: Account, retries: JobRetries)?
        var count = 0
        for victim in victims where !pods[victim].isTerminating {
            guard let retries = pods[victim].jobRetries else { continue }
            let account = Account(pods[victim], retries)
            if retries.evictionsLeftInJob != nil || first.map({ $0.account != account }) == true {
                let states = victims.map { pods[$0] }
                return (self.endedJobs(byEvicting: states).count, self.waitSeconds(afterEvicting: states))
            }
            (first, count) = (first ?? (account, retries), count + 1)
        }
        guard let (account, retries) = first else { return (0, 0) }
        let wait = retries.waitSeconds(afterLosing: count + self.leaving[account, default: 0])
        return (self.isEnded(account, (count, retries)) ? 1 : 0, wait)
    }

    /// For each pod whether it can be evicted together with the others without failing its Job. Earlier pods take
    /// precedence.
    public func spared<Pods: Collection<PodState>>(_ pods: Pods) -> [Bool] {
        var taken: [Account: Int] = [:]
        return pods.map { pod in
            let limits = (pod.jobRetries?.limits ?? []).map { (Account(pod, $0), $0) }
            guard !limits.contains(where: { self.isEnded($0, (taken[$0, default: 0] + 1, $1)) }) else { return false }
            for (account, _) in limits { taken[account, default: 0] += 1 }
            return true
        }
    }

    /// Sets of running pods whose failures are counted together, each with the number that can be evicted without
    /// failing the Job. Pods without such a limit are left out.
    public func accounts(_ pods: some Sequence<PodState>) -> [(pods: Set<PodKey>, evictionsLeft: Int)] {
        if self.isEmpty { return [] }
        var accounts: [Account: (pods: Set<PodKey>, evictionsLeft: Int)] = [:]
        for pod in pods where pod.node != nil && !pod.isTerminating {
            for limit in pod.jobRetries?.limits ?? [] {
                guard let left = limit.evictionsLeft else { continue }
                let account = Account(pod, limit)
                accounts[account, default: ([], max(0, left - self.leaving[account, default: 0]))].pods.insert(pod.key)
            }
        }
        return Array(accounts.values)
    }

    /// The effect of losing a pod on its Job.
    public struct Loss: Hashable, Sendable {
        /// `namespace/name`.
        public var job: String
        /// Whether the Job fails permanently, because it has lost more pods than its retry limit allows.
        public var isEnd: Bool
        /// The time until the Job creates a new pod.
        public var waitSeconds: Int
    }

    /// The loss for the Job of a terminating pod. Nil for a pod without a Job.
    ///
    /// - Parameter pod: One of the terminating pods.
    public func loss(ofLeaving pod: PodState) -> Loss? {
        guard let retries = pod.jobRetries else { return nil }
        func count(_ limit: JobRetries) -> Int { max(1, self.leaving[Account(pod, limit), default: 0]) }
        return Loss(
            job: "\(pod.key.namespace)/\(retries.job)",
            isEnd: retries.limits.contains { count($0) > $0.evictionsLeft ?? .max },
            waitSeconds: retries.waitSeconds(afterLosing: count(retries)))
    }

    private func losses(
        _ pods: some Sequence<PodState>, against limits: (JobRetries) -> [JobRetries]
    ) -> [Account: (count: Int, retries: JobRetries)] {
        var losses: [Account: (count: Int, retries: JobRetries)] = [:]
        for pod in pods where !pod.isTerminating {
            guard let retries = pod.jobRetries else { continue }
            for limit in limits(retries) { losses[Account(pod, limit), default: (0, limit)].count += 1 }
        }
        return losses
    }

    private func isEnded(_ account: Account, _ loss: (count: Int, retries: JobRetries)) -> Bool {
        loss.retries.evictionsLeft.map { loss.count + self.leaving[account, default: 0] > $0 } ?? false
    }
}
