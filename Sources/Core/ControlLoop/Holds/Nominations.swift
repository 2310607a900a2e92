import SchedulingModel

/// The nodes that are reserved for pods that exist, whatever the cause.
///
/// They are stored here from the moment of the decision, and also in `status.nominatedNodeName`, where kube-scheduler
/// and a restarted process find them.
struct Nominations: Sendable {
    private(set) var nodes: [PodKey: NodeName] = [:]
    private var writes: [PodKey: RetryState] = [:]

    /// The nominations that the watch has shown.
    private var shown: [PodKey: NodeName] = [:]

    subscript(pod: PodKey) -> NodeName? { self.nodes[pod] }

    mutating func forget(_ pod: PodKey) { (self.nodes[pod], self.writes[pod], self.shown[pod]) = (nil, nil, nil) }

    /// Whether the pod has had its present nomination before.
    func wasShown(_ pod: PodKey) -> Bool { self.nodes[pod] != nil && self.shown[pod] == self.nodes[pod] }

    mutating func nominate(_ reservations: [Assignment]) {
        self.nodes = Dictionary(reservations.map { ($0.pod, $0.node) }) { $1 }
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
        if shown == self.nodes[pod] {
            self.writes[pod] = nil
        } else {
            self.writes[pod]?.fail(retryAtMillis: retryMillis)
        }
    }

    /// Cancels the retry of a write if the watch now shows the intended nomination.
    mutating func noteShown(_ node: NodeName?, of pod: PodKey) {
        guard node == self.nodes[pod] else { return }
        self.writes[pod]?.retryMillis = .min
        self.shown[pod] = node
    }

    /// - Returns: Whether any writes are due; the next cycle repeats them.
    mutating func takeDueWrites(_ now: Instant) -> Bool {
        let due = self.writes.filter { $0.value.isDue(now) }.keys
        for pod in due { self.writes[pod]?.retryMillis = .min }
        return !due.isEmpty
    }

    var writeDeadlines: [Instant] { self.writes.values.compactMap(\.deadline) }
}
