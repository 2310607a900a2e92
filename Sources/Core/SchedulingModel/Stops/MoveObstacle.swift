/// Something that keeps running work from a voluntary move.
package enum MoveObstacle: Hashable, Sendable {
    package enum Kind: CaseIterable, Sendable {
        case protection, keptNode, poolBudget, quota, rest, otherScheduler
    }

    case protected(Protection)
    /// The service would be down while its only replica restarts.
    case onlyReplica
    /// The pod's affinity names its node, it is a replica that shares a claim, or its eviction was refused lately.
    case cannotLeave
    /// The job has no checkpoints, so it may finish on its drifted node.
    case finishesFirst
    /// The node has an annotation against disruption.
    case keptNode
    /// The node's pool scales down only empty nodes.
    case whenEmpty
    case poolBudget
    /// Berth buys the new nodes before a move, and a limit has no room for them beside the present ones.
    case poolLimit
    /// A ResourceQuota has no room for the successors beside the pods, so other pods could take theirs.
    case quota
    /// The work has been moved. The time is in seconds since 1970.
    case rest(untilSeconds: Int64)
    /// kube-scheduler would place the successor, and might not take the node that is kept for it.
    case otherScheduler
}

/// Why Berth moves running work.
package enum MovePurpose: String, CaseIterable, Sendable {
    case emptying
    case cheaperNodes
    case gang
    case offSpot
    case drift
    /// The work leaves a drained node, or a drifted one that Berth has not bought.
    case drain

    /// The table of obstacles. `docs/reference/evictions.md` has the same, and a test compares them.
    package var respects: [MoveObstacle.Kind] {
        switch self {
        case .emptying, .cheaperNodes, .drift: [.protection, .keptNode, .poolBudget, .quota, .rest]
        case .gang: MoveObstacle.Kind.allCases
        case .drain: [.protection, .keptNode, .quota, .otherScheduler]
        case .offSpot: [.protection, .keptNode, .poolBudget, .rest, .otherScheduler]
        }
    }
}
