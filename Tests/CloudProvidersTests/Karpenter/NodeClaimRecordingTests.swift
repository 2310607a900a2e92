import CloudProviders
import ClusterImport
import KubernetesAPI
import KubernetesClient
import SchedulingModel
import Testing

/// Replays recorded reactions of Karpenter to NodeClaims. No outcome may leave an unknown claim or part of a gang
/// behind.
@Suite("Recorded Karpenter")
struct NodeClaimRecordingTests {
    private static let offering = OfferingKey(
        instanceType: "c-4x-amd64-linux", zone: "test-zone-b", capacityType: .onDemand)

    private func world() async throws -> (RecordedWorld, NodePoolProviders) {
        let world = RecordedWorld()
        try await world.client.create(
            ["apiVersion": "karpenter.kwok.sh/v1alpha1", "kind": "KWOKNodeClass", "metadata": ["name": "default"]],
            in: ResourcePath(apiVersion: "karpenter.kwok.sh/v1alpha1", plural: "kwoknodeclasses"))
        var pool = PoolSettings(name: "gpus", instanceTypes: ["c-4x-amd64-linux"], zones: ["test-zone-b"])
        pool.provider = .nodeClaims(
            .init(nodeClass: .init(group: "karpenter.kwok.sh", kind: "KWOKNodeClass", name: "default")))
        return (world, await world.provider(of: pool))
    }

    private func request(_ token: String, _ count: Int, minCount: Int? = nil) -> LaunchRequest {
        LaunchRequest(pool: "gpus", offering: Self.offering, count: count, minCount: minCount, clientToken: token)
    }

    @Test("if one claim of a gang finds no capacity, none of its claims stays")
    func gangWithoutCapacity() async throws {
        let (world, provider) = try await self.world()
        let recording = try Recording("nodeclaim-gang", step: "the third finds no capacity")
        let result = try await world.play(recording, self.request("gang-e", 4), provider)
        let left = try await provider.machines(of: "gpus").map(\.id.rawValue)
        try await provider.undo(leaving: left) { try result.get() }
        try await world.endDeleted()
        #expect(try await world.names(RecordedWorld.claims) == [])
        // A repeated request with the same token gets the same answer, so nothing is bought twice.
        await #expect(throws: NodePoolError(.noCapacity)) { try await provider.grow(self.request("gang-e", 4)) }
        #expect(try await world.names(RecordedWorld.claims) == [])
    }

    @Test("if one claim for single pods finds no capacity, those with machines stay")
    func partWithoutCapacity() async throws {
        let (world, provider) = try await self.world()
        let recording = try Recording("nodeclaim-gang", step: "the third finds no capacity")
        let result = try await world.play(recording, self.request("gang-e", 4, minCount: 1), provider)
        let machines = try result.get()
        #expect(machines.count == 3)
        #expect(machines.allSatisfy { $0.clientToken == "gang-e" && $0.providerID?.hasPrefix("kwok://") == true })
        #expect(try await world.names(RecordedWorld.claims) == ["gang-e-0", "gang-e-1", "gang-e-3"])
        #expect(try await provider.machines(of: "gpus") == machines)
    }

    @Test(
        "a claim that is not launched ends the launch and is deleted",
        arguments: [
            ("nodeclaim-endings", "node class not ready", "gang-f-0"),
            ("nodeclaim-timeouts", "an error that is no", "unknown-type"),
            ("nodeclaim-pending-pods", "other provider", "other-provider"),
        ])
    func notLaunched(file: String, step: String, name: String) async throws {
        let (world, provider) = try await self.world()
        var recording = try Recording(file, step: step)
        recording.events.removeAll { $0.kind != "NodeClaim" }
        let result = try await world.play(recording, self.request("t", 1), provider, names: [name: "t-0"])
        #expect(result == .failure(NodePoolError(.noCapacity)))
        #expect(try await world.names(RecordedWorld.claims) == [])
    }

    @Test(
        "a machine that never becomes a node is deleted by name, or disappears by itself",
        arguments: [("never registers", "never-registers", false), ("never removed", "keeps-startup-taint", true)])
    func noUsableNode(step: String, name: String, isThere: Bool) async throws {
        let (world, provider) = try await self.world()
        var recording = try Recording("nodeclaim-timeouts", step: step)
        recording.events.removeAll { $0.kind != "NodeClaim" || $0.name != name }
        let machines = try await world.play(recording, self.request("t", 1), provider, names: [name: "t-0"]).get()
        #expect(machines.count == 1)
        #expect(try await provider.machines(of: "gpus").count == (isThere ? 1 : 0))
        try await provider.delete(machines.map(\.id), of: "gpus")
        #expect(try await provider.machines(of: "gpus") == [])
    }

    @Test("a claim that is created while Karpenter restarts is launched and bought once")
    func restart() async throws {
        let (world, provider) = try await self.world()
        var recording = try Recording("nodeclaim-restart")
        recording.events.removeAll { $0.name.hasPrefix("gang-l") }
        let machines = try await world.play(recording, self.request("gang-k", 2), provider).get()
        #expect(machines.count == 2)
        #expect(try await world.names(RecordedWorld.claims) == ["gang-k-0", "gang-k-1"])
    }
}
