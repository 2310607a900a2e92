import CloudProviders
import ClusterImport
import FakeKubernetesAPI
import Foundation
import HTTPTransport
import KubernetesAPI
import KubernetesClient
import SchedulingModel

@testable import Controller

/// Setup shared by the tests in which the controller buys nodes.
enum BuyingWorld {
    /// A fake API server with the controller's service account and the permissions from `manifests/`, and the account's
    /// token.
    ///
    /// - Parameter components: Folders of `manifests/components` whose `rbac.yaml` is applied.
    static func server(components: [String]) throws -> (server: FakeAPIServer, token: String) {
        var server = FakeAPIServer(now: { Int64(Date().timeIntervalSince1970) })
        server.define(group: "scheduling.x-k8s.io", version: "v1alpha1", plural: "podgroups", kind: "PodGroup")
        let manifests =
            try ["namespace.yaml", "service-account.yaml", "rbac.yaml"].flatMap { try PermissionTests.objects($0) }
            + components.flatMap { try PermissionTests.objects("rbac.yaml", in: "components/\($0)") }
        try server.restore(manifests)
        let token = server.issueToken(namespace: "berth-system", serviceAccount: "berth") ?? ""
        return (server, token)
    }

    /// A controller that buys through objects in the cluster, and deletes nodes that have been empty for a second.
    static func controller(_ own: KubernetesClient, _ configuration: BerthConfiguration) async -> Controller {
        let fence = LeadershipFence()
        let outside = AWSEnvironment(
            variables: [:], readFile: { _ in nil },
            connect: { _ throws(HTTPTransportError) in throw HTTPTransportError(.connectFailed) },
            now: { Int64(Date().timeIntervalSince1970) })
        let providers = await NodePoolProviders(
            configuration, in: ProviderEnvironment(aws: outside, kubernetes: own.fenced(by: fence)))
        var options = ControllerOptions()
        options.identity = "one"
        options.leaseNamespace = "berth-system"
        var capacity = CapacityOptions(provider: providers, fence: fence)
        capacity.idleDelay = .seconds(1)
        capacity.settleDelay = .milliseconds(500)
        options.capacity = capacity
        return Controller(own, configuration: configuration, options: options)
    }

    static func offering(_ zone: String) -> OfferingKey {
        OfferingKey(instanceType: "gpu-8", zone: zone, capacityType: .spot)
    }

    /// A pool of spot machines with eight GPUs each from a simulated cloud. The first zone is the cheapest.
    static func configuration(zones: [String], priceStepMicroUSD: Int64) -> BerthConfiguration {
        var pool = PoolSettings(name: "gpus", instanceTypes: ["gpu-8"], zones: zones)
        pool.capacityTypes = [.spot]
        // Only marks the pool as one to buy from. The calls go to the provider in the controller's options.
        pool.provider = .ec2Fleet(launchTemplateID: "lt-1", subnets: [:])
        pool.machineTypes = [
            .init(
                name: "gpu-8", cpuCount: 96, memoryMiB: 1 << 20, deviceResource: .nvidiaGPU, deviceCount: 8,
                monthlyInterruptionPercent: 5)
        ]
        pool.prices = zones.enumerated().map { index, zone in
            .init(
                instanceType: "gpu-8", capacityType: .spot, zone: zone,
                microUSDPerHour: 9_000_000 + Int64(index) * priceStepMicroUSD)
        }
        var configuration = BerthConfiguration()
        configuration.pools = [pool]
        return configuration
    }
}

extension KubernetesClient {
    /// Adds a PodGroup of scheduler-plugins.
    func addPodGroup(_ name: String, minMember: Int64) async throws {
        let version = "scheduling.x-k8s.io/v1alpha1"
        try await self.create(
            [
                "apiVersion": .string(version), "kind": "PodGroup", "metadata": ["name": .string(name)],
                "spec": ["minMember": .integer(minMember)],
            ], in: ResourcePath(apiVersion: version, plural: "podgroups", namespace: "default"))
    }

    /// Adds a gated pod with eight GPUs that belongs to the pod group `pair`.
    func addGatedMember(_ name: String) async throws {
        let amounts: JSONTree = ["cpu": "8", "nvidia.com/gpu": "8"]
        try await self.create(
            [
                "metadata": ["name": .string(name), "labels": ["scheduling.x-k8s.io/pod-group": "pair"]],
                "spec": [
                    "schedulingGates": [["name": "berth.dev/placement"]],
                    "containers": [
                        ["name": "main", "image": "i", "resources": ["requests": amounts, "limits": amounts]]
                    ],
                ],
            ], in: ResourcePath(apiVersion: "v1", plural: "pods", namespace: "default"))
    }

    /// Creates the node of a bought machine, as its kubelet would.
    func join(_ machine: LaunchedMachine) async throws {
        let name = JSONTree.string(machine.id.rawValue)
        let amounts: JSONTree = ["cpu": "96", "memory": "1000Gi", "pods": "110", "nvidia.com/gpu": "8"]
        try await self.create(
            [
                "metadata": [
                    "name": name,
                    "labels": [
                        "kubernetes.io/hostname": name, "berth.dev/pool": "gpus",
                        "topology.kubernetes.io/zone": .string(machine.offering.zone),
                    ],
                ],
                "spec": ["providerID": .string(machine.providerID ?? "")],
                "status": ["allocatable": amounts, "conditions": [["type": "Ready", "status": "True"]]],
            ], in: .nodes)
    }
}
