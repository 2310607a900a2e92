/// The times at which a purchase decision may change without any event.
struct PurchaseTimes: Sendable {
    /// The pending pods that fit on no existing or launching node. They are gathered, so that they share a purchase.
    private struct Batch {
        /// Since when there have been such pods without a break.
        let since: Instant
        var podCount: Int = 0
        /// Nil once the batch is complete.
        var end: Instant?
    }

    private var batch: Batch?
    private var startingEndMillis: Instant?
    private var retryMillis: Instant?

    /// Nil unless a purchase waits for further pods.
    var batchEnd: Instant? { self.batch?.end }

    /// - Returns: Whether the pods have waited long enough.
    mutating func noteDemand(ofPodCount count: Int, _ configuration: ControlLoopConfiguration, _ now: Instant) -> Bool {
        var batch: Batch = self.batch ?? Batch(since: now)
        if count > exchange(&batch.podCount, with: count) {
            let latest: Instant = batch.since + configuration.purchaseDelayMillis
            batch.end = configuration.purchaseQuietMillis.map { min(latest, now + $0) } ?? latest
        }
        if let end = batch.end, end <= now { batch.end = nil }
        self.batch = batch
        return batch.end == nil
    }

    mutating func noteNoDemand() { self.batch = nil }

    /// - Parameter time: When Berth stops waiting for the first node that is still starting, and buys another node. Nil
    ///   if no pod waits for a starting node.
    mutating func awaitStartingNodes(untilMillis time: Instant?) { self.startingEndMillis = time }

    /// - Parameter time: When to retry a purchase that is not possible now; nil if only an event can change that.
    ///   The earliest time of a survey counts.
    mutating func tryAgain(atMillis time: Instant?) {
        self.retryMillis = [self.retryMillis, time].compactMap(\.self).min()
    }

    mutating func forgetRetry() { self.retryMillis = nil }

    var deadlines: [Instant] { [self.batchEnd, self.startingEndMillis, self.retryMillis].compactMap(\.self) }
}
