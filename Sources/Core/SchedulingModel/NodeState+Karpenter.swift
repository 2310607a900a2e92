extension NodeState {
    /// The label of a bought node that is to be replaced, for example because its image is outdated.
    package static let driftLabel: String = "berth.dev/drifted"

    package var isDrifted: Bool { self.labels[Self.driftLabel].map { $0.lowercased() != "false" } ?? false }

    /// Whether Karpenter has bought the node, and may evict its pods to save money.
    package var isConsolidatedByKarpenter: Bool {
        self.labels["karpenter.sh/nodepool"] != nil && self.labels[NodePool.label] == nil
    }
}
