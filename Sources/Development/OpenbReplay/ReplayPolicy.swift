/// The placement of one arrival.
public struct ReplayPlacement: Sendable, Hashable {
    /// Position in the node list.
    public let node: Int
    /// Positions of the GPUs on the node, ascending.
    public let gpus: [Int]

    public init(node: Int, gpus: [Int]) {
        self.node = node
        self.gpus = gpus
    }
}

/// Decides where pods run. It receives arrivals one by one and cannot change earlier decisions.
public protocol ReplayPolicy {
    /// Decides on the arrival with this number and records the decision.
    ///
    /// - Returns: Nil only if the pod fits nowhere.
    mutating func place(arrival: Int, pod: Int) -> ReplayPlacement?
}

/// A policy whose pods can end.
package protocol ChurnPolicy: ReplayPolicy {
    mutating func remove(arrival: Int, pod: Int, from placement: ReplayPlacement)
}
