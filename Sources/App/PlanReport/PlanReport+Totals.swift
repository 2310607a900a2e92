import SchedulingModel

/// What the new nodes cost for a whole job.
extension PlanReport {
    /// The price of the purchases until their pods end; nil unless every pod with devices states its run time.
    ///
    /// Work that seldom saves gets a range on spot, up to the price on demand.
    func totalText(of purchases: [Purchase]) -> String? {
        var (least, most, longest): (Double, Double, Int64) = (0, 0, 0)
        for purchase in purchases {
            let all: [PodState] = self.snapshot.podIndexes(of: purchase.pods).compactMap { index in
                index.map { self.snapshot.pods[$0] }
            }
            let pods: [PodState] = all.contains(where: \.usesDevices) ? all.filter(\.usesDevices) : all
            let stated: [Int64] = pods.compactMap(\.runTime.statedSeconds)
            guard stated.count == pods.count, let seconds = stated.max() else { return nil }
            let highest: Int64? = pods.contains(where: self.savesSeldom) ? purchase.onDemandPricePerHourMicroUSD : nil
            least += Double(purchase.pricePerHourMicroUSD) * Double(seconds) / 3600
            most += Double(max(highest ?? 0, purchase.pricePerHourMicroUSD)) * Double(seconds) / 3600
            longest = max(longest, seconds)
        }
        guard longest > 0, most < 1e18 else { return nil }
        let (low, high) = (PurchaseReport.text(Int64(least)), PurchaseReport.text(Int64(most)))
        return PurchaseReport.mark(purchases) + (low == high ? low : "\(low) to \(high)")
            + " USD for \(AmountText.oneDecimal(Double(longest) / 3600)) hours"
    }
}
