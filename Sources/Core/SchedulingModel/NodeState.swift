/// The planner's view of one node. The snapshot's pods say which resources are in use.
public struct NodeState: Hashable, Sendable {
    public var name: NodeName
    public var labels: [String: String]
    /// Includes `Taint.unschedulable` for a cordoned node and `Taint.notReady` for one that is not ready.
    public var taints: [Taint]
    /// Every resource that the node offers to pods, including `pods`. This is `status.allocatable`, because
    /// `status.capacity` also counts unhealthy devices.
    public var allocatable: ResourceAmounts
    /// At most one pool per resource name.
    public var devicePools: [DevicePool]
    /// One value per level of the snapshot's topology; nil if the label is missing.
    public var topologyPath: [String?]
    public var nvlinkDomain: String?
    /// `spec.providerID`: the cloud's name for the machine. Nil if not set.
    public var providerID: String?
    /// Whether the node must not be scaled down: `karpenter.sh/do-not-disrupt` and similar annotations.
    public var refusesDisruption = false
    /// When the node registered, in seconds since 1970; 0 if unknown.
    public var creationSeconds: Int64 = 0
    /// When the node became not ready, in seconds since 1970; 0 if it is ready, or if the time is unknown.
    public var notReadySinceSeconds: Int64 = 0
    /// When the node's machine is known to end, in seconds since 1970. Only the control loop knows this, and only for
    /// the machines that it bought.
    package var endSeconds: Int64?
    /// Host ports of DaemonSet pods that will run on the node but do not exist yet.
    public var reservedPorts: [HostPort] = []
    /// The maximum number of volumes attached to the node, by CSI driver. A driver that is not listed has no limit.
    public var volumeLimits: [String: Int] = [:]
    /// `status.declaredFeatures`: features that some pods need and that not every kubelet supports.
    public var declaredFeatures: Set<String> = []
    /// Devices that drivers publish for claims on this node. Nil if no driver publishes any.
    public var claimableDevices: DeviceInventory?
    /// Allocated claims on the node's devices that no bound pod uses.
    public var heldClaims: [HeldClaim] = []
    /// The resource name of accelerators that the machine has but the node does not report as allocatable. Nil if there
    /// are no such accelerators.
    public var unreportedDevices: ResourceName?
    /// Read it through `health`.
    package var healthFacts = HealthFacts()

    public init(
        name: NodeName, labels: [String: String] = [:], taints: [Taint] = [],
        allocatable: ResourceAmounts = ResourceAmounts(), devicePools: [DevicePool] = [],
        topologyPath: [String?] = [], nvlinkDomain: String? = nil, providerID: String? = nil
    ) {
        self.name = name
        self.labels = labels
        self.taints = taints
        self.allocatable = allocatable
        self.devicePools = devicePools
        self.topologyPath = topologyPath
        self.nvlinkDomain = nvlinkDomain
        self.providerID = providerID
    }

    /// The machine that the provider ID names: `aws:///us-east-1a/i-0123` is `i-0123`.
    public var machine: MachineID? { self.providerID.flatMap(MachineID.init(providerID:)) }

    /// Whether the node is cordoned, down or unhealthy, so that it accepts no new accelerator pods.
    public var isClosed: Bool { self.isDown || self.taints.contains(.unschedulable) || self.closingReport != nil }

    /// Whether the node has the label that names its domain on the axis. A node without the label cannot meet a
    /// topology requirement on that axis. Other schedulers also treat such a node as outside every domain.
    public func isLabeled(for axis: TopologyAxis) -> Bool {
        switch axis {
        case .level(let index): self.topologyPath.indices.contains(index) && self.topologyPath[index] != nil
        case .label(let key): self.labels[key] != nil
        // Every node is one host, and the GPUs of a host reach each other.
        case .nvlink, .host: true
        }
    }

    /// The node's domain on an axis. A node without the label is a domain of its own.
    public func domain(on axis: TopologyAxis) -> TopologyDomain {
        let alone = "(\(self.name))"
        let path: [String] =
            switch axis {
            case .level(let index): self.topologyPath.prefix(index + 1).map { $0 ?? alone }
            case .nvlink: [self.nvlinkDomain ?? alone]
            case .label(let key): [self.labels[key] ?? alone]
            case .host: [self.name.rawValue]
            }
        return TopologyDomain(axis: axis, path: path)
    }

    public func pool(for resource: ResourceName) -> DevicePool? {
        self.devicePools.first { $0.resource == resource }
    }
}

extension MachineID {
    /// Takes the machine's name from the last path component of a provider ID. Nil if the ID has no components.
    ///
    /// Azure numbers the machines of each scale set from 0, so their names include the scale set:
    /// `azure:///…/virtualMachineScaleSets/aks-gpu-vmss/virtualMachines/0` is `aks-gpu-vmss/0`.
    public init?(providerID: String) {
        let parts = providerID.split(separator: "/")
        guard let last = parts.last else { return nil }
        if parts.count >= 4, parts[parts.count - 4].lowercased() == "virtualmachinescalesets" {
            self.init("\(parts[parts.count - 3].lowercased())/\(last)")
        } else {
            self.init(String(last))
        }
    }
}
