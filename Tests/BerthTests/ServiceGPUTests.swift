import Foundation
import HTTPTransport
import PrometheusClient
import ServingAdvisor
import Synchronization
import Testing

@testable import Advising

@Suite("The GPUs of a running service")
struct ServiceGPUTests {
    /// The service's one replica has two A100s, and a name that is not the service's. Another pod has an H100.
    private struct Server: HTTPTransport {
        /// The label in which dcgm-exporter's series name the pod.
        let podLabel: String

        func send(_ request: HTTPRequest) async throws(HTTPTransportError) -> HTTPResponse {
            let query = request.target.removingPercentEncoding ?? ""
            var series: [String] = []
            if query.contains("query_range") {
                series = [#"{"metric":{},"values":[[86400,"1"]]}"#]
            } else if query.contains("DCGM_FI_DEV_FB_USED"), !query.contains("pod=~") {
                series = [("llm-0", "A100", 29_000), ("llm-0", "A100", 30_000), ("train", "H100", 70_000)].map {
                    #"{"metric":{"\#(self.podLabel)":"\#($0)","modelName":"\#($1)","UUID":"\#($2)"},"value":[1,"\#($2)"]}"#
                }
            } else if query.contains("=count by (pod") {
                series = [#"{"metric":{"pod":"llm-0"},"value":[1,"1"]}"#]
            }
            let text =
                #"{"status":"success","data":{"resultType":"matrix","result":[\#(series.joined(separator: ","))]}}"#
            let chunk = Mutex<[UInt8]?>(Array(text.utf8))
            return HTTPResponse(
                status: 200, body: HTTPBody { () throws(HTTPTransportError) in chunk.withLock { $0.take() } })
        }
    }

    @Test("model, number and memory are those of the pods that count the requests", arguments: ["pod", "exported_pod"])
    func measured(podLabel: String) async throws {
        let metrics = ServiceMetrics(
            client: PrometheusClient(transport: Server(podLabel: podLabel)),
            metric: try #require(RequestMetric.all.first { $0.name.hasPrefix("vllm") }),
            service: try #require(ServiceName("ml/chat")), days: 1, endSeconds: 86_400)
        let (values, running) = await metrics.read(rates: [:])
        #expect(running?.card == "A100")
        #expect(values.map(\.value) == [.gpus, .gpuMemory] && values.map(\.amount) == [2, 30_000])
    }

    @Test("a dot in the service's name matches only a dot")
    func dot() throws {
        #expect(try #require(ServiceName("ml/a.b")).filled(into: "NAME PODS").hasPrefix("a.b a[.]b("))
    }
}
