public import PrometheusClient
import SchedulingModel

/// Reads the GPU metrics of dcgm-exporter, and the controller's counters, from Prometheus.
public struct UsageReader: Sendable {
    private let client: PrometheusClient
    /// Only series that have these labels, with these values, are read.
    package var selector: [String: String] = [:]

    public init(_ client: PrometheusClient) { self.client = client }

    /// The series that match `selector`. Their labels are compared here, so no text of a user is in a query.
    private func instant(
        _ expression: String, at seconds: Int64
    ) async throws(PrometheusError) -> [PrometheusClient.Series] {
        try await self.client.instant(expression, at: seconds).filter { series in
            self.selector.allSatisfy { series.labels[$0.key] ?? "" == $0.value }
        }
    }

    /// - Parameters:
    ///   - hours: The length of the period.
    ///   - seconds: The end of the period, in seconds since 1970.
    /// - Returns: The devices, and the number of hours that have samples. Empty if there are no series of
    ///   dcgm-exporter.
    public func devices(
        hours: Int, until seconds: Int64
    ) async throws(PrometheusError) -> (devices: [DeviceUsage], hours: Double) {
        var cards = try await self.use("DCGM_FI_DEV_GPU_UTIL{GPU_I_ID=\"\"}", perPercent: 1, hours, seconds)
        if cards.isEmpty {
            cards = try await self.use("DCGM_FI_PROF_GR_ENGINE_ACTIVE{GPU_I_ID=\"\"}", perPercent: 100, hours, seconds)
        }
        let instances = try await self.use(
            "DCGM_FI_PROF_GR_ENGINE_ACTIVE{GPU_I_ID!=\"\"}", perPercent: 100, hours, seconds)
        // A GPU with MIG instances is also reported as a whole GPU, which always seems idle.
        let split = Set(instances.map { DeviceLabels.card($0.labels) })
        let all = cards.filter { !split.contains(DeviceLabels.card($0.labels)) } + instances
        guard !all.isEmpty else { return ([], 0) }
        let used = try await self.means("DCGM_FI_DEV_FB_USED", hours, seconds)
        let free = try await self.means("DCGM_FI_DEV_FB_FREE", hours, seconds)
        // A device has one series for each pod that held it.
        let counts = all.map { (DeviceLabels.device($0.labels), $0.sampleCount) }
        let most = Dictionary(counts, uniquingKeysWith: +).values.max() ?? 0
        let interval = try await self.scrapeSeconds(seconds)
        let covered = min(Double(hours), interval.map { most * $0 / 3600 } ?? Double(hours))
        let whole = interval.map { covered * 3600 / $0 }
        return (Self.devices(all, memoryUsed: used, memoryFree: free, hours: covered, whole: whole), covered)
    }

    /// Reads the controller's counters. Nil if there are none for the period.
    package func costs(
        hours: Int, until seconds: Int64, besides otherClusters: [String] = []
    ) async throws(PrometheusError) -> CountedCosts? {
        try await CountedCosts { (counter: String) async throws(PrometheusError) -> [PrometheusClient.Series] in
            try await self.instant("increase(\(counter)[\(hours)h])", at: seconds).filter { series in
                !otherClusters.contains { $0 == DeviceLabels.cluster(series.labels) }
            }
        }
    }

    /// The interval between two samples; nil if there were none in the last ten minutes.
    private func scrapeSeconds(_ seconds: Int64) async throws(PrometheusError) -> Double? {
        let counts = try await self.client.instant(
            ["DCGM_FI_DEV_GPU_UTIL", "DCGM_FI_PROF_GR_ENGINE_ACTIVE"]
                .map { "max(count_over_time(\($0)[10m]))" }.joined(separator: " or "), at: seconds)
        return counts.first?.samples.first.flatMap { $0.value > 0 ? 600 / $0.value : nil }
    }

    struct Use {
        var labels: [String: String]
        var percent: Double
        var sampleCount: Double
        var recent: RecentUse?
    }

    /// The search for the last use goes back at most this far, because it looks at every five minutes.
    private static let longestIdleHours = 168

    /// For each series that has samples now, or was busy in the last `hours`. Nil if Prometheus refuses a query, as it
    /// may for many GPUs.
    private func recentUse(
        _ series: String, perPercent: Double, _ hours: Int, _ seconds: Int64
    ) async -> [[String: String]: RecentUse]? {
        let busy = "avg_over_time(\(series)[5m]) >= \(ClusterUsage.idleShare * 100 / perPercent)"
        guard let current = try? await self.client.instant("last_over_time(\(series)[5m]) * 1", at: seconds),
            let last = try? await self.client.instant("max_over_time(timestamp(\(busy))[\(hours)h:5m])", at: seconds)
        else { return nil }
        var uses: [[String: String]: RecentUse] = [:]
        for series in current { uses[series.labels] = RecentUse(isCurrent: true, hoursSinceBusy: Double(hours)) }
        for series in last {
            guard let time = series.samples.first?.value else { continue }
            uses[series.labels] = RecentUse(
                isCurrent: uses[series.labels] != nil, hoursSinceBusy: max(0, Double(seconds) - time) / 3600)
        }
        return uses
    }

    private func use(
        _ series: String, perPercent: Double, _ hours: Int, _ seconds: Int64
    ) async throws(PrometheusError) -> [Use] {
        let means = try await self.means(series, hours, seconds)
        guard !means.isEmpty else { return [] }
        let counts = try await self.client.instant("count_over_time(\(series)[\(hours)h])", at: seconds)
        let recent = await self.recentUse(series, perPercent: perPercent, min(hours, Self.longestIdleHours), seconds)
        return counts.compactMap { series in
            guard let mean = means[series.labels], let count = series.samples.first?.value else { return nil }
            return Use(
                labels: series.labels, percent: mean * perPercent, sampleCount: count, recent: recent?[series.labels])
        }
    }

    private func means(
        _ series: String, _ hours: Int, _ seconds: Int64
    ) async throws(PrometheusError) -> [[String: String]: Double] {
        try await self.instant("avg_over_time(\(series)[\(hours)h])", at: seconds)
            .reduce(into: [:]) { $0[$1.labels] = $1.samples.first?.value }
    }

    /// Computes the hours from the number of samples. If several series cover the same device at the same time, the
    /// time is divided among them.
    ///
    /// - Parameter whole: The number of samples in a series that covers the whole period. If nil, the series with the
    ///   most samples is assumed to cover the whole period.
    static func devices(
        _ uses: [Use], memoryUsed: [[String: String]: Double], memoryFree: [[String: String]: Double], hours: Double,
        whole: Double? = nil
    ) -> [DeviceUsage] {
        let labels = DeviceLabels(uses.map { .init(labels: $0.labels, samples: []) })
        let totals = uses.reduce(into: [:]) { $0[DeviceLabels.device($1.labels), default: 0] += $1.sampleCount }
        let whole = max(1, whole ?? uses.map(\.sampleCount).max() ?? 1)
        return uses.map { use in
            let name = DeviceLabels.device(use.labels)
            let time = hours * use.sampleCount / max(whole, totals[name] ?? whole)
            let share = DeviceLabels.share(use.labels)
            let memory = memoryUsed[use.labels]
            return DeviceUsage(
                card: DeviceLabels.card(use.labels), device: name, node: DeviceLabels.node(use.labels),
                pod: labels.pod(use.labels), share: share, hours: time * share,
                usedHours: time * share * min(1, max(0, use.percent / 100)),
                memoryUsedMiB: memory ?? 0,
                memoryMiB: memory.flatMap { used in memoryFree[use.labels].map { used + $0 } },
                model: use.labels["modelName"], cluster: DeviceLabels.cluster(use.labels), recent: use.recent)
        }
        .sorted { ($0.device, $0.pod?.description ?? "") < ($1.device, $1.pod?.description ?? "") }
    }
}
