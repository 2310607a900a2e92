import ControlLoop
import SchedulingModel

/// A workload that keeps a number of equal pods.
struct SimulatedWorkload {
    /// A node label that the configuration of Berth's pools declares, but that real nodes lack.
    static let promisedLabel = "example.com/fast-network"

    static let teamLabel = "team"

    var name: String
    var team: String?
    var podCount: Int
    /// The number of whole devices, or 1 for a share of one device.
    var devicesPerPod: Int
    var sharesDevices = false
    /// Whether the pods claim their devices, each with its own ResourceClaim or all with a shared one.
    var claimsDevices = false
    var sharesClaim = false
    /// A host port that some workload pods and some DaemonSet pods need.
    static let port = HostPort(port: 9100)

    var cpuMillis: Int64 = 1000
    var needsPort = false
    /// Labels that a node must have when the pods are placed.
    var nodeSelector: [String: String] = [:]
    var priority: Int32
    var mechanism: ObservedPod.PlacementMechanism
    /// Nil for single pods.
    var minMember: Int?
    /// Index of the topology level that all members must share.
    var requiredLevel: Int?
    var spareNodes = 0
    /// Whether the other pods are created only while the first one has a node.
    var createsLeaderFirst = false
    /// Whether a kube-scheduler binds the pods to nodes that the extender accepts.
    var asksExtender = false
    /// Whether a kube-scheduler places the pods on its own.
    var isForeign: Bool { self.mechanism == .scheduler && !self.asksExtender }
    /// The placement mechanism, as text for traces.
    var mechanismText: String { self.asksExtender ? "extender" : "\(self.mechanism)" }
    /// Whether the pods must not be moved to save money.
    var refusesDisruption = false
    /// Whether its team gives each pod the mark `do-not-disrupt` as soon as Berth has placed it.
    var marksRunningPods: Bool = false
    /// Whether Berth has the right to delete its pods.
    var mayBeDeleted: Bool = false
    /// Nil for a workload that always replaces lost pods at once.
    var job: SimulatedJob?
    /// What a stop costs as long as the owner replaces the pod.
    var work: StopCost.Cause = .replica
    var isDeleted = false
    var createdSeconds: Int64 = 0
    /// How long each pod runs; nil if it runs for good.
    var runSeconds: Int64?
    /// Whether `runSeconds` is a limit that Berth can read.
    var statesRunTime = false
    /// The run time that the pods state, whatever their real one is.
    var estimateSeconds: Int64?
    var consentsToStop = false
    /// The pods' `terminationGracePeriodSeconds`; 0 if Berth does not know it.
    var graceSeconds: UInt16 = 0
    var owner: SimulatedOwner = SimulatedOwner()

    var group: PodGroupKey? { self.minMember.map { _ in PodGroupKey(namespace: "ml", name: self.name) } }

    var isService: Bool { self.stopCost.kind == .serves && self.minMember == nil && self.runSeconds == nil }

    /// The value that the import would give the pods.
    var stopCost: StopCost {
        var cost = self.costWithoutConsent
        cost.hasConsent = self.consentsToStop
        return cost
    }

    /// The present cost for one of its pods, with what that has kept since its start.
    func stopCost(of pod: PodState) -> StopCost {
        var cost: StopCost = pod.stopCost
        let present: StopCost = self.stopCost
        (cost.ownCause, cost.sharedCause) = (present.ownCause, present.sharedCause)
        (cost.peerLoss, cost.suspension) = (present.peerLoss, present.suspension)
        return cost
    }

    private var costWithoutConsent: StopCost {
        if self.job?.isKnown == false { return StopCost(.unknownOwner(kind: "Workflow")) }
        let left = self.job?.retries(of: self.name)?.evictionsLeft ?? .max
        var cost = StopCost(left == 0 ? .noRetries : self.work)
        if self.minMember != nil, (1..<self.podCount).contains(left) { cost.sharedCause = .noRetries }
        return cost
    }

    var podGroup: PodGroup? {
        guard let group, let minMember else { return nil }
        var gang = PodGroup(
            key: group, minMember: minMember, desiredMembers: self.podCount,
            topology: self.requiredLevel.map { [TopologyConstraint(axis: .level($0), isRequired: true)] } ?? [])
        gang.spareNodes = self.spareNodes
        return gang
    }

    /// That of the ordinal's newest pod.
    func podKey(_ index: Int) -> PodKey {
        let count: Int = self.owner.renamesPods ? self.owner.podCounts[index] ?? 0 : 0
        return PodKey(namespace: "ml", name: "\(self.name)-\(index)" + (count > 1 ? "-\(count)" : ""))
    }

    func owns(_ pod: PodKey) -> Bool { pod.name.hasPrefix("\(self.name)-") }

    private func claimingPod(_ index: Int) -> PodState {
        var plain = self
        (plain.claimsDevices, plain.devicesPerPod) = (false, 0)
        var pod = plain.pod(index)
        let wish = DeviceClaim.Alternative(selection: DeviceInventory.simulatedClass, count: self.devicesPerPod)
        var claim = DeviceClaim(
            name: "gpus", sharedName: self.sharesClaim ? "\(self.name)-gpus" : nil,
            requests: [DeviceClaim.Request(name: "gpu", alternatives: [wish])])
        claim.isAllocatedByPlanner = self.mechanism == .binding
        pod.constraints.deviceClaims = [claim]
        return pod
    }

    func pod(_ index: Int) -> PodState {
        let resource = self.sharesDevices ? ResourceName.sharedGPU : .nvidiaGPU
        if self.claimsDevices { return self.claimingPod(index) }
        let devices = DeviceRequest(
            resource: resource, kind: self.sharesDevices ? .slot : .whole, count: self.devicesPerPod)
        var pod = PodState(
            key: self.podKey(index),
            schedulingPhase: self.isForeign ? .foreignScheduler("default-scheduler") : .pending,
            labels: ["app": self.name],
            creationSeconds: self.createdSeconds, priority: self.priority,
            requests: ResourceAmounts([.cpu: self.cpuMillis, resource: Int64(self.devicesPerPod)]),
            deviceRequests: self.devicesPerPod > 0 ? [devices] : [],
            group: self.group)
        pod.labels[Self.teamLabel] = self.team
        if self.team != nil, self.mechanism == .scheduler { pod.succession = .placedByOthers }
        pod.refusesDisruption = self.refusesDisruption
        pod.stopCost = self.stopCost
        pod.stopCost.mayBeDeleted = self.mayBeDeleted
        pod.runTime = RunTime(
            limitSeconds: self.statesRunTime ? self.runSeconds : nil, isService: self.runSeconds == nil)
        if let estimateSeconds { (pod.runTime.estimateSeconds, pod.runTime.isService) = (estimateSeconds, false) }
        pod.jobRetries = self.job?.retries(of: self.name)
        if self.needsPort { pod.constraints.hostPorts = [Self.port] }
        if !self.nodeSelector.isEmpty { pod.constraints.nodeSelector = self.nodeSelector }
        return pod
    }
}

extension ResourceName {
    /// The resource name that the device plugin uses for time-sliced devices.
    static let sharedGPU = ResourceName("nvidia.com/gpu.shared")
}

/// The original hardware of a node.
struct Hardware {
    var devices: Int
    /// More than 1 if devices are shared by time-slicing.
    var slotsPerDevice = 1
    /// Whether pods claim the devices through DRA instead of a device plugin.
    var isClaimed = false
    /// The product of the device plugin's devices.
    var model: String?

    static func any(_ generator: inout SeededGenerator) -> Hardware {
        Hardware(devices: generator.pick([2, 4, 8, 8]), slotsPerDevice: generator.once(in: 5) ? 4 : 1)
    }

    var resource: ResourceName { self.slotsPerDevice > 1 ? .sharedGPU : .nvidiaGPU }

    var pool: DevicePool {
        let isShared = self.slotsPerDevice > 1
        return DevicePool(
            resource: self.resource,
            kind: isShared ? .shared(slotsPerDevice: self.slotsPerDevice, isolation: .timeSlicing) : .exclusive,
            product: self.model, deviceCount: self.devices, chooser: isShared ? .pluginDistributed : .planner)
    }
}

extension NodeState {
    /// A node of the simulated cluster, whose one topology level is `rack`.
    static func simulated(_ name: String, _ hardware: Hardware, rack: String?) -> NodeState {
        var amounts: [ResourceName: Int64] = [.cpu: 64_000, .pods: 32]
        if !hardware.isClaimed { amounts[hardware.resource] = Int64(hardware.devices * hardware.slotsPerDevice) }
        var node = NodeState(
            name: NodeName(name),
            labels: ["kubernetes.io/hostname": name, "disk": "fast"].merging(rack.map { ["rack": $0] } ?? [:]) { $1 },
            allocatable: ResourceAmounts(amounts),
            devicePools: hardware.devices > 0 && !hardware.isClaimed ? [hardware.pool] : [],
            topologyPath: [rack])
        if hardware.isClaimed { node.claimableDevices = .simulated((0..<hardware.devices).map { "gpu-\($0)" }) }
        return node
    }

    /// The node's capacity that these pods leave free; negative if they request more than there is.
    func room(beside pods: some Sequence<PodState>) -> ResourceAmounts {
        var room = self.allocatable
        for pod in pods {
            room.subtract(pod.requests)
            room[.pods] -= 1
        }
        return room
    }

    /// Checks with independent, simple code whether a kubelet or kube-scheduler would accept the pod beside the others.
    func takes(_ pod: PodState, beside others: some Sequence<PodState>) -> Bool {
        let room = self.room(beside: others)
        return room[.pods] >= 1 && pod.requests.entries.allSatisfy { $0.amount <= room[$0.name] }
            && !others.contains(where: pod.conflictsOverPorts)
            && !pod.constraints.hostPorts.contains { self.reservedPorts.contains(where: $0.conflicts) }
    }
}
