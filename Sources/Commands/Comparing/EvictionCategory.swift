import ControlLoop

/// The reasons for evictions, grouped by the setting that avoids them.
enum EvictionCategory: String, CaseIterable {
    case consolidation = "Consolidation"
    case preemption = "Preemption"
    case guarantee = "Guarantee"
    case gang = "MoveForGang"
    case reservation = "Reservation"
    case recovery = "Recovery"

    init(_ reason: EvictionReason) {
        switch reason {
        case .consolidated, .replaced: self = .consolidation
        case .preempted: self = .preemption
        case .aboveGuarantee: self = .guarantee
        case .moved: self = .gang
        case .overran: self = .reservation
        case .pinnedToLostNode, .pinnedWithoutRoom, .gangIncomplete, .gangBroken, .interrupted, .gangMoves, .notStarted,
            .leavesSpot:
            self = .recovery
        }
    }

    /// Follows "Berth would have evicted 3 jobs".
    var purpose: String {
        switch self {
        case .consolidation: "to use fewer or cheaper nodes"
        case .preemption: "for work of higher priority"
        case .guarantee: "to return guaranteed GPUs to their team"
        case .gang: "to free nodes for a waiting gang"
        case .reservation: "to return borrowed nodes to the job that had reserved them"
        case .recovery: "to recover from a lost node or an incomplete gang"
        }
    }

    /// The change to `berth.yaml` that avoids these evictions; nil if none does.
    var remedy: String? {
        switch self {
        case .consolidation: "set `capacity: {consolidateAfterSeconds: 30d}`"
        case .preemption: "set `preemption: never`"
        case .guarantee: "raise these namespaces' `queue.guarantees`"
        case .gang: "set `queue: {moves: never}`"
        case .reservation: "set `queue: {reservations: never}`"
        case .recovery: nil
        }
    }
}
