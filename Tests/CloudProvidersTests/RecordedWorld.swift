import CloudProviders
import ClusterImport
import FakeKubernetesAPI
import Foundation
import HTTPTransport
import KubernetesAPI
import KubernetesClient
import SchedulingModel
import Synchronization

/// A cluster in which a recording replays how Karpenter or cluster-autoscaler changed the objects that a provider
/// creates.
final class RecordedWorld: Sendable {
    let client: KubernetesClient
    let lossy: LossyTransport
    private let state = Mutex(Int64(1_764_000_000))

    init() {
        var server = FakeAPIServer(now: { 1_764_000_000 })
        server.define(
            group: "karpenter.sh", version: "v1", plural: "nodeclaims", kind: "NodeClaim", isNamespaced: false)
        server.define(group: "karpenter.sh", version: "v1", plural: "nodepools", kind: "NodePool", isNamespaced: false)
        server.define(
            group: "karpenter.kwok.sh", version: "v1alpha1", plural: "kwoknodeclasses", kind: "KWOKNodeClass",
            isNamespaced: false)
        server.define(
            group: "autoscaling.x-k8s.io", version: "v1", plural: "provisioningrequests", kind: "ProvisioningRequest")
        let transport = InProcessTransport(server)
        self.lossy = LossyTransport(transport)
        self.client = KubernetesClient(transport: transport)
    }

    var now: Int64 { self.state.withLock { $0 } }

    func pass(seconds: Int64) { self.state.withLock { $0 += seconds } }

    func provider(of pool: PoolSettings) async -> NodePoolProviders {
        var configuration = BerthConfiguration()
        configuration.pools = [pool]
        let outside = AWSEnvironment(
            variables: [:], readFile: { _ in nil },
            connect: { _ throws(HTTPTransportError) in throw HTTPTransportError(.connectFailed) },
            now: { self.state.withLock { $0 } })
        return await NodePoolProviders(
            configuration, in: ProviderEnvironment(aws: outside, kubernetes: KubernetesClient(transport: self.lossy)))
    }

    /// Replays the recording while the provider checks the launch every two seconds, as the controller does.
    ///
    /// - Parameter names: The names in this test of the recorded objects.
    ///
    /// - Returns: The machines, or the error of the launch.
    func play(
        _ recording: Recording, _ request: LaunchRequest, _ provider: NodePoolProviders,
        names: [String: String] = [:]
    ) async throws -> Result<[LaunchedMachine], NodePoolError> {
        var result: Result<[LaunchedMachine], NodePoolError>?
        var asked = -2.0
        for event in recording.events {
            while result == nil, asked + 2 <= event.seconds {
                asked += 2
                self.pass(seconds: 2)
                result = await Self.ask(provider, request)
                try await self.endDeleted()
            }
            try await self.apply(event, as: names[event.name] ?? event.name)
        }
        for _ in 0..<40 where result == nil {
            self.pass(seconds: 2)
            result = await Self.ask(provider, request)
        }
        try await self.endDeleted()
        return result ?? .failure(NodePoolError(.inProgress, "no outcome"))
    }

    private static func ask(
        _ provider: NodePoolProviders, _ request: LaunchRequest
    ) async -> Result<[LaunchedMachine], NodePoolError>? {
        do throws(NodePoolError) { return .success(try await provider.grow(request)) } catch {
            return error.isRetryable ? nil : .failure(error)
        }
    }

    // MARK: Objects

    static let claims = ResourcePath(apiVersion: "karpenter.sh/v1", plural: "nodeclaims")
    static let requests = ResourcePath(apiVersion: "autoscaling.x-k8s.io/v1", plural: "provisioningrequests")

    private static func path(_ event: Recording.Event, _ name: String) -> ResourcePath? {
        switch event.kind {
        case "NodeClaim": ResourcePath(apiVersion: "karpenter.sh/v1", plural: "nodeclaims", name: name)
        case "ProvisioningRequest":
            ResourcePath(
                apiVersion: "autoscaling.x-k8s.io/v1", plural: "provisioningrequests", namespace: "default", name: name)
        case "Node": .node(name)
        default: nil
        }
    }

    /// Applies a recorded event, unless the provider has not created its object or has deleted it.
    private func apply(_ event: Recording.Event, as name: String) async throws {
        guard let path = Self.path(event, name) else { return }
        if event.kind == "Node", event.type == "ADDED" {
            var node = event.object
            node["metadata"]?["resourceVersion"] = nil
            node["metadata"]?["uid"] = nil
            _ = try? await self.client.create(node, in: .nodes)
            return
        }
        guard event.type != "ADDED", let known = try? await self.client.get(path) else { return }
        if event.type == "DELETED" || event.isTerminating {
            _ = try? await self.client.delete(path)
            if event.type == "DELETED" { try await self.removeFinalizers(path) }
            return
        }
        if JSONTree(known.root)[path: ["metadata", "deletionTimestamp"]] != nil { return }
        var metadata: JSONTree = [:]
        for key in ["labels", "finalizers"] { metadata[key] = event.object["metadata"]?[key] }
        try await self.client.patch(path, .merge, ["metadata": metadata])
        guard let status = event.object["status"] else { return }
        try await self.client.patch(path.subresource("status"), .merge, ["status": status])
    }

    /// Removes the finalizers of objects that the provider has deleted, as their controller would.
    func endDeleted() async throws {
        for claim in try await self.client.list(Self.claims).objects
        where claim.value["metadata"]?["deletionTimestamp"] != nil {
            var path = Self.claims
            path.name = claim.key.name
            try await self.removeFinalizers(path)
        }
    }

    private func removeFinalizers(_ path: ResourcePath) async throws {
        _ = try? await self.client.patch(path, .merge, ["metadata": ["finalizers": .null]])
    }

    func names(_ path: ResourcePath) async throws -> [String] {
        try await self.client.list(path).objects.map(\.key.name).sorted()
    }
}
