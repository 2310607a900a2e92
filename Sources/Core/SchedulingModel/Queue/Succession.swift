/// Which scheduler places the successor of a running pod. It decides whether a move works by itself.
package enum Succession: Hashable, Sendable {
    case placedByBerth
    case placedByOthers

}

extension PodState {
    package var succession: Succession {
        get { self.storage.fields.succession }
        set { self.ownStorage().fields.succession = newValue }
    }

    /// Makes the pod pending, like the pod that its controller would create to replace it.
    package mutating func startAgain() {
        self.schedulingPhase = .pending
        self.dropDevices()
        self.dropPin()
        self.stopCost.startTerms = .unrecorded
    }
}
