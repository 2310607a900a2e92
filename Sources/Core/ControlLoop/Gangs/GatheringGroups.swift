import SchedulingModel

/// Tracks leaf groups (groups without subgroups) that declare no minimum and whose members are still being created.
struct GatheringGroups: Sendable {
    /// When each group counts as complete, unless it gets another member.
    private var completeMillis: [PodGroupKey: Instant] = [:]
    private let patienceMillis: Int64

    init(patienceMillis: Int64) { self.patienceMillis = patienceMillis }

    mutating func noteMember(of group: PodGroupKey, _ now: Instant) {
        self.completeMillis[group] = now + self.patienceMillis
    }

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
