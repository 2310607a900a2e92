import ClusterImport
package import PlanReport
import SchedulingCycle
import SchedulingModel

extension PlanReport {
    /// Adds what packing the running GPU pods would gain.
    ///
    /// - Complexity: A few plans of all running GPU pods.
    package mutating func estimatePacking(_ settings: ReportSettings) {
        let trial = PackingTrial(self.snapshot, configuration: settings.planner)
        let freed = trial.freedNodes()
        guard !freed.isEmpty else { return }
        let prices = NodePrices(settings.pools)
        let known = freed.compactMap(prices.dollarsPerHour)
        let price = known.count == freed.count ? Int64(exactly: (known.reduce(0, +) * 1e6).rounded()) : nil
        self.packing = PackingGain(
            nodeCountInUse: trial.nodeCountInUse, freedNodes: freed.map(\.name), freedPricePerHourMicroUSD: price)
    }
}
