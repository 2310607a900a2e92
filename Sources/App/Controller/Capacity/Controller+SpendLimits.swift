import ClusterImport
import ControlLoop
import FoundationEssentials
import KubernetesAPI
import KubernetesClient
import SchedulingModel

/// The limits in dollars: the month's record, and what the limits hold back.
extension Controller {
    /// Keeps the month's record until the task is cancelled. Returns at once without `capacity.maxUSDPerMonth`.
    func followMonthlySpending() async {
        guard self.buysNodes, let limit = self.configuration.capacity.maxPerMonthMicroUSD else { return }
        repeat {
            do throws(KubernetesError) {
                let spent = try await self.recordSpending(limit: limit)
                self.metrics.set(.spentThisMonth, to: Double(spent) / 1e6)
            } catch {
                self.journal.log(.warning, "the month's spending cannot be recorded", [("problem", "\(error)")])
            }
        } while (try? await Task.sleep(for: self.options.spendingInterval)) != nil
    }

    /// Reads the record and passes the rest of the limit to the loop. The leader also writes the record.
    ///
    /// - Returns: The month's cost so far.
    private func recordSpending(limit: Int64) async throws(KubernetesError) -> Int64 {
        let namespace = self.options.leaseNamespace
        let stored = RecordObject(namespace: namespace, name: MonthlySpending.name, label: MonthlySpending.label)
        let object = try await stored.read(with: self.client)
        let now = Int64(Date().timeIntervalSince1970)
        guard var record = object.map({ MonthlySpending($0.value) }) ?? MonthlySpending(atSeconds: now) else {
            self.journal.log(
                .warning, "nothing is bought: the month's record is unreadable; correct or delete it",
                [("configMap", "\(namespace)/\(MonthlySpending.name)")])
            self.apply(self.observer.use(monthLeftMicroUSD: 0))
            return limit
        }
        let rate = self.loop.heldMachines.reduce(Int64(0)) { $0.addingSaturated($1.pricePerHourMicroUSD) }
        record.advance(toSeconds: now, perHourMicroUSD: rate)
        self.apply(self.observer.use(monthLeftMicroUSD: max(0, limit - record.spentMicroUSD)))
        // The machines are known only once the launch claims have been listed.
        guard self.loop.isLeader, self.accepted != nil else { return record.spentMicroUSD }
        try await stored.write(record.data, replacing: object, with: self.client.fenced(by: self.election.fence))
        return record.spentMicroUSD
    }

    /// Sets the metrics of the limits, and of the pods that they hold back.
    func noteSpendLimits(_ published: PublishedPlan) {
        var limits: [[String]: Double] = [:]
        for pool in self.observer.declaredPools {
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
