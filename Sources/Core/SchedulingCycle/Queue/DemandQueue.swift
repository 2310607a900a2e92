/// Decides which pods and gangs may try in each round of a cycle, and in which order.
///
/// Protocol of use: 1. `takeRound` empties the queue; 2. `requeue` adds the units that deserve another try.
struct DemandQueue {
    private var units: [DemandUnit]

    /// - Parameter units: In the order of packing.
    init(_ units: [DemandUnit]) { self.units = units }

    var isEmpty: Bool { self.units.isEmpty }
    var lowestPriority: Int? { self.units.last?.priority }

    /// The units of each priority, highest first. The units of one priority are packed together.
    mutating func takeRound() -> [(priority: Int, units: ArraySlice<DemandUnit>)] {
        var tiers: [(priority: Int, units: ArraySlice<DemandUnit>)] = []
        var rest = self.units[...]
        while let priority = rest.first?.priority {
            let tier = rest.prefix { $0.priority == priority }
            tiers.append((priority, tier))
            rest = rest.dropFirst(tier.count)
        }
        self.units = []
        return tiers
    }

    /// - Parameter units: Within each priority, in the order in which they were taken.
    mutating func requeue(_ units: [DemandUnit]) { self.units += units.sorted { $0.priority > $1.priority } }
}
