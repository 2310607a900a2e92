package import SchedulingModel

/// A node that registered after its order had failed. An order is a launch through another autoscaler. That autoscaler
/// owns the node, and removes the node if it stays unneeded.
package struct LeftOverNode: Hashable, Sendable {
    package var node: NodeName
    package var launch: String
    package var pool: String
    package var offering: OfferingKey
}
