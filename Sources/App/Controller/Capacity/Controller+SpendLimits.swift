import ControlLoop
import KubernetesAPI
import KubernetesClient
import SchedulingModel

/// The limits in dollars: the month's record, and what the limits hold back.
extension Controller {
    func perform(spending call: StoreCall<MonthlySpending?>?) {
        guard let call, !self.isStopping else { return }
        self.spending.recordCall = Task {
            let result = await self.result(ofSpending: call)
            guard !self.isStopping else { return }
            self.loop.receive(spending: result, atMillis: self.nowMillis)
            if let spent = self.loop.spentThisMonthMicroUSD {
                self.metrics.set(.spentThisMonth, to: Double(spent) / 1e6)
            }
            self.apply(.tick)
        }
    }

    private func result(ofSpending call: StoreCall<MonthlySpending?>) async -> StoreResult<MonthlySpending?> {
        let stored = RecordObject(
            namespace: self.options.leaseNamespace, name: MonthlySpending.name, label: MonthlySpending.label)
        do throws(KubernetesError) {
            if case .write(let record?) = call {
                // The write fails if somebody has changed the record since it was read.
                let client = self.client.fenced(by: self.election.fence)
                try await stored.write(record.data, replacing: self.spending.record, with: client)
                return .written
            }
            self.spending.record = try await stored.read(with: self.client)
        } catch {
            self.journal.log(.warning, "the month's spending cannot be recorded", [("problem", "\(error)")])
            return .failed
        }
        let now = (self.loop.configuration.epochMillis + self.nowMillis) / 1000
        let record = self.spending.record.map { MonthlySpending($0.value) } ?? MonthlySpending(atSeconds: now)
        if record == nil {
            self.journal.log(
                .warning, "nothing is bought: the month's record is unreadable; correct or delete it",
                [("configMap", "\(stored.namespace)/\(stored.name)")])
        }
        return .read(record)
    }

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
