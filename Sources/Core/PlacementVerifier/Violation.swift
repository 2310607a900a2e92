public import SchedulingModel

/// One broken rule of a plan. Only a plan without violations may be executed.
public struct Violation: Hashable, Sendable {
    public enum Kind: Hashable, Sendable {
        // The assignment itself.
        case unknownPod
        case notDemand
        case assignedTwice
        case unknownNode

        // One pod on one node.
        /// `total`: the requests of all pods on the node, including this one.
        case insufficient(ResourceName, total: Int64, allocatable: Int64)
        case untoleratedTaint(Taint)
        case nodeUnhealthy(report: String)
        case kubeletRefused(quote: String)
        case nodeAffinityMismatch
        case hostPortConflict(HostPort, holder: PodKey)
        /// A DaemonSet pod will use the port on this node.
        case reservedHostPort(HostPort)
        case volumeUnavailable(claim: String)
        case volumeNodeAffinityMismatch
        case volumeInUse(String, holder: PodKey)
        /// `total`: all volumes that the node would have to attach, including this pod's.
        case tooManyVolumes(driver: String, total: Int, limit: Int)
        case noFreeVolume(storageClass: String)
        case missingNodeFeature(String)

        // Rules between pods.
        case podAffinityUnsatisfied(topologyKey: String)
        case podAntiAffinityViolated(topologyKey: String, other: PodKey)
        case topologySpreadViolated(topologyKey: String, skew: Int, maxSkew: Int)

        // Devices.
        case devicesUnsorted
        case numaMisaligned(NUMAConflict)
        case unsuitablePool(ResourceName)
        case deviceCountWrong(ResourceName, requested: Int, given: Int)
        case deviceNotRequested(ResourceName, index: Int)
        case deviceOutOfRange(ResourceName, index: Int)
        /// The pod must take its devices from one of the sets in `deviceChoices`, but no set contains them all.
        case deviceNotChosen(ResourceName, index: Int)
        case deviceGivenTwice(ResourceName, index: Int)
        /// The assignment's kind, memory, thousandths or `isAssumed` for the device differs from what the request gives
        /// on this pool.
        case deviceMisstated(ResourceName, index: Int)
        case deviceOccupied(ResourceName, index: Int)
        /// If a plugin picks the device, `usedMiB` may be the worst case on any device of the pool.
        case deviceMemoryExceeded(ResourceName, index: Int, usedMiB: Int64, deviceMiB: Int64?)
        case clientMemoryExceeded(ResourceName, index: Int, askedMiB: Int64, limitMiB: Int64)
        case deviceThousandthsExceeded(ResourceName, index: Int, used: Int)
        case deviceSharedWithinGroup(ResourceName, index: Int, sibling: PodKey)
        /// The node's plugin would pick another device, or may pick one on which the request does not fit.
        case deviceNotByPluginRule(ResourceName, index: Int, expected: Int?)

        // Claimed devices. The unlabeled string is the claim's name in the pod; in the last three cases it is the
        // device's name.
        case devicesNotClaimed
        case claimUnavailable(String)
        case claimUnserved(String, request: String?)
        case claimAllocatedElsewhere(String)
        case unsuitableDevice(String, device: String)
        case tooManyDevices(String)
        case deviceConstraintBroken(String, attribute: String)
        case claimedDeviceOccupied(String)
        case deviceCapacityExceeded(String, capacity: String)
        case deviceCounterExceeded(String, counter: String)

        // Groups.
        case unknownGroup
        case groupHasProblem(String)
        case groupUnsatisfied(satisfied: Int, minMember: Int)
        case groupScattered
        case requiredTopologyBroken(TopologyAxis)
        case exclusiveDomainShared(TopologyDomain, with: PodGroupKey)

        // Evictions.
        case preemptorNotPending
        case mustNotPreempt
        case evictsForNobody
        /// The victim has no node, is already terminating, or may not be evicted.
        case victimUntouchable
        case victimTwice
        case victimNotLower(priority: Int32, preemptor: Int32)
        case disruptionMisstated
        case budgetExceeded(String, allowed: Int, taken: Int)
        case gangTorn(left: Int, minMember: Int)
        case victimGangGrows

        // Reservations.
        case reservedForNobody
        /// The pod is also placed, preempts, or has another reservation.
        case reservedTwice
        case reservedBesidesPurchase
        /// The reservation waits for this pod, which does not end and cannot be preempted.
        case awaitsPodThatStays(PodKey)
        /// The pod uses capacity that is reserved for this pod, but may neither end in time nor be preempted.
        case borrowerDelays(PodKey)

        // The plan's report on groups.
        case groupNotReported
        case groupReportedInVain
        case groupsUnsorted
        case memberCountWrong(stated: Int, actual: Int)
        case minMemberWrong(stated: Int, actual: Int)
        case placedCountWrong(stated: Int, actual: Int)
        case axisWrong(stated: TopologyAxis?, actual: TopologyAxis?)
        case domainsWrong(stated: [TopologyDomain], actual: [TopologyDomain])
        case hopsWrong(stated: Int, actual: Int)
        case allReduceBelowBound

        // The plan's report on pending pods, and its totals.
        case forgotten
        case assignedAndPending
        case pendingTwice
        case pendingWithoutDemand
        case pendingUnsorted
        case pendingGroupWrong(actual: PodGroupKey?)
        case summaryWrong(figure: String, stated: Int, actual: Int)
    }

    public var kind: Kind
    public var pod: PodKey?
    public var node: NodeName?
    public var group: PodGroupKey?

    public init(_ kind: Kind, pod: PodKey? = nil, node: NodeName? = nil, group: PodGroupKey? = nil) {
        self.kind = kind
        self.pod = pod
        self.node = node
        self.group = group
    }
}

extension Violation: CustomStringConvertible {
    /// For bug reports: the objects and the broken rule with its figures.
    public var description: String {
        var subject: [String] = []
        if let group { subject.append("group \(group)") }
        if let pod { subject.append("pod \(pod)") }
        if let node { subject.append("node \(node)") }
        if subject.isEmpty { subject.append("plan") }
        return subject.joined(separator: ", ") + ": \(self.kind)"
    }
}
