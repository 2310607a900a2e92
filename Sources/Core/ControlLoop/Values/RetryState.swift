/// The state of an operation that has at most one call in progress, and is retried after a delay if the call fails.
struct RetryState: Hashable {
    /// The call in progress.
    var busy: ActionID?
    /// When the next retry is due; `Instant.min` if none is scheduled.
    var retryMillis = Instant.min
    var failures = 0

    func isFree(_ now: Instant) -> Bool { self.busy == nil && self.retryMillis <= now }

    var deadline: Instant? { self.busy == nil && self.retryMillis > .min ? self.retryMillis : nil }

    func isDue(_ now: Instant) -> Bool { self.deadline.map { $0 <= now } ?? false }

    mutating func begin(_ id: ActionID) {
        self.busy = id
        self.retryMillis = .min
    }

    mutating func fail(retryAtMillis time: Instant) {
        self.busy = nil
        self.retryMillis = time
        self.failures += 1
    }
}
