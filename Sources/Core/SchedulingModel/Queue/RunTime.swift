/// What is known about how long a pod runs. Points in time are seconds since 1970.
///
/// A limit is a fact, because Kubernetes or the pod's operator enforces it. An estimate is only declared.
package struct RunTime: Hashable, Sendable {
    /// When the pod started on its node. Nil if it has not started, or if the time was not recorded.
    package var startSeconds: Int64?
    /// When the pod was bound. Only set until its kubelet reports the start.
    package var boundSeconds: Int64?
    /// The pod is stopped at most this long after its start.
    package var limitSeconds: Int64?
    /// The pod is stopped by this time, whenever it starts: the deadline of a job that has begun.
    package var stopSeconds: Int64?
    /// How long the pod's owner expects it to run.
    package var estimateSeconds: Int64?
    /// The pod got reserved capacity because of its estimate or its checkpoints. From this time on, Berth may evict it: see
    /// `Reservation.lateBorrowers`.
    package var borrowedUntilSeconds: Int64?
    /// When the pod's job entered Kueue's queue. Kueue deletes the pods of a job that does not start, and creates them again.
    package var queuedSeconds: Int64?
    /// Whether the pod belongs to a service or a notebook, which runs until somebody stops it.
    package var isService = false
    /// Whether the pod does no work, so that only a limit ends it. Only the control loop sets this.
    package var isIdle = false

    package init(
        startSeconds: Int64? = nil, limitSeconds: Int64? = nil, stopSeconds: Int64? = nil,
        estimateSeconds: Int64? = nil, isService: Bool = false
    ) {
        self.startSeconds = startSeconds
        self.limitSeconds = limitSeconds
        self.stopSeconds = stopSeconds
        self.estimateSeconds = estimateSeconds
        self.isService = isService
    }

    /// Whether a limit or an estimate is stated.
    package var isStated: Bool {
        self.limitSeconds != nil || self.stopSeconds != nil || self.estimateSeconds != nil
            || self.borrowedUntilSeconds != nil
    }

    /// The shorter of the limit and the estimate.
    package var statedSeconds: Int64? { Self.earlier(self.limitSeconds, self.estimateSeconds) }

    /// The time by which the limits stop the pod; nil without a limit. A pod that has not started counts from `now`.
    package func latestEnd(atSeconds now: Int64) -> Int64? {
        let own = self.limitSeconds.map((self.startSeconds ?? now).addingSaturated)
        return Self.earlier(own, self.stopSeconds).map { max($0, now) }
    }

    /// The earlier of `latestEnd` and the estimated end. An estimate that has already passed does not count.
    package func expectedEnd(atSeconds now: Int64) -> Int64? {
        let estimated = self.estimateSeconds.map((self.startSeconds ?? now).addingSaturated)
        return Self.earlier(self.latestEnd(atSeconds: now), estimated.flatMap { $0 >= now ? $0 : nil })
    }

    /// Adds the statements of another source, such as the pod's job. The stricter limit and the first estimate count.
    package mutating func add(_ other: RunTime) {
        self.limitSeconds = Self.earlier(self.limitSeconds, other.limitSeconds)
        self.stopSeconds = Self.earlier(self.stopSeconds, other.stopSeconds)
        self.estimateSeconds = self.estimateSeconds ?? other.estimateSeconds
        self.queuedSeconds = self.queuedSeconds ?? other.queuedSeconds
        self.isService = self.isService || other.isService
    }

    private static func earlier(_ first: Int64?, _ second: Int64?) -> Int64? {
        guard let first, let second else { return first ?? second }
        return min(first, second)
    }
}

extension PodState {
    package var runTime: RunTime {
        get { self.storage.fields.runTime }
        set { self.ownStorage().fields.runTime = newValue }
    }

    /// When a pod with a node began to run. If that was not recorded, its creation time.
    package var runningSinceSeconds: Int64 {
        self.runTime.startSeconds ?? self.runTime.boundSeconds ?? self.creationSeconds
    }

    /// Whether the pod has checkpoints and states no run time. It may then use reserved nodes until they are needed.
    package var suitsOpenLoan: Bool {
        self.stopCost.checkpointSeconds != nil && self.stopCost.kind == .resumes && self.runTime.statedSeconds == nil
            && self.runTime.stopSeconds == nil
    }

    /// Whether the pod is expected to keep its capacity unless it is evicted.
    package var runsForGood: Bool {
        if self.isTerminating { return self.isTerminationOverdue }
        return self.isDaemonOrStaticPod || (self.runTime.isService || self.runTime.isIdle) && !self.runTime.isStated
    }

    /// Notes that the pod does no work, so that it will not end when its owner expects.
    package mutating func markIdle() { (self.runTime.isIdle, self.runTime.estimateSeconds) = (true, nil) }
}
