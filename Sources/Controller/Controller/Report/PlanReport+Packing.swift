import ClusterImport
package import PlanReport
import SchedulingCycle
import SchedulingModel

extension PlanReport {
    /// Adds what packing the running GPU pods would gain.
    ///
    /// - Parameter earlier: A report with an estimate, which is kept if nodes and running pods have not changed.
    /// - Complexity: A few plans of all running GPU pods.
    package mutating func estimatePacking(_ settings: ReportSettings, after earlier: PlanReport? = nil) {
        if let earlier, earlier.snapshot.nodes == self.snapshot.nodes,
            earlier.snapshot.pods.lazy.filter({ $0.node != nil })
                .elementsEqual(self.snapshot.pods.lazy.filter { $0.node != nil })
        {
            self.packing = earlier.packing
            return
        }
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
