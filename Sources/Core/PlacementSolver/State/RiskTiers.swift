import SchedulingModel

/// Orders the nodes for accelerator pods by their risk of a fault.
///
/// A fault interrupts a whole gang, so its cost grows with the gang. Small work therefore gets the recently repaired
/// nodes first, and large gangs get them last. Unhealthy nodes are the last choice for all.
struct RiskTiers: Equatable, Sendable {
    /// Work with at most this many devices is small.
    static let smallDeviceCount = 8

    private var riskByNode: [FaultRisk]
    /// For each risk below `unhealthy`, the nodes whose risk is not higher. Empty if all nodes have the usual risk.
    private var atMost: [NodeBitset] = []
    /// The healthy nodes that were repaired in the last week; nil if there are none.
    private(set) var recentlyRepaired: NodeBitset?

    init(_ nodes: [NodeState]) {
        self.riskByNode = nodes.indices.map { nodes[$0].faultRisk }
        self.index()
    }

    var isEmpty: Bool { self.atMost.isEmpty }

    /// The nodes that are not unhealthy; nil if no node has a higher risk than usual.
    var healthy: NodeBitset? { self.atMost.last }

    /// The sets of nodes to try for one of the wishes about risk, best first.
    ///
    /// - Parameter count: 0 for a single pod.
    /// - Precondition: Some node has a higher risk than usual.
    func choices(for wish: Wish, gangDeviceCount count: Int) -> [NodeBitset] {
        let isSmall: Bool = count <= Self.smallDeviceCount
        switch wish {
        case .healthy: return self.atMost.suffix(1)
        case .settled: return isSmall ? [] : self.atMost.dropLast().suffix(1)
        default: return isSmall ? self.recentlyRepaired.map { [$0] } ?? [] : self.atMost.dropLast()
        }
    }

    /// - Complexity: O(1) if the node's risk is unchanged, otherwise O(*n*).
    mutating func update(_ node: Int, to risk: FaultRisk) {
        guard self.riskByNode[node] != risk else { return }
        self.riskByNode[node] = risk
        self.index()
    }

    /// An inserted node has the usual risk.
    mutating func apply(_ shift: IndexShift) {
        if !shift.isInsertion { self.update(shift.index, to: .usual) }
        shift.apply(to: &self.riskByNode, inserting: .usual)
        self.recentlyRepaired?.apply(shift)
        for (tier, most) in zip(self.atMost.indices, FaultRisk.allCases) {
            self.atMost[tier].apply(shift)
            if shift.isInsertion, .usual <= most { self.atMost[tier].insert(shift.index) }
        }
    }

    private mutating func index() {
        let risks = self.riskByNode
        (self.atMost, self.recentlyRepaired) = ([], nil)
        guard risks.contains(where: { $0 != .usual }) else { return }
        self.atMost = FaultRisk.allCases.dropLast().map { most in
            NodeBitset(capacity: risks.count) { risks[$0] <= most }
        }
        let repaired = NodeBitset(capacity: risks.count) {
            risks[$0] == .repairedThisWeek || risks[$0] == .repairedToday
        }
        if !repaired.isEmpty { self.recentlyRepaired = repaired }
    }
}
