import SchedulingModel

/// The snapshot of the last cycle, and what may have changed since.
struct KeptSnapshot {
    /// Nil if the next snapshot must be built from scratch.
    private(set) var snapshot: ClusterSnapshot?
    /// Groups that pods name but that do not exist: deleted before their pods, or not seen yet.
    private(set) var missingGroups: Set<PodGroupKey> = []
    private(set) var decided = DecidedFacts()
    /// Pods that were changed or removed since the snapshot.
    private(set) var changedPods: Set<PodKey> = []
    private(set) var changedNodes: Set<NodeName> = []
    private(set) var groupsChanged = true

    mutating func noteChange(of pod: PodKey) { self.changedPods.insert(pod) }
    mutating func noteChange(of node: NodeName) { self.changedNodes.insert(node) }
    mutating func noteChangeOfGroups() { self.groupsChanged = true }
}

/// Decisions that make the snapshot differ from what the watch shows.
struct DecidedFacts {
    var pods: Set<PodKey> = []
    /// Gangs with a member that has a node but is not bound yet. The binding may still fail, so no member of these
    /// gangs is chosen as a victim.
    var unsettledGroups: Set<PodGroupKey> = []
    /// Leaf groups (groups without subgroups) whose member pods may still be being created.
    var gatheringGroups: Set<PodGroupKey> = []
    /// Nodes that are being scaled down or are interrupted. They get no new pods, even before the watch shows their
    /// taint.
    var closedNodes: Set<NodeName> = []
}
