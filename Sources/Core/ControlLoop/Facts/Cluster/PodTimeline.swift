import SchedulingModel

/// Since when pods have been in a passing state, such as terminating. A large workload puts thousands of pods into it
/// at once, so they are also kept in that order.
struct PodTimeline: Sendable {
    private(set) var since: [PodKey: Instant] = [:]
    /// Oldest first. An entry that differs from `since` is stale, and at most half of them are.
    private var order: ArraySlice<(pod: PodKey, since: Instant)> = []

    /// - Precondition: `now` is not earlier than in the previous call.
    mutating func begin(_ pod: PodKey, _ now: Instant) {
        guard self.since[pod] == nil else { return }
        self.since[pod] = now
        self.order.append((pod, now))
    }

    mutating func end(_ pod: PodKey) {
        guard self.since.removeValue(forKey: pod) != nil else { return }
        let since = self.since
        while let first = self.order.first, since[first.pod] != first.since { self.order.removeFirst() }
        if self.order.count > 2 * since.count { self.order = self.order.filter { since[$0.pod] == $0.since }[...] }
    }

    /// The pods that have been in the state for at least `millis` at `time`.
    ///
    /// - Complexity: Linear in their number.
    func pods(olderThan millis: Int64, at time: Instant) -> [PodKey] {
        self.order.prefix { $0.since + millis <= time }.filter { self.since[$0.pod] == $0.since }.map(\.pod)
    }

    /// The pods that will have been in the state for `millis` after `time`, each with that moment, the earliest first.
    ///
    /// - Complexity: O(log *n*), and then amortized O(1) for each pod that is read.
    func reaching(_ millis: Int64, after time: Instant) -> some Sequence<(pod: PodKey, time: Instant)> {
        let (order, since) = (self.order, self.since)
        let passed = ClusterSnapshot.position(in: order.count) { order[order.startIndex + $0].since + millis <= time }
        return order.dropFirst(passed ?? order.count).lazy.filter { since[$0.pod] == $0.since }
            .map { ($0.pod, $0.since + millis) }
    }
}
