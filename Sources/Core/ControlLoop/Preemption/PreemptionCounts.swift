import SchedulingModel

/// Passes `PodState.preemptionCount` on from a victim to the next new pod of its controller. A restart forgets the counts.
struct PreemptionCounts: Sendable {
    private struct Victim {
        let uid: String
        let count: Int
    }

    private(set) var byPod: [PodKey: Int] = [:]
    /// The victims that have no successor yet, and when the last one was evicted.
    private var victims: [ControllerKey: (pods: [Victim], time: Instant)] = [:]
    private var nextSweep = Instant.min

    /// How long a successor is expected. A Job waits for ten minutes at most.
    private static let successorMillis: Int64 = 1_200_000

    /// - Parameter count: The victim's own count.
    mutating func noteEviction(of pod: ObservedPod, after count: Int, _ now: Instant) {
        if now >= self.nextSweep {
            self.victims = self.victims.filter { now < $0.value.time + Self.successorMillis }
            self.nextSweep = now + Self.successorMillis
        }
        let others = self.victims[pod.state.controller]?.pods.filter { $0.uid != pod.uid } ?? []
        self.victims[pod.state.controller] = (others + [Victim(uid: pod.uid, count: count + 1)], now)
    }

    mutating func noteNew(_ pod: PodState, _ now: Instant) {
        guard !self.victims.isEmpty, var open = self.victims.removeValue(forKey: pod.controller),
            now < open.time + Self.successorMillis
        else { return }
        self.byPod[pod.key] = open.pods.popLast()?.count
        if !open.pods.isEmpty { self.victims[pod.controller] = open }
    }

    mutating func forget(_ pod: PodKey) { self.byPod[pod] = nil }
}
