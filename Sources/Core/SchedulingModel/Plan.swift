/// The decisions of one scheduling cycle, with the reasons for pods that stay pending.
///
/// All lists have a fixed order: the same snapshot and configuration give an equal plan.
public struct Plan: Hashable, Sendable {
    /// In the order of the decisions. Members of a gang are adjacent.
    public var assignments: [Assignment]
    /// One per top-level group that has pending pods or was completed by this plan, sorted by key.
    public var groups: [GroupPlacement]
    /// Every pending pod that got no node, sorted by key.
    public var pending: [PendingPod]
    /// Evictions that free capacity for pending pods, and the capacity reserved for these pods, in the order of the
    /// decisions.
    ///
    /// - Complexity: Linear in the workloads for which capacity is reserved.
    public var preemptions: [Preemption] {
        get {
            self.reservations.filter { $0.cause == .preemption }.map {
                Preemption(group: $0.group, reservations: $0.places, disruptions: $0.disruptions)
            }
        }
        set { self.reservations = newValue.map(Reservation.init) + self.queueReservations }
    }
    /// Capacity that is kept for workloads that cannot use it yet, in the order of the decisions.
    package var reservations: [Reservation] = []
    /// The gangs that this plan starts in more racks than they need. Empty if Berth moves no pods.
    package var spreadGangs: [PodGroupKey] = []
    /// Pods that could start by stopping work that would lose more. They wait to see whether a node can be bought for them.
    package var deferredPreemptors: [PodKey] = []
    /// The reserved places that Berth is clearing, by preemption or by moves. Their pods need no other nodes.
    package var clearedPlaces: [Assignment] { self.reservations.filter(\.cause.isBeingCleared).flatMap(\.places) }
    /// The owners that have a guarantee or hold devices before this plan, by name. Empty without guarantees.
    package var shares: [GuaranteedShare] = []
    /// The owners that have waited for their guarantees in vain.
    package var owedOwners: Set<String> = []
    /// The reservations that are not those of preemptors.
    package var queueReservations: [Reservation] { self.reservations.filter { $0.cause != .preemption } }
    /// The waiting workloads in the order in which they would start. Empty if the plan does not know the time.
    package var queue: [QueueEntry] = []
    /// The next time at which the same cluster may get another plan: a workload has then waited too long, or a pod may
    /// be preempted. Seconds since 1970.
    package var reviewSeconds: Int64?
    /// Nodes with accelerators that are cordoned, not ready or unhealthy, sorted by name.
    public var closedNodes: [ClosedNode] = []
    /// Workloads that stay pending because the verifier refused the decisions about them, in the order of their first
    /// pods. Empty unless Berth has a bug.
    public var setAside: [SetAsideWorkload] = []
    public var summary: PlanSummary

    /// The maximum length of `fittingNodes` and `fixNodes`. Longer lists keep the first nodes in name order.
    public static let listedNodeLimit = 512

    public init(
        assignments: [Assignment] = [], groups: [GroupPlacement] = [], pending: [PendingPod] = [],
        preemptions: [Preemption] = [], summary: PlanSummary = PlanSummary()
    ) {
        self.assignments = assignments
        self.groups = groups
        self.pending = pending
        self.reservations = preemptions.map(Reservation.init)
        self.summary = summary
    }
}

/// A pod's node and devices.
public struct Assignment: Hashable, Sendable {
    public var pod: PodKey
    public var node: NodeName
    /// Sorted by resource, then index.
    public var devices: [DeviceAssignment]
    /// Devices for the pod's claims, by claim, request and device. If Berth does not allocate the claims itself,
    /// equivalent devices may be allocated instead.
    public var claimedDevices: [ClaimedDevice] = []
    /// The devices of `claimedDevices` by name, as they are written to the claims. The planner leaves this empty. The
    /// control loop fills it in when it acts on the assignment.
    public var allocatedDevices: [AllocatedDevice] = []
    /// The pod's position in its gang's communication ring. If the pod already has a rank, the plan keeps it.
    public var rank: Int?
    /// Whether the pod may be the successor of a pod that Berth has moved. The control loop sets this when it acts.
    package var followsMove = false
    /// Whether Karpenter must be told to leave the pod alone, because it would evict a part of its gang.
    package var needsProtection: Bool = false
    /// Set for one member of a gang that starts on new machines in several zones. The control loop sets this when it acts.
    package var spansZones: Bool = false
    /// Whether the pod takes its owner above its guarantee, and may be stopped for that of another.
    package var isAboveGuarantee = false
    /// What the pod's status must record. Only set if there are guarantees.
    package var startTerms: StartTerms = .unrecorded
    /// See `RunTime.borrowedUntilSeconds`.
    package var borrowedUntilSeconds: Int64?

    public init(pod: PodKey, node: NodeName, devices: [DeviceAssignment] = [], rank: Int? = nil) {
        self.pod = pod
        self.node = node
        self.devices = devices
        self.rank = rank
    }
}

/// A node that is cordoned, not ready or unhealthy, with its number of accelerators.
public struct ClosedNode: Hashable, Sendable {
    public var node: NodeName
    /// Whether the node is ready. If so, it is closed because it is cordoned or unhealthy.
    public var isReady: Bool
    /// Whether the node reports a fault or maintenance.
    public var isUnhealthy = false
    public var acceleratorCount: Int
    /// The number of accelerators that are free after the plan is applied.
    public var freeAccelerators: Int

    public init(node: NodeName, isReady: Bool, acceleratorCount: Int, freeAccelerators: Int) {
        self.node = node
        self.isReady = isReady
        self.acceleratorCount = acceleratorCount
        self.freeAccelerators = freeAccelerators
    }
}

/// The outcome for one gang.
public struct GroupPlacement: Hashable, Sendable {
    public var group: PodGroupKey
    /// Bound and pending members in all leaf groups below this group.
    public var memberCount: Int
    /// The minimum number of pods for a leaf group, or of subgroups for a group that has subgroups.
    public var minMember: Int
    /// The minimum number of pods that must start together.
    public var minPods: Int
    /// Members that have a node, including those placed by this plan.
    public var placedCount: Int
    /// The narrowest axis on which all placed members share one domain. Nil if there is none or nothing is placed.
    public var axis: TopologyAxis?
    /// The domain on `axis` that all placed members share. If `axis` is nil, the members' domains on the widest
    /// topology level.
    public var domains: [TopologyDomain]
    /// The number of links in the gang's communication ring that connect different domains of the narrowest topology
    /// level. The ring is ordered by leaf group, then rank, and its last member links to the first.
    public var crossDomainHops: Int
    public var allReduce: AllReducePrediction?
    /// Hints about a placed gang, such as an RDMA network that it should request but does not.
    public var notes: [String]
    /// How many nodes still have capacity for a pending member after the plan is applied. If the gang must stay within
    /// one topology domain, only nodes of the best domain count.
    public var fittingNodeCount = 0
    /// The nodes that `fittingNodeCount` counts, at most `Plan.listedNodeLimit`.
    public var fittingNodes: [NodeName] = []

    public init(
        group: PodGroupKey, memberCount: Int, minMember: Int, placedCount: Int, axis: TopologyAxis? = nil,
        domains: [TopologyDomain] = [], crossDomainHops: Int = 0, allReduce: AllReducePrediction? = nil,
        notes: [String] = []
    ) {
        self.group = group
        self.memberCount = memberCount
        self.minMember = minMember
        self.minPods = minMember
        self.placedCount = placedCount
        self.axis = axis
        self.domains = domains
        self.crossDomainHops = crossDomainHops
        self.allReduce = allReduce
        self.notes = notes
    }
}

/// The predicted time of one ring all-reduce of `payloadBytes`.
public struct AllReducePrediction: Hashable, Sendable {
    public var payloadBytes: Int64
    public var seconds: Double
    /// A lower bound: under the same cost model, no placement of these members is faster, even in an empty cluster.
    public var boundSeconds: Double

    public init(payloadBytes: Int64, seconds: Double, boundSeconds: Double) {
        self.payloadBytes = payloadBytes
        self.seconds = seconds
        self.boundSeconds = boundSeconds
    }
}

/// A pod without a node, and the reason.
public struct PendingPod: Hashable, Sendable {
    public var pod: PodKey
    /// The top-level group of the pod, if any.
    public var group: PodGroupKey?
    public var reason: ReasonCode
    public var evidence: Evidence {
        get { self.boxedEvidence.fields }
        set { SharedStorage.own(&self.boxedEvidence).fields = newValue }
    }
    /// Evidence is large, and the members of a gang usually share it.
    private var boxedEvidence: SharedStorage<Evidence>
    public var fix: Fix?
    /// Whether `fix` needs capacity that the plan assigns to other workloads.
    public var fixTakesPlannedRoom = false
    /// If `fix` relaxes a constraint, the nodes on which the pod then fits; at most `Plan.listedNodeLimit`.
    public var fixNodes: [NodeName] = []

    /// Whether the pod gets its capacity when its own workload's rollout goes on.
    package var waitsForRollout: Bool {
        if case .waitForRollout? = self.fix { true } else { false }
    }

    public init(
        pod: PodKey, group: PodGroupKey? = nil, reason: ReasonCode, evidence: Evidence = Evidence(), fix: Fix? = nil,
        fixTakesPlannedRoom: Bool = false
    ) {
        self.pod = pod
        self.group = group
        self.reason = reason
        self.boxedEvidence = SharedStorage(evidence)
        self.fix = fix
        self.fixTakesPlannedRoom = fixTakesPlannedRoom
    }
}

/// The findings behind a reason, as data. Messages are composed where they are printed.
public struct Evidence: Hashable, Sendable {
    /// The requested amount of one resource, and the most that any candidate node offers.
    public struct Shortfall: Hashable, Sendable {
        public var resource: ResourceName
        public var requested: Int64
        /// The free amount on the node that is closest to a fit. If this amount covers the request, that node lacks
        /// something else.
        public var bestFree: Int64
        /// Allocatable on the largest node.
        public var largestAllocatable: Int64

        public init(resource: ResourceName, requested: Int64, bestFree: Int64, largestAllocatable: Int64) {
            self.resource = resource
            self.requested = requested
            self.bestFree = bestFree
            self.largestAllocatable = largestAllocatable
        }
    }

    /// How many members fit in one domain, and how many need to.
    public struct DomainFit: Hashable, Sendable {
        public var domain: TopologyDomain
        public var fittingMembers: Int
        public var neededMembers: Int
        public var freeAccelerators: Int
        public var neededAccelerators: Int

        public init(
            domain: TopologyDomain, fittingMembers: Int, neededMembers: Int, freeAccelerators: Int,
            neededAccelerators: Int
        ) {
            self.domain = domain
            self.fittingMembers = fittingMembers
            self.neededMembers = neededMembers
            self.freeAccelerators = freeAccelerators
            self.neededAccelerators = neededAccelerators
        }
    }

    /// A domain that blocks a pod by topology spread: it has the fewest matching pods, but the pod cannot run there.
    public struct UnreachableDomain: Hashable, Sendable {
        public var topologyKey: String
        public var value: String
        public var matchingPods: Int
        /// A node of the domain. `taint` is a taint of this node that the pod does not tolerate; nil if the node
        /// is unsuitable in another way, as by having no GPU.
        public var node: NodeName
        public var taint: Taint?

        public init(topologyKey: String, value: String, matchingPods: Int, node: NodeName, taint: Taint?) {
            self.topologyKey = topologyKey
            self.value = value
            self.matchingPods = matchingPods
            self.node = node
            self.taint = taint
        }
    }

    package struct ExcludedMember: Hashable, Sendable {
        package var pod: PodKey
        package var reason: RejectionReason

        package init(pod: PodKey, reason: RejectionReason) {
            self.pod = pod
            self.reason = reason
        }
    }

    /// The number of rejected nodes for each reason. A node counts only for the first check that it fails. Devices
    /// are checked before other resources.
    public var nodesByReason: [ReasonCode: Int]
    /// The node that is closest to a fit. `bestNodeReasons` lists all reasons why this node rejects the pod.
    public var bestNode: NodeName?
    public var bestNodeReasons: [RejectionReason]
    public var shortfalls: [Shortfall]
    /// Domains of the axis that the gang must stay within, best first, at most eight.
    public var domains: [DomainFit]
    /// The subgroup that fits in none of `domains`. Nil if `domains` are about the whole gang.
    public var subgroup: PodGroupKey?
    /// The member that no node of the best domain suits, whatever is free there, and why.
    package var excludedMember: ExcludedMember?
    /// Set if topology spread counts a domain where the pod cannot run.
    public var unreachableDomain: UnreachableDomain?
    /// What is wrong with an invalid declaration or request, as a sentence.
    public var detail: String?
    /// What the pod's tenant reads in place of `detail`. Nil if that cannot name another team's work.
    package var tenantDetail: String?
    package var invalidCause: InvalidCause?

    public init(
        nodesByReason: [ReasonCode: Int] = [:], bestNode: NodeName? = nil, bestNodeReasons: [RejectionReason] = [],
        shortfalls: [Shortfall] = [], domains: [DomainFit] = [], detail: String? = nil
    ) {
        self.nodesByReason = nodesByReason
        self.bestNode = bestNode
        self.bestNodeReasons = bestNodeReasons
        self.shortfalls = shortfalls
        self.domains = domains
        self.detail = detail
    }
}

/// The smallest change that the search found to make the workload fit. Each fix was verified on the snapshot, except
/// `addNodes` with more than 256 nodes, whose count is only computed.
public enum Fix: Hashable, Sendable {
    /// These pods are terminating. The workload fits when they are gone.
    case waitForTermination(pods: [PodKey], nodes: [NodeName])
    /// The pod fits when the rollout of this workload (`Kind namespace/name`) has stopped more of its old pods.
    case waitForRollout(workload: String)
    /// The rollout of this workload blocks itself: its old pods hold the capacity that the new ones need, and stop only
    /// when those are ready. It completes with this `maxUnavailable`. `field` is nil if the workload has no such setting.
    case changeRollout(workload: String, field: String?, maxUnavailable: Int)
    /// The workload fits after each pod in `pods` moves to the node at the same position in `to`.
    case movePods(pods: [PodKey], to: [NodeName])
    /// The workload fits on these nodes after these lower-priority pods are evicted.
    case preempt(pods: [PodKey], nodes: [NodeName])
    /// As `preempt`, but for a workload with `preemptionPolicy: Never`: the pods must be evicted manually.
    case freePods(pods: [PodKey], nodes: [NodeName])
    /// Tolerating all of these taints makes this many more nodes available.
    case addTolerations([Taint], nodeCount: Int)
    /// The workload fits if `count` empty nodes like the named node are added.
    case addNodes(count: Int, like: NodeName)
    /// The next wider axis on which the gang fits. Nil: without a topology constraint.
    case widenTopology(to: TopologyAxis?)
    case lowerMinMember(to: Int)
    /// The workload fits if it requests this much of the resource.
    case lowerRequest(resource: ResourceName, to: Int64)
    /// The workload fits if this request of its claim asks for this many devices. In a prioritized list, `request` is
    /// `request/alternative`.
    case lowerDeviceCount(claim: String, request: String, to: Int)
    /// The workload fits if it declares this much memory on each of these devices.
    case lowerDeviceMemory(resource: ResourceName, toMiB: Int64)
    /// The workload fits on this many nodes if it accepts devices that other pods may share.
    case shareDevices(nodeCount: Int)
    /// The workload fits on this many nodes without the constraint that the reason code names.
    case relaxConstraint(ReasonCode, nodeCount: Int)
    /// Set `nodeTaintsPolicy: Honor` in the required topology spread constraints, so that nodes with untolerated taints
    /// no longer count.
    case honorNodeTaints
    /// The declaration itself must change. The evidence says how.
    case correctObject
    /// No controller recreates these pods. Delete and create them again to get them placed on other nodes.
    case createAgain(pods: [PodKey])
    /// Raise the `backoffLimit` of this Job (`namespace/name`), so that the Job does not fail when its pods are
    /// replaced.
    case raiseBackoffLimit(job: String)

    /// Whether the fix changes the workload itself, so that it fits into the free capacity.
    public var changesTheWork: Bool {
        switch self {
        case .addTolerations, .lowerRequest, .lowerDeviceCount, .lowerDeviceMemory, .shareDevices, .relaxConstraint,
            .honorNodeTaints, .widenTopology, .lowerMinMember, .correctObject, .createAgain, .raiseBackoffLimit:
            true
        case .waitForTermination, .waitForRollout, .changeRollout, .movePods, .preempt, .freePods, .addNodes: false
        }
    }
}

/// Totals of the whole cluster. Accelerators are counted in devices; a device in use by any pod counts as allocated.
public struct PlanSummary: Hashable, Sendable {
    public var nodeCount = 0
    public var acceleratorsAllocatable = 0
    public var acceleratorsAllocatedBefore = 0
    public var acceleratorsAllocatedAfter = 0
    /// The expected number of accelerators that are free after the plan, but on a node where a typical pod could not
    /// use them. The typical pod is drawn from the snapshot's bound and pending pods that request devices.
    public var fragmentedAccelerators = 0.0
    /// Devices that are free after the plan, on schedulable nodes where no pending pod can use them.
    public var unusableAccelerators = 0
    /// Free devices after the plan on nodes that are cordoned or not ready.
    public var closedAccelerators = 0
    public var pendingPods = 0
    public var placedPods = 0
    /// Pods that this planner does not place: behind another component's scheduling gate, or with another scheduler.
    public var gatedElsewhere = 0
    public var foreignScheduler = 0
    /// Whether a search limit ended a search early.
    public var searchLimitReached = false
    /// Whether the searches for fixes used up their budget. The workloads that were tried later have no fix then.
    public var fixLimitReached = false
    /// How many devices the pending pods request, how many the plan assigns, and how many any plan could assign.
    public var demand = ServedDevices()

    public init() {}
}

/// How much of a demand for devices is met, with a proven upper bound. All amounts are in devices. A fraction counts by
/// its size, and a slot by its share of the card.
public struct ServedDevices: Hashable, Sendable {
    public var asked: Double
    public var served: Double
    /// An upper bound: no placement of this demand on the free capacity serves more.
    public var atMost: Double

    public init(asked: Double = 0, served: Double = 0, atMost: Double = 0) {
        self.asked = asked
        self.served = served
        self.atMost = atMost
    }
}

extension Fix {
    /// The running pods that the fix would evict or move.
    package var stoppedPods: [PodKey] {
        switch self {
        case .preempt(let pods, _), .freePods(let pods, _), .movePods(let pods, _): pods
        default: []
        }
    }
}

extension Plan {
    /// The pods with a claim that Berth cannot judge, and the other members of their gangs. kube-scheduler places them.
    package var leftToScheduler: [PendingPod] {
        let gangs = Set(self.pending.lazy.filter { $0.reason == .deviceSelectorUndecided }.compactMap(\.group))
        return self.pending.filter { $0.reason == .deviceSelectorUndecided || $0.group.map(gangs.contains) == true }
    }
}
