/// The state of an operation that has at most one call in progress, and is retried after a delay if the call fails.
struct RetryState: Hashable {
    /// The call in progress.
    var busy: ActionID?
    /// When the next retry is due; `Int64.min` if none is scheduled.
    var retryMillis = Int64.min
    var failures = 0

    func isFree(_ now: Int64) -> Bool { self.busy == nil && self.retryMillis <= now }

    var deadline: Int64? { self.busy == nil && self.retryMillis > .min ? self.retryMillis : nil }

    func isDue(_ now: Int64) -> Bool { self.deadline.map { $0 <= now } ?? false }

    mutating func begin(_ id: ActionID) {
        self.busy = id
        self.retryMillis = .min
    }

    mutating func fail(retryAtMillis time: Int64) {
        self.busy = nil
        self.retryMillis = time
        self.failures += 1
    }
}
