import ClusterImport
import Controller
import FakeKubernetesAPI
import Foundation
import HTTPTransport
import KubernetesAPI
import KubernetesClient
import SchedulingModel
import Testing

@testable import CommandIO
@testable import Inspection

@Suite("berth plan and the running controller")
struct PlanAgreementTests {
    private let client = KubernetesClient(
        transport: InProcessTransport(FakeAPIServer(now: { Int64(Date().timeIntervalSince1970) })))

    @Test("agree on pods that would all fit in another arrangement")
    func tightBacklog() async throws {
        try await self.addNodes([8, 8])
        for (index, gpus) in [4, 3, 3, 2, 2, 2].enumerated() { try await self.addPod("p\(index)", gpus: gpus) }
        try await self.expectAgreement()
    }

    @Test("give each pod of a random backlog the same node, or none", arguments: UInt64(1)...16)
    func randomBacklog(seed: UInt64) async throws {
        var generator = SeededGenerator(seed: seed)
        let nodes: [Int] = (0..<generator.int(in: 2...4)).map { _ in generator.pick([4, 8, 8]) }
        try await self.addNodes(nodes)
        let teams: [String] = generator.pick([["default"], ["default", "ml"]])
        try await self.client.create(
            ["metadata": ["name": "ml"]], in: ResourcePath(apiVersion: "v1", plural: "namespaces"))
        // The arrangement matters most if the pods request about as many GPUs as there are.
        var left: Int = nodes.reduce(0, +) + generator.int(in: 0...2)
        while left > 0 {
            let (name, gpus, team) = ("p\(left)", min(left, generator.int(in: 1...5)), generator.pick(teams))
            let cpus: Int = gpus * generator.int(in: 2...14)
            let members: Int = generator.once(in: 8) ? 2 : 1
            for member in 0..<members {
                try await self.addPod(
                    "\(name)-\(member)", gpus: gpus, cpus: cpus, in: team, pair: members == 2 ? name : nil)
            }
            left -= members * gpus
        }
        try await self.expectAgreement()
    }

    private func addNodes(_ gpuCounts: [Int]) async throws {
        for (index, gpus) in gpuCounts.enumerated() {
            let node: JSONTree = try #require(JSONTree(parsing: Manifest.node("n\(index)", gpus: gpus)))
            try await self.client.create(node, in: .nodes)
        }
    }

    /// - Parameter pair: The name of the pod's gang, which has two members.
    private func addPod(
        _ name: String, gpus: Int, cpus: Int = 1, in namespace: String = "default", pair: String? = nil
    ) async throws {
        let gang: String = pair.map { #""berth.dev/pod-group":"\#($0)","berth.dev/min-member":"2""# } ?? ""
        let text: String = """
            {"metadata":{"name":"\(name)","annotations":{\(gang)}},"spec":{"schedulerName":"berth","containers":\
            [{"name":"main","image":"x","resources":{"limits":{"cpu":"\(cpus)","nvidia.com/gpu":"\(gpus)"}}}]}}
            """
        let pod: JSONTree = try #require(JSONTree(parsing: text))
        try await self.client.create(pod, in: ResourcePath(apiVersion: "v1", plural: "pods", namespace: namespace))
    }

    private func expectAgreement() async throws {
        // Without a time, the queue's order would not apply.
        let request = PlanRun.Request(output: .json, atSeconds: Int64(Date().timeIntervalSince1970))
        let output: String = try await LivePlan(run: PlanRun(request: request)).respond(from: self.client)
            .standardOutput
        var planned: [String: String] = [:]
        for placement in JSONTree(parsing: output)?["placements"]?.elements ?? [] {
            planned[placement["pod"]?.string ?? ""] = placement["node"]?.string
        }
        let bound: [String: String]? = try await self.bindingsOfController()
        #expect(!planned.isEmpty)
        #expect(planned == bound)
    }

    /// Runs the controller until each pod has a node or a reason. Nil if that does not happen.
    private func bindingsOfController() async throws -> [String: String]? {
        var options = ControllerOptions()
        options.leaseNamespace = "default"
        let controller = Controller(
            self.client, configuration: BerthConfiguration(), options: options, journal: Journal { _ in })
        let running = Task { try await controller.run() }
        var bound: [String: String]?
        for _ in 0..<6_000 where bound == nil {
            try? await Task.sleep(for: .milliseconds(50))
            bound = try? await self.settledBindings()
        }
        running.cancel()
        _ = await running.result
        return bound
    }

    private func settledBindings() async throws -> [String: String]? {
        var bound: [String: String] = [:]
        for pod in JSONTree(try await self.client.get(.pods).root)["items"]?.elements ?? [] {
            let node: String? = pod["spec"]?["nodeName"]?.string
            let conditions: [JSONTree] = pod["status"]?["conditions"]?.elements ?? []
            guard node != nil || conditions.contains(where: { $0["status"]?.string == "False" }) else { return nil }
            bound[pod["metadata"]?["name"]?.string ?? ""] = node
        }
        return bound
    }
}
