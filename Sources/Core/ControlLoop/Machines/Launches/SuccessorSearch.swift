/// How long, and how often, Berth looks for the successors of lost machines.
///
/// Auto Scaling groups and Cluster API keep their size: they replace a lost machine by themselves. The replacement is
/// called a successor. Berth did not buy the successor, but pays for it. So the successor gets its own claim, and then
/// runs pending pods or is scaled down like any other machine.
struct SuccessorSearch: Hashable {
    var sinceMillis: Instant
    /// When the lost machine was launched; nil if it had joined.
    var launched: WallTime?
    private(set) var nextMillis: Instant

    private static let quickMillis: Int64 = 900_000

    init(sinceMillis: Instant) {
        self.sinceMillis = sinceMillis
        self.nextMillis = sinceMillis + 10_000
    }

    /// Whether to stop searching. A node group whose zone has no capacity may need hours to create a successor.
    func isOver(atMillis now: Instant) -> Bool { now - self.sinceMillis >= 86_400_000 }

    /// Whether to stop expecting successors for `LaunchClaim.perhapsLost`. They would exist by now.
    func isUnlikely(atMillis now: Instant) -> Bool { now - self.sinceMillis >= 120_000 }

    /// Whether to list the pool now: every 30 seconds for the first 15 minutes, then every five minutes.
    mutating func isDue(atMillis now: Instant) -> Bool {
        guard now >= self.nextMillis else { return false }
        self.nextMillis = now + (now - self.sinceMillis < Self.quickMillis ? 30_000 : 300_000)
        return true
    }
}
