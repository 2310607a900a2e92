public import CapacityPlanner
public import SchedulingCycle
package import SchedulingModel

/// The settings of a control loop.
public struct ControlLoopConfiguration: Hashable, Sendable {
    public var planner = PlannerConfiguration()
    /// Whether Berth nominates all gated pods of a gang before it releases any, so that kube-scheduler reserves their
    /// capacity. On by default in `berth.yaml`.
    public var nominatesReleases = false
    /// Whether single pods without a gate are nominated to their planned nodes, too.
    public var nominatesPlannedPods = false
    /// The delay between seeing a gang's last nomination and releasing the gang. The delay lets the watch show bindings
    /// that kube-scheduler had just started. A single pod is not delayed if no waiting pod of another scheduler fits on its node.
    public var nominationMillis: Int64 = 100
    /// How long a release may wait for kube-scheduler to finish binding older pods, counted from the decision.
    public var longestNominationMillis: Int64 = 15_000
    /// How long to wait for the watch to show a nomination before writing it again.
    public var nominationLossMillis: Int64 = 10_000
    /// How long a cycle waits after the event that triggers it, so that further events share the cycle. 0 means no
    /// wait.
    public var debounceMillis: Int64 = 50
    /// The delay before retrying an action that was not performed or whose reply was lost. It doubles with each
    /// failure; jitter shortens it by up to half.
    public var retryMillis: Int64 = 1000
    public var longestRetryMillis: Int64 = 60_000
    /// After this many failed retries of a release, binding or eviction, Berth reads the pod from the API server. A
    /// launch is abandoned after this many failed calls.
    public var retryLimit = 5
    /// How long Berth tries no action on a pod after the API server has rejected an action on that pod.
    public var refusalMillis: Int64 = 30_000
    /// How long a write may still take effect after its reply was lost or its process lost leadership. Must be at least
    /// the longest duration of a call.
    public var doubtMillis: Int64 = 60_000
    /// How long a pod that is pinned to a node may stay unbound before Berth checks whether the pod still fits there.
    public var pinMillis: Int64 = 30_000
    /// How long a gang may hold capacity with fewer members than its minimum, while its missing members fit nowhere.
    /// After that the whole gang may be restarted.
    public var partialGangMillis: Int64 = 60_000
    /// A gang without a declared minimum counts as complete once it has had no new member for this long.
    public var gatheringMillis: Int64 = 5000
    /// How long a preemptor waits before it may choose other victims. The wait doubles with each preemption.
    public var preemptionMillis: Int64 = 30_000
    public var longestPreemptionMillis: Int64 = 600_000
    /// The maximum number of preemptions for one preemptor.
    public var preemptionLimit = 6
    /// How long a pod may be terminating before the planner stops expecting its capacity to become free.
    public var leavingMillis: Int64 = 600_000
    /// The seed for the jitter of retries. It should differ between replicas.
    public var seed: UInt64 = 0
    /// The prefix of the client tokens (idempotency keys) of launches. It must be unique to each process that becomes
    /// leader, and have at most 40 characters.
    public var tokenPrefix = "berth"
    /// The wall-clock time that event time 0 stands for, in milliseconds since 1970.
    public var epochMillis: Int64 = 0
    /// The assumed cost of interruptions, used to compare spot with on-demand offerings.
    public var interruptions = InterruptionModel()
    /// The first and the longest back-off of an offering after the provider has refused a launch.
    public var firstBackoffSeconds: Int64 = 60
    public var longestBackoffSeconds: Int64 = 1800
    /// How long pods must have been pending before nodes are bought for them, so that pods that arrive together share a
    /// purchase.
    public var purchaseDelayMillis: Int64 = 2000
    /// That delay ends early if no further pod has come for this long.
    package var purchaseQuietMillis: Int64?
    /// How long to wait before the provider is asked again about a launch in progress.
    public var launchPollMillis: Int64 = 2000
    /// How long after its launch a machine may take to become a usable node. After that Berth deletes the machine.
    public var joinMillis: Int64 = 900_000
    /// How long a bought node must have been empty and not needed before it is scaled down.
    public var idleMillis: Int64 = 300_000
    /// How long a bought node may be unreachable or not ready. After that Berth scales the node down, even if it still
    /// has terminating pods.
    public var unreadyMillis: Int64 = 1_200_000
    /// How long the pods on a bought node must not have changed before they may be moved to save money.
    public var consolidateMillis: Int64 = 600_000
    /// How long a pod that consolidation moved is not moved again. Savings are calculated over the same period.
    public var restMillis: Int64 = 4 * 3_600_000
    /// The longest time that an emptied node is kept for the successors of pods whose owner is unknown.
    public var returnMillis: Int64 = 120_000
    /// How long a node must stay empty after the watch shows its taint. Must be longer than a binding can take.
    public var settleMillis: Int64 = 10_000
    /// Whether the launch claims are taken as the complete list of machines. Set for a dry run, which does not query
    /// the provider.
    public var trustsClaims = false
    /// Whether the pools beside Karpenter or cluster-autoscaler leave ordinary pods to that autoscaler. A plan turns
    /// this off: it shows what is needed, whichever program buys it.
    package var leavesPodsToAutoscaler = true
    /// Whether the settings limit the spending on all pools together, even if there is no pool.
    package var limitsSpending: Bool = false
    /// Whether Berth may taint nodes. If not, only Berth's own plans avoid an interrupted node.
    public var taintsNodes = true
    /// Whether nodes that were bought through Karpenter get `Taint.kept` while they are empty or held.
    package var hidesKeptNodes: Bool = false
    package var health = HealthPolicy()

    /// Whether a cycle only places and preempts, and leaves the slow work to the caller's other threads
    /// (`ControlLoop+Background.swift`). If not, each cycle does all the work before `step` returns.
    package var worksInBackground = false
    /// The most pairs of a waiting pod and a node for which an analysis explains every pod. See `Explanations`.
    package var explainedPairLimit: Int = 100_000
    /// Whether a survey looks for nodes to empty or to replace by cheaper ones.
    package var searchesSavings: Bool = true
    /// Whether the caller answers `RecordCall.holds`.
    package var storesHolds = false
    /// Whether the process answers extender calls. It then follows the leader's stored records while it does not lead.
    package var servesExtender = false
    /// Whether the caller answers `Output.evictionTrials`.
    package var triesEvictions = false
    /// Whether this process never leads, and only shows its plans.
    package var isDryRun = false
    /// The waiting pods that cannot reserve or borrow nodes. Nil if each pod's mechanism says so; `berth plan` passes none.
    package var foreignPods: Set<PodKey>?
    /// Those of them whose kube-scheduler asks the extender.
    package var extenderPods: Set<PodKey> = []

    /// How often the month's spending is recorded, if the pools have a limit for it. Nil if the caller stores no record.
    package var spendingIntervalMillis: Int64?

    package var bookingTimes = BookingTimes()

    public init() {}

    /// What `berth controller` runs with an empty `berth.yaml`.
    package static var controllerDefaults: ControlLoopConfiguration {
        var configuration = ControlLoopConfiguration().ofController
        configuration.planner.preempts = true
        configuration.planner.queue = .standard
        configuration.nominatesReleases = true
        return configuration
    }

    /// These settings for a caller that answers the whole `Output`, as the controller does.
    package var ofController: ControlLoopConfiguration {
        var configuration = self
        configuration.worksInBackground = true
        configuration.storesHolds = true
        configuration.triesEvictions = true
        // Karpenter waits for a second, so Berth's NodeClaims often come first. Both may still buy.
        configuration.purchaseQuietMillis = 400
        return configuration
    }
}
