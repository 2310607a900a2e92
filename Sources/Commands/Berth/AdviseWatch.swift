import Advising
import CommandIO
import Controller
import FoundationEssentials
import HTTPServing
import Primitives
import Services
import ServingAdvisor

/// Repeats the analysis, and reports changes.
struct AdviseWatch: Service {
    let name: String
    let interval: Duration
    let metrics: Metrics
    /// Creates an `AdviseRun` with traffic up to the current time. Only `run()` calls this closure, never concurrently.
    nonisolated(unsafe) let makeRun: () -> AdviseRun
    var print: @Sendable (String) -> Void = { _ = Terminal.writeOutput($0) }

    /// Watches until the process gets a signal to stop.
    static func serve(
        name: String, every interval: Duration, metricsAt address: ListenAddress?, _ makeRun: @escaping () -> AdviseRun
    ) async throws {
        let metrics = Metrics()
        let watch = AdviseWatch(name: name, interval: interval, metrics: metrics, makeRun: makeRun)
        var services: [any Service] = []
        if let address {
            var configuration = HTTPServerConfiguration(host: address.host, port: address.port)
            configuration.bodyLimit = 0
            services.append(
                HTTPServer(configuration) { request in
                    guard request.path == "/metrics" else { return .text("not found\n", status: 404) }
                    return .init(
                        headers: [("Content-Type", "text/plain; version=0.0.4")],
                        body: .bytes(Array(metrics.text().utf8)))
                })
        }
        try await ServiceGroup(services + [watch]).runUntilSignal()
    }

    func run() async throws {
        var last: String?
        while !Task.isCancelled {
            do {
                let (report, warnings) = try await self.makeRun().result()
                guard let advice = report.advice, !Task.isCancelled else { return }
                let choice = advice.chosen?.name ?? "none"
                if last == nil {
                    Terminal.writeError(SafeText.lines(warnings))
                    self.print(report.table)
                }
                if let last, last != choice {
                    let time = Date().formatted(.iso8601)
                    self.print("\(time) \(self.name): \(report.recommendation(advice)) Before: \(last).\n")
                    self.metrics.add(.adviceChanges, [self.name])
                }
                last = choice
                Self.export(advice, of: self.name, to: self.metrics)
            } catch {
                Terminal.writeError(AdviseRun.response(to: error).standardError)
            }
            try? await Task.sleep(for: self.interval)
        }
    }

    static func export(_ advice: Advice, of name: String, to metrics: Metrics) {
        var (costs, latencies, uses): ([[String]: Double], [[String]: Double], [[String]: Double]) = ([:], [:], [:])
        for option in advice.options {
            guard let figures = option.figures else { continue }
            costs[[name, option.name]] = figures.dollarsPerMillion / 1000
            for (text, quantile) in [("0.5", 0.5), ("0.99", 0.99)] {
                latencies[[name, option.name, text]] = figures.latency.quantile(quantile)
            }
            uses[[name, option.name]] = figures.gpuUse
        }
        metrics.replace(.serviceCost, by: costs)
        metrics.replace(.serviceLatency, by: latencies)
        metrics.replace(.serviceGPUUse, by: uses)
        metrics.replace(.serviceAdvice, by: advice.chosen.map { [[name, $0.name]: 1] } ?? [:])
        metrics.add(.adviceChanges, [name], by: 0)
    }
}

extension Metrics.Family {
    static let serviceCost = Self(
        "berth_service_usd_per_thousand_requests", .gauge, labels: ["service", "option"],
        "What a thousand requests would cost on each option")
    static let serviceLatency = Self(
        "berth_service_latency_seconds", .gauge, labels: ["service", "option", "quantile"],
        "Simulated latency of a request on each option")
    static let serviceGPUUse = Self(
        "berth_service_gpu_use_ratio", .gauge, labels: ["service", "option"],
        "Share of the paid GPU time that requests would use")
    static let serviceAdvice = Self(
        "berth_service_recommended", .gauge, labels: ["service", "option"], "1 for the recommended option")
    static let adviceChanges = Self(
        "berth_service_recommendation_changes_total", .counter, labels: ["service"],
        "How often the recommendation has changed")
}
