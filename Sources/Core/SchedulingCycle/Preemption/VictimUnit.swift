import SchedulingModel

/// Pods that can only be evicted together. It is a class because searches sort and copy thousands of them.
final class VictimUnit {
    let kind: Disruption.Kind
    /// The top-level group, or -1 for a pod without a gang.
    let group: Int
    /// The pod indexes. For a unit of kind `gang`, these are the members that the gang needs to run. Each member above
    /// the gang's minimum is a separate unit of kind `shrink`, and is also evicted if the gang is.
    let pods: [Int]
    /// The pods at those indexes.
    let states: [PodState]
    let priority: Int32
    /// The priority that a preemptor must exceed. For a whole gang it includes the members above the minimum.
    var protectingPriority: Int32
    let cost: DisruptionCost
    /// Whether the unit is a whole gang whose Jobs are suspended.
    let isSuspended: Bool
    /// See `ExcessLedger.footprint(of:)`.
    var footprint: ExcessLedger.Footprint?
    private var isCovered: Bool?

    init(
        _ kind: Disruption.Kind, group: Int, pods: [Int], states: [PodState], cost: DisruptionCost,
        isSuspended: Bool = false
    ) {
        (self.kind, self.group, self.pods, self.states) = (kind, group, pods, states)
        (self.cost, self.isSuspended) = (cost, isSuspended)
        self.priority = states.reduce(.min) { max($0, $1.priority) }
        self.protectingPriority = self.priority
    }

    /// Whether a disruption budget covers one of the pods. All ledgers of a plan have the same budgets, or none.
    func hasBudget(in ledger: EvictionLedger) -> Bool {
        guard !ledger.budgets.isEmpty else { return false }
        let isCovered: Bool = self.isCovered ?? self.states.contains(where: ledger.hasBudget)
        self.isCovered = isCovered
        return isCovered
    }
}

extension [VictimUnit] {
    /// Each unit once, in the same order.
    var distinct: [VictimUnit] {
        var seen: Set<Int> = []
        return self.filter { seen.insert($0.pods[0]).inserted }
    }
}
