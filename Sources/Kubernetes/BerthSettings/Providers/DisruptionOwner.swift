/// Marks nodes that Berth scales down itself, so other autoscalers must not remove them.
public enum DisruptionOwner {
    /// Set on nodes where Berth added the annotations that stop other autoscalers from removing the node. Berth itself
    /// ignores those annotations on such nodes.
    public static let annotation = "berth.dev/owns-disruption"
    /// Stops cluster-autoscaler from removing a node.
    package static let scaleDownDisabled = "cluster-autoscaler.kubernetes.io/scale-down-disabled"
}
