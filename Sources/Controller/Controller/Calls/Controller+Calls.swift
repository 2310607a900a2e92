import ControlLoop
import KubernetesClient
import SchedulingModel

/// The controller's work that calls the API server, from its request until its answer.
struct CallsInProgress {
    fileprivate(set) var tasks: [UInt64: Task<Void, Never>] = [:]
    fileprivate var lastNumber: UInt64 = 0
    /// The results that have not been passed to the loop yet.
    fileprivate var answers: [Event] = []
    /// What follows when the watch has shown a write.
    fileprivate var held: [(subject: UnwatchedWrites.Subject, finish: (isolated Controller) -> Void)] = []
    /// The events that have not entered the queue yet, the oldest first.
    var unwrittenEvents: ArraySlice<ClusterEvent> = []
    var eventWriterCount: Int = 0

    var awaitsWatch: Bool { !self.held.isEmpty }
}

/// Sends all of the leader's calls through one `CallQueue`.
///
/// Work may wait there for long. So it reads the cache, and asks the loop whether it is still needed, only in its turn.
extension Controller {
    /// Starts work that a shutdown waits for, and that the loss of the lease cancels.
    func startCall(_ work: @escaping (isolated Controller) async -> Void) {
        guard !self.isStopping else { return }
        self.calls.lastNumber += 1
        let number: UInt64 = self.calls.lastNumber
        self.calls.tasks[number] = Task {
            await work(self)
            self.calls.tasks[number] = nil
        }
    }

    /// Does the work in its turn, and after Berth's other calls about the same pod.
    ///
    /// - Returns: Nil if the work was not begun, because it was cancelled or the controller is stopping.
    @discardableResult
    func inTurn<Value>(
        _ urgency: CallQueue.Urgency, about pod: PodKey? = nil, _ work: () async -> Value
    ) async
        -> Value?
    {
        guard await self.awaitTurn(urgency) else { return nil }
        // The pod's turn comes second. Otherwise an urgent call could wait for one that is still in the queue.
        if let pod { await self.beginTurn(pod) }
        defer {
            if let pod { self.endTurn(pod) }
            self.queue.leave(urgency)
            self.showQueue()
        }
        guard !self.isStopping, !Task.isCancelled else { return nil }
        self.showQueue()
        return await work()
    }

    /// - Returns: False if the task was cancelled first.
    private func awaitTurn(_ urgency: CallQueue.Urgency) async -> Bool {
        let count: Int = urgency == .tidying ? 0 : 1
        self.urgentWaitingCount += count
        let hasEntered: Bool = await self.queue.enter(urgency)
        self.urgentWaitingCount -= count
        if !hasEntered { self.showQueue() }
        return hasEntered
    }

    /// For other services of the process. `work` must not call the controller.
    package nonisolated func queueingRequests(of work: @Sendable () async -> Void) async {
        await self.queue.queueingEachRequest(as: .tidying, work)
    }

    func showQueue() {
        self.metrics.set(.queue, to: Double(self.urgentWaitingCount))
        self.metrics.set(.inFlight, to: Double(self.queue.runningCount))
    }

    /// Ends the calls of this term as leader. None of them may be sent in the next term, when the fence is open again.
    func cancelCalls() {
        for task in self.calls.tasks.values { task.cancel() }
        self.calls.unwrittenEvents = []
        for (_, finish) in exchange(&self.calls.held, with: []) { finish(self) }
        self.writes.forgetAll()
    }

    // MARK: Answers

    /// Passes results to the loop in batches, because each call to the loop checks all actions in progress.
    func answer(_ result: Event) {
        self.calls.answers.append(result)
        guard self.calls.answers.count == 1 else { return }
        Task {
            let answers: [Event] = exchange(&self.calls.answers, with: [])
            if !answers.isEmpty { self.apply(answers) }
        }
    }

    /// Calls `finish` when the loop has seen Berth's last write to the object, or a later version. The loop repeats some
    /// writes if it does not see their effect. It must not do that only because the watch lags.
    func whenWatched(_ subject: UnwatchedWrites.Subject, _ finish: @escaping (isolated Controller) -> Void) {
        guard self.writes.contains(subject) else { return finish(self) }
        self.calls.held.append((subject, finish))
        if self.writes.forget(subject, ifShownBy: self.cache) { self.importSoon() }
    }

    /// Call it after an import.
    func finishWatchedCalls() {
        for call in exchange(&self.calls.held, with: []) {
            if self.writes.forget(call.subject, ifShownBy: self.cache) {
                call.finish(self)
            } else {
                self.calls.held.append(call)
            }
        }
    }
}
