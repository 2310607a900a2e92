import SchedulingModel

/// The gangs that have lost pods while their owners still run. When one rank fails its peers exit, so such a gang may
/// have no pod at all until its owner starts it again.
struct CrashedGangs: Sendable {
    private struct Crash {
        let owner: String
        var atSeconds: Int64
        /// The runs in a row that have ended within `shortRunSeconds`.
        var shortRunCount: Int = 0
        /// For a gang of several Jobs, how many groups it had.
        var groupCount: Int = 0
    }

    private var crashes: [PodGroupKey: Crash] = [:]
    /// The gangs that keep their nodes although none of their members has one.
    private(set) var restarting: Set<PodGroupKey> = []

    private static let shortRunSeconds: Int64 = 600
    /// After more short runs than this, a gang keeps nothing.
    private static let shortRunLimit: Int = 3
    /// How long short runs count after the last crash.
    private static let memorySeconds: Int64 = 86_400

    /// - Returns: Whether the gang keeps its nodes, spares and age.
    mutating func noteLoss(of member: PodState, from gang: PodGroupKey, owner: String, _ now: WallTime) -> Bool {
        if self.crashes[gang] == nil {
            self.crashes = self.crashes.filter { now.seconds - $1.atSeconds < Self.memorySeconds }
        }
        var crash: Crash = self.crashes[gang] ?? Crash(owner: owner, atSeconds: .min)
        if member.secondsRun(atSeconds: now.seconds) ?? 0 >= Self.shortRunSeconds {
            (crash.shortRunCount, crash.atSeconds) = (0, now.seconds)
        } else if member.runningSinceSeconds >= crash.atSeconds {
            (crash.shortRunCount, crash.atSeconds) = (crash.shortRunCount + 1, now.seconds)
        }
        self.crashes[gang] = crash
        if crash.shortRunCount <= Self.shortRunLimit { self.restarting.insert(gang) } else { self.endRestart(of: gang) }
        return self.restarting.contains(gang)
    }

    /// Takes a restart that another process has stored. The count of short runs begins again.
    mutating func recall(_ gang: PodGroupKey, owner: String, _ now: WallTime) {
        self.crashes[gang] = Crash(owner: owner, atSeconds: now.seconds)
        self.restarting.insert(gang)
    }

    mutating func expect(_ groupCount: Int, in gang: PodGroupKey) {
        if groupCount > self.crashes[gang]?.groupCount ?? 0 { self.crashes[gang]?.groupCount = groupCount }
    }

    /// A failed Job is no part of its gang until the owner has created it again, so the rest seems complete.
    func lacksJob(_ gang: PodGroupKey, groupCount: Int) -> Bool { groupCount < self.crashes[gang]?.groupCount ?? 0 }

    mutating func endRestart(of gang: PodGroupKey) {
        self.restarting.remove(gang)
        self.crashes[gang]?.groupCount = 0
    }

    /// - Returns: The gangs of these owners.
    mutating func forget(owners: Set<String>) -> [PodGroupKey] {
        let gangs: [PodGroupKey] = owners.isEmpty ? [] : self.crashes.filter { owners.contains($1.owner) }.map(\.key)
        for gang in gangs { self.crashes[gang] = nil }
        self.restarting.subtract(gangs)
        return gangs
    }
}
