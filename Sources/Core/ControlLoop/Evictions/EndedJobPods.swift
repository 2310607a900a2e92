import SchedulingModel

/// The pods of Jobs that have just ended. Each may have used a retry that its Job's status does not show yet.
struct EndedJobPods: Sendable {
    /// How late a status may be. The Job controller writes one about once a second, and Jobs have a watch of their own.
    static let lagMillis: Int64 = 10_000

    /// Oldest first.
    private var entries: ArraySlice<(pod: PodState, end: Instant)> = []

    mutating func add(_ pod: PodState, _ now: Instant) {
        guard let retries = pod.jobRetries, retries.evictionsLeft != nil || retries.evictionsLeftInJob != nil else {
            return
        }
        var ended: PodState = pod
        ended.isTerminating = true
        self.entries = self.entries.drop { $0.end + Self.lagMillis <= now }
        self.entries.append((ended, now))
    }

    /// As terminating pods, so that a ledger counts them against their Jobs, and against no budget.
    func pods(at now: Instant) -> [PodState] {
        self.entries.reversed().prefix { $0.end + Self.lagMillis > now }.map(\.pod)
    }
}
