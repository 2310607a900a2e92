import ControlLoop
import SchedulingModel

/// How often each kind of eviction, move and purchase has taken place. A kind that never does is not tested.
package struct Census: Hashable, Sendable {
    /// `EvictionReason` without its values.
    private enum Reason: CaseIterable {
        case pinnedToLostNode, pinnedWithoutRoom, gangIncomplete, gangBroken, preempted, interrupted, consolidated
        case gangMoves, moved, notStarted, overran, replaced, leavesSpot, aboveGuarantee

        init(_ reason: EvictionReason) {
            switch reason {
            case .pinnedToLostNode: self = .pinnedToLostNode
            case .pinnedWithoutRoom: self = .pinnedWithoutRoom
            case .gangIncomplete: self = .gangIncomplete
            case .gangBroken: self = .gangBroken
            case .preempted: self = .preempted
            case .interrupted: self = .interrupted
            case .consolidated: self = .consolidated
            case .gangMoves: self = .gangMoves
            case .moved: self = .moved
            case .notStarted: self = .notStarted
            case .overran: self = .overran
            case .replaced: self = .replaced
            case .leavesSpot: self = .leavesSpot
            case .aboveGuarantee: self = .aboveGuarantee
            }
        }
    }

    enum PurchasePurpose: CaseIterable {
        case singlePods, gang, poolMinimum, spares, replacement

        /// - Parameter purchases: Those of the plan that led to the claim.
        init(_ claim: LaunchClaim, among purchases: [Purchase]) {
            let own: [Purchase] = purchases.filter { $0.offering == claim.offering && $0.group == claim.group }
            if claim.replaces != nil {
                self = .replacement
            } else if own.contains(where: \.isForSpares) {
                self = .spares
            } else if claim.group != nil {
                self = .gang
            } else {
                self = own.contains(where: \.pods.isEmpty) ? .poolMinimum : .singlePods
            }
        }
    }

    package private(set) var counts: [String: Int] = [:]

    package init() {}

    /// The names of all kinds.
    package static let kinds: [String] = [
        Reason.allCases.map(name),
        MovePurpose.allCases.map(name), PurchasePurpose.allCases.map(name), NodeSeller.allCases.map(name),
    ].flatMap(\.self)

    package var missingKinds: [String] { Self.kinds.filter { self.counts[$0] == nil } }

    package var evictionCount: Int { self.sum(of: Reason.allCases.map(Self.name)) }
    package var moveCount: Int { self.sum(of: MovePurpose.allCases.map(Self.name)) }
    /// The evictions for a guarantee.
    package var takeBackCount: Int { self.sum(of: [Self.name(Reason.aboveGuarantee)]) }

    private func sum(of kinds: [String]) -> Int { kinds.reduce(0) { $0 + self.counts[$1, default: 0] } }

    package mutating func add(_ other: Census) { self.counts.merge(other.counts, uniquingKeysWith: +) }

    mutating func countEviction(_ reason: EvictionReason) { self.counts[Self.name(Reason(reason)), default: 0] += 1 }

    mutating func countMove(_ purpose: MovePurpose) { self.counts[Self.name(purpose), default: 0] += 1 }

    mutating func countPurchase(_ purpose: PurchasePurpose, from seller: NodeSeller) {
        self.counts[Self.name(purpose), default: 0] += 1
        self.counts[Self.name(seller), default: 0] += 1
    }

    private static func name(_ reason: Reason) -> String { "eviction with the reason \(reason)" }
    private static func name(_ purpose: MovePurpose) -> String { "move for \(purpose)" }
    private static func name(_ purpose: PurchasePurpose) -> String { "purchase for \(purpose)" }
    private static func name(_ seller: NodeSeller) -> String { "purchase from \(seller)" }
}
