import FakeKubernetesAPI
import HTTPTransport
import KubernetesAPI
import KubernetesClient
import Testing

@testable import CommandIO
@testable import Inspection

@Suite("berth snapshot")
struct SnapshotTests {
    private static let now: Int64 = 1_764_000_000

    /// One node, a waiting pod with secrets, and the hold for a moved pod on that node.
    private func save(holdsNode: Bool, owner: String = "") async throws -> CommandResponse {
        let client = KubernetesClient(transport: InProcessTransport(FakeAPIServer(now: { Self.now })))
        try await client.create(try #require(JSONTree(parsing: Manifest.node("gpu-1"))), in: .nodes)
        let pod = """
            metadata: {name: p, labels: {env: prod}, annotations: {example.com/token: hunter1, berth.dev/run-time: 9h}}
            spec:
              schedulerName: berth
              containers:
              - {name: c, image: i, command: [hunter2], args: [hunter3], resources: {limits: {nvidia.com/gpu: 8}},
                 env: [{name: TOKEN, value: hunter4}, {name: RANK, value: "7"}]}
            """
        var path = ResourcePath(apiVersion: "v1", plural: "pods", namespace: "default")
        try await client.create(try #require(JSONTree(yaml: Array(pod.utf8))), in: path)
        let job = """
            metadata: {name: j, annotations: {kubernetes.io/change-cause: hunter5}}
            spec: {suspend: true, template: {spec: {restartPolicy: Never, containers: [
              {name: c, image: i, command: [hunter6], env: [{name: TOKEN, value: hunter7}]}]}}}
            """
        try await client.create(
            try #require(JSONTree(yaml: Array(job.utf8))),
            in: ResourcePath(apiVersion: "batch/v1", plural: "jobs", namespace: "default"))
        let successor = """
            [{"namespace":"ml","controller":"moved","cause":"Moved","node":"gpu-1","until":\(Self.now + 60),\
            "requests":{"nvidia.com/gpu":8},"devices":[{"resource":"nvidia.com/gpu","count":8,"kind":"whole"}]}]
            """
        path.plural = "configmaps"
        try await client.create(
            [
                "metadata": ["name": "berth-controller-holds"],
                "data": [
                    "successors": .string(
                        holdsNode ? successor.replacing("[{", with: "[{" + owner, maxReplacements: 1) : "[]")
                ],
            ],
            in: path)
        return try await SnapshotRun(namespace: "default", configurationFile: nil, version: "1", atSeconds: Self.now)
            .respond(from: client)
    }

    @Test("the file keeps what decides, and no environment value, command or foreign annotation")
    func redacts() async throws {
        let response = try await self.save(holdsNode: false)
        #expect(!response.standardOutput.contains("hunter") && !response.standardError.contains("differs"))
        for kept in [#""env":"prod""#, "berth.dev/run-time", #""RANK""#] {
            #expect(response.standardOutput.contains(kept))
        }
    }

    @Test(
        "a later plan of the file respects the controller's holds", arguments: [false, true], ["", #""ownerUID":"u","#])
    func holds(holdsNode: Bool, owner: String) async throws {
        let saved = try await self.save(holdsNode: holdsNode, owner: owner).standardOutput
        let file = InputFile(name: "s.json", bytes: Array(saved.utf8))
        let table = PlanRun(request: PlanRun.Request(atSeconds: Self.now + 86_400)).respond(to: [file]).standardOutput
        #expect(table.contains("NodesReserved") == holdsNode)
        #expect(table.contains("Pods that would be placed") == !holdsNode)
    }
}
