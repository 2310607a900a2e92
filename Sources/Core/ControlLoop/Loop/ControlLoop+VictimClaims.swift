import SchedulingModel

extension ControlLoop {
    /// Whether a cycle that is due must wait. Checkpoint notices do not.
    mutating func awaitsVictimClaims(_ now: Instant) -> Bool {
        let nodes: [NodeState] = self.nodesOfPreemptors.compactMap { self.nodes[$0] }
        guard self.victimClaims.delaysCycle(on: nodes, now) else { return false }
        if self.isLeader { self.markInterruptedPods() }
        return true
    }

    /// A standby evicts nothing, but its extender answers by its plans. It knows the preemptors from the last one.
    private var nodesOfPreemptors: Set<NodeName> {
        if self.isLeader { return Set(self.preemptions.pods.compactMap { self.holds.nominations[$0] }) }
        let reservations: [Reservation] = self.placementOutcome?.plan.reservations ?? []
        return Set(reservations.lazy.filter { $0.cause == .preemption }.flatMap(\.nodes))
    }
}
