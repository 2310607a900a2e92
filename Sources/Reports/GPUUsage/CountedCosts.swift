import PrometheusClient

/// What the controller's counters say about a period. They price each node while it exists.
package struct CountedCosts: Hashable, Sendable {
    package struct Cost: Hashable, Sendable {
        package var gpuHours: Double = 0
        package var spotGPUHours: Double = 0
        /// The cost of the hours that have a price.
        package var dollarsAtLeast: Double = 0
        package var isFullyPriced: Bool = true
        /// By cause. Only teams have them.
        package var evictions: [String: Int] = [:]

        package var dollars: Double? { self.isFullyPriced ? self.dollarsAtLeast : nil }
    }

    /// The hours in which a leader has counted and Prometheus has scraped it.
    package private(set) var hours: Double = 0
    package private(set) var total: Cost = Cost()
    /// The empty name has what no pod held.
    package private(set) var teams: [String: Cost] = [:]
    package private(set) var namespaces: [String: Cost] = [:]

    /// Nil if Prometheus has no counters for the period.
    ///
    /// - Parameter increase: How much each series of a counter has grown in the period.
    init?(
        increase: (_ counter: String) async throws(PrometheusError) -> [PrometheusClient.Series]
    ) async throws(PrometheusError) {
        func amount(_ series: PrometheusClient.Series) -> Double {
            series.samples.first.flatMap { (0..<1e15).contains($0.value) ? $0.value : nil } ?? 0
        }
        for series in try await increase("berth_team_counted_seconds_total") { self.hours += amount(series) / 3600 }
        guard self.hours > 0 else { return nil }
        for series in try await increase("berth_team_usd_total") where amount(series) > 0 {
            self.change(series.labels) { $0.dollarsAtLeast += amount(series) }
        }
        for series in try await increase("berth_team_gpu_seconds_total") where amount(series) > 0 {
            self.change(series.labels) { cost in
                cost.gpuHours += amount(series) / 3600
                if series.labels["capacity_type"] == "spot" { cost.spotGPUHours += amount(series) / 3600 }
                if series.labels["capacity_type"] == "unpriced" { cost.isFullyPriced = false }
            }
        }
        // Prometheus extrapolates, so the increase is no whole number.
        for series in try await increase("berth_evictions_total") where amount(series) >= 0.5 {
            let (team, cause) = (Self.team(series.labels), series.labels["cause"] ?? "")
            self.teams[team, default: Cost()].evictions[cause, default: 0] += Int(amount(series).rounded())
        }
    }

    /// Whether the counters have missed little of a period of this length, and stem from one cluster.
    package func covers(hours: Double) -> Bool { abs(self.hours - hours) <= 0.02 * hours }

    /// Prometheus renames a label that the scrape configuration also sets.
    private static func team(_ labels: [String: String]) -> String { labels["exported_team"] ?? labels["team"] ?? "" }

    private mutating func change(_ labels: [String: String], _ edit: (inout Cost) -> Void) {
        edit(&self.total)
        guard let namespace = labels["workload_namespace"], !namespace.isEmpty else {
            return edit(&self.teams["", default: Cost()])
        }
        edit(&self.teams[Self.team(labels), default: Cost()])
        edit(&self.namespaces[namespace, default: Cost()])
    }
}

extension ClusterUsage {
    /// Takes the dollars of the total and of the namespaces from the counters, if these cover the period.
    package mutating func use(_ counted: CountedCosts) {
        guard counted.covers(hours: self.hours) else { return }
        self.total.price(at: counted.total)
        for index in self.namespaces.indices {
            if let cost = counted.namespaces[self.namespaces[index].name] { self.namespaces[index].price(at: cost) }
        }
    }
}

extension ClusterUsage.Row {
    fileprivate mutating func price(at cost: CountedCosts.Cost) {
        (self.dollars, self.dollarsAtLeast) = (cost.dollars, cost.dollarsAtLeast)
    }
}
