import SchedulingModel

/// A group without its name and its parent's. A list of these, parents first, is equal for gangs that are built alike.
struct NamelessGroup: Hashable, Sendable {
    private var group: PodGroup
    private let childCount: Int
    private let podCount: Int

    private static let noKey: PodGroupKey = PodGroupKey(namespace: "", name: "")

    init(_ group: PodGroup, childCount: Int, podCount: Int) {
        (self.group, self.childCount, self.podCount) = (group, childCount, podCount)
        (self.group.key, self.group.parent) = (Self.noKey, nil)
    }

    /// Leaves out the many properties that have few different values.
    func hash(into hasher: inout Hasher) {
        hasher.combine(self.podCount)
        hasher.combine(self.group.minMember)
        if let end = self.group.topologyWaitEndSeconds { hasher.combine(end) }
        if let problem = self.group.problem { hasher.combine(problem) }
    }
}
