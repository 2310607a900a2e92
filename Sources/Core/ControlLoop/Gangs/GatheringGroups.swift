import SchedulingModel

/// Tracks leaf groups (groups without subgroups) that declare no minimum and whose members are still being created.
struct GatheringGroups: Sendable {
    /// When each group counts as complete, unless it gets another member.
    private var completeMillis: [PodGroupKey: Instant] = [:]
    private var hasGrown = false
    private let patienceMillis: Int64

    init(patienceMillis: Int64) { self.patienceMillis = patienceMillis }

    mutating func noteMember(of group: PodGroupKey, _ now: Instant) {
        self.completeMillis[group] = now + self.patienceMillis
    }

    /// Notes a new member of a group that can start without it.
    mutating func noteGrowth() { self.hasGrown = true }

    /// Whether `noteGrowth` was called since the last call.
    mutating func takeGrowth() -> Bool { exchange(&self.hasGrown, with: false) }

    mutating func forgetAll() { self.completeMillis = [:] }

    /// The groups that got a member recently.
    mutating func open(among groups: [PodGroupKey: PodGroup], _ now: Instant) -> Set<PodGroupKey> {
        self.completeMillis = self.completeMillis.filter { now < $0.value }
        return Set(self.completeMillis.keys.filter { groups[$0]?.isMinimumDeclared == false })
    }

    func deadlines(among groups: [PodGroupKey: PodGroup]) -> [Instant] {
        self.completeMillis.filter { groups[$0.key]?.isMinimumDeclared == false }.map(\.value)
    }
}

extension ControlLoop {
    /// Leaf groups without a declared minimum that may still get members: a member was created recently, and no member
    /// has a node yet.
    mutating func gatheringGroups(_ now: Instant) -> Set<PodGroupKey> {
        let open = self.gathering.open(among: self.groups, now)
        return open.filter { self.cluster.members(of: $0).allSatisfy { self.place(of: $0) == nil } }
    }
}
