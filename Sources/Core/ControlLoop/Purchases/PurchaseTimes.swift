/// The times at which a purchase decision may change without any event.
struct PurchaseTimes: Sendable {
    /// Since when there have been pending pods that fit on no existing or launching node.
    private var demandSinceMillis: Instant?
    private var startingEndMillis: Instant?
    private var retryMillis: Instant?

    /// - Returns: Since when there has been demand without a break.
    @discardableResult
    mutating func noteDemand(_ now: Instant) -> Instant {
        let since = self.demandSinceMillis ?? now
        self.demandSinceMillis = since
        return since
    }

    mutating func noteNoDemand() { self.demandSinceMillis = nil }

    /// - Parameter time: When Berth stops waiting for the first node that is still starting, and buys another node. Nil
    ///   if no pod waits for a starting node.
    mutating func awaitStartingNodes(untilMillis time: Instant?) { self.startingEndMillis = time }

    /// - Parameter time: When to retry a purchase that is not possible now; nil if only an event can change that.
    ///   The earliest time of a survey counts.
    mutating func tryAgain(atMillis time: Instant?) {
        self.retryMillis = [self.retryMillis, time].compactMap(\.self).min()
    }

    mutating func forgetRetry() { self.retryMillis = nil }

    /// - Parameter delay: How long demand must last before nodes are bought.
    func deadlines(delayMillis delay: Int64) -> [Instant] {
        [self.demandSinceMillis.map { $0 + delay }, self.startingEndMillis, self.retryMillis].compactMap(\.self)
    }
}
