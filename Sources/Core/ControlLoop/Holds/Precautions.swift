import SchedulingCycle
import SchedulingModel

/// What plans assume about repaired nodes and idle pods. Working it out is slow, so an analysis revises its own copy,
/// and the loop adopts that.
struct Precautions: Sendable {
    private(set) var probation: Probation = Probation()
    private(set) var idleHolders: IdleHolders = IdleHolders()
    /// The nodes that the last analysis reserved for waiting work.
    private var reservedNodes: Set<NodeName> = []

    /// Chooses the spares and the gangs that may use nodes on probation, and finds the pods whose end cannot be
    /// expected.
    ///
    /// - Parameter hasProbation: Whether any node is on probation.
    /// - Returns: The new spares.
    mutating func revise(
        _ holds: Holds, hasProbation: Bool, _ view: ClusterView
    ) -> Spares {
        let promised: Set<NodeName> = self.reservedNodes.union(view.cluster.nominees.values).union(
            holds.nominations.nodes.values
        ).union(LaunchHolds.heldNodes(view))
        let revised: Spares = holds.spares.revised(besides: promised, restarting: holds.crashed.restarting, view)
        self.probation = Probation(isActive: hasProbation, beside: revised, view)
        self.idleHolders = IdleHolders(view)
        return revised
    }

    /// Takes what an analysis has revised and planned.
    ///
    /// - Returns: Whether a plan could differ from the last one.
    mutating func adopt(_ revised: Precautions, after plan: Plan, hasProbation: Bool) -> Bool {
        let isNews: Bool =
            self.idleHolders.pods != revised.idleHolders.pods || hasProbation && self.probation != revised.probation
        self = revised
        self.reservedNodes = Set(plan.reservations.filter { $0.cause != .spare }.flatMap(\.nodes))
        return isNews
    }
}
