import BerthSettings
import CommandIO
import Primitives
import PrometheusClient

/// Tests whether the configured Prometheus answers, and has the metrics of the GPUs.
struct PrometheusCheck {
    typealias Connect = (PrometheusSettings, _ hasCredentials: Bool) throws -> PrometheusClient

    let settings: PrometheusSettings?
    /// Whether the user named the configuration. One from the cluster must not send the user's files or tokens to an
    /// address of its choice, so it is used without credentials.
    let isFromUser: Bool
    let connect: Connect

    func outcome(atSeconds now: Int64) async -> CheckResult.Outcome {
        guard let settings else { return .passed("not configured") }
        let address = SafeText.withoutURLSecrets(settings.url)
        do {
            let client = try self.connect(self.isFromUser ? settings : .init(url: settings.url), self.isFromUser)
            let series = try await client.instant(
                "count(DCGM_FI_DEV_GPU_UTIL or DCGM_FI_PROF_GR_ENGINE_ACTIVE)", at: now)
            guard series.isEmpty else { return .passed("\(address) has the metrics of dcgm-exporter") }
            return .init(
                "NoGPUMetrics", "\(address) has no DCGM_FI_DEV_GPU_UTIL",
                remedy: "install NVIDIA's dcgm-exporter, and let Prometheus scrape it")
        } catch {
            let remedy = "correct prometheus in berth.yaml"
            let elsewhere = "; if it needs credentials or answers only in the cluster, use --config or helm test"
            return .init(
                "PrometheusUnavailable", "\(address): \(error)", remedy: remedy + (self.isFromUser ? "" : elsewhere))
        }
    }
}
