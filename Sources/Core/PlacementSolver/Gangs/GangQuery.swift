/// The options of the search for one top-level group.
public struct GangQuery: Sendable {
    /// Ignores required topology constraints, to find out whether a wider level would help.
    public var ignoresRequiredTopology = false
    /// Replaces `minMember` of a top-level group without subgroups. Ignored for other groups.
    public var minMember: Int?
    /// The maximum number of trial placements in an exhaustive search. It runs only if the greedy search fails and the
    /// members differ. Placing a ring of different members may use twice as many.
    public var stepLimit = 20_000
    /// The nodes that the members may use; nil for all.
    package var nodes: NodeBitset?
    /// False if the caller only asks whether the gang fits.
    package var followsWishes: Bool = true

    public init() {}
}

/// The result of the search for one top-level group.
public enum GangOutcome: Hashable, Sendable {
    /// The group is satisfied. These pods were assumed, in this order; none if the bound members are already enough.
    case satisfied(placed: [Int])
    case broken(String)
    case tooFewMembers(existing: Int, needed: Int)
    case noRoom
}
