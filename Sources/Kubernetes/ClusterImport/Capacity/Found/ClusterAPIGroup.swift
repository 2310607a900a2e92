import KubernetesAPI
import SchedulingModel

/// Derives pools from MachineDeployments and MachinePools that have cluster-autoscaler's capacity annotations.
enum ClusterAPIGroup {
    private static let prefix = "capacity.cluster-autoscaler.kubernetes.io/"
    private static let maxSize = "cluster.x-k8s.io/cluster-api-autoscaler-node-group-max-size"

    /// Nil if the group has no accelerators, or if its annotations do not give the CPU and memory of its machines.
    static func pool(_ object: ManifestObject, besides nodes: [FoundNode]) -> FoundPool? {
        guard let kind = ProviderSetting.ClusterAPIGroups.Kind(rawValue: object.kind) else { return nil }
        let annotations = object.value["metadata"]?["annotations"]
        func amount(_ name: String) -> Int64 {
            let quantity = annotations?[Self.prefix + name]?.string.flatMap { try? Quantity(parsing: $0) }
            return quantity?.units(rounding: .down) ?? 0
        }
        let (cpus, memory, devices) = (amount("cpu"), amount("memory") >> 20, amount("gpu-count"))
        guard cpus > 0, memory > 0, devices > 0 else { return nil }
        let pairs = (annotations?[Self.prefix + "labels"]?.string ?? "").split(separator: ",")
            .map { $0.split(separator: "=", maxSplits: 1).map(String.init) }
        let labels = Dictionary(pairs.filter { $0.count == 2 }.map { ($0[0], $0[1]) }) { $1 }
        let name = object.key.name
        let template = object.value["spec"]?["template"]?["spec"]
        let type = labels["node.kubernetes.io/instance-type"] ?? template?["infrastructureRef"]?["name"]?.string ?? name
        let zone = labels["topology.kubernetes.io/zone"] ?? template?["failureDomain"]?.string ?? "any"
        var settings = PoolSettings(name: name, instanceTypes: [type], zones: [zone])
        settings.capacityTypes = [.onDemand]
        settings.taints = KarpenterNodePool.taints(template?["taints"])
        if let most = annotations?[Self.maxSize]?.string.flatMap({ Int($0) }) {
            // Subtract only the nodes that Berth did not buy. Berth already counts its own nodes against `maxNodes`.
            let bought = nodes.count { $0.labels[NodePool.label] == name }
            let present = Int(clamping: object.value["spec"]?["replicas"]?.integer ?? 1) - bought
            settings.maxNodes = max(0, most - max(0, present))
        }
        settings.machineTypes = [
            .init(
                name: type, cpuCount: cpus, memoryMiB: memory,
                deviceResource: ResourceName(annotations?[Self.prefix + "gpu-type"]?.string ?? "nvidia.com/gpu"),
                deviceCount: Int(clamping: min(devices, 1024)))
        ]
        settings.machineTypes[0].deviceDriver = annotations?[Self.prefix + "dra-driver"]?.string
        settings.provider = .clusterAPI(
            .init(namespace: object.key.namespace, kind: kind, groups: [.init(name: name)]))
        if object.isBeingDeleted { settings.maxNodes = 0 }
        var pool = FoundPool(settings, source: "\(object.kind) \(object.key.namespace)/\(name)")
        if settings.maxNodes == 0 {
            pool.closure = object.isBeingDeleted ? "it is being deleted" : "it has reached its maximum size (max-size)"
        }
        return pool
    }
}
