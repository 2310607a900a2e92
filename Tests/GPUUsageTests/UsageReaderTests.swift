import HTTPTransport
import PrometheusClient
import Synchronization
import Testing

@testable import GPUUsage

/// A Prometheus with two hours of samples for one GPU, one every 30 seconds, without memory metrics. The samples are
/// divided equally among the pods that held the GPU one after the other.
private struct TwoHours: HTTPTransport {
    var podCount = 1

    func send(_ request: HTTPRequest) async throws(HTTPTransportError) -> HTTPResponse {
        let values = [
            ("max%28count_over_time%28DCGM_FI_DEV_GPU_UTIL%5B10m", 20),
            ("=count_over_time%28DCGM_FI_DEV_GPU_UTIL", 240 / self.podCount),
            ("=avg_over_time%28DCGM_FI_DEV_GPU_UTIL", 50),
        ]
        let value = values.first { request.target.contains($0.0) }?.1
        let series = (0..<self.podCount).compactMap { pod in
            value.map {
                #"{"metric":{"UUID":"GPU-1","Hostname":"n1","namespace":"ml","pod":"train-\#(pod)"},"value":[1,"\#($0)"]}"#
            }
        }
        let result = series.joined(separator: ",")
        let text = #"{"status":"success","data":{"resultType":"vector","result":[\#(result)]}}"#
        let parts = Mutex<[[UInt8]]>([Array(text.utf8)])
        return HTTPResponse(
            status: 200, body: HTTPBody { () throws(HTTPTransportError) in parts.withLock { $0.popLast() } })
    }
}

@Suite("GPU use from Prometheus")
struct UsageReaderTests {
    @Test("hours without samples do not count as held")
    func coverage() async throws {
        let reader = UsageReader(PrometheusClient(transport: TwoHours()))
        let found = try await reader.devices(hours: 24, until: 1_700_000_000)
        #expect(found.hours == 2)
        #expect(found.devices.map(\.hours) == [2])
        #expect(found.devices.map(\.usedHours) == [1])
    }

    @Test("the hours of pods that held a GPU one after the other add up")
    func shortJobs() async throws {
        let reader = UsageReader(PrometheusClient(transport: TwoHours(podCount: 4)))
        let found = try await reader.devices(hours: 24, until: 1_700_000_000)
        #expect(found.hours == 2)
        #expect(found.devices.map(\.hours) == [0.5, 0.5, 0.5, 0.5])
    }
}
