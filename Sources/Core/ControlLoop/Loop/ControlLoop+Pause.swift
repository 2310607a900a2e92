import SchedulingModel

/// The operator's brake.
extension ControlLoop {
    /// Whether an operator has paused Berth. The loop then begins no eviction, move, purchase or deletion, and asks another
    /// autoscaler for nodes only for services. It still places pods, evicts those of reclaimed nodes, and completes the eviction of a gang
    /// that has lost a member to it.
    package var isPaused: Bool { self.cluster.isPaused }

    /// The next `step` acts on it. What a pause ends is forgotten, so the loop decides afresh when it resumes.
    package mutating func use(isPaused: Bool, atMillis time: Int64) {
        guard isPaused != self.isPaused else { return }
        self.advanceClock(toMillis: time)
        self.cluster.isPaused = isPaused
        self.kept.discard()
        self.analyses.forgetRequest()
        self.analyses.note(.everything)
        self.analysisPace.hurry(self.now)
        self.outbox.requestCycle()
        self.purchasing.stepDown()
        if isPaused { self.placeholders.withdrawJobs() }
        for node in self.nodes.values.filter(\.healthFacts.isDueForRepair).sorted(by: { $0.name < $1.name }) {
            self.noteNode(node, self.now)
        }
    }

    /// Opens the nodes that were being scaled down, also those whose taints an earlier leader has written.
    mutating func cancelScaleDowns() {
        for name in self.scaleDowns.closedNodes {
            self.scaleDowns.cancel(name)
            self.outbox.requestCycle()
        }
    }
}
