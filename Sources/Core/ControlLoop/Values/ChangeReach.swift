import SchedulingCycle
import SchedulingModel

/// What a change of the cluster can affect. Each case includes those before it.
enum ChangeReach: Comparable, Sendable {
    /// At most the pods and the free capacity on nodes without devices.
    case nodesWithoutDevices
    /// The pods and the free capacity on any node.
    case allNodes
    /// Every waiting workload, even one that would not fit in the empty cluster.
    case waitingWork
    /// Also a cluster in which nothing has waited so far.
    case everything
}
