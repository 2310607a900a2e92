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
    /// Nil for a pod that has terminated, was deleted or is ignored.
    var state: PodState?
    /// What a stop together with the other pods of its Job costs, if that is more than its own. A gang's cause replaces it.
    var causeOfJob: StopCost.Cause?
    /// Whether the pod refuses disruption by its own marks.
    var hasOwnRefusal: Bool = false
    var gang: TrackedGang?
    var peerAnswer: PeerAnswer?
    /// See `ClusterChanges.Pod.isLateMember`.
    var isLateMember = false
    /// Whether a ResourceQuota would refuse this late member, or another one of its gang.
    var isBeyondQuota: Bool = false
    /// The ProvisioningRequest for which this is a stand-in.
    var request: CapacityRequest.Key?
    /// The names of the subgroups that the pod is in, outermost first.
    var path: [String] = []
    /// What the last import depended on.
    var dependencies: [Dependency] = []
    /// The volume claims of which this pod is counted as a user.
    var countedClaims: [String] = []
    /// The job for which this pod is counted as a launcher without a gate.
    var countedLaunch: PodGroupKey?
    /// Whether the pod is included in its namespace's pod count.
    var isCounted = false
    /// The hashes of the notices that this pod has had.
    var knownNotices: [Int] = []
    var isStale = false
    /// Whether the pod has changes that were not reported in a `ClusterChanges` yet.
    var isChanged = false
    /// Whether the pod had a state when it was last reported, so that its removal has to be reported too.
    var isReported = false

    init(_ key: PodKey) { self.key = key }

    var isPresent: Bool { self.object != nil || self.wire != nil }
}

/// A gang, and the result of its last import.
final class TrackedGang {
    let identity: GangIdentity
    var members: [TrackedPod] = []
    /// The gang's tree of groups, kept only from `importGang` until `report`; nil if the members are not a gang.
    var root: GangNode?
    /// Whether the gang has a pending member that Berth plans.
    var hasDemand = false
    /// The number of nodes that the gang's pods add to each ComputeDomain.
    var nodeCountsByDomain: [ObjectKey: Int] = [:]
    /// Nil if the members are not a gang.
    var key: PodGroupKey?
    /// Nil unless pods wait for members that Berth has only inferred.
    var wait: MemberWaits.Wait?
    /// The groups as last reported.
    var groups: [PodGroup] = []
    var dependencies: [Dependency] = []
    var isStale = false

    init(_ identity: GangIdentity) { self.identity = identity }
}
