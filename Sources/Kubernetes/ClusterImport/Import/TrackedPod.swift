import KubernetesAPI
import SchedulingModel

/// A pod, and the result of its last import.
final class TrackedPod {
    let key: PodKey
    /// Nil for a pod that a controller would create, and for a deleted one.
    var object: ManifestObject?
    /// The decoded pod. Nil if the pod was deleted or cannot be decoded.
    var wire: Pod?
    /// Findings from decoding the pod.
    var readFindings: [Finding] = []
    /// Why a quota prevents the pod from being created.
    var refusal: Problem?
    /// Nil for a pod that needs no resources or is ignored.
    var state: PodState?
    var gang: TrackedGang?
    /// The names of the subgroups that the pod is in, outermost first.
    var path: [String] = []
    /// What the last import depended on.
    var dependencies: [Dependency] = []
    /// The volume claims of which this pod is counted as a user.
    var countedClaims: [String] = []
    /// Whether the pod is included in its namespace's pod count.
    var isCounted = false
    var isStale = false
    /// Whether the pod has changes to report, and whether it was ever reported.
    var isChanged = false
    var isReported = false

    init(_ key: PodKey) { self.key = key }

    var isPresent: Bool { self.object != nil || self.wire != nil }
}

/// A gang, and the result of its last import.
final class TrackedGang {
    let identity: GangIdentity
    var members: [TrackedPod] = []
    /// Set between import and report; nil if the members turned out not to be a gang.
    var root: GangNode?
    /// Whether a pending member is to be placed by Berth.
    var hasDemand = false
    /// The number of nodes that its pods bring into each ComputeDomain.
    var nodeCountsByDomain: [ObjectKey: Int] = [:]
    /// Nil if the members are not a gang.
    var key: PodGroupKey?
    /// The groups as last reported.
    var groups: [PodGroup] = []
    var dependencies: [Dependency] = []
    var isStale = false

    init(_ identity: GangIdentity) { self.identity = identity }
}
