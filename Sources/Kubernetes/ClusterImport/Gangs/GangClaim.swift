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

/// What a convention says about one group of a gang.
struct GangDeclaration {
    /// Nil if unknown: then all members in the input are needed.
    var minMember: Int?
    var desiredMembers: Int?
    /// For a group with subgroups: the minimum number of pods in all of them together, including pods without GPU
    /// requests.
    var minPods = 0
    var topology: [TopologyConstraint] = []
    var exclusiveAxis: TopologyAxis?
    var problem: String?
    /// The kind of the object that the pods name and that is not in the input.
    var missingObject: String?
    /// The tier that Volcano requires, if nothing in the input describes the network.
    var unknownTier: Int?
    /// Whether members that have succeeded count towards `minMember`.
    var countsFinished = true
    /// False if the members are placed one by one.
    var isGang = true
    /// Divides the members into subgroups of equal size by rank; nil for none.
    var chunks: GangChunks?
}

/// Divides a group's members by rank into subgroups of equal size.
struct GangChunks {
    /// Pods per subgroup; at least 1.
    var size: Int
    /// The subgroups' name; their number is appended.
    var name: String
    /// The number of subgroups that have to run; nil for as many as the group's `minMember` fills.
    var minCount: Int?
    var topology: [TopologyConstraint] = []
}
