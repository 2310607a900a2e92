import SchedulingModel

/// Pods that their node affinity pins to one node, and that are not bound yet.
struct PinnedPods: Sendable {
    private(set) var holds: [PodKey: IdleWatch] = [:]
    /// How long a pod may wait for its binding before its node is checked, and the time between two checks.
    private let lookMillis: Int64
    private var timeline = PodTimeline()
    /// The pods whose pin is not from Berth, such as those of DaemonSets.
    private var foreignPods: Set<PodKey> = []

    init(lookMillis: Int64) { self.lookMillis = lookMillis }

    /// - Parameters:
    ///   - known: The pod as it was seen last; nil if it is new.
    ///   - isCopy: Whether the pod was created with its pin.
    ///   - hasCapacity: Whether the pod's node has its requests free now.
    mutating func note(
        _ pod: ObservedPod, known: ObservedPod? = nil, isCopy: Bool = false, hasCapacity: Bool = false, _ now: Instant
    ) {
        let key = pod.state.key
        guard pod.pinnedNode != nil, pod.state.node == nil, !pod.state.isTerminating else { return self.forget(key) }
        var hold = self.holds[key] ?? IdleWatch(sinceMillis: now, lookMillis: now + self.lookMillis)
        if isCopy { hold.isCopy = true }
        if pod.schedulerVerdict != known?.schedulerVerdict {
            hold.isRefused = pod.schedulerVerdict.map { $0.isError || hold.isCopy || hasCapacity } ?? false
        }
        self.holds[key] = hold
        self.timeline.begin(key, now)
        if pod.isPinnedByUs { self.foreignPods.remove(key) } else { self.foreignPods.insert(key) }
    }

    mutating func forget(_ pod: PodKey) {
        guard self.holds.removeValue(forKey: pod) != nil else { return }
        self.timeline.end(pod)
        self.foreignPods.remove(pod)
    }

    /// The pods that may gain or lose their node without an event of their own. A pod that Berth has just released is
    /// not among them: it holds its node as long as that exists.
    func podsToCompare(_ now: Instant) -> Set<PodKey> {
        self.foreignPods.union(self.timeline.pods(olderThan: self.lookMillis, at: now))
    }

    /// Pods that could not be bound at the last check.
    var stuck: Set<PodKey> { Set(self.holds.filter(\.value.isFutile).keys) }

    /// - Returns: The pods whose nodes are to be checked now.
    mutating func takeDue(_ now: Instant) -> Set<PodKey> {
        let due = Set(self.holds.filter { $0.value.lookMillis <= now }.keys)
        for pod in due { self.holds[pod]?.lookMillis = now + self.lookMillis }
        return due
    }

    mutating func noteLook(at pod: PodKey, isStuck: Bool) {
        let isRefused = self.holds[pod]?.isRefused ?? false
        self.holds[pod]?.isFutile = isStuck || isRefused
    }

    /// Brings forward the next check of stuck pods. Called after the cluster has changed, because their nodes may have
    /// capacity again.
    mutating func lookAtStuck(_ now: Instant) {
        for (pod, hold) in self.holds where hold.isFutile {
            self.holds[pod]?.lookMillis = min(hold.lookMillis, now + self.lookMillis)
        }
    }

    /// Postpones the next check of a stuck pod that cannot be evicted, until its gang stops waiting for the pod or the
    /// cluster changes.
    ///
    /// - Parameter patience: How long the gang waits for the pod.
    mutating func rest(_ pod: PodKey, patienceMillis patience: Int64, _ now: Instant) {
        guard let hold = self.holds[pod] else { return }
        let givenUp = hold.sinceMillis + patience
        self.holds[pod]?.lookMillis = givenUp > now ? givenUp : .max
    }

    /// Takes over the checks that a survey has made, for the pods that are still pinned.
    mutating func adoptLooks(of surveyed: PinnedPods) {
        for (pod, hold) in surveyed.holds where self.holds[pod]?.sinceMillis == hold.sinceMillis {
            self.holds[pod]?.lookMillis = hold.lookMillis
            self.holds[pod]?.isFutile = hold.isFutile
        }
    }

    /// The next check of each pod that is late at `time`, and the first check of the pod that becomes late next.
    func deadlines(after time: Instant) -> [Instant] {
        self.timeline.pods(olderThan: self.lookMillis, at: time).compactMap { self.holds[$0]?.lookMillis }
            + self.timeline.reaching(self.lookMillis, after: time).prefix(1).map(\.time)
    }
}

/// Tracks a pinned pod or an incomplete gang that holds capacity without using it: since when, and when to check again.
struct IdleWatch: Hashable {
    var sinceMillis: Instant
    var lookMillis: Instant
    /// The result of the last check. For a gang, true means that evicting its members would not help. For a pinned pod,
    /// true means that the pod could not be bound.
    var isFutile = false
    /// For a pinned pod: whether it was created with its pin, like a copy of a released pod.
    var isCopy = false
    /// For a pinned pod: whether its scheduler does not bind it, and keeping capacity for it would not change that.
    var isRefused = false
}
