import PrometheusClient
import ServingAdvisor

/// Reads from Prometheus how long a service's requests take, and how it runs today. What is missing is assumed, and the
/// advice lists it.
struct ServiceMetrics {
    /// The errors of queries. A query that fails must not look like a metric that does not exist.
    final class Failures {
        var messages: [String] = []
    }

    let client: PrometheusClient
    let metric: RequestMetric
    let service: ServiceName
    let days: Int
    let endSeconds: Int64
    let failures = Failures()

    private static let stepSeconds: Int64 = 300
    /// A shorter average wait is the overhead of a queue that is empty.
    private static let leastQueueSeconds = 0.1

    /// - Parameter rates: The requests per second, by time.
    func read(
        rates: [Int64: Double]
    ) async -> (values: [(value: Workload.Value, amount: Double)], running: RunningService?) {
        let queue = await self.mean(self.metric.time?.queues ?? []) ?? 0
        var perRequest = await self.mean([self.metric.workTime].compactMap(\.self))
        if perRequest == nil, let whole = await self.mean([self.metric.time].compactMap(\.self)) {
            perRequest = max(0, whole - queue)
        }
        let perToken = await self.mean(self.metric.tokens?.times ?? [])
        var values: [(value: Workload.Value, amount: Double)] = []
        if let perRequest { values.append((.secondsPerRequest, perRequest)) }
        if let perToken { values.append((.secondsPerToken, perToken)) }
        let gpus = await self.gpus()
        let amounts: [(Workload.Value, Double)] = [
            (.gpus, Double(gpus?.countPerReplica ?? 0)), (.gpuMemory, gpus?.memoryMiB ?? 0),
        ]
        for (value, amount) in amounts where amount > 0 && value.range.contains(amount) {
            values.append((value, amount))
        }

        let replicas = await self.replicas()
        guard let peak = replicas.values.max(), peak >= 1, peak < 1e9 else { return (values, nil) }
        // Steps without series, after the first replica, had no replica.
        let stepCount = (self.endSeconds - (replicas.keys.min() ?? 0)) / Self.stepSeconds + 1
        var running = RunningService(
            averageReplicas: replicas.values.reduce(0, +) / Double(max(1, stepCount)), peakReplicas: Int(peak))
        if let gauges = self.metric.gauges {
            running.busiestReplica = await self.largest("max_over_time(", of: gauges.running)
            let waiting = await self.largest("quantile_over_time(0.99, ", of: gauges.waiting) ?? 0
            running.hasQueues = waiting >= 1 || queue > Self.leastQueueSeconds
        } else if let perRequest {
            // Little's law: the requests in progress are their rate times their duration.
            running.busiestReplica = replicas.map { (rates[$0.key] ?? 0) * perRequest / max(1, $0.value) }.max()
        }
        running.card = gpus?.model
        return (values, running)
    }

    /// - Parameter times: Nil for the current values.
    private func query(_ expression: String, over times: ClosedRange<Int64>? = nil) async -> [PrometheusClient.Series] {
        do {
            guard let times else { return try await self.client.instant(expression, at: self.endSeconds) }
            return try await self.client.range(expression, over: times, step: Self.stepSeconds)
        } catch {
            self.failures.messages.append("\(error)")
            return []
        }
    }

    private func value(_ expression: String) async -> Double? {
        let value = await self.query(expression).first?.samples.first?.value
        return value.flatMap { $0 > 0 && $0.isFinite ? $0 : nil }
    }

    /// The series of a metric, each inside a function of the whole period.
    ///
    /// - Parameter call: The function's name, its opening parenthesis and any first argument.
    private func over(_ call: String, _ name: String) -> String {
        self.metric.series(of: name, self.service).map { "\(call)\($0)[\(self.days)d])" }.joined(separator: " or ")
    }

    private func largest(_ call: String, of gauge: String) async -> Double? {
        await self.value("max(\(self.over(call, gauge)))")
    }

    /// The average in seconds of the first of these times that is measured.
    private func mean(_ times: [RequestMetric.Time]) async -> Double? {
        for time in times {
            let (sum, count) = (self.over("increase(", time.sum), self.over("increase(", time.count))
            if let mean = await self.value("sum(\(sum)) / sum(\(count))") { return mean / time.perSecond }
        }
        return nil
    }

    /// The number of replicas by time; empty if the metric is not that of the replicas themselves.
    private func replicas() async -> [Int64: Double] {
        guard self.metric.isOfReplicas else { return [:] }
        let series =
            self.metric.series(of: self.metric.gauges?.running ?? self.metric.name, self.service)
            + (self.metric.gauges == nil ? [] : self.metric.series(of: self.metric.name, self.service))
        let end = self.endSeconds / Self.stepSeconds * Self.stepSeconds
        let counts = await self.query(
            "count(count by (pod, kubernetes_pod_name, instance) (\(series.joined(separator: " or "))))",
            over: (end - Int64(self.days) * 86_400 + Self.stepSeconds)...end)
        return counts.flatMap(\.samples).reduce(into: [:]) { $0[$1.seconds] = $1.value }
    }

    /// The GPUs of the pods that count the requests. If there are none, those of the pods with the service's name.
    private func gpus() async -> ServiceGPUs? {
        if self.metric.isOfReplicas {
            let counters = self.over("count_over_time(", self.metric.name)
            let pods = Set(await self.query("count by (pod, kubernetes_pod_name) (\(counters))").map(ServiceGPUs.pod))
            let gpus = await self.gpus(matching: #"PREFIXnamespace="NAMESPACE""#) { !$0.isEmpty && pods.contains($0) }
            if let gpus { return gpus }
        }
        return await self.gpus(matching: #"PREFIXnamespace="NAMESPACE",PREFIXpod=~"PODS""#) { _ in true }
    }

    /// - Parameter matchers: `PREFIX` stands where Prometheus may have renamed a label of the exporter.
    private func gpus(matching matchers: String, isReplica: (String) -> Bool) async -> ServiceGPUs? {
        var found: [[PrometheusClient.Series]] = []
        for (call, period) in [("max_over_time(", "[\(self.days)d]"), ("(", "")] {
            let series = ["", "exported_"].map { prefix in
                let labels = self.service.filled(into: matchers.replacing("PREFIX", with: prefix))
                return "\(call)DCGM_FI_DEV_FB_USED{\(labels)}\(period))"
            }
            let all = await self.query("max by (\(ServiceGPUs.labels)) (\(series.joined(separator: " or ")))")
            found.append(all.filter { isReplica(ServiceGPUs.pod(of: $0)) })
        }
        return ServiceGPUs(peaks: found[0], current: found[1])
    }
}
