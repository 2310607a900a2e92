import SchedulingModel

/// Since when each terminating pod has been terminating. Deleting a large workload leaves thousands of them for a grace
/// period, so they are also kept in that order.
struct Terminations: Sendable {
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

    /// The pods that will have been terminating for `millis` after `time`, each with that moment, the earliest first.
    ///
    /// - Complexity: O(log *n*), and then amortized O(1) for each pod that is read.
    func reaching(_ millis: Int64, after time: Instant) -> some Sequence<(pod: PodKey, time: Instant)> {
        let (order, since) = (self.order, self.since)
        let passed = ClusterSnapshot.position(in: order.count) { order[order.startIndex + $0].since + millis <= time }
        return order.dropFirst(passed ?? order.count).lazy.filter { since[$0.pod] == $0.since }
            .map { ($0.pod, $0.since + millis) }
    }
}
