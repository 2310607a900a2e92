/// The stable name of a reason in plans, events and metrics.
public enum ReasonCode: String, Hashable, Sendable, CaseIterable {
    // Why one node rejects one pod.
    case nodeUnschedulable = "NodeUnschedulable"
    case nodeNotReady = "NodeNotReady"
    case nodeUnhealthy = "NodeUnhealthy"
    /// The node's kubelet has recently refused such a pod.
    case kubeletRefused = "KubeletRefused"
    case untoleratedTaint = "UntoleratedTaint"
    case nodeAffinityMismatch = "NodeAffinityMismatch"
    case hostPortConflict = "HostPortConflict"
    case insufficientGPUs = "InsufficientGPUs"
    case insufficientGPUMemory = "InsufficientGPUMemory"
    case unsuitableGPUs = "UnsuitableGPUs"
    /// Enough devices are free, but not on the NUMA nodes that the kubelet's policy requires.
    case numaMisaligned = "NUMAMisaligned"
    case insufficientCPU = "InsufficientCPU"
    case insufficientMemory = "InsufficientMemory"
    case insufficientResource = "InsufficientResource"
    case tooManyPods = "TooManyPods"
    case volumeUnavailable = "VolumeUnavailable"
    case volumeNodeAffinityMismatch = "VolumeNodeAffinityMismatch"
    case volumeInUse = "VolumeInUse"
    case tooManyVolumes = "TooManyVolumes"
    case missingNodeFeature = "MissingNodeFeature"
    case topologySpreadViolated = "TopologySpreadViolated"
    case podAffinityUnsatisfied = "PodAffinityUnsatisfied"
    case podAntiAffinityViolated = "PodAntiAffinityViolated"
    // Devices that a pod claims.
    /// Enough devices match, but too few of them are free.
    case insufficientDevices = "InsufficientDevices"
    case noMatchingDevices = "NoMatchingDevices"
    /// Enough devices match, but no set of them has the attributes that the claim requires.
    case deviceConstraintUnsatisfied = "DeviceConstraintUnsatisfied"
    /// The requested device is a partition of a physical device that has too little capacity left.
    case insufficientDeviceCounters = "InsufficientDeviceCounters"
    /// The matching devices are shared and have too little capacity left.
    case insufficientDeviceCapacity = "InsufficientDeviceCapacity"
    case untoleratedDeviceTaint = "UntoleratedDeviceTaint"
    case incompleteDevicePool = "IncompleteDevicePool"
    case deviceSelectorFailed = "DeviceSelectorFailed"
    case tooManyDevices = "TooManyDevices"
    case claimMissing = "ClaimMissing"
    case claimBeingDeleted = "ClaimBeingDeleted"
    case deviceClassMissing = "DeviceClassMissing"
    /// The claim is allocated to devices on a node where the pod does not fit.
    case claimAllocatedElsewhere = "ClaimAllocatedElsewhere"
    /// Berth cannot evaluate whether devices match.
    case deviceSelectorUndecided = "DeviceSelectorUndecided"
    // Reasons that concern a gang as a whole.
    case topologyDomainTooSmall = "TopologyDomainTooSmall"
    case domainOccupied = "DomainOccupied"
    case tooFewMembers = "TooFewMembers"
    case groupInvalid = "GroupInvalid"
    case siblingsUnplaced = "SiblingsUnplaced"
    // Reasons that concern the pod itself, the cluster, or the search.
    case invalidRequest = "InvalidRequest"
    /// The pod was pinned to a node and ungated, but that node no longer exists or has no capacity for the pod.
    case pinnedNodeUnavailable = "PinnedNodeUnavailable"
    /// The workload would fit, but the capacity is reserved for a workload that is ahead of it.
    case nodesReserved = "NodesReserved"
    /// The workload would need another owner's guarantee, and Berth could not stop it to give that back.
    case aboveGuarantee = "AboveGuarantee"
    case noNodes = "NoNodes"
    case searchLimitReached = "SearchLimitReached"
    /// The verifier refused what the planner had decided for the pod or its gang. That is a bug in Berth.
    case placementRefused = "PlacementRefused"
    /// The gang was evicted because it did not start in time, and waits before it is placed again.
    case startTimedOut = "StartTimedOut"
}

/// Why one node currently rejects one pod.
public enum RejectionReason: Hashable, Sendable {
    case untoleratedTaint(Taint)
    /// The node reports a fault or maintenance. `report` is the condition or label with its value.
    case nodeUnhealthy(report: String)
    /// The node's kubelet has refused such a pod. `quote` is its reason and message. Berth tries the node again at
    /// `untilSeconds`, in seconds since 1970.
    case kubeletRefused(quote: String, untilSeconds: Int64)
    case nodeAffinityMismatch
    case hostPortConflict(HostPort)
    /// Amounts in the resource's unit: millicores, bytes, devices.
    case insufficient(resource: ResourceName, requested: Int64, free: Int64, allocatable: Int64)
    /// The node has the resource, but its devices cannot serve the request: they are shared or MIG slices, or the pod
    /// cannot get enough different devices.
    case unsuitableDevices(resource: ResourceName, requested: Int, suitable: Int)
    /// Enough slots are free, but no device has enough memory. `bestFreeMiB` is nil if the device's memory is unknown.
    case insufficientDeviceMemory(resource: ResourceName, requestedMiB: Int64, bestFreeMiB: Int64?, deviceMiB: Int64?)
    case numaMisaligned(NUMAConflict)
    case volumeUnavailable(claim: String, why: String)
    case volumeNodeAffinityMismatch
    /// Another pod uses a volume that cannot be shared: a `ReadWriteOncePod` claim or an inline disk.
    case volumeInUse(volume: String)
    /// Other claims use all volumes of the class that the node can reach.
    case noFreeVolume(storageClass: String)
    /// `free`: the number of further volumes of this driver that can be attached to the node.
    case tooManyVolumes(driver: String, requested: Int, free: Int, limit: Int)
    /// The node does not declare a feature that the pod needs.
    case missingNodeFeature(String)
    case topologySpreadViolated(topologyKey: String)
    case podAffinityUnsatisfied(topologyKey: String)
    /// `byExisting`: the anti-affinity is that of a pod already running there.
    case podAntiAffinityViolated(topologyKey: String, byExisting: Bool)
    case claimUnavailable(claim: String, problem: DeviceClaim.Problem)
    /// The claim is already allocated to devices that this node cannot reach.
    case claimAllocatedElsewhere(claim: String)
    case devicesUnavailable(DeviceShortage)

    /// Accelerators are distinguished from other extended resources by `ResourceName.isAccelerator`.
    public var code: ReasonCode {
        switch self {
        case .untoleratedTaint(let taint):
            taint.key == Taint.unschedulable.key
                ? .nodeUnschedulable : taint.marksNodeDown ? .nodeNotReady : .untoleratedTaint
        case .nodeUnhealthy: .nodeUnhealthy
        case .kubeletRefused: .kubeletRefused
        case .nodeAffinityMismatch: .nodeAffinityMismatch
        case .hostPortConflict: .hostPortConflict
        case .insufficient(.cpu, _, _, _): .insufficientCPU
        case .insufficient(.memory, _, _, _): .insufficientMemory
        case .insufficient(.pods, _, _, _): .tooManyPods
        case .insufficient(let resource, _, _, _): resource.isAccelerator ? .insufficientGPUs : .insufficientResource
        case .unsuitableDevices: .unsuitableGPUs
        case .numaMisaligned: .numaMisaligned
        case .insufficientDeviceMemory: .insufficientGPUMemory
        case .volumeUnavailable: .volumeUnavailable
        case .volumeNodeAffinityMismatch: .volumeNodeAffinityMismatch
        case .volumeInUse, .noFreeVolume: .volumeInUse
        case .tooManyVolumes: .tooManyVolumes
        case .missingNodeFeature: .missingNodeFeature
        case .topologySpreadViolated: .topologySpreadViolated
        case .podAffinityUnsatisfied: .podAffinityUnsatisfied
        case .podAntiAffinityViolated: .podAntiAffinityViolated
        case .claimUnavailable(_, let problem): problem.code
        case .claimAllocatedElsewhere: .claimAllocatedElsewhere
        case .devicesUnavailable(let shortage): shortage.cause.code
        }
    }

    /// Whether evicting other pods could make the node fit.
    public var isResolvableByPreemption: Bool {
        switch self {
        case .insufficient(_, let requested, _, let allocatable): requested <= allocatable
        case .unsuitableDevices(_, let requested, let suitable): requested <= suitable
        case .insufficientDeviceMemory(_, let requested, _, let device): device.map { requested <= $0 } ?? false
        case .numaMisaligned(let conflict): conflict.fitsEmptyNode
        case .tooManyVolumes(_, let requested, _, let limit): requested <= limit
        case .hostPortConflict, .volumeInUse, .topologySpreadViolated, .podAntiAffinityViolated: true
        case .devicesUnavailable(let shortage): shortage.cause.isUpToOthers
        case .untoleratedTaint, .nodeAffinityMismatch, .volumeUnavailable, .volumeNodeAffinityMismatch, .noFreeVolume,
            .missingNodeFeature, .podAffinityUnsatisfied, .claimUnavailable, .claimAllocatedElsewhere, .nodeUnhealthy,
            .kubeletRefused:
            false
        }
    }
}

extension ResourceName {
    /// Whether units of this resource are accelerators (devices, slots or slices). Known vendors are recognized by the
    /// names of their device plugins' resources, others by the last part of the name.
    public var isAccelerator: Bool {
        if self == .nvidiaGPU { return true }
        guard let slash = self.rawValue.utf8.firstIndex(of: UInt8(ascii: "/")) else { return false }
        let domain = self.rawValue[..<slash]
        let suffix = self.rawValue[self.rawValue.utf8.index(after: slash)...]
        for rule in AcceleratorVendor.namingRules where rule.domain == domain { return rule.namesDevices(suffix) }
        return domain != "kubernetes.io"
            && (Self.acceleratorSuffixes.contains(String(suffix)) || suffix.hasPrefix("mlu"))
    }

    /// The resource that GPU-sharing agents use for a compute share of this device, in hundredths of a card. Nil if
    /// there is no such resource.
    public var compute: ResourceName? {
        switch self.rawValue {
        case "nvidia.com/gpu", "amd.com/gpu": ResourceName("\(self.rawValue)cores")
        case "volcano.sh/vgpu-number": ResourceName("volcano.sh/vgpu-cores")
        default: self.isAscend ? ResourceName("\(self.rawValue)-core") : nil
        }
    }

    private static let acceleratorSuffixes: Set<String> = [
        "gpu", "tpu", "gaudi", "npu", "neuron", "neurondevice", "directx", "dcu", "dcunum", "gcu", "xpu", "qaic",
        "gpu-mem",
    ]
}

extension ReasonCode {
    /// Whether new nodes could remove the reason. New nodes cannot provide a missing claim, correct an invalid spec or
    /// create missing members.
    package var isForLackOfNodes: Bool {
        switch self {
        case .volumeUnavailable, .volumeInUse, .tooFewMembers, .groupInvalid, .invalidRequest, .pinnedNodeUnavailable,
            .incompleteDevicePool, .deviceSelectorFailed, .tooManyDevices, .claimMissing, .claimBeingDeleted,
            .deviceClassMissing, .claimAllocatedElsewhere, .deviceSelectorUndecided, .aboveGuarantee, .placementRefused,
            .startTimedOut:
            false
        case .nodesReserved: true
        case .nodeUnschedulable, .nodeNotReady, .untoleratedTaint, .nodeAffinityMismatch, .hostPortConflict,
            .insufficientGPUs, .insufficientGPUMemory, .unsuitableGPUs, .insufficientCPU, .insufficientMemory,
            .insufficientResource, .tooManyPods, .tooManyVolumes, .missingNodeFeature, .volumeNodeAffinityMismatch,
            .topologySpreadViolated, .podAffinityUnsatisfied, .podAntiAffinityViolated, .topologyDomainTooSmall,
            .domainOccupied, .insufficientDevices, .noMatchingDevices, .deviceConstraintUnsatisfied,
            .insufficientDeviceCounters, .insufficientDeviceCapacity, .untoleratedDeviceTaint, .siblingsUnplaced,
            .nodeUnhealthy, .kubeletRefused, .numaMisaligned, .noNodes, .searchLimitReached:
            true
        }
    }
}
