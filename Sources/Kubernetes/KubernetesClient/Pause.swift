/// Sleeping, random numbers and the current time as closures, so that tests can replace them.
public struct Pause: Sendable {
    public var sleep: @Sendable (Duration) async throws -> Void
    /// From 0 up to, but not including, 1.
    public var random: @Sendable () -> Double
    public var now: @Sendable () -> ContinuousClock.Instant

    public init(
        sleep: @escaping @Sendable (Duration) async throws -> Void = { try await Task.sleep(for: $0) },
        random: @escaping @Sendable () -> Double = { Double.random(in: 0..<1) },
        now: @escaping @Sendable () -> ContinuousClock.Instant = { .now }
    ) {
        self.sleep = sleep
        self.random = random
        self.now = now
    }
}

/// Exponential backoff: the delay doubles with each failure. Jitter adds up to 100%, and the result is at most
/// `longest`.
struct Backoff {
    static let start = Duration.milliseconds(800)
    static let longest = Duration.seconds(30)

    private var next = Backoff.start

    mutating func reset() { self.next = Self.start }

    mutating func delay(_ random: Double) -> Duration {
        let delay = min(Self.longest, self.next + self.next * random)
        self.next = min(Self.longest, self.next * 2)
        return delay
    }
}
