import CommandIO
import FakeKubernetesAPI
import KubernetesAPI
import KubernetesClient
import Testing

@testable import Operating

@Suite("berth pause, resume and drain")
struct OperatingTests {
    private let client = KubernetesClient(transport: InProcessTransport(FakeAPIServer(now: { 0 })))

    /// 2027-01-15T08:00:00Z.
    private static let now: Int64 = 1_800_000_000
    private static let leases = ResourcePath(
        apiVersion: "coordination.k8s.io/v1", plural: "leases", namespace: "default")

    private func create(_ yaml: String, in path: ResourcePath) async throws {
        try await self.client.create(try #require(JSONTree(yaml: Array(yaml.utf8))), in: path)
    }

    private func pause(_ pauses: Bool, atSeconds seconds: Int64 = Self.now) async throws -> CommandResponse {
        var run = PauseRun(pauses: pauses, namespace: "default", atSeconds: seconds)
        run.wait = {}
        return try await run.respond(from: self.client)
    }

    private func drain(
        _ names: [String], _ change: DrainRun.Change, isDryRun: Bool = false
    ) async throws
        -> CommandResponse
    {
        try await DrainRun(names: names, selector: nil, change, isDryRun: isDryRun, atSeconds: Self.now)
            .respond(from: self.client)
    }

    private func createNode() async throws {
        try await self.create(
            "{metadata: {name: n1}, spec: {taints: [{key: own, effect: NoExecute}]}}", in: .nodes)
    }

    /// The node's annotation, and the effects of its taints.
    private func marks() async throws -> [String] {
        let node = JSONTree(try await self.client.get(.node("n1")).root)
        return [node["metadata"]?["annotations"]?["berth.dev/drain"]?.string ?? "-"]
            + (node["spec"]?["taints"]?.elements.compactMap { $0["effect"]?.string } ?? [])
    }

    @Test("a second pause keeps the time of the first, and resume removes the mark")
    func pauseAndResume() async throws {
        try await self.create("{metadata: {name: berth-controller}, spec: {}}", in: Self.leases)
        _ = try await self.pause(true)
        let second = try await self.pause(true, atSeconds: Self.now + 60)
        #expect(second.standardOutput.hasPrefix("Berth is paused since 2027-01-15T08:00:00Z."))
        #expect(second.standardError.contains("those nodes are not replaced"))
        #expect(second.standardError.contains("no leader has confirmed this"))
        #expect(try await self.pause(false).standardOutput.hasPrefix("The pause is over."))
    }

    @Test("only a leader that knows the pause confirms it", arguments: ["this", "former"])
    func confirmation(reader: String) async throws {
        try await self.create(
            "{metadata: {name: berth-controller, annotations: {berth.dev/reads-pause: \(reader)}}, spec: {}}",
            in: Self.leases)
        var run = PauseRun(pauses: true, namespace: "default", atSeconds: Self.now)
        run.wait = { [client] in
            var lease = Self.leases
            lease.name = "berth-controller"
            _ = try? await client.patch(lease, .merge, ["spec": ["holderIdentity": "this"]])
        }
        let response = try await run.respond(from: self.client)
        #expect(response.status == (reader == "this" ? .success : .unavailable))
        #expect(response.standardError.contains("ignores a pause") == (reader != "this"))
        #expect(!response.standardError.contains("no leader has confirmed"))
    }

    @Test("a pause in the wrong namespace fails")
    func pauseWithoutLease() async throws { #expect(try await self.pause(true).status == .unavailable) }

    @Test("a drain writes its annotation and taint, and keeps other taints")
    func drainAndUndo() async throws {
        try await self.createNode()
        _ = try await self.drain(["n1"], .drain(bySeconds: Self.now + 3600))
        #expect(try await self.marks() == ["2027-01-15T09:00:00Z", "NoExecute", "PreferNoSchedule"])
        let second = try await self.drain(["node/n1"], .drain(bySeconds: nil))
        #expect(second.standardError.contains("node n1 was to be empty by 2027-01-15T09:00:00Z"))
        #expect(try await self.marks() == ["true", "NoExecute", "NoSchedule"])
        _ = try await self.drain(["n1"], .undo)
        #expect(try await self.marks() == ["-", "NoExecute"])
    }

    @Test("a dry run, or an unknown name, changes no node")
    func drainsNothing() async throws {
        try await self.createNode()
        let forecast = try await self.drain(["n1"], .drain(bySeconds: nil), isDryRun: true)
        #expect(forecast.standardOutput.contains("when it is free"))
        #expect(try await self.drain(["n1", "n2"], .drain(bySeconds: nil)).status == .badInput)
        #expect(try await self.marks() == ["-", "NoExecute"])
    }

    @Test("a dry run without nodes lists those that are drained, with their own times")
    func listsDrains() async throws {
        try await self.createNode()
        try await self.create("{metadata: {name: n2}}", in: .nodes)
        let none = try await self.drain([], .drain(bySeconds: nil), isDryRun: true)
        #expect(none.status == .success && none.standardOutput == "No node is drained\n")
        _ = try await self.drain(["n1"], .drain(bySeconds: Self.now + 3600))
        let text = try await self.drain([], .drain(bySeconds: nil), isDryRun: true).standardOutput
        #expect(text.contains("n1    2027-01-15T09:00:00Z") && !text.contains("n2"), "\(text)")
    }
}
