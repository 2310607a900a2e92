import ClusterImport
import ClusterReading
import FakeKubernetesAPI
import Foundation
import HTTPTransport
import KubernetesAPI
import KubernetesClient
import LoopImport
import SchedulingModel
import Synchronization
import Testing

@testable import Controller

extension FakeAPIServer {
    mutating func defineGroups() {
        self.define(group: "scheduling.x-k8s.io", version: "v1alpha1", plural: "podgroups", kind: "PodGroup")
    }
}

/// A cluster on the fake API server, with controllers that run against it.
final class Cluster: Sendable {
    let transport: FaultyTransport
    let client: KubernetesClient
    let lines = Mutex<[String]>([])

    /// - Parameter hasGroups: Whether the PodGroup resource of scheduler-plugins is installed.
    init(hasGroups: Bool = true) {
        var server = FakeAPIServer(now: { Int64(Date().timeIntervalSince1970) })
        if hasGroups { server.defineGroups() }
        self.transport = FaultyTransport(InProcessTransport(server))
        self.client = KubernetesClient(transport: self.transport)
    }

    func controller(
        _ identity: String = "one", dryRun: Bool = false, configuration: BerthConfiguration = BerthConfiguration()
    ) -> Controller {
        var options = ControllerOptions()
        options.identity = identity
        options.isDryRun = dryRun
        options.leaseNamespace = "default"
        options.leaseDuration = .seconds(15)
        options.discoveryInterval = .milliseconds(200)
        return Controller(
            self.client, configuration: configuration, options: options,
            journal: Journal { line in self.lines.withLock { $0.append(line) } })
    }

    /// Runs a controller until `body` returns.
    func withController(_ controller: Controller, _ body: () async throws -> Void) async throws {
        let running = Task { try await controller.run() }
        do { try await body() } catch {
            running.cancel()
            throw error
        }
        running.cancel()
        _ = await running.result
        #expect(self.transport.server.openWatchCount == 0)
    }

    // MARK: Objects

    func addNode(_ name: String, gpus: Int = 8, clique: String? = nil) async throws {
        let amounts: JSONTree = [
            "cpu": "96", "memory": "1000Gi", "pods": "110", "nvidia.com/gpu": .string("\(gpus)"),
        ]
        var labels: JSONTree = [
            "kubernetes.io/hostname": .string(name), "nvidia.com/gpu.product": "NVIDIA-H100-80GB-HBM3",
        ]
        if let clique { labels["nvidia.com/gpu.clique"] = .string(clique) }
        try await self.client.create(
            [
                "metadata": ["name": .string(name), "labels": labels],
                "status": ["allocatable": amounts, "conditions": [["type": "Ready", "status": "True"]]],
            ], in: .nodes)
    }

    func addGroup(_ name: String, minMember: Int64) async throws {
        try await self.client.addPodGroup(name, minMember: minMember)
    }

    func addPod(
        _ name: String, gpus: Int = 8, group: String? = nil, gated: Bool = false, scheduler: String? = nil,
        further: JSONTree = [:], change: (inout JSONTree) -> Void = { _ in }
    ) async throws {
        var amounts: JSONTree = ["cpu": "8", "nvidia.com/gpu": .string("\(gpus)")]
        for member in further.members { amounts[member.key] = member.value }
        var pod: JSONTree = [
            "metadata": ["name": .string(name)],
            "spec": [
                "containers": [["name": "main", "image": "i", "resources": ["requests": amounts, "limits": amounts]]]
            ],
        ]
        if let group { pod[path: ["metadata", "labels", "scheduling.x-k8s.io/pod-group"]] = .string(group) }
        if gated { pod[path: ["spec", "schedulingGates"]] = [["name": "berth.dev/placement"]] }
        if let scheduler { pod[path: ["spec", "schedulerName"]] = .string(scheduler) }
        change(&pod)
        try await self.client.create(pod, in: ResourcePath(apiVersion: "v1", plural: "pods", namespace: "default"))
    }

    /// Adds a node without GPUs of a device plugin, whose driver publishes so many devices of the class `gpu`.
    func addDevices(_ count: Int, of driver: String, on node: String) async throws {
        try await self.addNode(node, gpus: 0)
        let devices = (0..<count).map { JSONTree.object([.init("name", .string("gpu-\($0)"))]) }
        let pool: JSONTree = ["name": .string(node), "generation": 1, "resourceSliceCount": 1]
        let spec: JSONTree = [
            "driver": .string(driver), "nodeName": .string(node), "pool": pool, "devices": .array(devices),
        ]
        var path = ResourcePath(apiVersion: "resource.k8s.io/v1", plural: "resourceslices")
        try await self.client.create(["metadata": ["name": .string("\(node)-gpus")], "spec": spec], in: path)
        path.plural = "deviceclasses"
        let selector: JSONTree = ["cel": ["expression": .string("device.driver == '\(driver)'")]]
        try await self.client.create(
            ["metadata": ["name": "gpu"], "spec": ["selectors": [selector]]], in: path)
    }

    /// Adds a pod that Berth binds, with a claim of the same name for one device of the class `gpu`.
    func addClaimingPod(_ name: String) async throws {
        let request: JSONTree = ["name": "gpu", "exactly": ["deviceClassName": "gpu"]]
        try await self.client.create(
            ["metadata": ["name": .string(name)], "spec": ["devices": ["requests": [request]]]],
            in: ResourcePath(apiVersion: "resource.k8s.io/v1", plural: "resourceclaims", namespace: "default"))
        try await self.client.create(
            [
                "metadata": ["name": .string(name)],
                "spec": [
                    "schedulerName": "berth", "containers": [["name": "main", "image": "i"]],
                    "resourceClaims": [["name": "devices", "resourceClaimName": .string(name)]],
                ],
            ], in: ResourcePath(apiVersion: "v1", plural: "pods", namespace: "default"))
    }

    func pod(_ name: String) async throws -> JSONTree {
        JSONTree(try await self.client.get(.pod("default", name)).root)
    }

    func node(of name: String) async throws -> String? {
        try await self.pod(name)[path: ["spec", "nodeName"]]?.string
    }

    func pin(of name: String) async throws -> String? {
        ObservedPodReader.pinnedNode(try await self.client.get(.pod("default", name)).root)?.rawValue
    }

    func isGated(_ name: String) async throws -> Bool {
        !ObservedPodReader.gates(of: try await self.client.get(.pod("default", name)).root).isEmpty
    }

    func condition(_ type: String, of name: String) async throws -> JSONTree? {
        try await self.pod(name)[path: ["status", "conditions"]]?.elements.first { $0["type"]?.string == type }
    }
}

/// Waits for a condition. One attempt counts as at most 40 ms, so the wait is longer if other tests keep the threads busy.
func eventually(_ what: String, within limit: Duration = .seconds(120), _ isSo: () async throws -> Bool) async throws {
    var waited = Duration.zero
    while waited < limit {
        let start = ContinuousClock.now
        if try await isSo() { return }
        // An attempt costs requests, so a long wait makes fewer.
        let pause = min(.milliseconds(10) + waited / 40, .milliseconds(250))
        try await Task.sleep(for: pause)
        waited += min(.now - start, pause + .milliseconds(40))
    }
    Issue.record("did not happen: \(what)")
    // End the test here: its later steps depend on this condition and would time out as well.
    throw CancellationError()
}

extension KubernetesClient {
    /// The launch claims in Berth's namespace, without its other ConfigMaps.
    func launchClaims() async throws -> [ManifestObject] {
        let claims = ListSelection(labelSelector: LaunchClaimObject.label)
        return try await self.list(LaunchClaimObject.collection("berth-system"), claims).objects
    }

    /// The zones of the nodes that the pods are pinned to. Pods without a pin are left out.
    func zonesOfPins(of names: [String]) async throws -> [String] {
        let nodes = try await self.list(.nodes).objects
        var zones: [String] = []
        for pod in names {
            guard let pin = ObservedPodReader.pinnedNode(try await self.get(.pod("default", pod)).root),
                let node = nodes.first(where: { $0.key.name == pin.rawValue })
            else { continue }
            zones.append(node.value["metadata"]?["labels"]?["topology.kubernetes.io/zone"]?.string ?? "")
        }
        return zones
    }
}
