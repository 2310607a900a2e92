/// Nodes merged into one large node with their total free capacity. Any pods that fit on the separate nodes also fit on
/// the merged node.
struct HardwarePool {
    /// Devices with the same free share.
    struct PartGroup {
        /// Free thousandths. 1000 is an idle device; only idle devices serve whole-device requests.
        let left: Int32
        var count: Double
    }

    /// Position in `FillProblem.classes`.
    let nodeClass: Int
    /// The free amount of each resource in `FillProblem.resourceRows`, divided by the cluster's amount per device.
    var amounts: [Double]
    /// The free units (whole devices, slots or MIG slices) for each entry of `FillProblem.unitRows`.
    var units: [Double]
    /// The devices that can serve fractional requests, grouped by free share. The largest free share comes first.
    var parts: [PartGroup]

    /// The maximum number of residual capacities that stay separate. If there are more, nodes of equal hardware are
    /// merged.
    private static let residualLimit = 96

    /// One pool per `ResidualCapacity`, or per kind of hardware if there are too many.
    ///
    /// - Parameter hardware: For a node, a number shared by all nodes with equal allocatable amounts.
    static func pools(of problem: FillProblem, hardware: (Int32) -> Int) -> [HardwarePool] {
        struct Kind: Hashable {
            let nodeClass: Int
            let hardware: Int
        }
        var positions: [Kind: Int] = [:]
        var pools: [HardwarePool] = []
        for (residual, nodes) in zip(problem.residuals, problem.nodesByResidual) {
            guard problem.residuals.count > Self.residualLimit else {
                pools.append(HardwarePool(residual, nodeCount: nodes.count, problem))
                continue
            }
            // All nodes of a `ResidualCapacity` have the same class and the same free capacity.
            var counts: [Kind: Int] = [:]
            for node in nodes { counts[Kind(nodeClass: residual.nodeClass, hardware: hardware(node)), default: 0] += 1 }
            for (kind, count) in counts.sorted(by: { $0.key.hardware < $1.key.hardware }) {
                let share = HardwarePool(residual, nodeCount: count, problem)
                if let known = positions[kind] {
                    pools[known].add(share)
                } else {
                    positions[kind] = pools.count
                    pools.append(share)
                }
            }
        }
        return pools
    }

    private init(_ residual: ResidualCapacity, nodeCount: Int, _ problem: FillProblem) {
        let count = Double(nodeCount)
        self.nodeClass = residual.nodeClass
        self.amounts = zip(residual.amounts, problem.amountPerDevice).map { max(0, Double($0)) / $1 * count }
        self.units = residual.units.map { Double($0) * count }
        self.parts = []
        for left in residual.parts where left > 0 { self.add(PartGroup(left: left, count: count)) }
    }

    private mutating func add(_ other: HardwarePool) {
        for row in self.amounts.indices { self.amounts[row] += other.amounts[row] }
        for row in self.units.indices { self.units[row] += other.units[row] }
        for group in other.parts { self.add(group) }
    }

    private mutating func add(_ group: PartGroup) {
        let place = self.parts.firstIndex { $0.left <= group.left } ?? self.parts.count
        if place < self.parts.count, self.parts[place].left == group.left {
            self.parts[place].count += group.count
        } else {
            self.parts.insert(group, at: place)
        }
    }
}
