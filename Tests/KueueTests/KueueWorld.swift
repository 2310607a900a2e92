import CloudProviders
import ClusterImport
import ControlLoop
import FakeKubernetesAPI
import Foundation
import HTTPTransport
import KubernetesAPI
import KubernetesClient
import SchedulingModel
import SimulatedProvider
import Testing

@testable import Controller

/// A cluster with Kueue's kinds, and a controller with the permissions from `manifests/`. The test plays Kueue.
struct KueueWorld {
    static let root = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "../..").standardized
    static let offering = OfferingKey(instanceType: "gpu-8", zone: "z", capacityType: .spot)

    let server: InProcessTransport
    let client: KubernetesClient
    let cloud: SimulatedNodePoolProvider
    private let own: KubernetesClient

    /// - Parameter machines: How many machines the cloud has.
    init(machines: Int = 0) throws {
        var server = FakeAPIServer(now: { Int64(Date().timeIntervalSince1970) })
        server.serveProvisioningRequests()
        for kind in [
            "ClusterQueue", "LocalQueue", "ResourceFlavor", "AdmissionCheck", "ProvisioningRequestConfig", "Workload",
        ] {
            server.define(
                group: "kueue.x-k8s.io", version: "v1beta2", plural: kind.lowercased() + "s", kind: kind,
                isNamespaced: ["LocalQueue", "Workload"].contains(kind))
        }
        let files = [
            "base/namespace", "base/service-account", "base/rbac", "components/buy-nodes/rbac", "components/kueue/rbac",
        ]
        try server.restore(
            files.flatMap(Self.manifest) + [Self.object("{apiVersion: v1, kind: Namespace, metadata: {name: vision}}")])
        let token = server.issueToken(namespace: "berth-system", serviceAccount: "berth") ?? ""
        self.server = InProcessTransport(server)
        self.client = KubernetesClient(transport: self.server)
        self.own = KubernetesClient(transport: Bearer(inner: self.server, token: token))
        self.cloud = SimulatedNodePoolProvider(capacity: [Self.offering: machines])
    }

    private struct Bearer: HTTPTransport {
        let inner: InProcessTransport
        let token: String

        func send(_ request: HTTPRequest) async throws(HTTPTransportError) -> HTTPResponse {
            var request = request
            request.headers.add("Authorization", "Bearer \(self.token)")
            return try await self.inner.send(request)
        }
    }

    static func manifest(_ name: String) throws -> [JSONTree] {
        let data = try Data(contentsOf: Self.root.appending(path: "manifests/\(name).yaml"))
        return ManifestReader.read(Array(data), file: name).objects.map { JSONTree($0.value) }
    }

    static func object(_ yaml: String) throws -> JSONTree { try #require(JSONTree(yaml: Array(yaml.utf8))) }

    /// Runs one process of the controller until `body` returns.
    ///
    /// - Parameter patienceMillis: Long unless the test waits for a failure, so that a slow machine causes none.
    func run(
        buys: Bool = false, patienceMillis: Int64 = 600_000, _ body: (Controller) async throws -> Void
    ) async throws {
        var (options, configuration) = (ControllerOptions(), BerthConfiguration())
        (options.bookingTimes.patienceMillis, options.bookingTimes.impossibleMillis) = (patienceMillis, patienceMillis)
        if buys {
            var pool = PoolSettings(name: "gpus", instanceTypes: ["gpu-8"], zones: ["z"])
            (pool.capacityTypes, pool.provider) = ([.spot], .ec2Fleet(launchTemplateID: "lt-1", subnets: [:]))
            pool.machineTypes = [
                .init(
                    name: "gpu-8", cpuCount: 96, memoryMiB: 1 << 20, deviceResource: .nvidiaGPU, deviceCount: 8,
                    monthlyInterruptionPercent: 5)
            ]
            pool.prices = [.init(instanceType: "gpu-8", capacityType: .spot, zone: "z", microUSDPerHour: 9_000_000)]
            configuration.pools = [pool]
            options.capacity = CapacityOptions(provider: self.cloud)
            options.capacity?.idleDelay = .seconds(1)
            options.capacity?.settleDelay = .milliseconds(200)
        }
        let controller = Controller(self.own, configuration: configuration, options: options)
        let running = Task { try await controller.run() }
        defer { running.cancel() }
        try await eventually("the controller leads") { await controller.isLeader }
        try await body(controller)
        running.cancel()
        _ = await running.result
    }

    // MARK: Objects

    static func path(_ object: JSONTree, named: Bool = true) -> ResourcePath {
        ResourcePath(
            apiVersion: object["apiVersion"]?.string ?? "", plural: (object["kind"]?.string ?? "").lowercased() + "s",
            namespace: object[path: ["metadata", "namespace"]]?.string,
            name: named ? object[path: ["metadata", "name"]]?.string : nil)
    }

    static func request(_ name: String) -> ResourcePath {
        ResourcePath(
            apiVersion: "autoscaling.x-k8s.io/v1", plural: "provisioningrequests", namespace: "vision", name: name)
    }

    func create(_ object: JSONTree) async throws {
        try await self.client.create(object, in: Self.path(object, named: false))
        guard let status = object["status"] else { return }
        try await self.client.patch(Self.path(object).subresource("status"), .merge, ["status": status])
    }

    func addNode(_ name: String, labels: String = "", providerID: String = "") async throws {
        try await self.create(
            Self.object(
                """
                {apiVersion: v1, kind: Node, metadata: {name: \(name), labels: {\(labels)kubernetes.io/hostname: \(name)}},
                 spec: {providerID: "\(providerID)"}, status: {conditions: [{type: Ready, status: "True"}],
                 allocatable: {cpu: "96", memory: 1000Gi, pods: "110", nvidia.com/gpu: "8"}}}
                """))
    }

    func status(_ request: String) async throws -> RequestStatus {
        let value = try await self.client.get(Self.request(request)).root
        return ProvisioningClass.status(
            of: ManifestObject(apiVersion: "", kind: "", value: value, origin: .init(file: "")))
    }

    func wait(for phase: RequestStatus.Phase, of request: String) async throws {
        try await eventually("\(request) is \(phase)") { try await self.status(request).phase == phase }
    }
}

/// The limit only ends a test that hangs.
func eventually(_ what: String, _ isSo: () async throws -> Bool) async throws {
    for _ in 0..<10_000 {
        if try await isSo() { return }
        try await Task.sleep(for: .milliseconds(20))
    }
    Issue.record("did not happen: \(what)")
    throw CancellationError()
}
