public import PlacementVerifier
public import SchedulingModel

/// The result of one cycle, for the extender, the dashboard, the dry run and the audit log. Immutable.
public struct PublishedPlan: Sendable {
    public enum Verdict: Sendable {
        case accepted
        /// Nothing of the plan is carried out. The violations show a bug in Berth.
        case refused([Violation])
    }

    /// 1 for the first cycle of a loop.
    public var cycle: UInt64
    public var atMillis: Int64
    /// The cluster as if all decisions in progress had been carried out.
    public var snapshot: ClusterSnapshot
    public var plan: Plan
    public var verdict: Verdict
    /// What this cycle buys, and the pods for which it buys nothing. On a replica that does not lead: what the cycle
    /// would buy. Nil if there was nothing to decide.
    public var purchases: PurchasePlan?
    /// For each pending pod that waits for a new node, the offering that is being bought or launched.
    public var newNodes: [PodKey: OfferingKey] = [:]
    /// For pending pods, the providers' last answers to failed launches, newest first.
    package var launchFailures: [PodKey: LaunchFailure] = [:]
    /// Bought nodes that no workload uses and that are not scaled down. Empty on a replica that does not lead.
    public var keptNodes: [KeptNode] = []
    /// Empty nodes in a pool that Berth has no record of buying. Empty on a replica that does not lead.
    package var unownedEmptyNodes: [NodeName] = []
    /// For each pod that waits for a node that has joined but is still starting, that node.
    public var startingNodes: [PodKey: NodeName] = [:]
    /// Started gangs that broken nodes affect, sorted by key.
    package var impairedGangs: [ImpairedGang] = []
    /// The pods and gangs that hold devices and do no work, the most devices first.
    package var idleHolders: [IdleHolder] = []
    /// The moves that are in progress, or that a dry run would begin.
    package var gangMoves: [GangMove] = []
    /// Why running pods are not moved.
    package var moveObstacles: [PodKey: MoveObstacle] = [:]
    /// The pods that would leave a drained node if another node were ready. Empty on a replica that does not lead.
    package var podsWithoutDestination: Set<PodKey> = []
    /// The replicas that stay off spot, because the market reclaims machines.
    package var anchors: Set<PodKey> = []
    /// Empty on a replica that does not lead.
    package var placeholders: [PodKey: PlaceholderStatus] = [:]
    /// Pods with a node in the snapshot that are not bound yet.
    public var unbound: Set<PodKey> = []
    /// Why the verifier rejected a trial plan of the capacity planner. A violation is a bug in Berth; nothing is then
    /// bought.
    public var purchaseViolations: [Violation] = []
    /// These four are for the extender, and set only in `ControlLoop.placements`.
    package var bookings = ConfirmedBookings()
    package var evictionLedger: EvictionLedger?
    package var isBlind = false
    package var preempts: Bool = false
    /// See `ControlLoop.isPaused`.
    package var isPaused: Bool = false
    /// `atMillis` in seconds since 1970.
    package var wallSeconds: Int64 = 0
    /// One record for each action that this cycle requested. In `Controller.published`: all since the previous plan.
    public var decisions: [DecisionRecord]

    /// A hash of `snapshot`. Equal snapshots have equal digests, on every machine.
    ///
    /// - Complexity: O(*n*) on each access, *n* nodes and pods.
    public var snapshotDigest: String { SnapshotDigest.text(of: self.snapshot) }

    public var isAccepted: Bool { if case .accepted = self.verdict { true } else { false } }
}

/// One line of the audit log: an action, and the cycle that decided it.
public struct DecisionRecord: Hashable, Sendable {
    public var atMillis: Int64
    public var cycle: UInt64
    public var snapshotDigest: String
    public var action: Action

    public init(atMillis: Int64, cycle: UInt64, snapshotDigest: String, action: Action) {
        self.atMillis = atMillis
        self.cycle = cycle
        self.snapshotDigest = snapshotDigest
        self.action = action
    }
}
