package import BerthSettings
import FoundationEssentials
import PrometheusClient

extension KarpenterPrices {
    /// Asks the configured Prometheus, for at most ten seconds.
    ///
    /// - Returns: No prices and no problem if there is no Prometheus, or if it does not have the metric.
    package static func read(for settings: BerthConfiguration) async -> (prices: KarpenterPrices, problem: String?) {
        guard let prometheus = settings.prometheus, Self.matter(to: settings) else { return (KarpenterPrices(), nil) }
        do {
            let client = try prometheus.client()
            let answer = try await withThrowingTaskGroup(of: [PrometheusClient.Series]?.self) { group in
                group.addTask { try await client.instant(Self.query, at: Int64(Date().timeIntervalSince1970)) }
                group.addTask {
                    try await Task.sleep(for: .seconds(10))
                    return nil
                }
                defer { group.cancelAll() }
                return try await group.next() ?? nil
            }
            guard let answer else { return Self.failure("no answer in 10 s") }
            let series = answer.map { (labels: $0.labels, usdPerHour: $0.samples.last?.value ?? 0) }
            return (KarpenterPrices(series), nil)
        } catch {
            return Self.failure("\(error)")
        }
    }

    private static func failure(_ cause: String) -> (prices: KarpenterPrices, problem: String?) {
        (KarpenterPrices(), "Karpenter's prices cannot be read from Prometheus: \(cause)")
    }
}
