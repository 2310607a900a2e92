import SchedulingModel

/// Delays the next cycle and analysis while Kubernetes deallocates the ResourceClaims of victims that have gone.
///
/// Until then the preemptor does not fit on its node, and has no pod there to wait for. A plan would end its nomination,
/// and give the node's other devices to smaller pods, which would be the next victims.
struct VictimClaims: Sendable {
    /// When the delay ends at the latest; nil if there is none.
    private(set) var deadline: Instant?
    /// The claims that have outlasted a delay. They cause no further one.
    private var lasting: Set<String> = []

    /// Kubernetes usually takes less than a second.
    private static let patienceMillis: Int64 = 5000

    /// - Parameter nodes: Those to which preemptors are nominated.
    mutating func delaysCycle(on nodes: [NodeState], _ now: Instant) -> Bool {
        let held: Set<String> = Set(nodes.flatMap(\.heldClaims).filter { !$0.isAbandoned }.map(\.name))
        let end: Instant = self.deadline ?? now + Self.patienceMillis
        if now < end, !held.isSubset(of: self.lasting) {
            self.deadline = end
        } else {
            (self.deadline, self.lasting) = (nil, held)
        }
        return self.deadline != nil
    }
}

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
