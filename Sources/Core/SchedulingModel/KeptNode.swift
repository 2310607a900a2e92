/// A bought node that runs no workload but is not scaled down, with the reasons.
public struct KeptNode: Hashable, Sendable {
    public enum Rule: String, Hashable, Comparable, CaseIterable, Sendable {
        /// The node or the pod has an annotation that forbids disruption, such as `karpenter.sh/do-not-disrupt`.
        case annotation = "Annotation"
        /// The pod is part of the cluster's own components.
        case systemPod = "SystemPod"
        /// No controller is known to recreate the pod's work.
        case noController = "NoController"
        /// The pod must stay on this node, for example for its affinity or its data.
        case pinnedPod = "PinnedPod"
        /// The pod is terminating.
        case terminatingPod = "TerminatingPod"
        /// A PodDisruptionBudget does not allow the eviction.
        case podDisruptionBudget = "PodDisruptionBudget"
        /// The pods fit on no other node.
        case noRoomElsewhere = "NoRoomElsewhere"
        /// The pool scales down empty nodes only: `consolidation: whenEmpty`.
        case whenEmpty = "WhenEmpty"
        /// The pool is at its minimum size.
        case poolMinimum = "PoolMinimum"
        /// The pool keeps the node as a warm node: empty and ready for future pods.
        case warmNodes = "WarmNodes"

        /// Neither the configuration nor the launch claim has the node's provider, so nothing can delete the machine.
        case poolRemoved = "PoolRemoved"
        /// A disruption budget of the pool does not allow disrupting another node now.
        case nodeDisruptionBudget = "NodeDisruptionBudget"

        public static func < (lhs: Self, rhs: Self) -> Bool { lhs.rawValue < rhs.rawValue }
    }

    public struct Reason: Hashable, Sendable {
        public var rule: Rule
        /// The pod that prevents the scale-down; nil if the cause is the node or its pool.
        public var pod: PodKey?
        /// Set if it says more than `rule`.
        package var protection: Protection?

        public init(_ rule: Rule, pod: PodKey? = nil) {
            self.rule = rule
            self.pod = pod
        }
    }

    public var node: NodeName
    public var pool: String
    /// At least one. Reasons about pods are sorted by pod.
    public var reasons: [Reason]

    public init(node: NodeName, pool: String, reasons: [Reason]) {
        self.node = node
        self.pool = pool
        self.reasons = reasons
    }
}
