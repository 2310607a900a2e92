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
