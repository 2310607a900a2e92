import CloudProviders
import ClusterImport
import FakeKubernetesAPI
import Foundation
import HTTPTransport
import KubernetesAPI
import KubernetesClient
import SchedulingModel
import Synchronization

@testable import Controller

/// A cluster in which the controller buys nodes through a simulated autoscaler, with the permissions from `manifests/`.
final class AutoscaledWorld: Sendable {
    let server: InProcessTransport
    let client: KubernetesClient
    let bearer: BearerTransport
    let controller: Controller
    private let goOn: @Sendable (inout FakeAPIServer) -> Void

    /// - Parameters:
    ///   - components: Folders of `manifests/components` to apply in addition to `buy-nodes`.
    ///   - pool: Changes the settings of the pool that the controller buys for.
    ///   - goOn: Runs one step of the simulated autoscaler.
    init(
        components: [String], serving define: (inout FakeAPIServer) -> Void, pool: (inout PoolSettings) -> Void,
        goOn: @escaping @Sendable (inout FakeAPIServer) -> Void
    ) async throws {
        var (server, token) = try BuyingWorld.server(components: ["buy-nodes"] + components)
        define(&server)
        self.server = InProcessTransport(server)
        self.client = KubernetesClient(transport: self.server)
        self.bearer = BearerTransport(self.server, token: token)
        self.goOn = goOn
        let own = KubernetesClient(transport: self.bearer)
        var configuration = BuyingWorld.configuration(zones: ["z-1", "z-2"], priceStepMicroUSD: 1_000_000)
        pool(&configuration.pools[0])
        self.controller = await BuyingWorld.controller(own, configuration)
    }

    /// Runs the controller and the simulated autoscaler until `body` returns.
    func run(_ body: () async throws -> Void) async throws {
        let running = Task { try await self.controller.run() }
        let autoscaler = Task {
            while !Task.isCancelled {
                self.server.withServer(self.goOn)
                try? await Task.sleep(for: .milliseconds(50))
            }
        }
        defer {
            running.cancel()
            autoscaler.cancel()
        }
        try await body()
    }

    /// The zones of the nodes that pods `a` and `b` are pinned to.
    func zones() async throws -> [String] { try await self.client.zonesOfPins(of: ["a", "b"]) }

    func count(_ path: ResourcePath) async throws -> Int { try await self.client.list(path).objects.count }

    /// Waits until all bought nodes and the objects that recorded them are deleted.
    func waitUntilGivenBack(_ objects: ResourcePath) async throws {
        try await eventually("no claim, node or launch is left") {
            let counts = (
                try await self.count(objects), try await self.count(.nodes), try await self.client.launchClaims().count
            )
            return counts == (0, 0, 0)
        }
    }
}
