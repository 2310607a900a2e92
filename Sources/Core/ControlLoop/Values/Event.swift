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
    /// A kubelet has refused a pod. It may be reported several times. It comes before the other events of its batch,
    /// and does not replace the pod's `podRemoved`.
    case podRefused(KubeletRefusal)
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
