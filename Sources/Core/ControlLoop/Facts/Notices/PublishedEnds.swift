import SchedulingModel

/// The ends that nodes publish, until their time is near. Until then such a node is an ordinary one.
struct PublishedEnds: Sendable {
    private var byNode: [NodeName: (notice: Instant, end: Instant)] = [:]
    /// No end has to be announced before this time.
    private(set) var nextNotice = Instant.max

    mutating func note(_ node: NodeState, _ configuration: ControlLoopConfiguration) {
        guard let seconds = node.endSeconds else { return self.forget(node.name) }
        // As for the machines that Berth bought, a short-lived one is used for two thirds of its life.
        let life = WallTime(seconds: max(0, seconds.subtractingSaturated(node.creationSeconds))).millis
        let end = configuration.instant(at: WallTime(seconds: seconds))
        let notice = end - min(configuration.joinMillis, life / 3)
        self.byNode[node.name] = (notice, end)
        self.nextNotice = min(self.nextNotice, notice)
    }

    mutating func forget(_ name: NodeName) { self.byNode[name] = nil }

    /// Removes and returns the ends that must be announced now, sorted by node.
    ///
    /// - Complexity: O(1) unless one is due.
    mutating func takeDue(_ now: Instant) -> [(node: NodeName, end: Instant)] {
        guard now >= self.nextNotice else { return [] }
        let due = self.byNode.filter { $0.value.notice <= now }
        for name in due.keys { self.forget(name) }
        self.nextNotice = self.byNode.values.map { $0.notice }.min() ?? Instant.max
        return due.sorted { $0.key < $1.key }.map { (node: $0.key, end: $0.value.end) }
    }
}
