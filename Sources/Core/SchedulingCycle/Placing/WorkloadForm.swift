import SchedulingModel

/// What a refused workload needs. If one workload of a form does not fit, no other does.
struct WorkloadForm: Hashable, Sendable {
    /// Which changes of the cluster can make the workload fit.
    enum Dependence: Hashable {
        /// Only more capacity on a node that suits its pods.
        case ownNodes
        /// More capacity on any node: a pod that leaves may free a volume, a claim or a topology domain.
        case anyNode
        /// Also a pod that gets a node: it may satisfy an affinity, or change the card that a device plugin picks.
        case anyPod
    }

    let priority: Int32
    /// The number of pending pods.
    let podCount: Int
    /// The fewest pods that are placed together.
    let leastPodCount: Int
    /// For each resource, the smallest request of a pending pod.
    let leastRequests: ResourceAmounts
    let dependence: Dependence
    /// The constraints of all pending pods. Nil if they have none, or if they differ.
    let constraints: ConstraintsBox?
    private let deviceRequests: [DeviceRequest]
    private let mayPreempt: Bool
    private let standing: QueueStanding
    private let loss: Replica.Loss?
    /// The number of binary digits of the longest stated run time; 0 if a pod states none. A short workload may borrow
    /// reserved nodes that a long one was refused. The analysis finds the few that this rounding hides.
    private let runTimeClass: Int
    private let suitsOpenLoan: Bool
    /// With guarantees, equal workloads of different owners have different rights. Nil without any.
    private let owner: String?
    private let yieldsToGuarantees: Bool
    private let goesBeforeJobs: Bool
    private let servesUsers: Bool
    private let isOutsideGuarantees: Bool
    /// The gang's only group, without its name.
    private var group: PodGroup?
    /// The workload itself, if the other properties do not describe it fully.
    private var only: Workload?

    /// - Parameters:
    ///   - pods: The pending pods; must not be empty.
    ///   - isSpecial: Whether its refusal says nothing about equal workloads, for example because the anti-affinity of
    ///     another pod may match its labels.
    init(
        _ workload: Workload, pending pods: [PodState], isSpecial: Bool, _ directory: WorkloadDirectory,
        _ policy: QueuePolicy
    ) {
        let first = pods[0]
        self.owner = policy.guarantees.isEmpty ? nil : policy.owner(of: first)
        self.yieldsToGuarantees = self.owner != nil && first.yieldsToGuarantees
        self.goesBeforeJobs = self.owner != nil && first.goesBeforeJobs
        self.servesUsers = self.owner != nil && first.servesUsers
        self.isOutsideGuarantees = self.owner != nil && first.isOutsideGuarantees
        var groups: [PodGroup] = []
        if case .gang(let gang) = workload { groups = directory.gangs.groups(of: gang) }
        let isFlat = groups.count <= 1 && !groups.contains { directory.hasBoundMembers($0.key) }
        let demand = PodDemand(first)
        let areEqual = pods.allSatisfy { pod in
            demand.isDemand(of: pod) && pod.priority == first.priority && pod.mayPreempt == first.mayPreempt
        }
        self.priority = pods.reduce(.min) { max($0, $1.priority) }
        self.podCount = pods.count
        self.leastPodCount = isFlat ? max(1, groups.first?.minMember ?? 1) : 1
        self.leastRequests = Self.leastRequests(of: areEqual ? [first] : pods)
        self.dependence = Self.dependence(of: areEqual ? [first] : pods, in: groups)
        self.constraints = areEqual ? first.boxedConstraints : nil
        self.deviceRequests = areEqual ? first.deviceRequests : []
        self.mayPreempt = areEqual && first.mayPreempt
        self.standing = pods.first { $0.queueStanding != .waiting }?.queueStanding ?? .waiting
        self.loss = first.replica?.loss
        self.suitsOpenLoan = first.suitsOpenLoan && first.preemptionCount == 0
        let longest = pods.reduce(0) { max($0, $1.runTime.statedSeconds ?? .max) }
        self.runTimeClass = longest == .max ? 0 : longest.bitWidth - longest.leadingZeroBitCount
        guard isFlat, areEqual, !isSpecial, !first.looksAtOtherPods, groups.first?.exclusiveAxis == nil else {
            self.only = workload
            return
        }
        self.group = groups.first
        self.group?.key = PodGroupKey(namespace: "", name: "")
    }

    /// Workloads with equal kinds compete for the same nodes at the same priority.
    struct NodeKind: Hashable {
        let priority: Int32
        fileprivate let constraints: ConstraintsBox?
        fileprivate let resources: [ResourceName]
        fileprivate let standing: QueueStanding
    }

    var nodeKind: NodeKind {
        NodeKind(
            priority: self.priority, constraints: self.constraints, resources: self.deviceRequests.map(\.resource),
            standing: self.standing)
    }

    private static func leastRequests(of pods: [PodState]) -> ResourceAmounts {
        var least = pods[0].requests
        for pod in pods {
            for entry in least.entries { least[entry.name] = min(entry.amount, pod.requests[entry.name]) }
            // A node may serve these through claims, without any amount of its own.
            for resource in pod.replacedResources { least[resource] = 0 }
        }
        least[.pods] = 1
        return least
    }

    private static func dependence(of pods: [PodState], in groups: [PodGroup]) -> Dependence {
        let followsPods = pods.contains { pod in
            pod.followsOtherPods || pod.claimsDevices || !pod.constraints.volumeUses.isEmpty
                || pod.deviceRequests.contains { $0.kind == .slot }
        }
        if followsPods { return .anyPod }
        return pods.contains(where: \.keepsOthersAway) || groups.contains { $0.exclusiveAxis != nil }
            ? .anyNode : .ownNodes
    }
}
