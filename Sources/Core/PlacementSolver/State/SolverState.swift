public import SchedulingModel

/// A snapshot compiled into flat arrays, on which all decisions so far are booked.
///
/// Protocol of use: 1. `bestNode`, `fit` and `placeGroup` search for a placement; 2. `assume` books it; 3. `checkpoint`
/// and `rollback` undo all later decisions, newest first.
///
/// Each component, such as `occupancy` or `claims`, keeps its own data. A decision changes several components, so this
/// type keeps the log that undoes decisions.
///
/// The searches are types of their own, such as `NodeSearch`, `GangSearch` and `RejectionSearch`. They take the state
/// as an argument; the public methods here only start them.
///
/// The state is a value type: copies are independent.
public struct SolverState: Sendable {
    public internal(set) var snapshot: ClusterSnapshot
    public internal(set) var nodeCount: Int
    public internal(set) var everyNode: NodeBitset
    public internal(set) var groups: GroupTree
    package internal(set) var budgets: BudgetIndex
    /// The time of the decisions, in seconds since 1970; 0 if unknown.
    package var nowSeconds: Int64 = 0
    /// See `StopPrices.restartSeconds`.
    package var restartSeconds: Int64 = StopPrices().restartSeconds
    var spared: SparedNodes = SparedNodes()

    /// Tables that do not change while pods are placed.
    var cluster: ClusterTables
    var classes: PodClasses
    var counters = PodCounters()
    var occupancy: Occupancy
    var racks: RackIndex?
    /// The pods that are bound in the snapshot.
    var mix = PodMix()
    /// Nil until a search needs it.
    var forecast: DemandForecast?

    // MARK: Claimed devices

    var claims: ClaimLedger
    /// Devices held through claims, by pod.
    var claimedByPod: [Int: [ClaimedDevice]] = [:]
    /// The shared claims of bound pods whose node does not publish their devices, by pod.
    var strandedClaims: [PodKey: [String]] = [:]
    /// For each shape, the nodes on which its claims make kube-scheduler fail with an error. Only shapes whose claims
    /// can cause such an error have an entry.
    var claimFailures: [Int: ClaimFailures] = [:]
    /// Used while bound pods are booked: pods whose claims have no devices yet, or whose devices are unknown.
    var podsWithUnknownClaims: [Int] = []

    // MARK: Decisions

    /// Domains that are reserved for an exclusive group.
    var exclusiveOwners: [ExclusiveDomain: PodGroupKey] = [:]
    var log: [LogEntry] = []

    /// The number of exhaustive search steps left for the current gang.
    package internal(set) var stepsLeft = 0
    public internal(set) var searchLimitReached = false

    enum LogEntry: Sendable {
        case placed(pod: Int)
        case released(pod: Int, node: Int, held: HeldDevices)
        case claimed(ExclusiveDomain)
        case unclaimed([ExclusiveDomain: PodGroupKey])
    }

    /// A cluster without nodes and pods.
    package static let empty = SolverState(ClusterSnapshot(nodes: [], pods: []))

    public init(_ snapshot: ClusterSnapshot) {
        self.snapshot = snapshot
        self.nodeCount = snapshot.nodes.count
        self.everyNode = NodeBitset(capacity: snapshot.nodes.count) { _ in true }
        self.groups = GroupTree(snapshot)
        self.budgets = BudgetIndex(snapshot.budgets)
        self.claims = ClaimLedger(snapshot.nodes)
        let hasClaimableDevices = !self.claims.isEmpty
        self.cluster = ClusterTables(snapshot, hasClaimableDevices: hasClaimableDevices)
        self.classes = PodClasses(podCount: snapshot.pods.count)
        self.occupancy = Occupancy(snapshot, self.cluster, hasClaimableDevices: hasClaimableDevices)
        self.bookFacts()
        for node in 0..<self.nodeCount { self.reindex(node) }
        self.indexRacks()
        for pod in snapshot.pods.indices where snapshot.pods[pod].keepsOthersAway {
            self.counters.add(pod, self.occupancy.places.nodeByPod, in: snapshot)
        }
        self.claimFactsOfExclusiveGroups()
    }
}

/// A topology domain that only one group may use.
struct ExclusiveDomain: Hashable {
    let axis: TopologyAxis
    let domain: Int32
}
