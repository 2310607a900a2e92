/// An offering that is large enough for a pod according to the pool's settings, but is not bought because its real
/// nodes have less capacity.
public struct OfferingShortfall: Hashable, Sendable {
    public var pool: String
    public var offering: OfferingKey
    /// A current or former node of this offering in the pool. Nil if only the requests of DaemonSets are known.
    public var node: NodeName?
    /// What such a node lacks for the pod alone. Empty if the pod alone would fit, but not together with others of its
    /// gang or with the pods that run on every node.
    public var reasons: [RejectionReason]
    /// Whether the node never finished starting. No pod can run on such a node.
    public var isOfStart = false

    public init(pool: String, offering: OfferingKey, node: NodeName? = nil, reasons: [RejectionReason] = []) {
        self.pool = pool
        self.offering = offering
        self.node = node
        self.reasons = reasons
    }
}
