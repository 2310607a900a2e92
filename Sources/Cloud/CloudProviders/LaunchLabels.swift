import SchedulingModel

/// The labels that Berth sets on Kubernetes objects for machines, and through them on nodes.
enum LaunchLabels {
    static let pool = NodePool.label
    /// The client token of the launch.
    static let launch = NodePool.launchLabel
}
