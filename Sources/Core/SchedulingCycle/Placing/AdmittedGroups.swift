import SchedulingModel

/// Keeps track of the groups that belong in a `Placer`'s solver state: those of active gangs and of running ones.
struct AdmittedGroups: Sendable {
    private var activeGangs: Set<PodGroupKey> = []
    /// Groups whose gangs may be outdated in the state.
    private var outdated: Set<PodGroupKey> = []

    /// Notes groups that have changed or were removed, or whose bound members have changed.
    mutating func noteChange(of keys: some Sequence<PodGroupKey>) { self.outdated.formUnion(keys) }

    /// Adds the changes of groups that bring the state's snapshot up to date.
    mutating func update(
        _ changes: inout SnapshotChanges, of snapshot: ClusterSnapshot, activeGangs: Set<PodGroupKey>,
        _ directory: WorkloadDirectory
    ) {
        guard !self.outdated.isEmpty || activeGangs != self.activeGangs else { return }
        let keys = self.outdated.union(activeGangs.symmetricDifference(self.activeGangs))
        (self.activeGangs, self.outdated) = (activeGangs, [])
        for gang in Set(keys.map(directory.gangs.gang(of:))) {
            let groups = directory.gangs.groups(of: gang)
            if groups.isEmpty {
                changes.note(nil, for: gang, before: snapshot.group(gang))
                continue
            }
            let isAdmitted = activeGangs.contains(gang) || groups.contains { directory.hasBoundMembers($0.key) }
            for group in groups {
                changes.note(isAdmitted ? group : nil, for: group.key, before: snapshot.group(group.key))
            }
        }
    }
}
