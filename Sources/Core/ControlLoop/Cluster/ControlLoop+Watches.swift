/// What the loop knows about the watches that feed it.
extension ControlLoop {
    /// Whether the watch of pods or nodes is failing. The loop then evicts no pod and deletes no machine.
    package var isBlind: Bool { self.cluster.isBlind }

    /// Takes the state of the watches of pods and nodes. The next `apply` acts on it.
    ///
    /// Report a recovery only after the missed events have been applied.
    package mutating func noteWatches(areFailing: Bool) {
        guard areFailing != self.isBlind else { return }
        self.cluster.isBlind = areFailing
        self.outbox.requestCycle()
        self.analyses.press()
    }
}

extension ClusterView {
    /// See `ControlLoop.isBlind`.
    var isBlind: Bool { self.cluster.isBlind }
}
