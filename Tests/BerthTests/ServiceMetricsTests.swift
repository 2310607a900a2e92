import Foundation
import HTTPTransport
import PrometheusClient
import ServingAdvisor
import Synchronization
import Testing

@testable import Advising

@Suite("What Prometheus shows of a running service")
struct ServiceMetricsTests {
    /// Two replicas. An instant query gets the value of the first metric that it names.
    private struct Server: HTTPTransport {
        let values: [String: Double]

        func send(_ request: HTTPRequest) async throws(HTTPTransportError) -> HTTPResponse {
            let query = request.target.removingPercentEncoding ?? ""
            let value = self.values.first { query.contains($0.key) }?.value
            let isRange = query.contains("query_range")
            let result =
                isRange
                ? #"{"metric":{},"values":[[86100,"2"],[86400,"2"]]}"#
                : value.map { #"{"metric":{"modelName":"NVIDIA A100"},"value":[1,"\#($0)"]}"# } ?? ""
            let text =
                #"{"status":"success","data":{"resultType":"\#(isRange ? "matrix" : "vector")","result":[\#(result)]}}"#
            let chunk = Mutex<[UInt8]?>(Array(text.utf8))
            return HTTPResponse(
                status: 200, body: HTTPBody { () throws(HTTPTransportError) in chunk.withLock { $0.take() } })
        }
    }

    private static func read(
        _ name: String, _ values: [String: Double]
    ) async throws -> (seconds: Double, RunningService) {
        let metrics = ServiceMetrics(
            client: PrometheusClient(transport: Server(values: values)),
            metric: try #require(RequestMetric.all.first { $0.name.hasPrefix(name) }),
            service: try #require(ServiceName("ml/chat")), days: 1, endSeconds: 86_400)
        let (measured, running) = await metrics.read(rates: [86_100: 10, 86_400: 140])
        return (measured.first { $0.value == .secondsPerRequest }?.amount ?? 0, try #require(running))
    }

    @Test(
        "the time in a queue is not counted as work",
        arguments: [
            ("vllm", ["time_to_first_token": 4.15, "request_prefill_time": 0.15]),
            ("vllm", ["time_to_first_token": 4.15, "request_queue_time": 4]),
            ("nv_", ["request_duration_us": 4_150_000, "queue_duration_us": 4_000_000]),
        ] as [(String, [String: Double])])
    func queue(name: String, values: [String: Double]) async throws {
        #expect(abs(try await Self.read(name, values).seconds - 0.15) < 1e-9)
    }

    @Test(
        "the concurrency is what a replica has shown that it can do",
        arguments: [(26, 0, 38), (26, 5, 26), (3, 5, 3), (3, 0, nil)] as [(Double, Double, Double?)])
    func concurrency(running: Double, waiting: Double, expected: Double?) async throws {
        let (_, service) = try await Self.read(
            "vllm", ["num_requests_running": running, "num_requests_waiting": waiting, "DCGM": 1])
        #expect(service.concurrency(assuming: 8) == expected)
        #expect(service.peakReplicas == 2 && service.averageReplicas == 2 && service.card == "NVIDIA A100")
    }

    @Test("without a gauge, the requests in a replica follow from their rate and duration")
    func withoutGauge() async throws {
        let (_, service) = try await Self.read("http_requests_total", ["duration_seconds": 0.25])
        #expect(service.busiestReplica == 17.5 && service.concurrency(assuming: 1) == 25)
    }
}
