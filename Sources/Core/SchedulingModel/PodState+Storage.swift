/// The copy-on-write storage of a pod. The watch's state, the snapshots and the solver all hold the same pods, and
/// snapshots are copied for other threads.
extension PodState {
    struct Fields: Hashable, Sendable {
        var key: PodKey
        var schedulingPhase: SchedulingPhase
        var labels: [String: String]
        var creationSeconds: Int64
        var priority: Int32
        var requests: ResourceAmounts
        var deviceRequests: [DeviceRequest]
        var knownDevices: [DeviceAssignment]
        var claimedDevices: [ClaimedDevice] = []
        var boxedConstraints: ConstraintsBox?
        var group: PodGroupKey?
        var rank: Int?
        var isTerminating: Bool
        var nominatedNode: NodeName?
        var mayPreempt: Bool
        var isDaemonOrStaticPod: Bool
        var isProtected: Bool = false
        var refusesDisruption: Bool = false
        var deadline: WorkDeadline?
        var jobRetries: JobRetries?
        var runTime = RunTime()
        var queueStanding = QueueStanding.waiting
        var succession = Succession.placedByBerth
        var boxedRollout: RolloutBox?
        var isTerminationOverdue: Bool = false
        var boxedOrigins: DemandOriginsBox?
    }

    /// `@unchecked Sendable` is safe because `fields` is written only through `ownStorage`, while no other reference
    /// exists. For the same reason no two accesses overlap, so the run-time check for that is left out.
    final class Storage: Hashable, @unchecked Sendable {
        @exclusivity(unchecked) var fields: Fields

        init(_ fields: Fields) { self.fields = fields }

        static func == (lhs: Storage, rhs: Storage) -> Bool { lhs === rhs || lhs.fields == rhs.fields }

        func hash(into hasher: inout Hasher) { hasher.combine(self.fields) }
    }

    /// The storage, which is first copied if another pod shares it.
    mutating func ownStorage() -> Storage {
        if !isKnownUniquelyReferenced(&self.storage) { self.storage = Storage(self.storage.fields) }
        return self.storage
    }
}

extension PodState: CustomReflectable {
    public var customMirror: Mirror { Mirror(reflecting: self.storage.fields) }
}
