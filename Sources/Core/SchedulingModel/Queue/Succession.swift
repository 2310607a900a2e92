/// What takes the place of a running pod that is deleted. It decides whether a move works by itself.
package enum Succession: Hashable, Sendable {
    /// The pod's controller creates a successor, and Berth chooses its node.
    case placedByBerth
    /// The pod's controller creates a successor, and another scheduler chooses its node.
    case placedByOthers
    /// The pod has no controller.
    case notRecreated
}

extension PodState {
    package var succession: Succession {
        get { self.storage.fields.succession }
        set { self.ownStorage().fields.succession = newValue }
    }
}
