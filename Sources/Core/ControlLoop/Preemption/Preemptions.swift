import SchedulingModel

/// The capacity that is being freed for pods of higher priority, and the preemptors that must wait before they choose
/// more victims.
///
/// Nominations reserve the capacity. They are stored here from the moment of the decision, and also in
/// `status.nominatedNodeName`, where a restarted process finds them.
struct Preemptions: Sendable {
    /// The time for which a preemptor must not choose more victims. The pause is limited, because another pod may have
    /// taken the freed capacity.
    private struct Pause: Hashable {
        var untilMillis: Instant
        var count: Int
    }

    /// The node whose capacity is reserved for each preemptor while its victims terminate.
    private(set) var nominations: [PodKey: NodeName] = [:]
    private var writes: [PodKey: RetryState] = [:]
    private var pauses: [PodKey: Pause] = [:]

    /// Pods with a nomination or a pause in memory, which the snapshot must reflect.
    var pods: Set<PodKey> { Set(self.nominations.keys).union(self.pauses.keys) }

    mutating func forget(_ pod: PodKey) {
        self.nominations[pod] = nil
        self.writes[pod] = nil
        self.pauses[pod] = nil
    }

    // MARK: Nominations

    mutating func nominate(_ reservations: [Assignment]) {
        self.nominations = Dictionary(reservations.map { ($0.pod, $0.node) }) { $1 }
    }

    func mayWrite(_ pod: PodKey, _ now: Instant) -> Bool { self.writes[pod]?.isFree(now) ?? true }

    mutating func beginWrite(of pod: PodKey, _ id: ActionID) { self.writes[pod, default: RetryState()].begin(id) }

    /// How often the write has failed; nil if the action is not the write in progress.
    func failures(ofWrite id: ActionID, of pod: PodKey) -> Int? {
        self.writes[pod].flatMap { $0.busy == id ? $0.failures : nil }
    }

    /// Ends a nomination write. Whether or not it succeeded, the write is repeated at `retryMillis` unless the watch
    /// has shown the nomination.
    ///
    /// - Parameter shown: The nomination that the watch has shown.
    mutating func endWrite(of pod: PodKey, shown: NodeName?, retryMillis: Instant) {
        if shown == self.nominations[pod] {
            self.writes[pod] = nil
        } else {
            self.writes[pod]?.fail(retryAtMillis: retryMillis)
        }
    }

    /// Cancels the retry of a write if the watch now shows the intended nomination.
    mutating func noteShown(_ node: NodeName?, of pod: PodKey) {
        if node == self.nominations[pod] { self.writes[pod]?.retryMillis = .min }
    }

    /// - Returns: Whether any writes are due; the next cycle repeats them.
    mutating func takeDueWrites(_ now: Instant) -> Bool {
        let due = self.writes.filter { $0.value.isDue(now) }.keys
        for pod in due { self.writes[pod]?.retryMillis = .min }
        return !due.isEmpty
    }

    var writeDeadlines: [Instant] { self.writes.values.compactMap(\.deadline) }

    // MARK: Pauses

    /// Notes that victims are evicted for these preemptors, and pauses further preemption for each preemptor.
    mutating func pause(_ pods: [PodKey], _ configuration: ControlLoopConfiguration, _ now: Instant) {
        for pod in pods {
            let count = self.pauses[pod]?.count ?? 0
            let wait = min(
                configuration.longestPreemptionMillis, configuration.preemptionMillis << Int64(min(count, 16)))
            let isLast = count + 1 >= configuration.preemptionLimit
            self.pauses[pod] = Pause(untilMillis: isLast ? .max : now + wait, count: count + 1)
        }
    }

    func isPaused(_ pod: PodKey, _ now: Instant) -> Bool { self.pauses[pod].map { $0.untilMillis > now } ?? false }

    /// Whether the preemptor has reached `preemptionLimit`. Berth then stops evicting pods for it.
    func hasGivenUp(_ pod: PodKey) -> Bool { self.pauses[pod]?.untilMillis == .max }

    /// When preemptors may choose victims again.
    var pauseEnds: [Instant] { self.pauses.values.map(\.untilMillis).filter { $0 < .max } }
}
