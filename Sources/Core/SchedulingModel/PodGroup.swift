/// Pods that start together or not at all, or a group of such groups.
///
/// Groups form a tree. The members of a leaf group are pods, those of an inner group are groups. A leaf is satisfied
/// when at least `minMember` of its pods have nodes, an inner group when at least `minMember` of its children are
/// satisfied. No pod is placed while its group or an ancestor is unsatisfied.
public struct PodGroup: Hashable, Sendable {
    /// How the membership was declared. Only for messages; decisions never depend on it.
    public enum Source: String, Hashable, Sendable {
        case berth, schedulerPlugins, volcano, kubernetes, kueue, koordinator, kai, leaderWorkerSet, jobSet, kubeflow
        case ray, job, yunikorn, workload, grove, disaggregatedSet, inferenceService, computeDomain, skyPilot
    }

    public var key: PodGroupKey
    public var parent: PodGroupKey?
    public var source: Source
    /// The minimum number of members: pods of a leaf group, satisfied children of an inner group.
    public var minMember: Int
    /// The minimum number of pods that must have a node, counted over all subgroups. Each subgroup's own minimum
    /// applies as well. 0 for a leaf group, or if the subgroups' minimums are enough.
    public var minPods = 0
    /// Whether the minimum was declared. If not, `minMember` is the number of members seen so far, and more members may
    /// follow.
    public var isMinimumDeclared = true
    /// Whether the members serve a model and do not train one. No all-reduce time is predicted for them.
    package var serves = false
    /// Whether the members wait for each other, so that the workload cannot run with a lower minimum.
    package var hasFixedSize = false
    /// Whether the subgroups are Jobs that have topologies of their own, and that their owner may restart one by one.
    package var hasSeparateJobs = false
    /// Whether preemption must evict all members or none, even those above the minimum.
    package var isEvictedWhole = false
    /// Whether preemption takes single members: the gang is only inferred, and its Job would fail if it lost them all.
    package var isEvictedSingly = false
    /// Whether the group requires an NVLink domain only because its members claim channels of a ComputeDomain.
    package var isNVLinkInferred = false
    /// The zone's axis if members request EFA, and so cannot work across zones. `topology` then requires the zone or a
    /// part of it.
    package var efaZoneAxis: TopologyAxis?
    /// Whether the members are a group only to be placed near each other. Each one preempts for itself.
    package var hasIndependentMembers = false
    /// For a top-level group: how many further nodes of its domain are kept for the successors of lost members.
    package var spareNodes = 0
    /// Only set for a top-level group.
    package var topologyWait = TopologyWait.none
    /// Until when the first preferred level is shown as required, in seconds since 1970. Nil if the gang does not wait.
    package var topologyWaitEndSeconds: Int64?
    /// The number of members that the owner wants; nil if not declared.
    public var desiredMembers: Int?
    /// Required constraints must all hold. Preferred ones are tried in order.
    public var topology: [TopologyConstraint]
    /// The group stays within one domain of this axis. No other group that is exclusive on the same axis may use that
    /// domain. This is the exclusive placement of JobSet and LeaderWorkerSet.
    public var exclusiveAxis: TopologyAxis?
    /// Why the group's declaration is invalid or missing; nil if it is valid. A group with a problem stays pending.
    public var problem: String?
    package var invalidCause: InvalidCause?

    public init(
        key: PodGroupKey, parent: PodGroupKey? = nil, source: Source = .berth, minMember: Int,
        desiredMembers: Int? = nil, topology: [TopologyConstraint] = [], exclusiveAxis: TopologyAxis? = nil,
        problem: String? = nil
    ) {
        self.key = key
        self.parent = parent
        self.source = source
        self.minMember = minMember
        self.desiredMembers = desiredMembers
        self.topology = topology
        self.exclusiveAxis = exclusiveAxis
        self.problem = problem
    }
}

extension PodGroup {
    /// Whether this is a gang only because its one pod might have been the first of several.
    package var isLonePod: Bool {
        self.parent == nil && self.hasFixedSize && !self.isMinimumDeclared && self.minMember == 1
            && self.requiredAxis == nil
    }

    /// An axis on which all members must be in one domain.
    package var requiredAxis: TopologyAxis? { self.topology.first(where: \.isRequired)?.axis ?? self.exclusiveAxis }

    /// The axes on which all members must share one domain.
    package var requiredAxes: [TopologyAxis] {
        self.topology.filter(\.isRequired).map(\.axis) + (self.exclusiveAxis.map { [$0] } ?? [])
    }
}
