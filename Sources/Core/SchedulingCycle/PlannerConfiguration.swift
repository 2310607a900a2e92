public import SchedulingModel

/// The planner's settings.
public struct PlannerConfiguration: Hashable, Sendable {
    public var allReduce = AllReduceModel()
    /// The step limit of the exhaustive search for one gang; see `Plan.summary.searchLimitReached`.
    public var gangStepLimit = 20_000
    /// Whether to search for the smallest change that would let pending pods fit. The search is limited per pod and
    /// gang.
    public var searchesFixes = true
    /// The step limit of all searches for fixes in one plan. A step is about one look at one node. Workloads get their
    /// fixes in the order of placement, and a search that has begun is finished. See `Plan.summary.fixLimitReached`.
    public var fixStepLimit = 4_000_000
    /// Whether a plan with pending pods includes a proven upper bound on the devices that any placement could have
    /// served. If not, the bound is the whole demand.
    public var provesBound = true
    /// Whether pods may preempt pods of lower priority, with the freed capacity reserved for them.
    public var preempts = false
    /// The order of waiting workloads, and when they reserve nodes.
    package var queue = QueuePolicy()
    /// For each pool. Guarantees are shares of these and of the other nodes' devices.
    package var buyableDevices: [BuyableDevices] = []
    /// Pods whose nomination Berth may not write. They reserve no nodes, because that would not hold.
    package var foreignPods: Set<PodKey> = []
    /// Those of them for which Berth preempts, by its own rules. For the others, a plan predicts kube-scheduler.
    package var extenderPods: Set<PodKey> = []
    package var stopPrices: StopPrices = StopPrices()
    /// Nil without pools.
    package var purchaseTerms: PurchaseTerms?
    /// The step limit of the gangs' searches for victims in one plan; single pods have eight times as many. A step is one
    /// trial placement; a gang counts as twenty. One search gets at most an eighth. See `Plan.summary.searchLimitReached`.
    public var preemptionStepLimit = 40_000
    package var detail: PlanDetail = .reasons
    /// The pods for which the plan finds out what the nodes lack, which takes a look at every node. Nil for all.
    ///
    /// Another pod gets its `knownReasons`, or counts as short of some resource. So the plan still says for which pods new
    /// nodes would help.
    package var diagnosedPods: Set<PodKey>?
    package var knownReasons: [PodKey: PendingPod] = [:]
    /// The pods for which the plan looks for no victims, because an earlier one has found none.
    package var podsWithoutVictims: Set<PodKey> = []
    /// Nil for a real plan.
    var trial: TrialTerms?
    /// Whether `StateChecks` recount the solver's state after each placement, which takes quadratic time.
    var recountsEachStep = true

    public init() {}

    /// Whether people may read the plan, and not only other code.
    var isReported: Bool { self.detail == .reasons && self.trial == nil }

    /// Leaves out the searches that only a report needs.
    package mutating func skipReports() {
        (self.diagnosedPods, self.searchesFixes, self.provesBound) = ([], false, false)
    }
}

/// What a preemptor compares its victims with. See `Plan.deferredPreemptors`.
package struct PurchaseTerms: Hashable, Sendable {
    /// How long a new node takes.
    let bootSeconds: Int64
    /// The pods for which nothing can be bought, or whose node is late. They preempt at any price.
    let podsDoneWaiting: Set<PodKey>

    package init(bootSeconds: Int64, podsDoneWaiting: Set<PodKey>) {
        (self.bootSeconds, self.podsDoneWaiting) = (bootSeconds, podsDoneWaiting)
    }
}

/// How much a plan says about the work that waits. Each level includes those before it.
package enum PlanDetail: Comparable, Sendable {
    /// Only assignments, preemptions and reservations.
    case decisions
    /// The pending pods, and when to plan again.
    case pending
    /// The queue with its order and obstacles.
    case queue
    /// When each workload of the queue is expected to start.
    case starts
    /// Why each pod is pending, and which free devices it could use.
    case reasons
}
