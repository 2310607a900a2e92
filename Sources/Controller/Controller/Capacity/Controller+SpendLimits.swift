import ControlLoop
import SchedulingModel

/// What the limits in dollars hold back.
extension Controller {
    /// Sets the metrics of the limits, and of the pods that they hold back.
    func noteSpendLimits(_ published: PublishedPlan) {
        var limits: [[String]: Double] = [:]
        for pool in self.loop.declaredPools {
            for limit in pool.spendLimits {
                let labels = [limit.scope.rawValue, limit.scope == .pool ? pool.name : ""]
                limits[labels] = Double(limit.maxPerHourMicroUSD) / 1e6
            }
        }
        self.metrics.replace(.spendLimit, by: limits)
        var held = limits.mapValues { _ in 0.0 }
        for pod in published.purchases?.unserved ?? [] {
            let labels = pod.fullPools.compactMap { pool in
                pool.spendLimit.map { [$0.scope.rawValue, $0.scope == .pool ? pool.name : ""] }
            }
            for key in Set(labels) { held[key, default: 0] += 1 }
        }
        self.metrics.replace(.heldBySpendLimit, by: held)
    }
}

extension Metrics.Family {
    static let spendLimit = Self(
        "berth_spend_limit_usd_per_hour", .gauge, labels: ["limit", "pool"],
        "The highest hourly price of bought machines that each limit allows")
    static let heldBySpendLimit = Self(
        "berth_pods_held_by_spend_limit", .gauge, labels: ["limit", "pool"],
        "Pending pods whose nodes would exceed a limit in dollars")
    static let spentThisMonth = Self(
        "berth_spend_usd_this_month", .gauge, "Estimated cost of all bought machines in this calendar month, in dollars"
    )
}
