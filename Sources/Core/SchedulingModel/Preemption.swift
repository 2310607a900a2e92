/// Capacity that is freed for one pod or gang by evicting other pods, and then reserved for it.
///
/// The preempting pods stay pending in this plan. They are ungated when a later plan places them, which happens only
/// after the victims are gone.
public struct Preemption: Hashable, Sendable {
    /// The top-level group that preempts as a whole. Nil for a single pod.
    public var group: PodGroupKey?
    /// The node that is reserved for each preempting pod. The final devices are chosen only when the capacity is free.
    public var reservations: [Assignment]
    /// The evictions, in the order of their first pods. Empty if all victims are already terminating.
    public var disruptions: [Disruption]

    public init(group: PodGroupKey?, reservations: [Assignment], disruptions: [Disruption]) {
        self.group = group
        self.reservations = reservations
        self.disruptions = disruptions
    }

    /// All victims, sorted.
    public var victims: [PodKey] { self.disruptions.flatMap(\.pods).sorted() }
}

/// The pods that are evicted together from one gang, or a single pod.
public struct Disruption: Hashable, Sendable {
    public enum Kind: String, Hashable, Sendable {
        /// Members above the minimum of a gang, which continues without them.
        case shrink
        /// A pod without a gang.
        case pod
        /// A gang with all its members.
        case gang
    }

    public var kind: Kind
    /// The top-level group of the victims. Nil for a pod without a gang.
    public var group: PodGroupKey?
    /// Sorted.
    public var pods: [PodKey]
    /// The highest priority among the victims.
    public var priority: Int32
    /// Whether the victims' owner is above its guarantee, and the preemptor within its own. They may then have any priority.
    package var isForGuarantee = false

    public init(kind: Kind, group: PodGroupKey? = nil, pods: [PodKey], priority: Int32) {
        self.kind = kind
        self.group = group
        self.pods = pods
        self.priority = priority
    }
}

/// The cost of evicting a set of victims. The planner chooses the set with the lowest cost. Costs are compared field by
/// field, in the order of declaration.
public struct DisruptionCost: Hashable, Comparable, Sendable {
    /// The highest priority among evicted pods. `Int.min` if the only victims are members above their gang's minimum.
    public var highestPriority = Int.min
    /// Jobs that fail permanently because they lose more pods than their retry limits allow.
    public var endedJobs = 0
    /// Added to `endedJobs` in comparisons: the victims of other owners whose work ends.
    package var endedPods = 0
    /// See `StopPrices`. It is raised for victims that are to come later, such as those that were stopped again and again.
    package var price: Int64 = 0
    /// The longest time that a victim may take to leave.
    package var graceSeconds: Int = 0
    /// The number of victims that are single pods or members of a gang that is evicted as a whole.
    public var evictedPods = 0
    /// The number of victims that are members above their gang's minimum, so that the gang keeps running.
    public var shrunkPods = 0
    /// The longest time that a victim's Job waits before it creates a new pod.
    public var jobWaitSeconds = 0
    /// The number of devices that all victims request together.
    public var accelerators = 0
    /// The sum of the times that the victims state between their checkpoints.
    package var checkpointSeconds: Int64 = 0
    /// For the members above a gang's minimum: less for a later rank.
    package var rankWeight: Int = 0
    /// Each victim's devices times the seconds that it has run.
    package var lostDeviceSeconds: Int64 = 0
    /// The negated start time of the victim that has run longest, so that younger victims are preferred.
    public var age = Int64.min

    public init() {}

    public mutating func add(_ other: Self) {
        self.highestPriority = max(self.highestPriority, other.highestPriority)
        self.endedJobs += other.endedJobs
        self.endedPods += other.endedPods
        self.price = self.price.addingSaturated(other.price)
        self.checkpointSeconds += other.checkpointSeconds
        self.evictedPods += other.evictedPods
        self.graceSeconds = max(self.graceSeconds, other.graceSeconds)
        self.shrunkPods += other.shrunkPods
        self.rankWeight += other.rankWeight
        self.jobWaitSeconds = max(self.jobWaitSeconds, other.jobWaitSeconds)
        self.accelerators += other.accelerators
        self.lostDeviceSeconds = self.lostDeviceSeconds.addingSaturated(other.lostDeviceSeconds)
        self.age = max(self.age, other.age)
    }

    public static func < (lhs: Self, rhs: Self) -> Bool {
        // Swift cannot compare tuples of more than six elements.
        guard lhs.harm == rhs.harm else { return lhs.harm < rhs.harm }
        return (
            lhs.jobWaitSeconds, lhs.accelerators, lhs.checkpointSeconds, lhs.rankWeight, lhs.lostDeviceSeconds, lhs.age
        )
            < (
                rhs.jobWaitSeconds, rhs.accelerators, rhs.checkpointSeconds, rhs.rankWeight, rhs.lostDeviceSeconds,
                rhs.age
            )
    }

    private var harm: (Int, Int, Int64, Int, Int, Int) {
        (
            self.highestPriority, self.endedJobs + self.endedPods, self.price,
            self.graceSeconds, self.evictedPods, self.shrunkPods
        )
    }
}

extension PodState {
    /// Whether the pod may be evicted, regardless of priority and disruption budgets.
    public var isEvictable: Bool {
        self.node != nil && !self.isTerminating && !self.isDaemonOrStaticPod && !self.isProtected
    }

    /// Whether the pod's capacity is expected to become free soon.
    public var isLeaving: Bool { self.isTerminating && !self.isTerminationOverdue }
}
