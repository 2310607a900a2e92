extension PodState {
    /// Fields that passes over a whole cluster read are usable inline, which saves a call and a retain for each read.
    @usableFromInline
    struct Fields: Hashable, Sendable {
        @usableFromInline var key: PodKey
        @usableFromInline var schedulingPhase: SchedulingPhase
        var labels: [String: String]
        @usableFromInline var creationSeconds: Int64
        @usableFromInline var priority: Int32
        @usableFromInline var requests: ResourceAmounts
        @usableFromInline var deviceRequests: [DeviceRequest]
        @usableFromInline var knownDevices: [DeviceAssignment]
        var claimedDevices: [ClaimedDevice] = []
        @usableFromInline var boxedConstraints: ConstraintsBox?
        @usableFromInline var group: PodGroupKey?
        var rank: Int?
        @usableFromInline var isTerminating: Bool
        @usableFromInline var nominatedNode: NodeName?
        @usableFromInline var mayPreempt: Bool
        var isDaemonOrStaticPod: Bool
        var isProtected: Bool = false
        var refusesDisruption: Bool = false
        var deadline: WorkDeadline?
        var jobRetries: JobRetries?
        var stopCost = StopCost(.unstated)
        var controllerName: String?
        var boxedReplica: SharedStorage<Replica>?
        var boxedStall: SharedStorage<Stall>?
        var runTime = RunTime()
        var queueStanding = QueueStanding.waiting
        var mayBorrow = true
        var hasPreempted: Bool = false
        var preemptionCount: UInt8 = 0
        var cardThousandths: Int32?
        var image: ImageID?
        var boxedStandIn: SharedStorage<StandIn>?
        var boxedBoughtNode: SharedStorage<NodeName>?
        var boxedWait: SharedStorage<Wait>?
        var succession = Succession.placedByBerth
        var boxedRollout: RolloutBox?
        var isTerminationOverdue: Bool = false
        var isControlledByPod = false
        var usesHostNetwork: Bool = false
        var boxedOrigins: DemandOriginsBox?
    }

    @usableFromInline typealias Storage = SharedStorage<Fields>

    mutating func ownStorage() -> Storage { Storage.own(&self.storage) }
}

extension PodState: CustomReflectable {
    public var customMirror: Mirror { Mirror(reflecting: self.storage.fields) }
}
