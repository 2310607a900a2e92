import SchedulingModel

/// How long, and how often, Berth looks for the successors of lost machines.
///
/// Auto Scaling groups and Cluster API keep their size: they replace a lost machine by themselves. Berth did not buy
/// this successor, but it costs the same. So it gets a claim of its own, and then serves pending pods or is scaled down
/// like any other machine.
struct SuccessorSearch: Hashable {
    var sinceMillis: Int64
    /// Machines that were deleted, and may have been lost before that.
    var perhapsLost: Set<MachineID> = []
    /// When the lost machine was launched, in milliseconds since 1970; nil if it had joined.
    var launchedMillis: Int64?
    private(set) var nextMillis: Int64

    private static let quickMillis: Int64 = 900_000

    init(sinceMillis: Int64) {
        self.sinceMillis = sinceMillis
        self.nextMillis = sinceMillis + 10_000
    }

    /// For a claim without machines that an earlier leader left behind. Its machines may have been lost before they
    /// were written down, or while they were deleted. Their names are unknown, so placeholders are made from the
    /// claim's token.
    init(ofUnknownMachinesOf claim: LaunchClaim, sinceMillis: Int64) {
        self.init(sinceMillis: sinceMillis)
        self.perhapsLost = Set((0..<claim.count).map { MachineID("\(claim.token)/\($0)") })
    }

    /// Whether to stop searching. A node group whose zone has no capacity may need hours to create a successor.
    func isOver(atMillis now: Int64) -> Bool { now - self.sinceMillis >= 86_400_000 }

    /// Whether to stop expecting successors for `perhapsLost`. The node group would have created them by now.
    func isUnlikely(atMillis now: Int64) -> Bool { now - self.sinceMillis >= 120_000 }

    /// Whether to list the pool now: every 30 seconds for the first 15 minutes, then every five minutes.
    mutating func isDue(atMillis now: Int64) -> Bool {
        guard now >= self.nextMillis else { return false }
        self.nextMillis = now + (now - self.sinceMillis < Self.quickMillis ? 30_000 : 300_000)
        return true
    }
}
