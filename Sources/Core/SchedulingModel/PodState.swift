/// One pod as the planner sees it: the resources that it holds or requests, and its scheduling constraints.
///
/// Copies share their storage until one of them is changed, so a copy costs one reference.
public struct PodState: Hashable, Sendable {
    /// Whether this planner has to place the pod.
    public enum SchedulingPhase: Hashable, Sendable {
        /// The pod has a node and holds its resources, running or not.
        case bound(NodeName)
        /// The pod waits for this planner to place it.
        case pending
        /// The pod waits for another component's scheduling gate. Not placed.
        case gatedElsewhere(gate: String)
        /// The pod names another scheduler. Not placed.
        case foreignScheduler(String)
        /// The pod's request is invalid, for the given reason. It stays pending.
        case invalid(String)

        /// The pod is a stand-in, or has a brief `Wait`. Not placed.
        package static let delayed = Self.gatedElsewhere(gate: "")
    }

    @usableFromInline var storage: Storage

    public var key: PodKey {
        @inlinable get { self.storage.fields.key }
        set { self.ownStorage().fields.key = newValue }
    }
    public var schedulingPhase: SchedulingPhase {
        @inlinable get { self.storage.fields.schedulingPhase }
        set { self.ownStorage().fields.schedulingPhase = newValue }
    }
    public var labels: [String: String] {
        get { self.storage.fields.labels }
        set { self.ownStorage().fields.labels = newValue }
    }
    /// Seconds since 1970; 0 if unknown.
    public var creationSeconds: Int64 {
        @inlinable get { self.storage.fields.creationSeconds }
        set { self.ownStorage().fields.creationSeconds = newValue }
    }
    public var priority: Int32 {
        @inlinable get { self.storage.fields.priority }
        set { self.ownStorage().fields.priority = newValue }
    }
    /// Effective requests: containers, init containers, sidecars and overhead. `pods`, which is always 1, is left out.
    public var requests: ResourceAmounts {
        @inlinable get { self.storage.fields.requests }
        set { self.ownStorage().fields.requests = newValue }
    }
    /// The pod's device requests: the device resources in `requests`, and requests made by annotation.
    public var deviceRequests: [DeviceRequest] {
        @inlinable get { self.storage.fields.deviceRequests }
        set { self.ownStorage().fields.deviceRequests = newValue }
    }
    /// The devices that the API reports for the pod, or that are reserved for it on the node that it is pinned to. If
    /// the list is empty, the planner infers the devices from the node's allocation rule. The devices count as
    /// allocated only while the pod has a node.
    public var knownDevices: [DeviceAssignment] {
        @inlinable get { self.storage.fields.knownDevices }
        set { self.ownStorage().fields.knownDevices = newValue }
    }
    /// Devices that the pod holds through its claims, by position in its node's inventory. Empty if the pod has no
    /// node.
    public var claimedDevices: [ClaimedDevice] {
        get { self.storage.fields.claimedDevices }
        set { self.ownStorage().fields.claimedDevices = newValue }
    }
    public var constraints: SchedulingConstraints {
        @inlinable _read {
            let box: ConstraintsBox = self.boxedConstraints ?? .empty
            yield box.value
        }
        set { self.boxedConstraints = ConstraintsBox(newValue) }
    }
    /// Whether the pod uses host ports. Cheaper than reading `constraints`, which creates an empty value for a pod
    /// without any.
    public var hasHostPorts: Bool { self.boxedConstraints.map { !$0.value.hostPorts.isEmpty } ?? false }
    /// Whether the pod uses host ports or volumes that can conflict with those of other pods.
    public var holdsPortsOrVolumes: Bool { self.boxedConstraints?.value.holdsPortsOrVolumes ?? false }
    /// Whether the pod claims devices, as opposed to requesting them by a resource name.
    public var claimsDevices: Bool { self.boxedConstraints.map { !$0.value.deviceClaims.isEmpty } ?? false }
    /// The minimum number of devices that the pod claims. Claims that replace a request by resource name are not
    /// counted.
    public var claimedDeviceCount: Int {
        guard let claims = self.boxedConstraints?.value.deviceClaims, !claims.isEmpty else { return 0 }
        return claims.filter { $0.replacedResource == nil }.flatMap(\.requests).reduce(0) { sum, request in
            sum + (request.alternatives.map { $0.count ?? 1 }.min() ?? 0)
        }
    }
    /// The number of devices that the pod requests, by a resource name or through claims. A ComputeDomain's channel beside
    /// other devices is not counted.
    public var deviceCount: Int { self.deviceRequests.reduce(self.claimedWorkDeviceCount) { $0 + $1.count } }
    /// Approximate size of the requested devices: 1000 for a whole device, 100 for a slot without a declared share.
    package var deviceThousandths: Int {
        self.deviceRequests.reduce(self.claimedWorkDeviceCount * 1000) { sum, request in
            switch request.kind {
            case .whole, .mig: sum + request.count * 1000
            case .slot, .fraction: sum + request.count * (request.thousandthsPerDevice ?? 100)
            }
        }
    }
    /// `claimedDeviceCount` without the channels, unless the pod has no other device.
    package var claimedWorkDeviceCount: Int {
        let claimed = self.claimedDeviceCount
        let others = claimed == 0 ? 0 : max(0, claimed - self.channelCount)
        return others == 0 && self.deviceRequests.isEmpty ? claimed : others
    }
    /// The number of ComputeDomain channels that the pod claims.
    package var channelCount: Int {
        (self.boxedConstraints?.value.deviceClaims ?? []).flatMap(\.requests).count {
            $0.alternatives.first?.selection.deviceClass == DeviceSelection.channelClass
        }
    }
    /// Resources that the pod requests by name, and that a claim replaces on nodes without a device plugin for them.
    public var replacedResources: [ResourceName] {
        self.boxedConstraints?.value.deviceClaims.compactMap(\.replacedResource) ?? []
    }
    /// Whether a claim replaces the request for the resource on this node.
    public func isReplaced(_ resource: ResourceName, on node: NodeState) -> Bool {
        node.claimableDevices != nil && node.allocatable[resource] == 0 && self.replacedResources.contains(resource)
    }
    /// Whether the pod has required anti-affinity.
    public var keepsOthersAway: Bool {
        self.boxedConstraints.map { !$0.value.requiredPodAntiAffinity.isEmpty } ?? false
    }
    /// Whether a constraint depends on other pods: topology spread or affinity between pods, required or preferred.
    public var looksAtOtherPods: Bool { self.boxedConstraints?.value.looksAtOtherPods ?? false }
    /// Whether the allowed nodes may depend on pods that must be placed first: required pod affinity or topology
    /// spread.
    public var followsOtherPods: Bool { self.boxedConstraints?.value.followsOtherPods ?? false }
    /// Whether both pods share one constraints object in memory, or both have no constraints. False does not mean that
    /// the constraints differ.
    public func sharesConstraints(with other: PodState) -> Bool { self.boxedConstraints === other.boxedConstraints }

    /// Uses the constraints object of another pod.
    public mutating func shareConstraints(of other: PodState) { self.boxedConstraints = other.boxedConstraints }

    /// Nil if the pod has no constraints, which is the usual case. This saves memory, because pods make up most of a
    /// large snapshot. Equality first compares the references, and then the values without a copy.
    public private(set) var boxedConstraints: ConstraintsBox? {
        @inlinable get { self.storage.fields.boxedConstraints }
        set { self.ownStorage().fields.boxedConstraints = newValue }
    }
    /// The leaf group that the pod is a member of.
    public var group: PodGroupKey? {
        @inlinable get { self.storage.fields.group }
        set { self.ownStorage().fields.group = newValue }
    }
    /// The pod's position in the group's ring. For a pod without a group, its position in the order in which its
    /// controller will create pods, if that order is fixed.
    public var rank: Int? {
        get { self.storage.fields.rank }
        set { self.ownStorage().fields.rank = newValue }
    }
    /// Whether the pod is being deleted. It holds its resources until it is gone.
    public var isTerminating: Bool {
        @inlinable get { self.storage.fields.isTerminating }
        set { self.ownStorage().fields.isTerminating = newValue }
    }
    /// The node where a preemptor waits for its victims to terminate. Other pods may still be placed there.
    public var nominatedNode: NodeName? {
        @inlinable get { self.storage.fields.nominatedNode }
        set { self.ownStorage().fields.nominatedNode = newValue }
    }
    /// Whether the pod may preempt others (`preemptionPolicy` is not `Never`).
    public var mayPreempt: Bool {
        @inlinable get { self.storage.fields.mayPreempt }
        set { self.ownStorage().fields.mayPreempt = newValue }
    }
    /// A DaemonSet pod or static pod cannot run on another node, so it is never preempted.
    public var isDaemonOrStaticPod: Bool {
        get { self.storage.fields.isDaemonOrStaticPod }
        set { self.ownStorage().fields.isDaemonOrStaticPod = newValue }
    }
    /// Whether the pod must not be preempted: it is a system component of the cluster, or Berth is still acting on the
    /// pod or its gang.
    public var isProtected: Bool {
        get { self.storage.fields.isProtected }
        set { self.ownStorage().fields.isProtected = newValue }
    }
    /// Whether the pod must not be moved to save cost: `karpenter.sh/do-not-disrupt` and similar annotations.
    /// Preemption ignores this.
    public var refusesDisruption: Bool {
        get { self.storage.fields.refusesDisruption }
        set { self.ownStorage().fields.refusesDisruption = newValue }
    }
    /// When the pod's work must be finished, and how long it takes.
    public var deadline: WorkDeadline? {
        get { self.storage.fields.deadline }
        set { self.ownStorage().fields.deadline = newValue }
    }
    /// How the pod's Job reacts to losing it. Nil for pods without a Job.
    public var jobRetries: JobRetries? {
        get { self.storage.fields.jobRetries }
        set { self.ownStorage().fields.jobRetries = newValue }
    }
    /// The rollout that has created this pending pod to replace others; nil for all other pods.
    package var rollout: Rollout? {
        get { self.storage.fields.boxedRollout?.value }
        set { self.ownStorage().fields.boxedRollout = newValue.map(RolloutBox.init) }
    }
    /// The pod has been terminating for so long that its capacity is no longer expected to become free soon.
    public var isTerminationOverdue: Bool {
        get { self.storage.fields.isTerminationOverdue }
        set { self.ownStorage().fields.isTerminationOverdue = newValue }
    }
    /// Where the pod's requests come from. Only for messages.
    public var origins: DemandOrigins {
        get { self.boxedOrigins?.value ?? DemandOrigins() }
        set { self.boxedOrigins = DemandOriginsBox(newValue) }
    }
    private var boxedOrigins: DemandOriginsBox? {
        get { self.storage.fields.boxedOrigins }
        set { self.ownStorage().fields.boxedOrigins = newValue }
    }

    public init(
        key: PodKey, schedulingPhase: SchedulingPhase = .pending, labels: [String: String] = [:],
        creationSeconds: Int64 = 0,
        priority: Int32 = 0, requests: ResourceAmounts = ResourceAmounts(), deviceRequests: [DeviceRequest] = [],
        knownDevices: [DeviceAssignment] = [], constraints: SchedulingConstraints = SchedulingConstraints(),
        group: PodGroupKey? = nil, rank: Int? = nil, isTerminating: Bool = false, nominatedNode: NodeName? = nil,
        mayPreempt: Bool = true, isDaemonOrStaticPod: Bool = false
    ) {
        self.storage = Storage(
            Fields(
                key: key, schedulingPhase: schedulingPhase, labels: labels, creationSeconds: creationSeconds,
                priority: priority, requests: requests, deviceRequests: deviceRequests, knownDevices: knownDevices,
                boxedConstraints: ConstraintsBox(constraints), group: group, rank: rank, isTerminating: isTerminating,
                nominatedNode: nominatedNode, mayPreempt: mayPreempt, isDaemonOrStaticPod: isDaemonOrStaticPod))
    }

    @inlinable public var node: NodeName? {
        if case .bound(let node) = self.schedulingPhase { node } else { nil }
    }

    /// Records the devices of an assignment as held by the pod.
    public mutating func holdDevices(of assignment: Assignment) {
        self.knownDevices = assignment.devices
        self.claimedDevices = assignment.claimedDevices
        // A pod that a trial moves has yet to get its slot from the new node's device plugin.
        if assignment.devices.contains(where: { $0.isAssumed && $0.kind != .whole }) { self.runTime.startSeconds = nil }
    }

    /// Removes the pin to one node that Berth sets when it releases a pod. The pin says nothing about what the pod
    /// needs, and a re-created pod does not have it.
    package mutating func dropPin() {
        guard let selector = self.boxedConstraints?.value.requiredNodeAffinity, selector.onlyNode != nil else { return }
        self.constraints.requiredNodeAffinity = selector.withoutNames
    }

    /// Records that the pod holds no devices, like a pending pod.
    public mutating func dropDevices() {
        self.knownDevices = []
        self.claimedDevices = []
    }
}

/// A workload's deadline.
public struct WorkDeadline: Hashable, Sendable {
    /// Seconds since 1970.
    public var finishBySeconds: Int64
    /// How long the workload runs if it is not interrupted.
    public var runSeconds: Int64

    public init(finishBySeconds: Int64, runSeconds: Int64) {
        self.finishBySeconds = finishBySeconds
        self.runSeconds = runSeconds
    }

    /// The latest start that still meets the deadline.
    public var latestStartSeconds: Int64 { self.finishBySeconds - self.runSeconds }
}

/// Holds scheduling constraints on the heap, so that `PodState` stays small and pods can share them.
public final class ConstraintsBox: Hashable, Sendable {
    @usableFromInline package let value: SchedulingConstraints
    private let valueHash: Int

    /// A box without constraints, for use in place of nil.
    @usableFromInline package static let empty = ConstraintsBox()

    private init() { (self.value, self.valueHash) = (SchedulingConstraints(), 0) }

    /// Nil if there are no constraints.
    init?(_ value: SchedulingConstraints) {
        if value == Self.empty.value { return nil }
        (self.value, self.valueHash) = (value, value.hashValue)
    }

    public static func == (lhs: ConstraintsBox, rhs: ConstraintsBox) -> Bool {
        lhs === rhs || lhs.valueHash == rhs.valueHash && lhs.value == rhs.value
    }

    public func hash(into hasher: inout Hasher) { hasher.combine(self.valueHash) }
}

extension PodState {
    /// Whether the pod listens on its node's own addresses, perhaps on ports that it does not declare.
    package var usesHostNetwork: Bool {
        get { self.storage.fields.usesHostNetwork }
        set { self.ownStorage().fields.usesHostNetwork = newValue }
    }
}

/// A pod's scheduling constraints, except the requested amounts.
public struct SchedulingConstraints: Hashable, Sendable {
    /// Labels with the values that the node must have.
    public var nodeSelector: [String: String] = [:]
    public var requiredNodeAffinity: NodeSelector?
    public var preferredNodeAffinity: [Weighted<NodeSelectorTerm>] = []
    public var tolerations: [Toleration] = []
    public var requiredPodAffinity: [PodAffinityTerm] = []
    public var requiredPodAntiAffinity: [PodAffinityTerm] = []
    public var preferredPodAffinity: [Weighted<PodAffinityTerm>] = []
    public var preferredPodAntiAffinity: [Weighted<PodAffinityTerm>] = []
    public var topologySpread: [TopologySpreadConstraint] = []
    public var hostPorts: [HostPort] = []
    public var volumes: VolumeConstraint = .none
    /// Uses of volumes that can conflict with other pods. Claims that take a free volume are ordered by size, smallest
    /// first.
    public var volumeUses: [VolumeUse] = []
    /// Devices that the pod claims, in the order of its spec.
    public var deviceClaims: [DeviceClaim] = []
    /// Features that the node must declare, sorted.
    public var nodeFeatures: [String] = []
    /// The device sets that the pod may use, by node. On a listed node, all of the pod's devices must come from a
    /// single set. On other nodes the pod may use any device.
    public var deviceChoices: [NodeName: [DeviceSet]] = [:]
    /// Whether the pod stays off nodes that are on probation after a repair. Only the control loop sets this.
    package var avoidsProbation = false
    /// Whether the pod stays off spot nodes, as if by its node affinity. Only the control loop sets this.
    package var avoidsSpot = false
    /// Whether the pod stays off the nodes with `isBeyondMonthlyLimit`. Only the control loop sets this.
    package var avoidsPaidNodes: Bool = false
    /// The pod stays off the nodes that end or are drained earlier. Only the control loop sets this.
    package var leastEndSeconds: Int64 = .min
    /// The pod may start on a drained node only if the drain's time is not earlier. Only the control loop sets this.
    package var earliestDrainSeconds: Int64 = .max
    /// The pod's controller, if a `RefusalPause` concerns only its pods. Only the control loop sets this.
    package var refusedController: ControllerKey?
    /// The extended resources of each container that requests any, in order. Nil unless several containers do.
    package var devicesByContainer: [ResourceAmounts]?

    public init() {}

    public var holdsPortsOrVolumes: Bool { !(self.hostPorts.isEmpty && self.volumeUses.isEmpty) }

    /// The first feature that the pod needs but the node does not declare.
    public func missingFeature(of node: NodeState) -> String? {
        self.nodeFeatures.first { !node.declaredFeatures.contains($0) }
    }

    fileprivate var looksAtOtherPods: Bool {
        !(self.topologySpread.isEmpty && self.requiredPodAffinity.isEmpty && self.requiredPodAntiAffinity.isEmpty
            && self.preferredPodAffinity.isEmpty && self.preferredPodAntiAffinity.isEmpty)
    }

    fileprivate var followsOtherPods: Bool {
        !self.requiredPodAffinity.isEmpty || self.topologySpread.contains(where: \.isRequired)
    }

    /// Whether `selects` is true for every node.
    public var selectsEveryNode: Bool {
        self.nodeSelector.isEmpty && self.requiredNodeAffinity == nil && !self.avoidsSpot && !self.avoidsPaidNodes
            && self.leastEndSeconds == .min
    }

    /// Only the constraints that `selectsBySpec` reads. Pods of many workloads have equal ones.
    package var selectionBySpec: SchedulingConstraints {
        var selection: SchedulingConstraints = SchedulingConstraints()
        (selection.nodeSelector, selection.requiredNodeAffinity) = (self.nodeSelector, self.requiredNodeAffinity)
        return selection
    }

    /// Only the constraints that `selects` reads.
    package var selection: SchedulingConstraints {
        var selection: SchedulingConstraints = self.selectionBySpec
        (selection.avoidsSpot, selection.avoidsPaidNodes) = (self.avoidsSpot, self.avoidsPaidNodes)
        selection.leastEndSeconds = self.leastEndSeconds
        return selection
    }

    /// Whether the node's labels and name match nodeSelector and required node affinity.
    public func selects(_ node: NodeState) -> Bool {
        !(self.avoidsSpot && node.isSpot) && !(self.avoidsPaidNodes && node.isBeyondMonthlyLimit)
            && (self.leastEndSeconds == .min || node.lastSeconds >= self.leastEndSeconds) && self.selectsBySpec(node)
    }

    /// Leaves out what the control loop adds. A topology spread must count the nodes that kube-scheduler counts.
    package func selectsBySpec(_ node: NodeState) -> Bool {
        self.nodeSelector.allSatisfy { node.labels[$0.key] == $0.value }
            && (self.requiredNodeAffinity?.matches(name: node.name, labels: node.labels) ?? true)
    }

    /// The sum of the weights of the preferred node affinities that the node matches.
    package func affinityWeight(of node: NodeState) -> Int {
        self.preferredNodeAffinity.reduce(0) { sum, preference in
            preference.term.matches(name: node.name, labels: node.labels) ? sum + preference.weight : sum
        }
    }

    /// The first hard taint of `node` that the pod does not tolerate.
    public func untoleratedTaint(of node: NodeState) -> Taint? {
        // A closure would copy the constraints.
        for taint in node.taints where self.refuses(taint) { return taint }
        return nil
    }

    /// Leaves out drains. A topology spread must count the nodes that kube-scheduler counts.
    package func toleratesTaints(of node: NodeState) -> Bool {
        !node.taints.contains { self.refuses($0) && $0.drainSeconds == nil }
    }

    /// Whether the taint prevents the pod from running on the node.
    public func refuses(_ taint: Taint) -> Bool {
        guard taint.isHard else { return false }
        if let seconds = taint.drainSeconds { return seconds < self.earliestDrainSeconds }
        return !self.tolerations.contains { $0.tolerates(taint) }
    }
}

/// Other pods that the pod must run near to, or away from. The topology key defines what is near.
public struct PodAffinityTerm: Hashable, Sendable {
    /// Nil matches no pod.
    public var selector: LabelSelector?
    /// Sorted. Nil: all namespaces.
    public var namespaces: [String]?
    /// A node without this label is in no domain: affinity fails there, and anti-affinity is satisfied.
    public var topologyKey: String

    public init(selector: LabelSelector?, namespaces: [String]?, topologyKey: String) {
        self.selector = selector
        self.namespaces = namespaces
        self.topologyKey = topologyKey
    }

    private static let claimPrefix = "berth.dev/claim."

    /// An internal label on pods that share a claim whose volume does not exist yet. The volume is created where the
    /// first of these pods runs, so the other pods must run where they can reach it.
    public static func claimLabel(_ claim: String) -> String { self.claimPrefix + claim }

    /// The name of the volume claim, if the term selects pods by `claimLabel(_:)`. Nil for an affinity that the user
    /// declared.
    public var claim: String? {
        guard let key = self.selector?.requirements.first?.key, key.hasPrefix(Self.claimPrefix) else { return nil }
        return String(key.dropFirst(Self.claimPrefix.count))
    }

    public func matches(namespace: String, labels: [String: String]) -> Bool {
        guard let selector, self.namespaces?.contains(namespace) ?? true else { return false }
        return selector.matches(labels)
    }
}

/// How evenly matching pods of the pod's own namespace must be spread over the domains of a node label.
public struct TopologySpreadConstraint: Hashable, Sendable {
    public var maxSkew: Int
    public var topologyKey: String
    /// True for DoNotSchedule, false for ScheduleAnyway.
    public var isRequired: Bool
    /// Nil matches no pod.
    public var selector: LabelSelector?
    /// If fewer domains than this are eligible, the global minimum is zero.
    public var minDomains: Int?
    /// Whether only nodes that match the pod's node selector and affinity count as domains.
    public var honorsNodeAffinity: Bool
    /// Whether only nodes whose taints the pod tolerates count as domains.
    public var honorsNodeTaints: Bool

    public init(
        maxSkew: Int, topologyKey: String, isRequired: Bool = true, selector: LabelSelector?, minDomains: Int? = nil,
        honorsNodeAffinity: Bool = true, honorsNodeTaints: Bool = false
    ) {
        self.maxSkew = maxSkew
        self.topologyKey = topologyKey
        self.isRequired = isRequired
        self.selector = selector
        self.minDomains = minDomains
        self.honorsNodeAffinity = honorsNodeAffinity
        self.honorsNodeTaints = honorsNodeTaints
    }
}

/// A port of the node that a pod uses.
public struct HostPort: Hashable, Sendable {
    /// `0.0.0.0` means every address.
    public var address: String
    public var port: Int
    /// `TCP`, `UDP` or `SCTP`.
    public var transport: String

    public init(address: String = "0.0.0.0", port: Int, transport: String = "TCP") {
        self.address = address
        self.port = port
        self.transport = transport
    }

    public func conflicts(with other: HostPort) -> Bool {
        self.port == other.port && self.transport == other.transport
            && (self.address == other.address || self.address == "0.0.0.0" || other.address == "0.0.0.0")
    }
}

/// The nodes that a pod's volumes allow.
public enum VolumeConstraint: Hashable, Sendable {
    case none
    /// The node must match all of these: one per persistent volume with a node affinity.
    case nodes([NodeSelector])
    /// The pod names a claim that does not exist or cannot be bound. No node fits until that changes.
    case unavailable(claim: String, why: String)

    public func allow(_ node: NodeState) -> Bool {
        switch self {
        case .none: true
        case .nodes(let selectors): selectors.allSatisfy { $0.matches(name: node.name, labels: node.labels) }
        case .unavailable: false
        }
    }
}
