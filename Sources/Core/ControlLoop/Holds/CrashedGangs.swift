import SchedulingModel

/// The gangs that have lost pods while their owners still run. When one rank fails its peers exit, so such a gang may
/// have no pod at all until its owner starts it again.
struct CrashedGangs: Sendable {
    private struct Crash {
        /// The UID of the gang's owner; nil if that is unknown.
        let owner: String?
        var atSeconds: Int64 = .min
        /// The runs in a row that have ended within `shortRunSeconds`.
        var shortRunCount: Int = 0
    }

    private var crashes: [PodGroupKey: Crash] = [:]
    /// The gangs that keep their nodes, each with the number of members that must have one before it counts as running.
    var awaitedCounts: [PodGroupKey: Int] = [:]

    private static let shortRunSeconds: Int64 = 600
    /// After more short runs than this, a gang keeps nothing.
    private static let shortRunLimit: Int = 3
    /// How long short runs count after the last crash.
    private static let memorySeconds: Int64 = 86_400

    var restarting: Set<PodGroupKey> { Set(self.awaitedCounts.keys) }

    /// Whether the member belongs to a run that was one short run too many.
    func isLooping(_ member: PodState, in gang: PodGroupKey) -> Bool {
        guard let crash = self.crashes[gang] else { return false }
        return crash.shortRunCount > Self.shortRunLimit && member.runningSinceSeconds <= crash.atSeconds
    }

    /// Counts the run that the loss of this member ends.
    mutating func countRun(of member: PodState, in gang: PodGroupKey, owner: String?, _ now: Int64) {
        let known: Crash? = self.crashes[gang].flatMap { $0.owner == owner ? $0 : nil }
        if known == nil { self.crashes = self.crashes.filter { now - $1.atSeconds < Self.memorySeconds } }
        var crash: Crash = known ?? Crash(owner: owner)
        if member.secondsRun(atSeconds: now) ?? 0 >= Self.shortRunSeconds {
            (crash.shortRunCount, crash.atSeconds) = (0, now)
        } else if member.runningSinceSeconds >= crash.atSeconds {
            (crash.shortRunCount, crash.atSeconds) = (crash.shortRunCount + 1, now)
        }
        self.crashes[gang] = crash
    }

    /// Call it after `countRun`.
    ///
    /// - Returns: Whether the gang keeps its nodes, spares and age.
    mutating func awaitRestart(of gang: PodGroupKey, _ view: ClusterView) -> Bool {
        // A failed Job is no part of its gang until the owner has created it again, so the rest seems complete.
        let count: Int =
            self.awaitedCounts[gang]
            ?? (view.groups[gang]?.hasSeparateJobs == true ? max(1, view.holders(of: gang).count) : 1)
        let shortRunCount: Int = self.crashes[gang]?.shortRunCount ?? 0
        self.awaitedCounts[gang] = shortRunCount <= Self.shortRunLimit ? count : nil
        return self.awaitedCounts[gang] != nil
    }
}
