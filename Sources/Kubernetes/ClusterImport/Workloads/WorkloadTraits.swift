import KubernetesAPI

/// What a workload says about its pods and their gangs. Pods depend on this and not on the object, whose status changes with
/// every pod.
struct WorkloadTraits: Equatable {
    private(set) var annotations: [String: String] = [:]
    /// See `JobSpec.runsTasks`.
    let runsTasks: Bool
    /// Whether a JobSet will resume its suspended Jobs.
    let resumesJobs: Bool
    /// See `JobSet.sharedGangs`.
    let sharedGangs: [String: JobSet.SharedGang]
    let groupRestarts: GroupRestarts?
    /// What Berth does not understand in the workload.
    let unread: [UnreadPart]
    let controller: WorkloadID?

    init(_ entry: ObjectDirectory.Entry, of kind: ObjectKind) {
        self.runsTasks =
            kind == .job && entry.read(Job.self).map { $0.spec.runsTasks && $0.spec.scheduling == nil } == true
        let set: JobSet? = kind == .jobSet ? entry.read(JobSet.self) : nil
        self.sharedGangs = set?.sharedGangs ?? [:]
        self.resumesJobs = set.map { !$0.isSuspended && !$0.isFinished } ?? false
        self.groupRestarts =
            kind == .leaderWorkerSet ? entry.read(LeaderWorkerSet.self).flatMap(GroupRestarts.init) : nil
        (self.unread, self.controller) = (UnreadPart.all(in: entry.object), entry.object.controller)
        guard let written = entry.object.value["metadata"]?["annotations"] else { return }
        for (key, value) in written.members { self.annotations[key] = value.string ?? self.annotations[key] }
    }

    static func dependency(_ key: ObjectKey) -> Dependency { Dependency([Dependency(key), Dependency("traits")]) }
}
