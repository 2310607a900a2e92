import KubernetesAPI
import SchedulingModel

/// A node group of EKS, AKS, GKE or Karpenter, found by the label that its nodes carry.
struct FoundNodeGroup {
    private enum Platform: CaseIterable {
        case karpenter, eks, aks, gke

        var label: String {
            switch self {
            case .karpenter: "karpenter.sh/nodepool"
            case .eks: "eks.amazonaws.com/nodegroup"
            case .aks: "kubernetes.azure.com/agentpool"
            case .gke: "cloud.google.com/gke-nodepool"
            }
        }

        var title: String {
            switch self {
            case .karpenter: "nodes of NodePool"
            case .eks: "EKS node group"
            case .aks: "AKS node pool"
            case .gke: "GKE node pool"
            }
        }
    }

    /// The group that the node's labels name; nil if it is in none.
    static func name(in labels: [String: String]) -> String? {
        Platform.allCases.lazy.compactMap { labels[$0.label] }.first
    }

    /// Node labels of managed clusters that pods commonly select. A pool copies these and the user's own labels from
    /// its nodes.
    private static let selected = [
        "cloud.google.com/gke-accelerator", "cloud.google.com/gke-tpu-accelerator", "cloud.google.com/gke-tpu-topology",
        "cloud.google.com/gke-spot", "cloud.google.com/gke-flex-start", "cloud.google.com/gke-queued",
        "cloud.google.com/gke-preemptible", "kubernetes.azure.com/scalesetpriority", "kubernetes.azure.com/accelerator",
        "cloud.google.com/reservation-name", "cloud.google.com/reservation-project",
        "cloud.google.com/reservation-affinity", "cloud.google.com/placement-policy-name",
        "cloud.google.com/compute-class",
    ]

    /// - Parameters:
    ///   - known: The names of the Karpenter NodePools in the input. Their nodes are skipped, because those pools are
    ///     derived from the NodePool objects.
    ///   - knowsNodePools: Whether the input would have the NodePool of a node if it could be read.
    static func pools(in cluster: FoundObjects, besides known: Set<String>, knowsNodePools: Bool) -> [FoundPool] {
        Platform.allCases.flatMap { platform in
            let own = cluster.nodes.filter { $0.machine != nil && $0.labels[platform.label] != nil }
                .filter { platform != .karpenter || !known.contains($0.labels[platform.label] ?? "") }
            // One NodePool may have been several pools, and Berth scales down a node by the name of its pool.
            let groups = Dictionary(grouping: own) {
                (platform == .karpenter && knowsNodePools ? $0.labels[NodePool.label] : nil)
                    ?? $0.labels[platform.label] ?? ""
            }
            return groups.sorted { $0.key < $1.key }.compactMap { name, nodes -> FoundPool? in
                guard var pool = Self.pool(name, nodes, platform, cluster.catalog) else { return nil }
                guard platform == .karpenter else { return pool }
                if knowsNodePools {
                    // The pool remains, so that Berth can scale down the nodes that it bought.
                    pool.closure = "the NodePool does not exist or cannot be read, so its rules are unknown"
                    (pool.settings.maxNodes, pool.mostNodes) = (0, 0)
                    // Deleting a NodeClaim needs no node class.
                    let unknown = ProviderSetting.NodeClaims(
                        nodeClass: .init(group: "karpenter.sh", kind: "Unknown", name: "unknown"))
                    pool.settings.provider = pool.settings.provider ?? .nodeClaims(unknown)
                } else {
                    pool.notes.append(
                        "NodePool \(name) is not in the input, so its limits and requirements are unknown")
                }
                return pool
            }
        }
    }

    /// See `FoundPool.omittedNodeGroups`.
    static func slicedGroups(among objects: [ManifestObject]) -> [String] {
        let sliced: [FoundNode] = objects.filter { node in
            let amounts: JSONValue? = node.value["status"]?["capacity"] ?? node.value["status"]?["allocatable"]
            return amounts?.members.contains { $0.key.hasPrefix("nvidia.com/mig-") && $0.value.string != "0" } == true
        }.map(FoundNode.init).filter { $0.machine == nil }
        let titles: [String] = sliced.compactMap { node in
            [Platform.eks, .aks, .gke].lazy.compactMap { platform in
                node.labels[platform.label].map { "\(platform.title) \($0)" }
            }.first
        }
        return Set(titles).sorted().map { "\($0): its nodes offer only MIG slices, which Berth cannot predict" }
    }

    private static func pool(
        _ name: String, _ nodes: [FoundNode], _ platform: Platform, _ catalog: InstanceCatalog
    ) -> FoundPool? {
        let types = Set(nodes.compactMap(\.instanceType)).sorted()
        let zones = Set(nodes.compactMap(\.zone)).sorted()
        guard let first = nodes.first, !types.isEmpty, !zones.isEmpty else { return nil }
        var settings = PoolSettings(name: name, instanceTypes: types, zones: zones)
        settings.capacityTypes = Set(nodes.map(\.capacityType)).sorted()
        settings.machineTypes = types.filter { catalog[$0] == nil }.compactMap { type in
            nodes.lazy.compactMap(\.machine).first { $0.name == type }
        }
        let reserved = nodes.filter { $0.capacityType == .reserved }
        for type in types {
            settings.reservations += zones.filter { zone in
                reserved.contains { $0.zone == zone && $0.instanceType == type }
            }
            .map { CapacityReservation(instanceType: type, zone: $0) }
        }
        settings.taints = first.taints.filter { taint in nodes.allSatisfy { $0.taints.contains(taint) } }
        for (key, value) in first.labels where key == platform.label || Self.isSelected(key) {
            if nodes.allSatisfy({ $0.labels[key] == value }) { settings.labels[key] = value }
        }
        settings.provider = Self.provider(name, nodes, platform)
        var mostNodes = settings.maxNodes
        if let slice = TPUSlice(poolLabels: first.labels, chipsPerHost: first.machine?.deviceCount ?? 0) {
            // The hosts of a dynamic slice have its topology, which new hosts of the group would not have.
            settings.labels[TPUSlice.topologyLabel] = slice.topology
            // The group is one TPU slice or partition and cannot grow. Nodes that Berth bought are subtracted later.
            mostNodes = slice.hostCount
            settings.maxNodes = max(0, mostNodes - nodes.count { $0.labels[NodePool.label] == nil })
        }
        var pool = FoundPool(settings, source: "\(platform.title) \(name)")
        pool.mostNodes = mostNodes
        if settings.provider == nil {
            pool.notes.append("Berth cannot buy nodes for this group, so add them yourself or with its autoscaler")
        }
        return pool
    }

    /// Whether a pool copies this label from its nodes. A label without a domain prefix is assumed to be user-defined.
    private static func isSelected(_ key: String) -> Bool {
        Self.selected.contains(key) || !key.contains("/")
    }

    private static func provider(_ name: String, _ nodes: [FoundNode], _ platform: Platform) -> ProviderSetting? {
        var requests: ProviderSetting.ProvisioningRequests
        switch platform {
        case .karpenter:
            guard let nodeClass = nodes.lazy.compactMap({ $0.labels["karpenter.k8s.aws/ec2nodeclass"] }).first else {
                return nil
            }
            return .nodeClaims(
                .init(nodeClass: .init(group: "karpenter.k8s.aws", kind: "EC2NodeClass", name: nodeClass)))
        case .eks: return nil
        case .aks: requests = .init(provisioningClass: .atomic, namespace: "berth-system")
        case .gke:
            // GKE refuses the queued class for a node pool that has flex-start alone.
            let isQueued = nodes.contains(where: \.isQueued)
            guard isQueued || nodes.allSatisfy({ $0.capacityType == .reserved }) else { return nil }
            requests = .init(provisioningClass: isQueued ? .queued : .atomic, namespace: "berth-system")
        }
        guard Set(nodes.map(\.capacityType)).count == 1 else { return nil }
        requests.nodeSelector = [platform.label: name]
        return .provisioningRequests(requests)
    }
}
