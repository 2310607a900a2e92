public import KubernetesAPI
public import SchedulingModel

/// What changed in a cluster since the last call. Apply removals first, because a new object may reuse the name.
public struct ClusterChanges: Sendable {
    public struct Pod: Sendable {
        public var state: PodState
        /// Nil for a pod that a controller would create.
        public var object: ManifestObject?
        /// Whether the pod's controller creates it only after the leader of its gang has a node.
        package var isLateMember = false
    }

    /// New and changed nodes.
    public var nodes: [NodeState] = []
    public var removedNodes: [NodeName] = []
    /// New and changed pods. A pod is also listed if its API object changed but its `PodState` did not.
    public var pods: [Pod] = []
    public var removedPods: [(key: PodKey, uid: String)] = []
    public var groups: [PodGroup] = []
    public var removedGroups: [PodGroupKey] = []
    /// The new topology; nil if it is unchanged.
    public var topology: Topology?
    /// All disruption budgets if any changed; otherwise nil.
    public var budgets: [DisruptionBudget]?
    /// Nil if unchanged.
    public var surroundings: NodeSurroundings?

    init() {}
}
