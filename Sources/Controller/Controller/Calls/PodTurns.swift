import SchedulingModel

/// Keeps Berth's own calls about one pod in order: each begins when the previous one has been answered.
///
/// Two concurrent writes would use the same `resourceVersion`, so one would fail with a conflict and be retried.
struct PodTurns {
    /// For each pod with a call in progress, the callers that wait, the oldest first.
    private var waiting: [PodKey: [CheckedContinuation<Void, Never>]] = [:]

    func waitingCount(_ pod: PodKey) -> Int { self.waiting[pod]?.count ?? 0 }

    /// - Returns: Whether the caller may continue at once. Otherwise it must `wait`.
    mutating func begin(_ pod: PodKey) -> Bool {
        guard self.waiting[pod] == nil else { return false }
        self.waiting[pod] = []
        return true
    }

    mutating func wait(_ pod: PodKey, _ continuation: CheckedContinuation<Void, Never>) {
        self.waiting[pod, default: []].append(continuation)
    }

    /// Ends the turn and resumes the caller that has waited longest.
    mutating func end(_ pod: PodKey) {
        guard var queue = self.waiting[pod], !queue.isEmpty else {
            self.waiting[pod] = nil
            return
        }
        let next = queue.removeFirst()
        self.waiting[pod] = queue
        next.resume()
    }
}

extension Controller {
    /// Waits until no other call about the pod is in progress. End the turn with `endTurn`.
    func beginTurn(_ pod: PodKey) async {
        guard !self.turns.begin(pod) else { return }
        await withCheckedContinuation { self.turns.wait(pod, $0) }
    }

    func endTurn(_ pod: PodKey) { self.turns.end(pod) }
}
