import SchedulingModel

/// Tracks leaf groups (groups without subgroups) that declare no minimum and whose members are still being created.
struct GatheringGroups: Sendable {
    /// When each group counts as complete, unless it gets another member.
    private var completeMillis: [PodGroupKey: Instant] = [:]
    private var hasGrown = false
    private let patienceMillis: Int64

    init(patienceMillis: Int64) { self.patienceMillis = patienceMillis }

    /// Notes a new pod without a node.
    ///
    /// - Parameter group: Nil if the group with this key is not known yet.
    mutating func noteMember(of key: PodGroupKey, _ group: PodGroup?, _ now: Instant) {
        if group?.isMinimumDeclared != true { self.completeMillis[key] = now + self.patienceMillis }
        if group?.desiredMembers != group?.minMember { self.hasGrown = true }
    }

    /// Whether a group has got a member since the last call, and can start without it.
    mutating func takeGrowth() -> Bool { exchange(&self.hasGrown, with: false) }

    mutating func forgetAll() { self.completeMillis = [:] }

    /// The groups that may still get members: a member was created recently, and no member has a node yet.
    mutating func review(_ view: ClusterView) -> Set<PodGroupKey> {
        self.completeMillis = self.completeMillis.filter { view.now < $0.value }
        let open: [PodGroupKey] = self.completeMillis.keys.filter { view.groups[$0]?.isMinimumDeclared == false }
        return Set(open.filter { view.cluster.members(of: $0).allSatisfy { view.place(of: $0) == nil } })
    }

    func deadlines(among groups: [PodGroupKey: PodGroup]) -> [Instant] {
        self.completeMillis.filter { groups[$0.key]?.isMinimumDeclared == false }.map(\.value)
    }
}
