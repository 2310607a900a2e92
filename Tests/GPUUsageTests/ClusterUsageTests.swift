import PrometheusClient
import SchedulingModel
import TestSupport
import Testing

@testable import GPUUsage

@Suite("Measured GPU utilization")
struct ClusterUsageTests {
    private static func use(_ labels: [String: String], _ percent: Double, samples: Double = 240) -> UsageReader.Use {
        .init(labels: labels, percent: percent, sampleCount: samples)
    }

    private static func devices(_ uses: [UsageReader.Use]) -> [DeviceUsage] {
        UsageReader.devices(uses, memoryUsed: [:], memoryFree: [:], hours: 24)
    }

    @Test("labels of every exporter and scrape configuration identify the pod and the node")
    func labels() {
        let renamed = Self.devices([
            Self.use(
                [
                    "UUID": "a", "Hostname": "n1", "pod": "dcgm-exporter-x", "namespace": "gpu-operator",
                    "exported_pod": "p", "exported_namespace": "ml",
                ], 50),
            Self.use(["UUID": "b", "Hostname": "n1", "pod": "dcgm-exporter-x", "namespace": "gpu-operator"], 0),
        ])
        #expect(renamed.map(\.pod) == [PodKey(namespace: "ml", name: "p"), nil])
        #expect(renamed.map(\.node) == ["n1", "n1"])
        let plain = Self.devices([Self.use(["uuid": "a", "hostname": "n1", "pod": "p", "namespace": "ml"], 50)])
        #expect(plain.map(\.pod) == [PodKey(namespace: "ml", name: "p")])
        let old = Self.devices([Self.use(["UUID": "a", "pod_name": "p", "pod_namespace": "ml"], 50)])
        #expect(old.map(\.pod) == [PodKey(namespace: "ml", name: "p")])
    }

    @Test("a MIG instance counts with its share of the card, and a card that is scraped twice counts once")
    func shares() {
        let slice = Self.devices([
            Self.use(["UUID": "a", "GPU_I_ID": "1", "GPU_I_PROFILE": "3g.40gb", "pod": "p", "namespace": "ml"], 100)
        ])
        #expect(abs(slice[0].hours - 24 * 3 / 7) < 1e-9)
        let twice = Self.devices(
            ["x", "y"].map { Self.use(["UUID": "a", "job": $0, "pod": "p", "namespace": "ml"], 50) })
        #expect(abs(twice.reduce(0) { $0 + $1.hours } - 24) < 1e-9)
        #expect(abs(twice.reduce(0) { $0 + $1.usedHours } - 12) < 1e-9)
    }

    @Test(
        "costs are for the hours in which GPUs are held, and workloads are idle if they hold unused GPUs for half of the time"
    )
    func rows() throws {
        let node = NodeState(name: NodeName("n1"), allocatable: ResourceAmounts([.nvidiaGPU: 4, .pods: 110]))
        let pods = ["busy", "notebook", "young"].map { name in
            PodState(
                key: PodKey(namespace: "ml", name: name), schedulingPhase: .bound(node.name),
                requests: ResourceAmounts([.nvidiaGPU: 1]),
                deviceRequests: [DeviceRequest(resource: .nvidiaGPU, kind: .whole, count: 1)])
        }
        let devices = Self.devices([
            Self.use(["UUID": "a", "Hostname": "n1", "pod": "busy", "namespace": "ml"], 75),
            Self.use(["UUID": "b", "Hostname": "n1", "pod": "notebook", "namespace": "ml"], 1),
            Self.use(["UUID": "c", "Hostname": "n1", "pod": "young", "namespace": "ml"], 0, samples: 20),
            Self.use(["UUID": "d", "Hostname": "n1"], 0),
        ])
        let usage = ClusterUsage(
            devices, in: ClusterSnapshot(nodes: [node], pods: pods), hours: 24, poolName: { _ in "gpus" },
            dollarsPerHour: { _ in 8 })
        #expect(usage.idlers.map(\.row.name) == ["ml/notebook"])
        #expect(usage.idlers[0].dollarsPerDay.map { abs($0 - 48) < 1e-9 } ?? false)
        #expect(usage.namespaces.map(\.hours) == [50])
        let pool = try #require(usage.pools.first)
        #expect(pool.hours == 74 && abs(pool.usedHours - 18.24) < 1e-9)
        #expect(pool.dollarsPerUsedHour.map { abs($0 - 148 / 18.24) < 1e-9 } ?? false)
    }

    @Test("hours on a node that is gone borrow no price, so the rest is a lower bound")
    func goneNode() throws {
        let devices = Self.devices([
            Self.use(["UUID": "a", "Hostname": "n1", "modelName": "H100", "pod": "a", "namespace": "ml"], 50),
            Self.use(["UUID": "b", "Hostname": "gone", "modelName": "H100", "pod": "b", "namespace": "ml"], 50),
        ])
        let node = NodeState(name: NodeName("n1"), allocatable: ResourceAmounts([.nvidiaGPU: 1]))
        let usage = ClusterUsage(
            devices, in: ClusterSnapshot(nodes: [node], pods: []), hours: 24, poolName: { _ in nil },
            dollarsPerHour: { _ in 2 })
        let row = try #require(usage.namespaces.first)
        #expect(row.dollars == nil && row.dollarsAtLeast == 48 && usage.goneHours == 24)
    }
}
