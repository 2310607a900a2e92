package import SchedulingModel

/// Running pods that a method proposes to stop, and the places of their successors.
struct Move: Sendable {
    let purpose: MovePurpose
    let places: [Assignment]
    /// The nodes that are given up afterwards.
    var nodes: [NodeName] = []
    /// Pods whose successors get a node from another autoscaler.
    var unplaced: [PodKey] = []
    /// Set if the purpose is a gang.
    var room: GangMove?

    var pods: [PodKey] { self.places.map(\.pod) + self.unplaced }
}

/// The record of a move that the loop has begun.
package struct BegunMove: Sendable {
    package let purpose: MovePurpose
    package let pods: [PodKey]
    /// The nodes that are given up afterwards.
    package let nodes: [NodeName]
}
