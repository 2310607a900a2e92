package import SchedulingModel

/// A machine that the loop deletes, and why that ends no work.
///
/// The proof is a precondition of the call. A watch can be outdated without failing, so the caller confirms the proof with
/// a direct read, and answers `PoolResult.conflict` if it no longer holds.
package struct MachineDeletion: Hashable, Sendable {
    /// DaemonSet pods, static pods and finished pods never count.
    package enum Proof: String, Hashable, Sendable {
        /// No node is registered for the machine.
        case unregistered
        /// The node is tainted and has no pods.
        case empty
        /// The same, and the node was about to be interrupted.
        case reclaimed
        /// The node has been down for `unreadyMillis`, and all its pods are terminating. These stay as long as the Node
        /// object exists.
        case dead
    }

    package var machine: MachineID
    /// Nil if the machine is `unregistered`.
    package var node: NodeName?
    package var proof: Proof

    package init(machine: MachineID, node: NodeName?, proof: Proof) {
        self.machine = machine
        self.node = node
        self.proof = proof
    }
}
