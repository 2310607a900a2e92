/// The planner's view of one node. The snapshot's pods say which resources are in use.
///
/// Copies share their storage until one of them is changed, so a copy costs one reference.
public struct NodeState: Hashable, Sendable {
    @usableFromInline var storage: Storage

    public var name: NodeName {
        @inlinable get { self.storage.fields.name }
        set { self.ownStorage().fields.name = newValue }
    }
    public var labels: [String: String] {
        get { self.storage.fields.labels }
        set { self.ownStorage().fields.labels = newValue }
    }
    /// Includes `Taint.unschedulable` for a cordoned node and `Taint.notReady` for one that is not ready.
    public var taints: [Taint] {
        @inlinable get { self.storage.fields.taints }
        set { self.ownStorage().fields.taints = newValue }
    }
    /// Every resource that the node offers to pods, including `pods`. This is `status.allocatable`, because
    /// `status.capacity` also counts unhealthy devices.
    public var allocatable: ResourceAmounts {
        @inlinable get { self.storage.fields.allocatable }
        set { self.ownStorage().fields.allocatable = newValue }
    }
    /// At most one pool per resource name.
    public var devicePools: [DevicePool] {
        @inlinable get { self.storage.fields.devicePools }
        set { self.ownStorage().fields.devicePools = newValue }
    }
    /// One value per level of the snapshot's topology; nil if the label is missing.
    public var topologyPath: [String?] {
        @inlinable get { self.storage.fields.topologyPath }
        set { self.ownStorage().fields.topologyPath = newValue }
    }
    public var nvlinkDomain: String? {
        @inlinable get { self.storage.fields.nvlinkDomain }
        set { self.ownStorage().fields.nvlinkDomain = newValue }
    }
    /// `spec.providerID`: the cloud's name for the machine. Nil if not set.
    public var providerID: String? {
        get { self.storage.fields.providerID }
        set { self.ownStorage().fields.providerID = newValue }
    }
    /// Whether the node must not be scaled down: `karpenter.sh/do-not-disrupt` and similar annotations.
    public var refusesDisruption: Bool {
        get { self.storage.fields.refusesDisruption }
        set { self.ownStorage().fields.refusesDisruption = newValue }
    }
    /// When the node registered, in seconds since 1970; 0 if unknown.
    public var creationSeconds: Int64 {
        get { self.storage.fields.creationSeconds }
        set { self.ownStorage().fields.creationSeconds = newValue }
    }
    /// When the node became not ready, in seconds since 1970; 0 if it is ready, or if the time is unknown.
    public var notReadySinceSeconds: Int64 {
        get { self.storage.fields.notReadySinceSeconds }
        set { self.ownStorage().fields.notReadySinceSeconds = newValue }
    }
    /// When the node's machine is known to end, in seconds since 1970. Either the node publishes it, or the
    /// control loop knows it because it bought the machine.
    package var endSeconds: Int64? {
        get { self.storage.fields.endSeconds }
        set { self.ownStorage().fields.endSeconds = newValue }
    }
    /// Host ports of DaemonSet pods that will run on the node but do not exist yet.
    public var reservedPorts: [HostPort] {
        get { self.storage.fields.reservedPorts }
        set { self.ownStorage().fields.reservedPorts = newValue }
    }
    /// The maximum number of volumes attached to the node, by CSI driver. A driver that is not listed has no limit.
    public var volumeLimits: [String: Int] {
        get { self.storage.fields.volumeLimits }
        set { self.ownStorage().fields.volumeLimits = newValue }
    }
    /// `status.declaredFeatures`: features that some pods need and that not every kubelet supports.
    public var declaredFeatures: Set<String> {
        get { self.storage.fields.declaredFeatures }
        set { self.ownStorage().fields.declaredFeatures = newValue }
    }
    /// Devices that drivers publish for claims on this node. Nil if no driver publishes any.
    public var claimableDevices: DeviceInventory? {
        get { self.storage.fields.claimableDevices }
        set { self.ownStorage().fields.claimableDevices = newValue }
    }
    /// Allocated claims on the node's devices that no bound pod uses.
    public var heldClaims: [HeldClaim] {
        get { self.storage.fields.heldClaims }
        set { self.ownStorage().fields.heldClaims = newValue }
    }
    /// The resource name of accelerators that the machine has but the node does not report as allocatable. Nil if there
    /// are no such accelerators.
    public var unreportedDevices: ResourceName? {
        get { self.storage.fields.unreportedDevices }
        set { self.ownStorage().fields.unreportedDevices = newValue }
    }
    /// The extended resources that the node lists with the amount 0, while it offers nothing else of their vendor. The
    /// kubelet keeps the name when a device plugin has stopped. Sorted, and only for messages.
    package var emptyResources: [ResourceName] {
        get { self.storage.fields.emptyResources }
        set { self.ownStorage().fields.emptyResources = newValue }
    }
    /// Read it through `health`.
    package var healthFacts: HealthFacts {
        get { self.storage.fields.healthFacts }
        set { self.ownStorage().fields.healthFacts = newValue }
    }

    public init(
        name: NodeName, labels: [String: String] = [:], taints: [Taint] = [],
        allocatable: ResourceAmounts = ResourceAmounts(), devicePools: [DevicePool] = [],
        topologyPath: [String?] = [], nvlinkDomain: String? = nil, providerID: String? = nil
    ) {
        self.storage = Storage(
            Fields(
                name: name, labels: labels, taints: taints, allocatable: allocatable, devicePools: devicePools,
                topologyPath: topologyPath, nvlinkDomain: nvlinkDomain, providerID: providerID))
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

    /// The accelerators that pods can request or claim, used or not. Each slot of a shared device counts.
    package var offeredDeviceCount: Int {
        max(
            self.devicePools.reduce(0) { $0 + $1.deviceCount * $1.slotsPerDevice },
            self.claimableDevices?.devices.count(where: \.isAccelerator) ?? 0)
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
        let parts = providerID.utf8.split(separator: UInt8(ascii: "/")).map { Substring($0) }
        guard let last = parts.last else { return nil }
        if parts.count >= 4, parts[parts.count - 4].lowercased() == "virtualmachinescalesets" {
            self.init("\(parts[parts.count - 3].lowercased())/\(last)")
        } else {
            self.init(String(last))
        }
    }
}
