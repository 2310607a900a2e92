import SchedulingModel

/// What `GangRecovery` remembers about broken gangs.
struct PartialGangs: Sendable {
    /// Since when each gang has been broken.
    private(set) var brokenSince: [PodGroupKey: Instant] = [:]
    /// Those of them that Berth may restart.
    private(set) var holds: [PodGroupKey: IdleWatch] = [:]
    /// The gangs that have been whole since they last got nodes. Any other may still be starting.
    private(set) var haveRun: Set<PodGroupKey> = []
    /// Gangs that will be complete once the bought nodes have joined and terminating pods are gone.
    private var onTheirWay: Set<PodGroupKey> = []
    /// The minimums that groups had when their gangs were last complete.
    private(set) var wholeMinimums: [PodGroupKey: Int] = [:]
    /// How long a gang may be incomplete while its missing members fit nowhere. After that it may be restarted.
    private let patienceMillis: Int64

    init(patienceMillis: Int64) { self.patienceMillis = patienceMillis }

    var isEmpty: Bool { self.holds.isEmpty }

    /// The part of `brokenSince` for which no node is coming.
    var reported: [PodGroupKey: Instant] {
        self.onTheirWay.isEmpty ? self.brokenSince : self.brokenSince.filter { !self.onTheirWay.contains($0.key) }
    }

    /// - Parameter hasAllPods: Whether no member of the gang is a stand-in.
    mutating func noteRunning(_ states: [PodGroupKey: GangState], hasAllPods: (PodGroupKey) -> Bool) {
        self.haveRun = Set(states.filter { self.haveRun.contains($0) || $1 == .whole && hasAllPods($0) }.keys)
    }

    mutating func noteBroken(_ gangs: [PodGroupKey], _ now: Instant) {
        self.brokenSince = gangs.reduce(into: [:]) { $0[$1] = self.brokenSince[$1] ?? now }
    }

    /// The group with the minimum that it had when its gang was last complete, if that was lower.
    func asLastWhole(_ group: PodGroup) -> PodGroup {
        var earlier: PodGroup = group
        earlier.minMember = min(group.minMember, self.wholeMinimums[group.key] ?? .max)
        return earlier
    }

    /// - Parameters:
    ///   - gangs: All broken gangs that Berth may restart.
    ///   - isNews: Whether the cluster has changed, so that an eviction may now help a pending pod.
    mutating func note(_ gangs: [PodGroupKey], isNews: Bool, _ now: Instant) {
        let look = now + self.patienceMillis
        self.holds = gangs.reduce(into: [:]) { holds, gang in
            var hold = self.holds[gang] ?? IdleWatch(sinceMillis: now, lookMillis: look)
            if hold.isFutile, isNews { hold = IdleWatch(sinceMillis: hold.sinceMillis, lookMillis: look) }
            holds[gang] = hold
        }
    }

    /// - Parameter isWhole: Whether the gang that a group belongs to is complete.
    mutating func noteMinimums(of groups: [PodGroup], where isWhole: (PodGroupKey) -> Bool) {
        self.wholeMinimums = groups.reduce(into: [:]) { minimums, group in
            minimums[group.key] = isWhole(group.key) ? group.minMember : self.wholeMinimums[group.key]
        }
    }

    /// - Returns: The gangs to check now.
    mutating func takeDue(_ now: Instant) -> [PodGroupKey] {
        let due = self.holds.filter { $0.value.lookMillis <= now }.map(\.key)
        for gang in due { self.holds[gang]?.lookMillis = now + self.patienceMillis }
        return due
    }

    /// Postpones the next check of the gang until `time`, or until something changes.
    ///
    /// - Parameter isFutile: Whether evicting its members would help no other pod. If true, any change of the cluster
    ///   causes a new check; otherwise only a changed budget does.
    mutating func leave(_ gang: PodGroupKey, untilMillis time: Instant = .max, isFutile: Bool) {
        self.holds[gang]?.lookMillis = time
        if isFutile { self.holds[gang]?.isFutile = true }
    }

    /// Schedules a new check of the gangs that were postponed indefinitely, such as those that a PodDisruptionBudget
    /// protected from eviction.
    mutating func budgetsChanged(_ now: Instant) {
        for (gang, hold) in self.holds where hold.lookMillis == .max {
            self.holds[gang]?.lookMillis = now + self.patienceMillis
        }
    }

    mutating func noteOnTheirWay(_ gangs: Set<PodGroupKey>) { self.onTheirWay = gangs }

    /// Whether the missing members are expected soon, and the gang has not waited longer than a machine may take to
    /// join.
    func isOnItsWay(_ gang: PodGroupKey, within joinMillis: Int64, _ now: Instant) -> Bool {
        self.onTheirWay.contains(gang) && self.holds[gang].map { now - $0.sinceMillis < joinMillis } ?? false
    }

    /// Forgets the incomplete gangs, because only the leader evicts pods.
    mutating func stepDown() {
        (self.brokenSince, self.holds) = ([:], [:])
        self.onTheirWay = []
    }

    var deadlines: [Instant] {
        // The report needs an analysis after the one that has found the gang.
        self.holds.values.map(\.lookMillis) + self.brokenSince.values.map { $0 + self.patienceMillis }
            + self.brokenSince.filter { self.holds[$0.key] == nil }.values.map { $0 + Owners.patienceMillis }
    }
}
