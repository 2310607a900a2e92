import SchedulingModel

/// What the new nodes cost for a whole job.
extension PlanReport {
    /// The price of the purchases until their pods end; nil unless every pod with devices states its run time.
    func totalText(of purchases: [Purchase]) -> String? {
        var (least, most, longest): (Double, Double, Int64) = (0, 0, 0)
        for purchase in purchases {
            let pods: [PodState] = self.workers(of: purchase)
            let stated: [Int64] = pods.compactMap(\.runTime.statedSeconds)
            guard stated.count == pods.count, let seconds = stated.max() else { return nil }
            least += Double(purchase.pricePerHourMicroUSD) * Double(seconds) / 3600
            most += Double(self.highestPrice(of: purchase)) * Double(seconds) / 3600
            longest = max(longest, seconds)
        }
        guard longest > 0, most < 1e18 else { return nil }
        let (low, high) = (PurchaseReport.text(Int64(least)), PurchaseReport.text(Int64(most)))
        return PurchaseReport.mark(purchases) + (low == high ? low : "\(low) to \(high)")
            + " USD for \(AmountText.oneDecimal(Double(longest) / 3600)) hours"
    }

    /// The upper end of the price range, in micro-dollars per hour.
    /// Work that seldom saves may cost as much on spot as on demand.
    func highestPrice(of purchase: Purchase) -> Int64 {
        let repeats: Bool = self.workers(of: purchase).contains(where: self.savesSeldom)
        return max(purchase.pricePerHourMicroUSD, repeats ? purchase.onDemandPricePerHourMicroUSD ?? 0 : 0)
    }

    /// The purchase's pods with devices, or all if none has any.
    private func workers(of purchase: Purchase) -> [PodState] {
        let pods: [PodState] = self.snapshot.pods
        let all: [PodState] = self.snapshot.podIndexes(of: purchase.pods).compactMap { $0.map { pods[$0] } }
        return all.contains(where: \.usesDevices) ? all.filter(\.usesDevices) : all
    }
}
