import CommandIO
import PrometheusClient
import ServingAdvisor

/// Reads the traffic of a service from counters in Prometheus.
package struct PrometheusTraffic {
    package enum Subject {
        case service(ServiceName)
        /// A counter, or an expression that gives requests per second.
        case query(String)
    }

    let client: PrometheusClient
    /// The server's name for messages.
    let server: String
    let subject: Subject
    let days: Int
    /// The end of the traffic, in seconds since 1970.
    let endSeconds: Int64
    var progress: (String) -> Void = { _ in }

    private struct Source {
        var title: String
        /// The PromQL selectors of a counter's series. Empty if `expression` already gives requests per second.
        var series: [String] = []
        var expression = ""
        var metric: RequestMetric?
    }

    func load() async throws -> LoadedTraffic {
        self.progress("asking \(self.server) for requests")
        let (source, scrapeSeconds) = try await self.source()
        let step: Int64 = self.days > 35 ? 300 : 60
        let end = self.endSeconds / step * step
        let times = (end - Int64(self.days) * 86_400 + step)...end
        // The window is computed like Grafana's `$__rate_interval`, so that it contains at least two samples.
        let window = max(step + scrapeSeconds, 4 * scrapeSeconds)
        let expression = source.series.isEmpty ? source.expression : Self.rate(source.series, window)
        let rates = try await self.values(expression, times, step, what: "requests")
        guard !rates.isEmpty else { throw self.nothing(found: "no value of \(expression) in \(self.days) days") }
        var recorded = RecordedTraffic(
            startSeconds: times.lowerBound - step, stepSeconds: Int(step),
            rates: stride(from: times.lowerBound, through: end, by: Int(step)).map { rates[$0] })
        let silent = try await self.fillSilence(&recorded, times, step)
        var loaded = LoadedTraffic(traffic: Traffic(startSeconds: 0, requests: []))
        loaded.source = "\(source.title), from \(self.server)"
        if case .service(let service) = self.subject, let metric = source.metric {
            try await self.addTokens(metric, service, to: &recorded, times, step, window)
            let metrics = ServiceMetrics(
                client: self.client, metric: metric, service: service, days: self.measuredDays, endSeconds: end)
            (loaded.measured, loaded.running) = await metrics.read(rates: rates)
            if let failure = metrics.failures.messages.first {
                loaded.warnings.append(
                    "warning: \(self.server): a query for the service's times or replicas failed (\(failure)), so the "
                        + "advice may be far off; try fewer --days, or set --seconds-per-request and --concurrency")
            }
        }
        guard let traffic = recorded.traffic(), traffic.requestCount > 0 else {
            throw self.nothing(found: "no request in \(self.days) days (\(source.title))")
        }
        loaded.traffic = traffic
        self.addWarnings(to: &loaded, recorded, silentSteps: silent)
        return loaded
    }

    private func nothing(found: String) -> InputError {
        InputError(path: self.server, found: found, expected: "series of requests; use --query to select other series")
    }

    // MARK: Which series

    /// - Returns: The first source that has series in Prometheus, and its estimated scrape interval.
    private func source() async throws -> (Source, scrapeSeconds: Int64) {
        let candidates: [Source]
        switch self.subject {
        case .query(let text):
            guard Self.isCounter(text) else {
                guard !text.contains("increase(") else {
                    throw InputError(
                        path: "--query", found: "increase(), whose value depends on its range",
                        expected: "requests per second, such as from rate()")
                }
                return (Source(title: text, expression: "sum(\(text))"), 60)
            }
            candidates = [Source(title: text, series: [text])]
        case .service(let service):
            candidates = RequestMetric.all.map { metric in
                Source(title: metric.name, series: metric.series(of: metric.name, service), metric: metric)
            }
        }
        // Query the last day first: for a large service, a query over all days may exceed Prometheus' limits.
        for days in Set([1, self.days]).sorted() {
            for candidate in candidates {
                let counts = candidate.series.map { "count_over_time(\($0)[10m])" }.joined(separator: " or ")
                // The subquery ends at the last full ten minutes. The part after `or` finds series that are newer.
                let most = try await self.client.instant(
                    "max_over_time(max(\(counts))[\(days)d:10m]) or max(\(counts))", at: self.endSeconds)
                guard let count = most.first?.samples.first?.value, count > 0 else { continue }
                return (candidate, Int64(min(300, max(5, 600 / count)).rounded()))
            }
        }
        let names = Set(candidates.map(\.title)).sorted().joined(separator: ", ")
        switch self.subject {
        case .query: throw self.nothing(found: "no series of \(names) in \(self.days) days")
        case .service(let service): throw self.nothing(found: "no series of \(service) in any of \(names)")
        }
    }

    /// Whether the text is a metric, with or without label matchers, whose name is that of a counter. Other expressions
    /// are assumed to give requests per second.
    static func isCounter(_ text: String) -> Bool {
        let name = text.prefix { $0.isLetter || $0.isNumber || $0 == "_" || $0 == ":" }
        let rest = text.dropFirst(name.count).filter { $0 != " " }
        guard rest.isEmpty || (rest.first == "{" && rest.last == "}") else { return false }
        return ["_total", "_count", "_requests", "_success"].contains { name.hasSuffix($0) }
    }

    private static func rate(_ series: [String], _ window: Int64) -> String {
        "sum(\(series.map { "rate(\($0)[\(window)s])" }.joined(separator: " or ")))"
    }

    /// Values by time. Several series are added up.
    private func values(
        _ expression: String, _ times: ClosedRange<Int64>, _ step: Int64, what: String
    ) async throws -> [Int64: Double] {
        let series = try await self.client.range(expression, over: times, step: step) { share in
            self.progress("reading \(what) from \(self.server): \(Int(share * 100)) %")
        }
        return series.lazy.flatMap(\.samples).reduce(into: [:]) { $0[$1.seconds, default: 0] += max(0, $1.value) }
    }

    // MARK: Silence

    /// Fills steps without series. A service without pods, and some services without requests, have no series, so such
    /// steps count as time without requests. If Prometheus itself had no data at that time, the step stays unknown.
    ///
    /// - Returns: The number of steps that were counted as time without requests.
    private func fillSilence(
        _ recorded: inout RecordedTraffic, _ times: ClosedRange<Int64>, _ step: Int64
    ) async throws -> Int {
        let missing = recorded.rates.indices.filter { recorded.rates[$0] == nil }
        guard let first = missing.first, let last = missing.last else { return 0 }
        let coarse = max(step, 300)
        let from = (times.lowerBound + Int64(first) * step) / coarse * coarse
        let to = (times.lowerBound + Int64(last) * step) / coarse * coarse + coarse
        let alive = try await self.values("count(up)", from...to, coarse, what: "gaps")
        var silent = 0
        for index in missing {
            let time = times.lowerBound + Int64(index) * step
            guard alive[(time + coarse - 1) / coarse * coarse] != nil || alive[time / coarse * coarse] != nil else {
                continue
            }
            recorded.rates[index] = 0
            silent += 1
        }
        return silent
    }

    private func addWarnings(to loaded: inout LoadedTraffic, _ recorded: RecordedTraffic, silentSteps: Int) {
        let hours = { (steps: Int) in NumberText.duration(Double(steps * recorded.stepSeconds)) }
        let missing = recorded.rates.count * recorded.stepSeconds - loaded.traffic.durationSeconds
        if missing > 0 {
            loaded.warnings.append(
                "warning: \(self.server): found \(NumberText.duration(Double(loaded.traffic.durationSeconds))) of data, "
                    + "asked for \(self.days) days")
        }
        let gaps = recorded.unknownCount - missing / recorded.stepSeconds
        if gaps > 0 {
            loaded.isIncomplete = true
            loaded.warnings.append(
                "warning: \(self.server): no data at all for \(hours(gaps)); assumed the traffic of the same time on "
                    + "the nearest day")
        }
        if silentSteps > 0 {
            loaded.warnings.append(
                "note: \(self.server): the service had no series for \(hours(silentSteps)), which counts as no requests"
            )
        }
    }

    // MARK: What else is measured

    private func addTokens(
        _ metric: RequestMetric, _ service: ServiceName, to recorded: inout RecordedTraffic,
        _ times: ClosedRange<Int64>, _ step: Int64, _ window: Int64
    ) async throws {
        guard let tokens = metric.tokens else { return }
        let series = metric.series(of: tokens.counter, service)
        let rates = try await self.values(Self.rate(series, window), times, step, what: "tokens")
        guard !rates.isEmpty else { return }
        recorded.tokens = stride(from: times.lowerBound, through: times.upperBound, by: Int(step)).map {
            rates[$0] ?? 0
        }
        let buckets = metric.series(of: tokens.lengths, service).map { "increase(\($0)[\(self.measuredDays)d])" }
        let counts = try? await self.client.instant(
            "sum by (le) (\(buckets.joined(separator: " or ")))", at: self.endSeconds)
        recorded.tokenQuantiles = HistogramQuantiles.values(counts ?? [], count: 1024)
        if recorded.tokenQuantiles.isEmpty {
            let requests = recorded.rates.compactMap(\.self).reduce(0, +)
            recorded.tokenQuantiles = [recorded.tokens.reduce(0, +) / max(requests, 1e-9)]
        }
    }

    private var measuredDays: Int { min(7, self.days) }
}
