import SchedulingModel

/// Passes `PodState.preemptionCount` on from a victim to the next new pod of its controller. A restart forgets the counts.
struct PreemptionCounts: Sendable {
    private(set) var byPod: [PodKey: Int] = [:]
    /// The counts for the successors that are expected, and until when. The newest is last.
    private var expected: [ControllerKey: [(count: Int, end: Instant)]] = [:]
    private var nextSweep = Instant.min

    /// How long a successor is expected. A Job waits for ten minutes at most.
    private static let successorMillis: Int64 = 1_200_000

    /// - Parameter count: The victim's own count.
    mutating func noteEviction(of pod: PodState, after count: Int, _ now: Instant) {
        if now >= self.nextSweep {
            self.expected = self.expected.mapValues { $0.filter { now < $0.end } }.filter { !$0.value.isEmpty }
            self.nextSweep = now + Self.successorMillis
        }
        self.expected[pod.controller, default: []].append((count + 1, now + Self.successorMillis))
    }

    mutating func noteNew(_ pod: PodState, _ now: Instant) {
        guard !self.expected.isEmpty, let last = self.expected[pod.controller]?.popLast(), now < last.end else {
            return
        }
        self.byPod[pod.key] = last.count
    }

    mutating func forget(_ pod: PodKey) { self.byPod[pod] = nil }
}
