import CloudProviders
import ControlLoop
import FakeKubernetesAPI
import KubernetesAPI
import SchedulingModel
import SimulatedProvider
import Synchronization
import Testing

@testable import Controller
@testable import KubernetesClient

@Suite("The direct read before a machine is deleted")
struct DeletionCheckTests {
    enum Occupant { case nobody, daemon, finished, terminating, running, unknown }

    @Test(
        "a machine is deleted, with an audit line, only if the API server confirms the proof",
        arguments: [
            (MachineDeletion.Proof.empty, Occupant.nobody, true, true), (.empty, .daemon, true, true),
            (.empty, .finished, true, true), (.empty, .running, true, false), (.empty, .terminating, true, false),
            (.empty, .unknown, true, false), (.reclaimed, .running, true, false), (.dead, .terminating, false, true),
            (.dead, .running, false, false), (.dead, .terminating, true, false), (.unregistered, .nobody, true, false),
        ] as [(MachineDeletion.Proof, Occupant, Bool, Bool)])
    func confirms(proof: MachineDeletion.Proof, occupant: Occupant, isReady: Bool, isDeleted: Bool) async throws {
        let cluster = Cluster()
        let offering = BuyingWorld.offering("a")
        let cloud = SimulatedNodePoolProvider(capacity: [offering: 1])
        let machine = try await cloud.grow(LaunchRequest(pool: "gpus", offering: offering, count: 1, clientToken: "t"))[
            0]
        let node = machine.id.rawValue
        try await cluster.client.join(machine)
        let ready: JSONTree = ["type": "Ready", "status": isReady ? "True" : "Unknown"]
        try await cluster.client.patch(
            ResourcePath.node(node).subresource("status"), .merge, ["status": ["conditions": [ready]]])
        try await self.add(occupant, on: node, cluster)

        var action = PoolAction(id: ActionID(rawValue: 1), kind: .delete(pool: "gpus", [machine.id]))
        action.deletions = [
            MachineDeletion(machine: machine.id, node: proof == .unregistered ? nil : NodeName(node), proof: proof)
        ]
        let fence = LeadershipFence()
        fence.keepOpen(until: .now + .seconds(3600))
        let performer = PoolActionPerformer(
            client: cluster.client, fence: fence, provider: cloud, namespace: "default",
            journal: Journal { line in cluster.lines.withLock { $0.append(line) } })
        #expect(await (performer.perform(action).result == .succeeded) == isDeleted)
        #expect(try await cloud.machines(of: "gpus").isEmpty == isDeleted)
        let lines = cluster.lines.withLock { $0 }
        #expect(lines.contains { $0.contains(#""proof":"\#(proof)""#) } == isDeleted)
    }

    private func add(_ occupant: Occupant, on node: String, _ cluster: Cluster) async throws {
        let path = ResourcePath.pod("default", "a")
        try await cluster.addPod("a") { pod in
            pod[path: ["spec", "nodeName"]] = .string([.nobody, .unknown].contains(occupant) ? "other" : node)
            let owner: JSONTree = [
                "apiVersion": "apps/v1", "kind": "DaemonSet", "name": "d", "uid": "d", "controller": .boolean(true),
            ]
            if occupant == .daemon { pod[path: ["metadata", "ownerReferences"]] = [owner] }
        }
        switch occupant {
        case .finished:
            try await cluster.client.patch(path.subresource("status"), .merge, ["status": ["phase": "Succeeded"]])
        case .terminating: try await cluster.client.delete(path)
        case .unknown: cluster.transport.add(.answer(403), to: "GET", "/pods")
        case .nobody, .daemon, .running: break
        }
    }
}
