import FakeKubernetesAPI
import KubernetesAPI
import KubernetesClient
import Testing

@testable import Controller
@testable import PlanReport

@Suite("A dry run's estimate of packing")
struct PackingPaceTests {
    @Test("a change during a pause is estimated at its end, although the cluster is quiet by then")
    func afterPause() async throws {
        let client = KubernetesClient(transport: InProcessTransport(FakeAPIServer(now: { 1_764_000_000 })))
        for name in ["a", "b"] {
            let status: JSONTree = ["allocatable": ["cpu": "8", "pods": "110", "nvidia.com/gpu": "8"]]
            try await client.create(["metadata": ["name": .string(name)], "status": status], in: .nodes)
            let container: JSONTree = ["name": "c", "image": "c", "resources": ["limits": ["nvidia.com/gpu": "1"]]]
            try await client.create(
                ["metadata": ["name": .string(name)], "spec": ["nodeName": .string(name), "containers": [container]]],
                in: ResourcePath(apiVersion: "v1", plural: "pods", namespace: "default"))
        }
        var options = ControllerOptions()
        options.isDryRun = true
        let controller = Controller(client, options: options)
        await controller.noteSlowEstimate()
        let running = Task { try await controller.run() }
        for _ in 0..<6000 where await controller.report?.packing == nil { try await Task.sleep(for: .milliseconds(10)) }
        #expect(await controller.report?.packing?.freedNodes.count == 1)
        running.cancel()
        _ = await running.result
    }
}

extension Controller {
    /// Starts a pause of two seconds.
    fileprivate func noteSlowEstimate() { self.packingSchedule.pace.took(.milliseconds(120), until: .now) }
}
