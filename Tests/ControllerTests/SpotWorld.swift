import CloudProviders
import ClusterImport
import ControlLoop
import FakeKubernetesAPI
import Foundation
import HTTPTransport
import KubernetesAPI
import KubernetesClient
import LoopImport
import SchedulingModel
import SimulatedProvider
import Synchronization
import Testing

@testable import Controller

/// A simulated cluster: bought machines register as nodes, kubelets start and end pods, and owners recreate their pods.
/// The controller buys nodes for it, with the permissions from `manifests/`.
final class SpotWorld: Sendable {
    static let zones = ["zone-a", "zone-b"]
    static let pods = ResourcePath(apiVersion: "v1", plural: "pods", namespace: "default")

    let server: InProcessTransport
    let client: KubernetesClient
    let bearer: BearerTransport
    let cloud: SimulatedNodePoolProvider
    let configuration: BerthConfiguration
    private let leading: Mutex<Controller>
    private let lines = Lines()
    private let kubelets = Mutex(SimulatedKubelets(startSeconds: 0))
    private let owned = Mutex<[String: JSONTree]>([:])

    final class Lines: Sendable {
        private let texts = Mutex<[String]>([])

        func add(_ text: String) { self.texts.withLock { $0.append(text) } }

        var all: [String] { self.texts.withLock { $0 } }
    }

    /// - Parameter capacity: The number of spot machines that each zone can provide.
    convenience init(capacity: [String: Int]) throws {
        try self.init(
            capacity: Dictionary(uniqueKeysWithValues: capacity.map { (BuyingWorld.offering($0.key), $0.value) }),
            configuration: BuyingWorld.configuration(zones: Self.zones, priceStepMicroUSD: 1))
    }

    init(capacity: [OfferingKey: Int], configuration: BerthConfiguration) throws {
        let (server, token) = try BuyingWorld.server(components: ["buy-nodes"])
        self.server = InProcessTransport(server)
        self.client = KubernetesClient(transport: self.server)
        self.bearer = BearerTransport(self.server, token: token)
        self.cloud = SimulatedNodePoolProvider(capacity: capacity)
        self.configuration = configuration
        self.leading = Mutex(
            Self.controller(
                "one", self.bearer, configuration, CapacityOptions(provider: self.cloud), Journal.silent))
    }

    private static func controller(
        _ identity: String, _ bearer: BearerTransport, _ configuration: BerthConfiguration, _ buying: CapacityOptions,
        _ journal: Journal
    ) -> Controller {
        var options = ControllerOptions()
        options.identity = identity
        options.leaseNamespace = "berth-system"
        options.capacity = buying
        return Controller(
            KubernetesClient(transport: bearer), configuration: configuration, options: options, journal: journal)
    }

    /// The running controller, or the last one that ran.
    var controller: Controller { self.leading.withLock { $0 } }

    /// Runs a controller and the simulated cluster until `body` returns. Each call stands for a new process: the
    /// previous one has ended and released its lease.
    ///
    /// - Parameter change: Changes the controller's options.
    func run(
        as identity: String = "one", _ change: (inout CapacityOptions) -> Void = { _ in },
        _ body: () async throws -> Void
    ) async throws {
        var buying = CapacityOptions(provider: self.cloud)
        buying.settleDelay = .milliseconds(500)
        change(&buying)
        let process = Self.controller(
            identity, self.bearer, self.configuration, buying, Journal { [lines] in lines.add($0) })
        self.leading.withLock { $0 = process }
        let controller = Task { try await process.run() }
        let world = Task { await self.goOn() }
        defer {
            controller.cancel()
            world.cancel()
        }
        try await body()
        controller.cancel()
        world.cancel()
        _ = await controller.result
        await world.value
    }

    // MARK: Simulated cluster

    private func goOn() async {
        while !Task.isCancelled {
            self.server.withServer { server in self.kubelets.withLock { $0.step(&server) } }
            try? await self.joinMachines()
            try? await self.makePods()
            try? await Task.sleep(for: .milliseconds(50))
        }
    }

    /// Creates nodes for new machines, and deletes the nodes of machines that no longer exist.
    private func joinMachines() async throws {
        let machines = try await self.cloud.machines(of: "gpus")
        let nodes = Set(try await self.client.list(.nodes).objects.map(\.key.name))
        for machine in machines where !nodes.contains(machine.id.rawValue) { try await self.client.join(machine) }
        let names = Set(machines.map(\.id.rawValue))
        for node in nodes where !names.contains(node) { try await self.client.delete(.node(node)) }
    }

    private func makePods() async throws {
        let present = Set(try await self.client.list(Self.pods).objects.map(\.key.name))
        for (name, pod) in self.owned.withLock({ $0 }) where !present.contains(name) {
            try await self.client.create(pod, in: Self.pods)
        }
    }

    // MARK: User actions

    func addGang(_ name: String, members: [String], minMember: Int64) async throws {
        try await self.client.addPodGroup(name, minMember: minMember)
        for member in members { self.addOwnedPod(member, group: name) }
    }

    /// Adds a pod that is recreated under the same name until `endPod` is called.
    func addOwnedPod(
        _ name: String, gpus: Int64 = 8, group: String? = nil, mayMove: Bool = true, runTime: String? = nil
    ) {
        let amounts: JSONTree = ["cpu": "8", "nvidia.com/gpu": .string("\(gpus)")]
        let labels: JSONTree = group.map { ["scheduling.x-k8s.io/pod-group": .string($0)] } ?? ["app": .string(name)]
        var annotations: JSONTree = mayMove ? [:] : ["karpenter.sh/do-not-disrupt": "true"]
        annotations["berth.dev/checkpoint-every"] = "30m"
        annotations["berth.dev/run-time"] = runTime.map(JSONTree.string)
        let pod: JSONTree = [
            "metadata": [
                "name": .string(name), "labels": labels,
                "annotations": annotations,
                "ownerReferences": [
                    [
                        "apiVersion": "batch/v1", "kind": "Job", "name": .string(group ?? name), "uid": "owner",
                        "controller": .boolean(true),
                    ]
                ],
            ],
            "spec": [
                "schedulerName": "berth", "terminationGracePeriodSeconds": 1,
                "containers": [
                    ["name": "main", "image": "i", "resources": ["requests": amounts, "limits": amounts]]
                ],
            ],
        ]
        self.owned.withLock { $0[name] = pod }
    }

    /// Deletes the pod for good: its owner does not recreate it.
    func endPod(_ name: String) async throws {
        self.owned.withLock { $0[name] = nil }
        try await self.client.delete(.pod("default", name))
    }

    /// The cloud announces that it takes the node's machine in two seconds, until a leader has taken the notice.
    func interrupt(_ node: String) async throws {
        let now = Int64(Date().timeIntervalSince1970)
        let notice = CloudNotice(
            machine: MachineID(node), kind: .spotInterruption, saidAtSeconds: now, takenAtSeconds: now + 2)
        try await eventually("the notice is taken") { await self.controller.take(notice) }
    }

    func taint(_ node: String, _ taint: JSONTree) async throws {
        try await self.client.patch(.node(node), .merge, ["spec": ["taints": [taint]]])
    }

    func setCondition(_ node: String, _ condition: JSONTree) async throws {
        try await self.client.patch(
            ResourcePath.node(node).subresource("status"), .strategic, ["status": ["conditions": [condition]]])
    }

    // MARK: Observations

    func pod(_ name: String) async throws -> JSONTree? {
        let pods = try await self.client.list(Self.pods).objects
        return pods.first { $0.key.name == name }.map { JSONTree($0.value) }
    }

    /// The node on which the pod runs.
    func runs(_ name: String) async throws -> String? {
        guard let pod = try await self.pod(name), pod[path: ["status", "phase"]]?.string == "Running",
            pod["metadata"]?["deletionTimestamp"] == nil
        else { return nil }
        return pod[path: ["spec", "nodeName"]]?.string
    }

    func checkpoint(_ name: String) async throws -> String? {
        try await self.pod(name)?[path: ["metadata", "annotations", "berth.dev/checkpoint-by"]]?.string
    }

    func taints(of node: String) async throws -> [String] {
        let taints = try await self.client.list(.nodes).objects.first { $0.key.name == node }?.value["spec"]?["taints"]
        return taints.map { $0.elements.compactMap { $0["key"]?.string } } ?? []
    }

    /// The pods for which there is an event with this reason.
    func told(_ reason: String) async throws -> Set<String> {
        let path = ResourcePath(apiVersion: "events.k8s.io/v1", plural: "events", namespace: "default")
        let events = try await self.client.list(path).objects.filter { $0.value["reason"]?.string == reason }
        return Set(events.compactMap { $0.value["regarding"]?["name"]?.string })
    }

    /// All entries of the audit log, in order.
    var audit: [JSONTree] {
        self.lines.all.compactMap { JSONTree(parsing: $0) }.filter { $0["level"]?.string == "audit" }
    }

    func claims() async throws -> [LaunchClaim] {
        try await self.client.launchClaims().compactMap(LaunchClaimObject.claim)
    }

    /// Whether the log has a line with this message.
    func hasLogged(_ message: String) -> Bool {
        self.lines.all.contains { JSONTree(parsing: $0)?["message"]?.string == message }
    }

    /// The position of the first matching entry with this action in the audit log.
    func position(_ action: String, _ matches: (JSONTree) -> Bool = { _ in true }) -> Int? {
        self.audit.firstIndex { $0["action"]?.string == action && matches($0) }
    }
}
