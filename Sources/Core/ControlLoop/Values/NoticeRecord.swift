public import SchedulingModel

/// One line of the audit log about a node that the cloud reclaims or stops. All times are in milliseconds since 1970.
public struct NoticeRecord: Hashable, Sendable {
    public enum Kind: Hashable, Sendable {
        /// Berth acts on a notice: the first for the node, or a further notice with an earlier time.
        case noticed(takenMillis: Int64, evictMillis: Int64)
        /// A notice that Berth acts on later, or only reports to the pods because the machine comes back.
        case announced(takenMillis: Int64)
        /// What happens to a gang with members on the node.
        case answered(InterruptionAnswer)
        /// Berth starts to evict the pods that are still on the node.
        case evicting
        /// The node is used normally again: its signals were withdrawn, or the announced time is long past and the node
        /// is healthy.
        case lifted
        /// The node has left the cluster.
        case gone
    }

    public var atMillis: Int64
    public var node: NodeName
    /// The source of the notice: `cloud`, the node's signals separated by commas, or `berth` for Berth's own decision.
    public var source: String
    /// The gangs with members on the node, sorted. For `answered`, only the gang in question.
    public var gangs: [PodGroupKey]
    public var kind: Kind

    public init(atMillis: Int64, node: NodeName, source: String, gangs: [PodGroupKey], kind: Kind) {
        self.atMillis = atMillis
        self.node = node
        self.source = source
        self.gangs = gangs
        self.kind = kind
    }
}

/// What happens to a gang that loses members because their node is interrupted.
public enum InterruptionAnswer: String, Hashable, Sendable {
    /// The gang continues with at least its minimum. The lost members are pending, like any other members above the
    /// minimum.
    case shrink
    /// The remaining members stay on their nodes and wait until the lost members are replaced.
    case replace
    /// The whole gang is evicted before the node is reclaimed, and starts again where all of its members fit.
    case move
}
