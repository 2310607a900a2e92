/// Work that neither resumes nor serves, and so stays off nodes that will go.
extension PodState {
    /// How far ahead the end of a node counts for work that states no run time.
    package static let horizonSeconds: Int64 = 3 * 86_400

    /// How long a spot machine is expected to last.
    package static let spotSeconds: Int64 = 4 * 3600

    package var isUnsaved: Bool {
        self.stopCost.endsWithNode || self.stopCost.kind == .repeats && !self.stopCost.isRelaunched
    }

    /// Whether the pod is unsaved, and does not state that it ends soon enough for spot: within an hour if an
    /// interruption would end its work, and within four if it would repeat.
    package var outlastsSpot: Bool {
        self.isUnsaved && self.runTime.statedSeconds ?? .max > (self.stopCost.endsWithNode ? 3600 : Self.spotSeconds)
    }

    /// Until when the pod's node should last. Nil for work that can move, and states no run time.
    package func wantedEnd(atSeconds now: Int64) -> Int64? {
        self.runTime.expectedEnd(atSeconds: now)
            ?? (self.isUnsaved || self.replica?.isOnly == true ? now + Self.horizonSeconds : nil)
    }
}
