import ControlLoop
import FakeKubernetesAPI
import KubernetesAPI
import KubernetesClient
import SchedulingModel
import Testing

@testable import Controller

@Suite("The controller in an outage")
struct OutageTests {
    @Test("the loop is blind from the failure of a watch until it has caught up", arguments: ["pods", "nodes"])
    func failingWatch(resource: String) async throws {
        let cluster = Cluster()
        let controller = cluster.controller()
        try await cluster.withController(controller) {
            try await eventually("the controller is ready") { await controller.isReady }
            for _ in 0..<1000 { cluster.transport.add(.answer(403), to: "GET", "/api/v1/\(resource)?watch") }
            cluster.transport.server.cutWatches()
            try await eventually("the loop is blind") { await controller.loop.isBlind }
            #expect(controller.metrics.text().contains("\nberth_synced 0"))
            try await cluster.addPod("missed")
            cluster.transport.clearFaults()
            try await eventually("the loop sees again") { await !controller.loop.isBlind }
            #expect(await controller.loop.podUIDs.count == 1)
            #expect(controller.metrics.text().contains("\nberth_synced 1"))
        }
    }

    @Test("after etcd is restored, the controller forgets the newer objects and places pods again")
    func restore() async throws {
        let cluster = Cluster()
        try await cluster.addNode("n1")
        let controller = cluster.controller()
        try await cluster.withController(controller) {
            try await eventually("the controller leads") { await controller.isLeader }
            let backup = cluster.transport.server.withServer { $0 }
            try await cluster.addPod("forgotten", scheduler: "berth")
            try await eventually("the first pod is bound") { try await cluster.node(of: "forgotten") == "n1" }
            let renewals = { cluster.transport.requests.count { $0.hasPrefix("PUT") && $0.contains("/leases/") } }
            let before = renewals()
            try await eventually("the lease is renewed") { renewals() >= before + 2 }
            cluster.transport.server.withServer { $0 = backup }
            try await cluster.addPod("new", scheduler: "berth")
            try await eventually("the new pod is bound") { try await cluster.node(of: "new") == "n1" }
        }
    }

    @Test("an unreachable node returns on probation only if it has restarted", arguments: ["first", "second"])
    func returningNode(bootID: String) async throws {
        let cluster = Cluster()
        try await cluster.addNode("n1")
        let controller = cluster.controller()
        try await cluster.withController(controller) {
            for (isDown, bootID) in [(true, "first"), (false, bootID)] {
                let ready: JSONTree = ["type": "Ready", "status": isDown ? "Unknown" : "True"]
                let status: JSONTree = ["conditions": [ready], "nodeInfo": ["bootID": .string(bootID)]]
                try await cluster.client.patch(
                    ResourcePath.node("n1").subresource("status"), .merge, ["status": status])
                let taints: JSONTree = isDown ? [["key": .string(Taint.unreachableKey), "effect": "NoExecute"]] : []
                try await cluster.client.patch(.node("n1"), .merge, ["spec": ["taints": taints]])
                try await eventually("the change is seen") {
                    await controller.loop.node(NodeName("n1"))?.health.state == (isDown ? .unreachable : .healthy)
                }
            }
            #expect(await controller.loop.node(NodeName("n1"))?.isOnProbation == (bootID == "second"))
        }
    }
}
