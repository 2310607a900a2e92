import KubernetesAPI
import SchedulingModel

/// A node in the planner's model, plus the data that is needed only to import the node's pods. It is a class, because
/// all pods on the node share it.
final class ImportedNode: Equatable, Sendable {
    let state: NodeState
    let deviceIndexByUUID: [String: Int]
    /// The GPUs that a node agent registered.
    let cards: [RegisteredDevice]
    let problems: [Problem]

    init(state: NodeState, devices: NodeDevices, problems: [Problem]) {
        self.state = state
        self.deviceIndexByUUID = devices.indexByUUID
        self.cards = devices.cards
        self.problems = problems
    }

    func pool(for resource: ResourceName) -> DevicePool? { self.state.pool(for: resource) }

    static func == (lhs: ImportedNode, rhs: ImportedNode) -> Bool {
        lhs.state == rhs.state && lhs.deviceIndexByUUID == rhs.deviceIndexByUUID && lhs.cards == rhs.cards
            && lhs.problems == rhs.problems
    }
}

/// Turns Kubernetes nodes into `NodeState` values.
struct NodeImport {
    let topology: Topology
    let declared: DeclaredTopology
    let rules: DeviceRules
    let health: HealthImport
    /// Contains the objects that are named like the node: its CSINode and its NodeResourceTopology.
    let objects: ObjectDirectory
    let devices: DeviceCatalog
    /// The CSI drivers whose volumes a node can use only if its CSINode lists them.
    let requiredDrivers: [String]
    /// Finds any pod by namespace and name.
    let pod: (String, String) -> Pod?

    func node(_ node: Node) -> ImportedNode {
        var problems: [Problem] = []
        var allocatable = ResourceAmounts(offered: node.allocatable, problems: &problems)
        if node.allocatable["pods"] == nil {
            problems.append(
                .warning("status.allocatable[pods]", found: "nothing", expected: "a number; without it, no pod fits"))
        }
        let labels = TPUSlice.naming(self.declared.labels(of: node), allocatable)
        let devices = DevicePoolReader.read(
            DeviceFacts(
                labels: labels, annotations: node.metadata.annotations, allocatable: allocatable,
                capacities: node.reducedResources.mapValues(\.capacity)),
            rules: self.rules)
        allocatable.add(devices.agentAllocatable)
        var state = NodeState(
            name: NodeName(node.metadata.name), labels: labels, taints: Self.taints(of: node),
            allocatable: allocatable, devicePools: devices.pools, topologyPath: self.topology.path(of: labels),
            nvlinkDomain: self.topology.nvlinkDomain(of: labels), providerID: node.providerID)
        let drivers: CSINode? = self.objects.read(.csiNode, "", node.metadata.name)
        state.volumeLimits = drivers?.volumeLimits.mapValues { Int(clamping: $0) } ?? [:]
        for name in self.requiredDrivers where drivers?.driverNames.contains(name) != true {
            state.volumeLimits[name] = 0
        }
        state.isHiddenFromKarpenter = node.taints.contains { Taint($0) == .kept }
        state.declaredFeatures = Set(node.declaredFeatures)
        let zones: NodeResourceTopology? = self.objects.read(.nodeResourceTopology, "", node.metadata.name)
        state.numa = zones.flatMap { NUMALayout($0, problems: &problems) }
        state.claimableDevices = self.devices.inventory(of: state.name, labels)
        if let inventory = state.claimableDevices {
            state.heldClaims = self.devices.heldClaims(on: state.name, inventory, pod: self.pod)
        }
        if state.claimableDevices?.mayHaveAccelerators != true {
            if !allocatable.entries.contains(where: \.name.isAccelerator) {
                state.unreportedDevices = Self.silentResource(of: node, labels: labels)
            }
            state.emptyResources = Self.emptyResources(of: node, allocatable)
        }
        state.healthFacts.reports = self.health.reports(
            of: node, unreported: state.unreportedDevices, claimable: state.claimableDevices?.devices ?? [])
        state.healthFacts.bootID = node.bootID
        state.refusesDisruption = DisruptionMarks.protectNode(node.metadata.annotations)
        state.isSpot = NodeState.isSpot(node.metadata.labels)
        if !state.devicePools.isEmpty || state.claimableDevices != nil {
            state.largeImages = node.largeImages.sorted(by: <).map(PulledImage.init)
        }
        state.creationSeconds = node.metadata.creationSeconds ?? 0
        state.endSeconds = node.metadata.annotations[Self.endAnnotation].flatMap(RFC3339.seconds)
        state.expirySeconds = self.objects.expirySeconds(ofNode: node.metadata.name)
        state.drainSeconds = Self.drainSeconds(of: node, problems: &problems)
        state.notReadySinceSeconds = Self.notReadySeconds(of: node) ?? 0
        return ImportedNode(state: state, devices: devices, problems: problems + devices.problems)
    }

    /// A value that cannot be read drains nothing.
    private static func drainSeconds(of node: Node, problems: inout [Problem]) -> Int64? {
        guard let text = node.metadata.annotations[NodeDeparture.drainKey], text.lowercased() != "false" else {
            return nil
        }
        if text.lowercased() == "true" { return NodeDeparture.whenFree }
        if let seconds = RFC3339.seconds(text) { return max(seconds, NodeDeparture.whenFree) }
        problems.append(
            .warning(
                "metadata.annotations[\(NodeDeparture.drainKey)]", found: text,
                expected: "true, or a time such as 2026-12-03T08:00:00Z; the node is not drained"))
        return nil
    }

    /// When GKE ends a machine with a limited run time.
    private static let endAnnotation = "node.gke.io/machine-termination-datetime"

    /// The resource of the accelerators of a node that offers none; nil if nothing shows that the machine has any.
    ///
    /// A node lists a resource with the amount 0 if its device plugin ran before and stopped. That counts if the node
    /// still has the capacity, or a label of the same vendor.
    private static func silentResource(of node: Node, labels: [String: String]) -> ResourceName? {
        func domain(_ name: String) -> Substring { name.prefix { $0 != "/" } }
        let listed = node.allocatable.keys.map { ResourceName($0) }.filter(DevicePoolReader.countsDevices).sorted()
        if let usual = MachineDevices(labels: labels)?.resource {
            guard usual != .nvidiaGPU, !listed.contains(usual) else { return usual }
            // Labels do not tell the model or the partition that the resource is named after.
            return listed.first { domain($0.rawValue) == domain(usual.rawValue) } ?? usual
        }
        return node.lostResources.map { ResourceName($0) }.first(where: \.isAccelerator)
            ?? listed.first { resource in labels.keys.contains { domain($0).hasSuffix(domain(resource.rawValue)) } }
    }

    private static func emptyResources(of node: Node, _ allocatable: ResourceAmounts) -> [ResourceName] {
        node.allocatable.compactMap { $1.isZero ? ResourceName($0) : nil }.filter { resource in
            resource.isExtended && !allocatable.entries.contains { $0.name.hasVendor(of: resource) }
        }.sorted()
    }

    /// When Kubernetes marked the node not ready or unreachable, according to its taints.
    private static func notReadySeconds(of node: Node) -> Int64? {
        node.taints.filter { Taint($0).marksNodeDown }.compactMap(\.addedSeconds).min()
    }

    /// Added to a node that could not be read completely: the unreadable part may have been a taint.
    static let unreadable = Taint(key: "berth.dev/unreadable", effect: .noSchedule)

    /// The node's taints, plus the taints that Kubernetes derives from the node's state. The taint for a cordoned node
    /// comes first, as in kube-scheduler, because the first taint that a pod does not tolerate is reported as the
    /// reason.
    static func taints(of node: Node) -> [Taint] {
        var taints = node.taints.map(Taint.init).map(\.renamed).filter { $0 != .kept }
        if node.hasErrors { taints.append(Self.unreadable) }
        if node.metadata.isTerminating { taints.append(.beingDeleted) }
        if node.isUnschedulable {
            taints.removeAll { $0 == .unschedulable }
            taints.insert(.unschedulable, at: 0)
        }
        let isMarked = taints.contains { $0.isHard && $0.marksNodeDown }
        if node.isReady == false, !isMarked { taints.append(.notReady) }
        if let event = ScheduledEvent.taint(of: node.conditions) { taints.append(event) }
        return taints
    }
}

extension DeviceInventory {
    /// Whether a driver of accelerators has published slices, even if some are missing.
    fileprivate var mayHaveAccelerators: Bool {
        self.devices.contains(where: \.isAccelerator)
            || self.incompleteDrivers.contains { ClaimableDevice(driver: $0, name: "").isAccelerator }
    }
}

extension ResourceAmounts {
    /// The resources of a node. Negative amounts are reported.
    init(offered quantities: [String: Quantity], problems: inout [Problem]) {
        for (name, quantity) in quantities where quantity.isNegative {
            problems.append(
                .error("status.allocatable[\(name)]", found: quantity.text, expected: "0 or more; 0 is used"))
        }
        self.init(offered: quantities)
    }
}

extension Taint {
    /// The taint with today's key, if an earlier release wrote it.
    fileprivate var renamed: Taint {
        Self.renamedKeys[self.key].map { Taint(key: $0, value: self.value, effect: self.effect) } ?? self
    }
}
