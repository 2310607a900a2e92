import KubernetesAPI
import SchedulingModel

/// Identifies a gang by what its pods declare, before the gang gets its unique `PodGroupKey`.
struct GangIdentity: Hashable {
    let namespace: String
    let source: PodGroup.Source
    let name: String
    /// Distinguishes gangs that are equal otherwise, such as a PyTorchJob and a TFJob with the same name.
    var discriminator = ""
}

/// The gang that one pod belongs to, and its subgroup within it.
struct GangClaim: Hashable {
    let identity: GangIdentity
    /// Names of nested subgroups, outermost first; empty if the pod is directly in the gang.
    var path: [String] = []
}

/// What one gang convention, such as Volcano's PodGroup, declares about a gang or one of its subgroups.
struct GangDeclaration {
    /// Nil if unknown. All members in the input are then required.
    var minMember: Int?
    var desiredMembers: Int?
    /// Whether a workload states the minimum for a gang scheduler, as a PodGroup does.
    var isStated: Bool = false
    /// For a group with subgroups: the minimum number of pods in all of them together, including pods without GPU
    /// requests.
    var minPods = 0
    var topology: [TopologyConstraint] = []
    /// The text of `berth.dev/topology-wait`.
    var topologyWait: String?
    var exclusiveAxis: TopologyAxis?
    var problem: String?
    /// The kind of the object, such as `PodGroup`, that the pods refer to but the input lacks; nil if none is missing.
    var missingObject: String?
    /// The network tier that a Volcano gang requires. Set only if the input has no HyperNodes and no topology levels.
    var unknownTier: Int?
    /// Whether members that have succeeded count towards `minMember`.
    var countsFinished = true
    /// False if the members are placed one by one.
    var isGang = true
    /// Whether preemption must evict all members or none.
    var isEvictedWhole = false
    /// Divides the members into subgroups of equal size by rank; nil for none.
    var chunks: GangChunks?
    /// As in `PodGroup`.
    var hasSeparateJobs = false
}

/// Divides a group's members by rank into subgroups of equal size.
struct GangChunks {
    /// Pods per subgroup; at least 1.
    var size: Int
    /// The name prefix of the subgroups. Each subgroup's index is appended.
    var name: String
    /// The number of subgroups that have to run; nil for as many as are needed to reach the group's `minMember`.
    var minCount: Int?
    var topology: [TopologyConstraint] = []
}
