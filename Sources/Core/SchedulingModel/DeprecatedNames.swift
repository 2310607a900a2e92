// Former names of public declarations. They are kept for programs that use this module as a library.

extension PodGroup {
    /// The top-level ancestor of each group that has a parent.
    @available(*, deprecated, message: "use GroupHierarchy.gang(of:)")
    public static func topGroups(of groups: [PodGroup]) -> [PodGroupKey: PodGroupKey] {
        let hierarchy = GroupHierarchy(groups)
        let gangs = Dictionary(groups.map { ($0.key, hierarchy.gang(of: $0.key)) }) { $1 }
        return gangs.filter { $0.key != $0.value }
    }
}

extension PodState {
    @available(*, deprecated, renamed: "SchedulingPhase")
    public typealias Standing = SchedulingPhase

    @available(*, deprecated, renamed: "schedulingPhase")
    public var standing: SchedulingPhase {
        get { self.schedulingPhase }
        set { self.schedulingPhase = newValue }
    }

    @available(*, deprecated, renamed: "isDaemonOrStaticPod")
    public var belongsToNode: Bool {
        get { self.isDaemonOrStaticPod }
        set { self.isDaemonOrStaticPod = newValue }
    }

    @available(*, deprecated, renamed: "isTerminationOverdue")
    public var leavesLate: Bool {
        get { self.isTerminationOverdue }
        set { self.isTerminationOverdue = newValue }
    }

    // A call without `standing:` and `belongsToNode:` matches both initializers. The attribute makes the compiler
    // choose the one that is not deprecated.
    @_disfavoredOverload
    @available(*, deprecated, message: "use the labels schedulingPhase and isDaemonOrStaticPod")
    public init(
        key: PodKey, standing: SchedulingPhase = .pending, labels: [String: String] = [:], creationSeconds: Int64 = 0,
        priority: Int32 = 0, requests: ResourceAmounts = ResourceAmounts(), deviceRequests: [DeviceRequest] = [],
        knownDevices: [DeviceAssignment] = [], constraints: SchedulingConstraints = SchedulingConstraints(),
        group: PodGroupKey? = nil, rank: Int? = nil, isTerminating: Bool = false, nominatedNode: NodeName? = nil,
        mayPreempt: Bool = true, belongsToNode: Bool = false
    ) {
        self.init(
            key: key, schedulingPhase: standing, labels: labels, creationSeconds: creationSeconds, priority: priority,
            requests: requests, deviceRequests: deviceRequests, knownDevices: knownDevices, constraints: constraints,
            group: group, rank: rank, isTerminating: isTerminating, nominatedNode: nominatedNode,
            mayPreempt: mayPreempt, isDaemonOrStaticPod: belongsToNode)
    }
}

extension ClusterSnapshot {
    @available(*, deprecated, message: "use replacePod(at:with:)")
    public mutating func seat(_ guest: PodState, at index: Int) { self.replacePod(at: index, with: guest) }
}
