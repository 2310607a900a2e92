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
        var controllerName: String?
        var boxedStall: SharedStorage<Stall>?
        var runTime = RunTime()
        var queueStanding = QueueStanding.waiting
        var mayBorrow = true
        var preemptionCount: UInt8 = 0
        var boxedStandIn: SharedStorage<StandIn>?
        var succession = Succession.placedByBerth
        var boxedRollout: RolloutBox?
        var isTerminationOverdue: Bool = false
        var isControlledByPod = false
        var boxedOrigins: DemandOriginsBox?
    }

    typealias Storage = SharedStorage<Fields>

    mutating func ownStorage() -> Storage { Storage.own(&self.storage) }
}

extension PodState: CustomReflectable {
    public var customMirror: Mirror { Mirror(reflecting: self.storage.fields) }
}
