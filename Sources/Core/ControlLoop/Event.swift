public import SchedulingModel

/// Something that happened, as input for the loop. An event contains no time of its own: the time is passed beside it,
/// in milliseconds of a clock that only goes forward.
public enum Event: Hashable, Sendable {
    /// The whole cluster from one list: the first sync, a relist, or the only input of a dry run. Replaces everything
    /// seen before.
    case observed(ObservedCluster)
    case topologyChanged(Topology)
    /// Replaces the pools from which nodes may be bought.
    case poolsChanged([NodePool])
    case nodeChanged(NodeState)
    case nodeRemoved(NodeName)
    /// Ignored if a later version of the pod is known.
    case podChanged(ObservedPod)
    /// Ignored if the key now belongs to a pod with another UID.
    case podRemoved(PodKey, uid: String)
    case groupChanged(PodGroup)
    case groupRemoved(PodGroupKey)
    /// Replaces all known budgets.
    case budgetsChanged([DisruptionBudget])
    /// Ignored if a later version of the claim is known.
    case claimChanged(LaunchClaim)
    case claimRemoved(token: String)
    /// The cloud announces that it will reclaim or stop a machine, or withdraws such a notice.
    case noticed(InterruptionNotice)
    /// This process has become the leader. From now on the loop returns actions.
    case leadershipGained
    /// This process is no longer the leader. The loop stops returning actions, and forgets unfinished ones.
    case leadershipLost
    /// The result of an action. Report exactly one result for each action. A result with an unknown ID is ignored.
    case finished(ActionID, ActionResult)
    /// The result of a pool action. Report exactly one result for each pool action.
    case poolFinished(ActionID, PoolResult)
    /// Time has passed and nothing else happened.
    case tick
}

/// A pod with everything that is needed to act on it.
public struct ObservedPod: Hashable, Sendable {
    /// How the pod gets to its node.
    public enum PlacementMechanism: Hashable, Sendable {
        /// Berth's scheduling gate holds the pod for another scheduler: one patch pins the pod and removes the gate.
        case gate
        /// The pod names Berth as its scheduler: Berth binds it, after removing its own gate if there is one.
        case binding
        /// A kube-scheduler places the pod and may ask Berth's extender; Berth writes nothing.
        case scheduler
    }

    public var state: PodState
    public var uid: String
    /// `metadata.resourceVersion` as a number.
    public var version: UInt64
    public var mechanism: PlacementMechanism
    /// The node named by a required affinity on `metadata.name`, for a pod that a kube-scheduler is to bind there.
    public var pinnedNode: NodeName?
    /// Whether Berth set the affinity to `pinnedNode` when it released the pod. A re-created pod will not have that
    /// affinity.
    public var isPinnedByUs = false
    /// Whether the kube-scheduler that places the pod asks Berth's extender.
    public var asksExtender = false
    /// Whether a controller creates the pod again when it is deleted.
    public var isRecreated: Bool
    /// Whether Berth has marked the pod as a possible successor of a pod that it moved.
    package var followsMove = false
    /// Whether the pod's gang cannot continue with a re-created member and must start again as a whole.
    public var restartsWithGang = false
    /// Until when a terminating pod may still run (`metadata.deletionTimestamp`), in seconds since 1970; nil if
    /// unknown.
    public var terminatesBySeconds: Int64?
    /// The member whose loss stalls the pod's gang, as the pod's condition names it.
    package var lostMember: ImpairedGang.Member?

    public init(
        state: PodState, uid: String, version: UInt64, mechanism: PlacementMechanism, pinnedNode: NodeName? = nil,
        isRecreated: Bool = true
    ) {
        self.state = state
        self.uid = uid
        self.version = version
        self.mechanism = mechanism
        self.pinnedNode = pinnedNode
        self.isRecreated = isRecreated
    }
}

extension ObservedPod {
    var target: PodTarget { PodTarget(key: self.state.key, uid: self.uid, version: self.version) }

    /// Whether Berth placed the pod. Berth does not undo placements by other schedulers.
    var wasPlacedByUs: Bool { self.mechanism == .binding || self.isPinnedByUs || self.asksExtender }

    /// Whether two pods are equal except for their version, and for what Berth has reported on them.
    func saysTheSame(as other: ObservedPod) -> Bool {
        var other = other
        other.version = self.version
        other.lostMember = self.lostMember
        return self == other
    }
}

/// A cluster at one moment, in any order. If two entries have the same key, the later one counts.
public struct ObservedCluster: Hashable, Sendable {
    public var nodes: [NodeState]
    public var pods: [ObservedPod]
    public var groups: [PodGroup]
    public var topology: Topology
    public var budgets: [DisruptionBudget]
    /// The pools from which nodes may be bought. Without any, nothing is bought.
    public var pools: [NodePool]
    /// The stored records of Berth's launches (purchases of machines).
    public var claims: [LaunchClaim]

    public init(
        nodes: [NodeState] = [], pods: [ObservedPod] = [], groups: [PodGroup] = [],
        topology: Topology = Topology(), budgets: [DisruptionBudget] = [], pools: [NodePool] = [],
        claims: [LaunchClaim] = []
    ) {
        self.nodes = nodes
        self.pods = pods
        self.groups = groups
        self.topology = topology
        self.budgets = budgets
        self.pools = pools
        self.claims = claims
    }
}
