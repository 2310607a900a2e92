import KubernetesAPI

/// The kinds that describe the cluster and its pods.
extension ObjectKind {
    static let namespace = ObjectKind("Namespace", plural: "namespaces", isClusterWide: true, readAs: Namespace.self)
    static let volume = ObjectKind(
        "PersistentVolume", plural: "persistentvolumes", isClusterWide: true, readAs: PersistentVolume.self)
    static let volumeClaim = ObjectKind(
        "PersistentVolumeClaim", plural: "persistentvolumeclaims", readAs: PersistentVolumeClaim.self)
    static let node = ObjectKind("Node", plural: "nodes", isClusterWide: true, readAs: Node.self)
    static let pod = ObjectKind("Pod", plural: "pods", readAs: Pod.self)
    static let limitRange = ObjectKind("LimitRange", plural: "limitranges", isWatched: false, readAs: LimitRange.self)
    static let resourceQuota = ObjectKind(
        "ResourceQuota", plural: "resourcequotas", readAs: ResourceQuota.self)
    static let priorityClass = ObjectKind(
        "PriorityClass.scheduling.k8s.io", plural: "priorityclasses", isClusterWide: true, readAs: PriorityClass.self)
    static let budget = ObjectKind(
        "PodDisruptionBudget.policy", plural: "poddisruptionbudgets", readAs: PodDisruptionBudget.self)
    static let runtimeClass = ObjectKind(
        "RuntimeClass.node.k8s.io", plural: "runtimeclasses", isClusterWide: true, isWatched: false,
        readAs: RuntimeClass.self)
    static let storageClass = ObjectKind(
        "StorageClass.storage.k8s.io", plural: "storageclasses", isClusterWide: true, readAs: StorageClass.self)
    static let csiNode = ObjectKind(
        "CSINode.storage.k8s.io", plural: "csinodes", isClusterWide: true, readAs: CSINode.self)
    static let csiDriver = ObjectKind(
        "CSIDriver.storage.k8s.io", plural: "csidrivers", isClusterWide: true, readAs: CSIDriver.self)
    static let storageCapacity = ObjectKind(
        "CSIStorageCapacity.storage.k8s.io", plural: "csistoragecapacities", readAs: CSIStorageCapacity.self)
    static let nodeResourceTopology = ObjectKind(
        "NodeResourceTopology.topology.node.k8s.io", plural: "noderesourcetopologies", isClusterWide: true,
        readAs: NodeResourceTopology.self)
    static let nodeClaim = ObjectKind(
        "NodeClaim.karpenter.sh", plural: "nodeclaims", isClusterWide: true, readAs: NodeClaimExpiry.self)
    static let resourceSlice = ObjectKind(
        "ResourceSlice.resource.k8s.io", plural: "resourceslices", isClusterWide: true, about: .devices,
        readAs: ResourceSlice.self)
    static let deviceClass = ObjectKind(
        "DeviceClass.resource.k8s.io", plural: "deviceclasses", isClusterWide: true, about: .devices,
        readAs: DeviceClass.self)
    static let deviceTaintRule = ObjectKind(
        "DeviceTaintRule.resource.k8s.io", plural: "devicetaintrules", isClusterWide: true, about: .devices,
        readAs: DeviceTaintRule.self)
    static let resourceClaim = ObjectKind(
        "ResourceClaim.resource.k8s.io", plural: "resourceclaims", about: .devices, readAs: ResourceClaim.self)
    static let resourceClaimTemplate = ObjectKind(
        "ResourceClaimTemplate.resource.k8s.io", plural: "resourceclaimtemplates", about: .devices,
        readAs: ResourceClaimTemplate.self)
    static let computeDomain = ObjectKind(
        "ComputeDomain.resource.nvidia.com", plural: "computedomains", about: .devices, readAs: ComputeDomain.self)

    /// The core kinds are listed from a cluster in this order, so pods come after the objects that they refer to.
    static let basic: [ObjectKind] = [
        .namespace, .volume, .volumeClaim, .resourceQuota, .node, .pod, .limitRange, .priorityClass, .budget,
        .runtimeClass, .storageClass, .csiNode, .csiDriver, .storageCapacity, .resourceSlice, .deviceClass,
        .deviceTaintRule, .resourceClaim, .resourceClaimTemplate, .computeDomain, .nodeResourceTopology, .nodeClaim,
    ]

    /// The kinds for which the import has to distinguish an empty list from a list that was not read.
    static let provenEmptyByList: [ObjectKind] = [
        .volume, .volumeClaim, .storageClass, .csiNode, .csiDriver, .storageCapacity, .resourceSlice,
    ]
}
