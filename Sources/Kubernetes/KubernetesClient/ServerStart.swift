import Synchronization

/// Distinguishes permanent 403 responses from temporary ones. For some seconds after its start, an API server has not
/// loaded its RBAC rules and answers every request with 403.
///
/// A server that was unreachable shortly before may have just started.
final class ServerStart: Sendable {
    private static let duration = Duration.seconds(15)
    /// The maximum number of retries after 403. The delays before them are 0.25, 0.5, 1, 2 and 4 seconds.
    private static let retryLimit = 5

    private let lastFailure = Mutex<ContinuousClock.Instant?>(nil)

    /// Records a failed connection, a missing response, or a 5xx response.
    func failed(at now: ContinuousClock.Instant) { self.lastFailure.withLock { $0 = now } }

    /// How long to wait before a request that was answered with 403 is repeated. Nil if the response is final.
    func delay(afterRefusals count: Int, at now: ContinuousClock.Instant) -> Duration? {
        guard count < Self.retryLimit, let failure = self.lastFailure.withLock({ $0 }),
            now - failure < Self.duration
        else { return nil }
        return .milliseconds(250 << count)
    }
}
