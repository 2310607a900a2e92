extension NodeState {
    /// Whether Karpenter has bought the node, and may evict its pods to save money.
    package var isConsolidatedByKarpenter: Bool {
        self.labels["karpenter.sh/nodepool"] != nil && self.labels[NodePool.label] == nil
    }

    /// Whether the node has `Taint.kept`. That one is not among `taints`, because it must not affect Berth's own plans.
    package var isHiddenFromKarpenter: Bool {
        get { self.storage.fields.isHiddenFromKarpenter }
        set { self.ownStorage().fields.isHiddenFromKarpenter = newValue }
    }
}

extension Taint {
    /// Marks a bought node that is empty, or held for other pods. Karpenter takes even this soft taint as a ban, and so moves no
    /// pod there. kube-scheduler can still bind pods to the node.
    ///
    /// A node of Karpenter's own gets it while a gang or a move counts on the node, together with `do-not-disrupt`.
    package static let kept: Taint = Taint(key: Taint.statusPrefix + "berth-kept", effect: .preferNoSchedule)
}
