/// A workload's place in the queue. A plan places in this order, and reports it.
///
/// Guarantees decide between teams, and priorities otherwise. `QueueOrder` decides between equal turns.
struct Turn: Comparable {
    enum Claim: Comparable {
        /// The workload is within its team's guarantee.
        case guarantee
        /// No guarantee of another team counts against the workload's priority.
        case priority
        /// The workload waits for all guaranteed work. It would otherwise take the GPUs that a take-back has just freed.
        case loan
    }

    let claim: Claim
    let priority: Int
    /// Counts the guaranteed workloads as they are tried. 0 for the others.
    var number: Int = 0

    static func < (lhs: Turn, rhs: Turn) -> Bool {
        if (lhs.claim == .loan) != (rhs.claim == .loan) { return rhs.claim == .loan }
        return (rhs.priority, lhs.claim, lhs.number) < (lhs.priority, rhs.claim, rhs.number)
    }
}
