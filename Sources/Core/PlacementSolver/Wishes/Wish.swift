/// What work would rather have, once the hard rules are met. The order of the cases is the order of the wishes: each
/// chooses among the nodes that the earlier ones have left, and is dropped if the work would not fit.
///
/// The order holds for single pods and gangs, on free nodes and in a preemption. `Wishes` finds the nodes of each wish.
package enum Wish: UInt8, CaseIterable, Comparable, Sendable {
    // MARK: Not to be lost

    /// Nodes that last as long as the work. See `SolverState.lastingNodes`.
    case lasting
    case healthy

    // MARK: What the pod states

    /// Preferred affinities, soft spreads and soft taints. See `NodePreferences`.
    case stated
    /// See `PodShape.prefersEmptyNodes`.
    case emptyNodes

    // MARK: What nobody would want otherwise

    /// A whole card for a pod that declares no share, and a shared one for a pod that does.
    case cardKind
    /// One GPU model for a gang.
    case oneModel
    /// The domain with the most room, for the first of several pods that require each other's domain.
    case roomForSiblings
    /// No node with a sibling that also uses the host's network.
    case ownNetwork
    /// For small work, no node that other work waits for. See `SparedNodes`.
    case unneeded
    /// A second node for a service whose replicas are all on one.
    case secondMachine
    /// For a large gang, no node that was repaired in the last day.
    case settled

    // MARK: After a gang's closeness

    /// Recently repaired nodes for small work, and the others for large gangs. See `RiskTiers`.
    case suitedRisk
    /// Nodes that have the image.
    case warm

    /// Whether a gang takes a wider domain for the wish, if it states no preference for a narrow one.
    var outranksCloseness: Bool { self < .suitedRisk }

    /// Whether the wish takes no empty node that larger work is about to need.
    var yieldsEmptyNodes: Bool { self == .unneeded || self == .secondMachine || self == .warm }

    package static func < (lhs: Self, rhs: Self) -> Bool { lhs.rawValue < rhs.rawValue }
}
