import SchedulingModel

/// Predicts the node that a new machine will register as. The predicted node has only the labels that the cloud or an
/// agent in the cluster will set.
extension NodePoolBuilder {
    func template(_ machine: MachineType, _ key: OfferingKey, _ settings: PoolSettings) -> NodeState {
        let labels = self.labels(machine, key, settings)
        var allocatable = Self.allocatable(machine)
        for entry in settings.reserved.entries {
            allocatable[entry.name] = max(0, allocatable[entry.name] - entry.amount)
        }
        var declared: ResourceAmounts = ResourceAmounts()
        for amounts in settings.overlays.filter({ $0.applies(to: key) }).map(\.allocatable) + [settings.allocatable] {
            for entry in amounts.entries { declared[entry.name] = entry.amount }
        }
        if allocatable[.nvidiaGPU] > 0 {
            allocatable[.nvidiaGPU] = min(allocatable[.nvidiaGPU], machine.wholeCardCount(besides: declared))
        }
        for entry in declared.entries { allocatable[entry.name] = entry.amount }
        // The GPU model is known from the machine type, even if no agent labels the node.
        let known = Self.gpuLabels(machine).merging(labels) { $1 }
        let devices = DevicePoolReader.read(
            DeviceFacts(labels: known, annotations: [:], allocatable: allocatable),
            rules: DeviceRules(self.configuration))
        allocatable.add(devices.agentAllocatable)
        var node = NodeState(
            name: NodeName("template"), labels: labels, taints: settings.taints + (settings.provider?.taints ?? []),
            allocatable: allocatable,
            devicePools: devices.pools, topologyPath: self.topology.path(of: labels),
            nvlinkDomain: self.topology.nvlinkDomain(of: labels))
        node.declaredFeatures = self.surroundings.declaredFeatures
        if let inventory = self.surroundings.claimableDevices[settings.name]?[machine.name],
            let resource = machine.deviceResource
        {
            node.claimableDevices = inventory
            // If a device plugin serves the GPUs, NVIDIA's DRA driver may publish only ComputeDomain channels.
            if inventory.devices.contains(where: { $0.driver != MachineType.channelDriver }) {
                node.allocatable[resource] = 0
                node.devicePools.removeAll { $0.resource == resource }
            }
        }
        return node
    }

    // MARK: Labels

    private func labels(_ machine: MachineType, _ key: OfferingKey, _ settings: PoolSettings) -> [String: String] {
        let (zone, capacityType) = (key.zone, key.capacityType)
        var labels = [
            NodePool.label: settings.name,
            "node.kubernetes.io/instance-type": key.labeledType, "beta.kubernetes.io/instance-type": key.labeledType,
            "topology.kubernetes.io/zone": zone, "failure-domain.beta.kubernetes.io/zone": zone,
            "kubernetes.io/arch": machine.architecture, "beta.kubernetes.io/arch": machine.architecture,
            "kubernetes.io/os": "linux", "beta.kubernetes.io/os": "linux",
        ]
        if let region = self.region(ofZone: zone, of: machine, settings) {
            labels["topology.kubernetes.io/region"] = region
            labels["failure-domain.beta.kubernetes.io/region"] = region
        }
        // Cluster API runs machines of these clouds outside of their managed Kubernetes.
        if case .clusterAPI? = settings.provider {
        } else {
            labels.merge(Self.managedLabels(machine, capacityType)) { $1 }
        }
        switch settings.provider {
        case .eksNodegroups(_, let groups):
            labels["eks.amazonaws.com/capacityType"] = Self.nodegroupTerms(capacityType)
            labels["eks.amazonaws.com/nodegroup"] =
                groups.first {
                    ($0.instanceType ?? machine.name, $0.zone ?? zone, $0.capacityType ?? capacityType) == (
                        machine.name, zone, capacityType
                    )
                }?.name
        case .nodeClaims(let claims):
            labels.merge(machine.karpenterLabels(of: claims)) { $1 }
            labels["karpenter.sh/capacity-type"] = capacityType.rawValue
            labels["karpenter.sh/nodepool"] = claims.nodePool
            let reservations = settings.reservations(of: key)
            if let first = reservations.first, reservations.allSatisfy({ $0.type == first.type }) {
                labels["\(claims.nodeClass.group)/capacity-reservation-type"] = first.type
                labels["\(claims.nodeClass.group)/capacity-reservation-id"] = reservations.count == 1 ? first.id : nil
            }
            // Karpenter chooses among the reservations, so one that is interruptible decides.
            let flags = reservations.compactMap(\.isInterruptible)
            if !flags.isEmpty {
                labels["\(claims.nodeClass.group)/capacity-reservation-interruptible"] = String(flags.contains(true))
            }
        case .provisioningRequests(let requests): labels.merge(requests.nodeSelector) { $1 }
        case .ec2Fleet, .autoScalingGroups, .clusterAPI, nil: break
        }
        if self.surroundings.labelsGPUs { labels.merge(Self.gpuLabels(machine)) { $1 } }
        for overlay in settings.overlays where overlay.applies(to: key) { labels.merge(overlay.labels) { $1 } }
        return TPUSlice.naming(labels.merging(settings.labels) { $1 }, machine.capacity)
    }

    /// The labels that GKE and AKS give to every node of this machine type.
    private static func managedLabels(_ machine: MachineType, _ capacityType: CapacityType) -> [String: String] {
        var labels: [String: String] = [:]
        switch machine.cloud {
        case .gcp:
            let isGPU = machine.deviceResource == .nvidiaGPU
            labels["cloud.google.com/gke-\(isGPU ? "" : "tpu-")accelerator"] = machine.facts["accelerator"]
            labels["cloud.google.com/gke-accelerator-count"] = String(machine.deviceCount)
            labels["cloud.google.com/machine-family"] = String(machine.name.prefix { $0 != "-" })
            if capacityType == .spot { labels["cloud.google.com/gke-spot"] = "true" }
        case .azure:
            if machine.deviceResource == .nvidiaGPU { labels["kubernetes.azure.com/accelerator"] = "nvidia" }
            if capacityType == .spot { labels["kubernetes.azure.com/scalesetpriority"] = "spot" }
        case .aws, nil: break
        }
        return labels
    }

    private static func nodegroupTerms(_ capacityType: CapacityType) -> String {
        switch capacityType {
        case .spot: "SPOT"
        case .onDemand: "ON_DEMAND"
        case .reserved: "CAPACITY_BLOCK"
        }
    }

    /// The labels that GPU feature discovery writes.
    private static func gpuLabels(_ machine: MachineType) -> [String: String] {
        guard machine.deviceResource == .nvidiaGPU else { return [:] }
        var labels = ["nvidia.com/gpu.present": "true"]
        labels["nvidia.com/gpu.product"] = DeviceMemoryTable.product(instanceType: machine.name)
        labels["nvidia.com/gpu.memory"] = machine.usableMiBPerDevice.map(String.init)
        return labels
    }

    private func region(ofZone zone: String, of machine: MachineType, _ settings: PoolSettings) -> String? {
        if settings.provider?.isAWS == true, let region = self.configuration.aws?.region { return region }
        return CloudRegion.name(ofZone: zone, isAzure: machine.name.hasPrefix("Standard_"))
    }

    // MARK: Amounts

    /// A low estimate of the allocatable resources: 92.5 % of the memory minus the kubelet's reserve for 110 pods, and
    /// the cores minus EKS's reserve. The estimate is overridden by `allocatable` in the pool's settings and by the
    /// values of the pool's running nodes.
    private static func allocatable(_ machine: MachineType) -> ResourceAmounts {
        let cores = machine.cpuCount
        let reservedMillis = 60 + (cores > 1 ? 10 : 0) + 5 * min(max(0, cores - 2), 2) + max(0, cores - 4) * 5 / 2
        let memoryMiB = max(0, machine.memoryMiB * 925 / 1000 - (255 + 11 * 110 + 100))
        var amounts = ResourceAmounts([
            .cpu: max(0, cores * 1000 - reservedMillis), .memory: memoryMiB << 20, .pods: 110,
            .ephemeralStorage: 18 << 30,
        ])
        if let resource = machine.deviceResource { amounts[resource] = Int64(machine.deviceCount) }
        amounts[.efa] = Int64(machine.efaInterfaces)
        amounts[.podENI] = machine.podInterfaces
        amounts[ResourceName("aws.amazon.com/neuroncore")] =
            machine.facts["neuroncores"].flatMap { UInt16($0) }.map { Int64($0) } ?? 0
        return amounts
    }
}

/// Finds a zone's region from its name.
enum CloudRegion {
    /// Understands `us-east-1a` and `us-west-2-lax-1a` (AWS), `us-central1-a` (Google), `eastus-1` (Azure); nil for
    /// other names.
    static func name(ofZone zone: String, isAzure: Bool = false) -> String? {
        let parts = zone.split(separator: "-", omittingEmptySubsequences: false)
        if isAzure { return parts.count == 2 ? String(parts[0]) : nil }
        guard parts.count >= 3, let last = parts.last else { return nil }
        if let number = parts.firstIndex(where: { $0.first?.isNumber ?? false }) {
            guard number >= 2 else { return nil }
            return (parts[..<number] + [parts[number].prefix(while: \.isNumber)]).joined(separator: "-")
        }
        let isGoogle = parts.count == 3 && last.count == 1 && (parts[1].last?.isNumber ?? false)
        return isGoogle ? parts.dropLast().joined(separator: "-") : nil
    }
}
