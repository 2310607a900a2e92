import Foundation
import HTTPTransport
import PrometheusClient
import ServingAdvisor
import Synchronization
import Testing

@testable import Advising
@testable import CommandIO

/// A Prometheus with one request counter, one request rate, and the `up` metric.
private struct SmallPrometheus: HTTPTransport {
    /// The only metric that has series.
    var metric: String
    /// Requests per second at a time, or nil if there is no data.
    var rate: @Sendable (Int64) -> Double?
    var isUp: @Sendable (Int64) -> Bool = { _ in true }

    func send(_ request: HTTPRequest) async throws(HTTPTransportError) -> HTTPResponse {
        let parameters = request.target.split { $0 == "?" || $0 == "&" }.dropFirst().reduce(into: [String: String]()) {
            let halves = $1.split(separator: "=", maxSplits: 1)
            $0[String(halves[0])] = String(halves[1]).removingPercentEncoding
        }
        let query = parameters["query"] ?? ""
        var result = ""
        if let start = parameters["start"].flatMap(Int64.init), let end = parameters["end"].flatMap(Int64.init),
            let step = parameters["step"].flatMap(Int.init)
        {
            let points = stride(from: start, through: end, by: step).compactMap { time -> String? in
                let value = query == "count(up)" ? (self.isUp(time) ? 3 : nil) : self.isUp(time) ? self.rate(time) : nil
                return value.map { #"[\#(time),"\#($0)"]"# }
            }
            if !points.isEmpty { result = #"{"metric":{},"values":[\#(points.joined(separator: ","))]}"# }
        } else if query.contains("count_over_time(\(self.metric)"), let time = parameters["time"].flatMap(Int64.init) {
            // Prometheus aligns the steps of a subquery to multiples of the step.
            let isOld = (0...144).contains { self.rate((time / 600 - $0) * 600) != nil }
            if isOld || query.contains(" or max(count_over_time") { result = #"{"metric":{},"value":[1,"20"]}"# }
        } else if query.contains("_sum"), query.contains(" / ") {
            result = #"{"metric":{},"value":[1,"250"]}"#
        }
        let type = parameters["start"] == nil ? "vector" : "matrix"
        let text = #"{"status":"success","data":{"resultType":"\#(type)","result":[\#(result)]}}"#
        let parts = Mutex<[[UInt8]]>([Array(text.utf8)])
        return HTTPResponse(
            status: 200, body: HTTPBody { () throws(HTTPTransportError) in parts.withLock { $0.popLast() } })
    }
}

@Suite("Traffic from Prometheus")
struct PrometheusTrafficTests {
    private static let end: Int64 = 1_700_006_400

    private static func load(
        _ server: SmallPrometheus, _ subject: PrometheusTraffic.Subject, days: Int = 2
    ) async throws -> LoadedTraffic {
        try await PrometheusTraffic(
            client: PrometheusClient(transport: server), server: "prometheus", subject: subject, days: days,
            endSeconds: Self.end
        ).load()
    }

    @Test("the cluster's counter is found, and its request times complete the description of the service")
    func service() async throws {
        let server = SmallPrometheus(metric: "istio_requests_total") { _ in 5 }
        let loaded = try await Self.load(server, .service(try #require(ServiceName("ml/recommender"))))
        #expect(loaded.traffic.requestCount == 5 * 2 * 86_400)
        #expect(loaded.traffic.startSeconds == Self.end - 2 * 86_400)
        #expect(loaded.source == "istio_requests_total, from prometheus")
        #expect(loaded.measured.map(\.value) == [.secondsPerRequest])
        #expect(loaded.measured.map(\.amount) == [0.25])
        #expect(loaded.warnings.isEmpty && !loaded.isIncomplete)
    }

    @Test("a service that has just started is found")
    func youngService() async throws {
        let server = SmallPrometheus(metric: "http_requests_total") { $0 > Self.end - 300 ? 1 : nil }
        let end = Self.end - 60
        let loaded = try await PrometheusTraffic(
            client: PrometheusClient(transport: server), server: "prometheus", subject: .query("http_requests_total"),
            days: 1, endSeconds: end
        ).load()
        #expect(loaded.traffic.requestCount == 240)
    }

    @Test("time without series counts as time without requests, unless Prometheus itself was down")
    func gaps() async throws {
        let noon = Self.end - 86_400
        let silent = SmallPrometheus(metric: "http_requests_total") { $0 > noon && $0 <= noon + 3600 ? nil : 2 }
        let quiet = try await Self.load(silent, .query("http_requests_total"))
        #expect(abs(quiet.traffic.requestCount - 2 * (2 * 86_400 - 3600)) < 1300)
        #expect(!quiet.isIncomplete && quiet.warnings.count == 1)
        let down = SmallPrometheus(
            metric: "http_requests_total", rate: { _ in 2 }, isUp: { !($0 > noon && $0 <= noon + 3600) })
        let filled = try await Self.load(down, .query("http_requests_total"))
        #expect(abs(filled.traffic.requestCount - 2 * 2 * 86_400) < 1300)
        #expect(filled.isIncomplete)
    }

    @Test("if there is less data than requested, that is reported, and only its time counts")
    func retention() async throws {
        let first = Self.end - 86_400
        let server = SmallPrometheus(metric: "http_requests_total", rate: { _ in 2 }, isUp: { $0 > first })
        let loaded = try await Self.load(server, .query("http_requests_total"), days: 30)
        #expect(abs(loaded.traffic.durationSeconds - 86_400) <= 300)
        #expect(loaded.warnings.first?.contains("asked for 30 days") ?? false)
    }

    @Test("if nothing counts the service's requests, the message names what was searched")
    func nothing() async throws {
        let server = SmallPrometheus(metric: "other") { _ in nil }
        let error = try await #require(throws: InputError.self) {
            try await Self.load(server, .service(try #require(ServiceName("ml/x"))))
        }
        #expect(error.found.contains("no series of ml/x") && error.found.contains("istio_requests_total"))
        await #expect(throws: InputError.self) { try await Self.load(server, .query("increase(other[5m])")) }
    }

    @Test("quantiles of a histogram are distributed over its buckets")
    func quantiles() {
        let buckets = [("10", 50.0), ("20", 100), ("+Inf", 100)].map { bound, count in
            PrometheusClient.Series(labels: ["le": bound], samples: [.init(seconds: 0, value: count)])
        }
        #expect(HistogramQuantiles.values(buckets, count: 4) == [2.5, 7.5, 12.5, 17.5])
        #expect(HistogramQuantiles.values([], count: 4) == [])
    }

    @Test(
        "the name tells whether an expression is a counter",
        arguments: [
            ("http_requests_total", true), ("http_requests_total{a=\"b\"}", true), ("service:requests:rate5m", false),
            ("sum(rate(http_requests_total[5m]))", false), ("a_total + b_total", false),
        ])
    func counters(text: String, isCounter: Bool) { #expect(PrometheusTraffic.isCounter(text) == isCounter) }
}
