/// An option's instances and costs over time, reduced to few enough points for a chart.
public struct ServingHistory: Hashable, Sendable {
    static let pointLimit = 480

    /// The average number of replicas or instances at each point.
    public private(set) var instances: [Double]
    /// The share of the option's total cost at each point.
    public private(set) var costShares: [Double]

    /// - Parameters:
    ///   - instances: One value per step.
    ///   - cost: One value per step, in any unit.
    init(instances: [Double], cost: [Double]) {
        self.instances = Self.averages(instances)
        let costs = Self.averages(cost)
        let total = costs.reduce(0, +)
        self.costShares = costs.map { total > 0 ? $0 / total : 0 }
    }

    /// Averages runs of consecutive steps, so that the result has at most `pointLimit` points.
    static func averages(_ steps: [Double]) -> [Double] {
        let length = max(1, (steps.count + Self.pointLimit - 1) / Self.pointLimit)
        return stride(from: 0, to: steps.count, by: length).map { start in
            let part = steps[start..<min(steps.count, start + length)]
            return part.reduce(0, +) / Double(part.count)
        }
    }
}
