import CloudProviders
import ClusterImport
import KubernetesAPI
import KubernetesClient
import SchedulingModel
import Testing

/// Scripted reactions of Karpenter to the three NodeClaims of one launch. `NodeClaimRecordingTests` has real ones.
@Suite("Outcomes of NodeClaims")
struct NodeClaimOutcomeTests {
    enum Reaction {
        case launches
        /// Karpenter deletes a claim for which the cloud has no capacity.
        case deletes
        case reportsError
        case staysSilent
    }

    private static func event(_ reaction: Reaction, of name: String, at seconds: Double) -> Recording.Event? {
        var claim: JSONTree = ["kind": "NodeClaim", "metadata": ["name": .string(name)]]
        switch reaction {
        case .launches:
            claim["status"] = [
                "providerID": .string("cloud://\(name)"), "conditions": [["type": "Launched", "status": "True"]],
            ]
        case .reportsError:
            claim["status"] = ["conditions": [["type": "Launched", "status": "Unknown", "reason": "LaunchFailed"]]]
        case .deletes: break
        case .staysSilent: return nil
        }
        return .init(seconds: seconds, type: reaction == .deletes ? "DELETED" : "MODIFIED", step: "", object: claim)
    }

    /// The first and the last claim are launched; the second gets `reaction`.
    private func launch(
        _ reaction: Reaction, minCount: Int?, in world: RecordedWorld
    ) async throws -> (Result<[LaunchedMachine], NodePoolError>, NodePoolProviders) {
        try await world.client.create(
            ["apiVersion": "karpenter.kwok.sh/v1alpha1", "kind": "KWOKNodeClass", "metadata": ["name": "default"]],
            in: ResourcePath(apiVersion: "karpenter.kwok.sh/v1alpha1", plural: "kwoknodeclasses"))
        var pool = PoolSettings(name: "gpus", instanceTypes: ["large"], zones: ["a"])
        pool.provider = .nodeClaims(
            .init(nodeClass: .init(group: "karpenter.kwok.sh", kind: "KWOKNodeClass", name: "default")))
        let provider = await world.provider(of: pool)
        let events = [Reaction.launches, reaction, .launches].enumerated().compactMap { index, reaction in
            Self.event(reaction, of: "t-\(index)", at: Double(index) * 3)
        }
        let request = LaunchRequest(
            pool: "gpus", offering: OfferingKey(instanceType: "large", zone: "a", capacityType: .onDemand), count: 3,
            minCount: minCount, clientToken: "t")
        return (try await world.play(Recording(events: events), request, provider), provider)
    }

    @Test("a gang whose claims are all launched gets its machines, which can be deleted without ever being nodes")
    func complete() async throws {
        let world = RecordedWorld()
        let (result, provider) = try await self.launch(.launches, minCount: nil, in: world)
        let machines = try result.get()
        #expect(machines.map(\.providerID) == ["cloud://t-0", "cloud://t-1", "cloud://t-2"])
        try await provider.delete(machines.map(\.id), of: "gpus")
        #expect(try await world.names(RecordedWorld.claims) == [])
    }

    @Test(
        "a gang that loses one claim leaves its machines to the caller",
        arguments: [Reaction.deletes, .reportsError, .staysSilent])
    func gang(reaction: Reaction) async throws {
        let world = RecordedWorld()
        let (result, provider) = try await self.launch(reaction, minCount: nil, in: world)
        let left = try await provider.machines(of: "gpus")
        #expect(left.first?.providerID == "cloud://t-0")
        try await provider.undo(leaving: left.map(\.id.rawValue)) { try result.get() }
        #expect(try await world.names(RecordedWorld.claims) == [])
    }

    @Test("single pods keep the claims with machines", arguments: [Reaction.deletes, .reportsError, .staysSilent])
    func singlePods(reaction: Reaction) async throws {
        let world = RecordedWorld()
        let (result, provider) = try await self.launch(reaction, minCount: 1, in: world)
        #expect(try result.get().map(\.providerID) == ["cloud://t-0", "cloud://t-2"])
        #expect(try await world.names(RecordedWorld.claims) == ["t-0", "t-2"])
        #expect(try await provider.machines(of: "gpus") == result.get())
    }
}
