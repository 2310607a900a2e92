package import KueueAdmission
public import SchedulingModel

/// A plan with its snapshot, which can be printed as text, JSON or HTML.
///
/// Equal plans of equal snapshots give equal output on any machine: nothing here depends on a clock, a locale, the
/// environment or the order of a hash table. Other modules do not create text.
public struct PlanReport: Sendable {
    public let plan: Plan
    public let snapshot: ClusterSnapshot
    /// For each kind that planning does not use, the number of such objects in the input.
    public let ignoredObjects: [String: Int]
    /// Reasons why the plan may be wrong, most important first. Every output format shows them first.
    public var warnings: [PlanWarning] = []
    /// What Kueue does with the workloads that have not started.
    package var queued: [AdmissionAnswer] = []
    /// Nil if packing the running pods would free no node, or if that was not tried.
    package var packing: PackingGain?
    /// Nil unless a controller has paid for machines.
    package var savings: Savings?
    /// Nil if nothing is known about prices.
    package var fleet: (any Fleet)?
    /// Nil unless the report is for a controller's page.
    package var operations: Operations?
    /// Says which team owns a pod.
    package var queuePolicy = QueuePolicy()
    /// The largest first.
    var checkpointSavings: [CheckpointSaving] = []
    package var stopPrices: StopPrices = StopPrices()
    /// Whether a pod saves its work so seldom that its price on spot is a range.
    var savesSeldom: @Sendable (PodState) -> Bool = { _ in false }
    /// Nil if no pool is configured.
    public var purchases: PurchaseReport?
    /// Nodes that are bought or about to be bought, by the pod that they are for.
    public var newNodes: [PodKey: OfferingKey] = [:]
    /// See `noteJoiningGangs`.
    var joiningGangs: [PodGroupKey: String] = [:]
    /// See `LaunchFailureText`.
    package var launchFailures: [PodKey: String] = [:]
    /// Bought nodes that are unused but not scaled down.
    public var keptNodes: [KeptNode] = []
    package var moveObstacles: [PodKey: MoveObstacle] = [:]
    /// The pods that would leave a drained node if another node were ready.
    package var podsWithoutDestination: Set<PodKey> = []
    /// Nodes that have joined the cluster but are still starting, by the pod that they are for.
    public var startingNodes: [PodKey: NodeName] = [:]
    /// Pods that Berth released to a node and that their scheduler has not bound yet.
    public var unbound: Set<PodKey> = []
    /// Pods that are terminating in the snapshot, but still run: Berth evicts them after their notice or dry runs.
    package var podsToEvict: Set<PodKey> = []
    /// Started gangs that broken nodes affect.
    package var impairedGangs: [ImpairedGang] = []
    /// The pods and gangs that hold devices and do no work, the most devices first.
    package var idleHolders: [IdleHolder] = []
    /// Why no program buys a node for each of these pods, as a sentence without a full stop.
    package var hiddenPods: [PodKey: String] = [:]
    package var podsWithPlaceholders: Set<PodKey> = []
    /// Running work that is moved for gangs.
    package var gangMoves: [GangMove] = []
    /// Whether Berth moves only jobs with `berth.dev/checkpoint-every`, and no running job with it can resume.
    package var lacksMovableJobs: Bool = false
    /// The time of the plan, in seconds since 1970.
    package var atSeconds: Int64 = 0

    var reasons: ReasonText
    let holders: DeviceHolders
    /// For each waiting pod, the position of its workload in `plan.queue`.
    let queuePositions: [PodKey: Int]
    /// By position in `plan.queue`.
    let blockedGuarantees: [Int: BlockedGuarantee]
    let reservedNodeByPod: [PodKey: NodeName]
    private let hierarchy: GroupHierarchy
    private let placements: [PodGroupKey: GroupPlacement]

    public init(plan: Plan, snapshot: ClusterSnapshot, ignoredObjects: [String: Int] = [:]) {
        self.plan = plan
        self.snapshot = snapshot
        self.ignoredObjects = ignoredObjects
        self.reasons = ReasonText(snapshot: snapshot, pending: plan.pending, reservations: plan.reservations)
        self.holders = DeviceHolders(snapshot, pending: plan.pending)
        self.queuePositions = Dictionary(
            plan.queue.indices.flatMap { entry in plan.queue[entry].pods.map { ($0, entry) } }
        ) { $1 }
        self.blockedGuarantees = BlockedGuaranteeSearch.search(plan, in: snapshot)
        let reserved = plan.reservations.flatMap(\.places)
        self.reservedNodeByPod = Dictionary(reserved.map { ($0.pod, $0.node) }) { $1 }
        self.hierarchy = GroupHierarchy(snapshot.groups)
        self.placements = Dictionary(plan.groups.map { ($0.group, $0) }, uniquingKeysWith: { first, _ in first })
    }

    /// The top-level group of a pod; nil if the pod is in no group.
    func topLevelGroup(of key: PodKey) -> PodGroupKey? {
        self.snapshot.podIndex(of: key).flatMap { self.hierarchy.gang(of: self.snapshot.pods[$0]) }
    }

    func placement(of group: PodGroupKey) -> GroupPlacement? {
        self.placements[group]
    }

    func pod(_ key: PodKey) -> PodState? {
        self.snapshot.podIndex(of: key).map { self.snapshot.pods[$0] }
    }

    func node(_ name: NodeName) -> NodeState? {
        self.snapshot.nodeIndex(of: name).map { self.snapshot.nodes[$0] }
    }
}
