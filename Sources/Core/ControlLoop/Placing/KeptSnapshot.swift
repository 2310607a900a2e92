import SchedulingModel

/// The snapshot of the last cycle, and what may have changed since.
struct KeptSnapshot {
    private(set) var snapshot = PatchedSnapshot(ClusterSnapshot(nodes: [], pods: []))
    /// Whether the next snapshot must be built from scratch.
    private(set) var isDiscarded = true
    /// Groups that pods name but that do not exist: deleted before their pods, or not seen yet.
    private(set) var missingGroups: Set<PodGroupKey> = []
    private(set) var decided = DecidedFacts()
    /// Pods that were changed or removed since the snapshot.
    private(set) var changedPods: Set<PodKey> = []
    private(set) var changedNodes: Set<NodeName> = []
    private(set) var changedGroups: Set<PodGroupKey> = []
    private(set) var unsettledGroups = UnsettledGroups()
    /// Nil until the first digest is needed.
    private var sum: SnapshotDigest.Sum?

    mutating func noteChange(of pod: PodKey) { self.changedPods.insert(pod) }
    mutating func noteChange(of node: NodeName) { self.changedNodes.insert(node) }
    mutating func noteChange(of group: PodGroupKey) { self.changedGroups.insert(group) }

    /// Finds the groups that the changed pods have settled or unsettled, and notes a change of their members.
    mutating func reviewUnsettledGroups(in cluster: ObservedState, _ decisions: PodDecisions) {
        let groups = self.unsettledGroups.update(self.changedPods, in: cluster, decisions)
        self.changedPods.formUnion(groups.flatMap(cluster.members).map(\.state.key))
        if StateChecks.areEnabled {
            var rebuilt = UnsettledGroups()
            _ = rebuilt.update(Set(cluster.pods.values.map(\.state.key)), in: cluster, decisions)
            precondition(rebuilt == self.unsettledGroups, "the unsettled groups differ from rebuilt ones")
        }
    }

    /// Notes that anything may have changed.
    mutating func discard() { self.isDiscarded = true }

    mutating func replace(by snapshot: ClusterSnapshot) { (self.snapshot, self.sum) = (PatchedSnapshot(snapshot), nil) }

    mutating func apply(_ changes: SnapshotChanges) {
        guard !changes.isEmpty else { return }
        self.sum?.apply(changes, to: self.snapshot)
        self.snapshot.apply(changes)
    }

    /// Notes that the snapshot has all changes so far.
    mutating func settle(_ decided: DecidedFacts, missingGroups: Set<PodGroupKey>) {
        (self.decided, self.missingGroups) = (decided, missingGroups)
        (self.changedPods, self.changedNodes, self.changedGroups) = ([], [], [])
        self.isDiscarded = false
    }

    /// - Complexity: O(*n*) at the first call, then O(1).
    mutating func digest() -> String {
        let sum = self.sum ?? SnapshotDigest.Sum(self.snapshot.whole)
        self.sum = sum
        return sum.text(with: self.snapshot.topology)
    }
}

/// Decisions that make the snapshot differ from what the watch shows.
struct DecidedFacts {
    var time = Instant.min
    /// The pods whose state depends on the time or on other pods. Each cycle compares them again.
    var pods: Set<PodKey> = []
    var nominations: [PodKey: NodeName] = [:]
    /// See `Nominations.hiddenPods`.
    var hiddenNominees: Set<PodKey> = []
    var endSecondsByMachine: [MachineID: Int64] = [:]
    var spotMachines: Set<MachineID> = []
    var nodesBeyondMonthlyLimit: Set<NodeName> = []
    /// Nodes that are being scaled down or are interrupted. They get no new pods, even before the watch shows their
    /// taint.
    var closedNodes: Set<NodeName> = []
    /// See `Holds`.
    var standIns: [PodKey: PodState] = [:]
    var restartedGangs: [PodGroupKey: Int64] = [:]
    var lostReplicas: [PodKey: Replica.Loss] = [:]
    /// See `LaunchHolds.nodes`.
    var boughtNodes: [PodKey: NodeName] = [:]
    /// See `EmptyMachines.avoided`. A restarted gang also avoids drifted nodes while its new ones are coming.
    var avoidedNodes: [PodKey: [NodeName]] = [:]
    var probation = Probation()
    var drains: DrainRule = DrainRule()
    /// See `RefusalMemory.pausedControllers`.
    var pausedControllers: Set<ControllerKey> = []
    /// See `IdleHolders.pods`.
    var idlePods: Set<PodKey> = []
    var bookings = ConfirmedBookings()
    var waits: [PodKey: Wait] = [:]
}
