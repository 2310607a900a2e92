import SchedulingModel
import TestSupport
import Testing

@testable import GPUUsage

@Suite("Utilization by service")
struct ServiceUsageTests {
    @Test("a service has one row, also for its pods that are gone")
    func rows() {
        let name = "Deployment/chat"
        let pods: [PodState] = [
            .replica("chat-a", of: name, on: "n"), .replica("chat-b", of: name), .gpu("job", count: 1, on: "n"),
        ]
        let uses = ["chat-a", "chat-7d9f8b6c54-x2k9p", "job", "nightly-28945675-x2k9p"].map {
            UsageReader.Use(
                labels: ["UUID": $0, "Hostname": "n", "pod": $0, "namespace": "ml"], percent: 50, sampleCount: 240)
        }
        let usage = ClusterUsage(
            UsageReader.devices(uses, memoryUsed: [:], memoryFree: [:], hours: 24),
            in: ClusterSnapshot(nodes: [.gpu("n", count: 4)], pods: pods), hours: 24, poolName: { _ in nil },
            dollarsPerHour: { _ in 4 })
        #expect(usage.services.map(\.row.name) == ["Deployment ml/chat"])
        #expect(usage.services.map(\.row.hours) == [48] && usage.services.map(\.row.dollars) == [48])
        #expect(usage.services.map { [$0.state?.readyCount, $0.state?.wantedCount] } == [[1, 2]])
    }
}
