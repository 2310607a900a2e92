import HTTPTransport
import PrometheusClient
import SchedulingModel
import Synchronization
import Testing

@testable import GPUUsage
@testable import Inspection

/// A Prometheus with one sample a minute for each series.
private struct Exporter: HTTPTransport {
    struct Series {
        var labels: [String: String]
        var percent = 50
        var hours = 24
        /// Nil if the GPU was never busy.
        var hoursSinceBusy: Int64? = 0
        var isCurrent = true
    }

    static let now: Int64 = 1_700_000_000
    static let day: UsagePeriod = UsagePeriod(hours: 24, until: Self.now)
    let series: [Series]

    func send(_ request: HTTPRequest) async throws(HTTPTransportError) -> HTTPResponse {
        func asks(_ text: String) -> Bool { request.target.contains(text) }
        let rows = self.series.compactMap { series -> String? in
            guard asks("GPU_UTIL") else { return nil }
            let value: Int64? =
                if asks("=max%28count") {
                    10
                } else if asks("timestamp") {
                    series.hoursSinceBusy.map { Self.now - $0 * 3600 }
                } else if asks("=last_over_time") {
                    series.isCurrent ? 1 : nil
                } else {
                    Int64(asks("=count") ? series.hours * 60 : series.percent)
                }
            let labels = series.labels.map { #""\#($0)":"\#($1)""# }.joined(separator: ",")
            return value.map { #"{"metric":{\#(labels)},"value":[1,"\#($0)"]}"# }
        }
        let text = #"{"status":"success","data":{"resultType":"vector","result":[\#(rows.joined(separator: ","))]}}"#
        let parts = Mutex<[[UInt8]]>([Array(text.utf8)])
        return HTTPResponse(
            status: 200, body: HTTPBody { () throws(HTTPTransportError) in parts.withLock { $0.popLast() } })
    }
}

@Suite("GPU use that averages and labels hide")
struct MisleadingUsageTests {
    /// The cluster has the node n1 for $1 an hour, on which the pod ml/train runs.
    private static func usage(
        _ series: Exporter.Series..., selector: [String: String] = [:]
    ) async throws -> ClusterUsage {
        var reader = UsageReader(PrometheusClient(transport: Exporter(series: series)))
        reader.selector = selector
        let (devices, hours) = try await reader.devices(hours: 24, until: Exporter.now)
        let node = NodeState(name: NodeName("n1"), allocatable: ResourceAmounts([.nvidiaGPU: 2, .pods: 110]))
        let pod = PodState(
            key: PodKey(namespace: "ml", name: "train"), schedulingPhase: .bound(node.name),
            requests: ResourceAmounts([.nvidiaGPU: 1]),
            deviceRequests: [DeviceRequest(resource: .nvidiaGPU, kind: .whole, count: 1)])
        return ClusterUsage(
            devices, in: ClusterSnapshot(nodes: [node], pods: [pod]), hours: hours, poolName: { _ in "gpus" },
            dollarsPerHour: { _ in 1 })
    }

    private static func train(_ more: [String: String] = [:]) -> [String: String] {
        ["UUID": "a", "Hostname": "n1", "namespace": "ml", "pod": "train"].merging(more) { $1 }
    }

    @Test("a job that worked and then hung is idle")
    func hung() async throws {
        let usage = try await Self.usage(.init(labels: Self.train(), hours: 9, hoursSinceBusy: 6))
        #expect(usage.idlers.map(\.row.name) == ["ml/train"] && usage.idlers.map(\.idleHours) == [6])
        #expect(UsageReport(usage: usage, period: Exporter.day).table.contains("since 2023-11-14T16:13:00Z"))
    }

    @Test("a job is not idle while one of its GPUs works, or in its first hour on a new GPU")
    func working() async throws {
        let quiet = Exporter.Series(labels: Self.train(), hoursSinceBusy: 6)
        #expect(try await Self.usage(quiet, .init(labels: Self.train(["UUID": "b"]))).idlers.isEmpty)
        let former = Exporter.Series(labels: Self.train(), hoursSinceBusy: 6, isCurrent: false)
        let new = Exporter.Series(labels: Self.train(["UUID": "b"]), percent: 0, hours: 0, hoursSinceBusy: nil)
        #expect(try await Self.usage(former, new).idlers.isEmpty)
    }

    @Test("a pod that came back on another GPU holds one GPU, not two")
    func moved() async throws {
        let usage = try await Self.usage(
            .init(labels: Self.train(), percent: 0, hours: 12, hoursSinceBusy: nil, isCurrent: false),
            .init(labels: Self.train(["UUID": "b"]), percent: 0, hours: 12, hoursSinceBusy: nil))
        #expect(usage.idlers.map(\.gpuCount) == [1])
    }

    @Test("the GPUs of another cluster in the same Prometheus are left out")
    func otherCluster() async throws {
        let usage = try await Self.usage(
            .init(labels: Self.train(["cluster": "prod"])),
            .init(labels: Self.train(["cluster": "staging", "UUID": "b", "Hostname": "s1"])))
        #expect(usage.total.hours == 24 && usage.total.dollars == 24 && usage.goneHours == 0)
        #expect(usage.otherClusters == ["staging"] && usage.foreignNodeCount == 0)
        #expect(UsageReport(usage: usage, period: Exporter.day).warnings.contains("left out: staging"))
    }

    @Test("nodes of another cluster under an unknown label are reported, and a selector leaves them out")
    func selector() async throws {
        let own = Exporter.Series(labels: Self.train(["site": "a|b"]))
        let other = Exporter.Series(labels: ["site": "a", "UUID": "b", "Hostname": "s1"])
        #expect(try await Self.usage(own, other).foreignNodeCount == 1)
        #expect(try await Self.usage(own, other, selector: ["site": "a|b"]).total.hours == 24)
    }

    @Test("nothing is billed to the exporter's own pods")
    func noPodLabels() async throws {
        let usage = try await Self.usage(
            .init(labels: Self.train(["namespace": "gpu-operator", "pod": "nvidia-dcgm-exporter-x"])))
        #expect(usage.total.hours == 24 && usage.namespaces.isEmpty && usage.workloads.isEmpty && usage.lacksPodLabels)
        #expect(UsageReport(usage: usage, period: Exporter.day).warnings.contains("DCGM_EXPORTER_KUBERNETES"))
    }

    @Test("a free GPU is on its neighbour's node if the exporter reports its own pod's name as the host")
    func podAsHost() async throws {
        let usage = try await Self.usage(
            .init(labels: Self.train(["Hostname": "exporter-x"])),
            .init(labels: ["UUID": "b", "Hostname": "exporter-x"]))
        #expect(usage.pools.map(\.name) == ["gpus"] && usage.total.dollars == 24)
    }

    @Test("an earlier machine does not get the price of the node that now has its name")
    func reusedName() async throws {
        let former = Exporter.Series(labels: Self.train(["UUID": "old", "pod": "done"]), hours: 10, isCurrent: false)
        let usage = try await Self.usage(former, .init(labels: Self.train(), hours: 2))
        #expect(usage.goneHours == 10)
    }
}
