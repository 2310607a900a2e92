import CapacityPlanner
public import SchedulingModel

/// A node whose pods are moved away, from the decision until its machine is deleted or its taint is removed.
struct Emptying: Hashable {
    /// Since when the watch has shown the taint.
    var taintedMillis: Instant?
    /// Whether the next cycle must check that the pods still fit elsewhere, and then evict them.
    var isDue = false
    /// Whether this state was restored from the node's taint, so that it is unknown which pods an earlier process
    /// evicted.
    var isRemembered = false
    var evictedMillis: Instant?
    /// UIDs of the evicted pods.
    var evicted: Set<String> = []
    /// Since when no pod has been on the node.
    var emptyMillis: Instant?
    var returns: [AwaitedReturn] = []
    /// How long the Jobs of the evicted pods wait before they create new pods.
    var jobWaitMillis: Int64 = 0
    /// Bought nodes that no pod used when the pods were evicted.
    var idle: Set<NodeName> = []
}

/// The replacement pods (successors) that Berth expects after an eviction. The emptied node is kept until all of them
/// have a node, or until the wait times out.
struct AwaitedReturn: Hashable {
    /// Identifies the replacement pods: by their gang or, for single pods, by their labels.
    struct Kind: Hashable {
        var namespace: String
        var group: PodGroupKey?
        var labels: [String: String]

        init(_ pod: PodState) {
            self.namespace = pod.key.namespace
            self.group = pod.group
            self.labels = pod.group == nil ? pod.labels.filter { !Self.copiedFromNode.contains($0.key) } : [:]
        }

        /// From Kubernetes 1.35 the API server copies these labels from the node when it binds a pod. A replacement pod
        /// on another node may have other values.
        private static let copiedFromNode: Set<String> = [
            "topology.kubernetes.io/region", "topology.kubernetes.io/zone",
        ]
    }

    var kind: Kind
    var count: Int
    /// The pods of this kind that have appeared since the eviction.
    var arrived: Set<PodKey> = []
}

/// All inputs, except time, to the decision whether a node can be emptied. A rejected node is tried again
/// only after an input has changed.
struct ConsolidationQuestion: Hashable {
    /// The digest of the snapshot.
    var snapshot: String
    /// Pods whose move depends on more than the digest shows, such as protected pods and unready replicas.
    var fixed: Set<PodKey>
    /// How many nodes may still be disrupted, per pool.
    var budgets: [String: Int]
    /// Nodes that are annotated against disruption, or that pods of interrupted nodes will need.
    var staying: Set<NodeName>
    /// The current limits, counts and prices of each pool.
    var pools: [[Int64]]
}

/// What the leader remembers for moving pods off under-used nodes. A restart loses this state, except for what taints
/// and claims record.
struct ConsolidationState: Sendable {
    struct Occupancy: Hashable {
        var pods: Set<String>
        var sinceMillis: Instant
    }

    /// The pods on each bought node, and since when that set of pods has not changed.
    private(set) var occupancy: [NodeName: Occupancy] = [:]
    /// Nodes that consolidation has tried since its inputs (`question`) last changed.
    private(set) var tried: Set<NodeName> = []
    private var question: ConsolidationQuestion?
    /// When the nodes are tried again; nil if only an event can change the result.
    private(set) var lookMillis: Instant?
    /// No attempt begins before this time: trials cost time, and failed attempts disturb pods for nothing.
    private(set) var notBeforeMillis = Instant.min
    private var failures = 0
    /// For each kind of pod that was moved, the time until which it is not moved again.
    private(set) var resting: [AwaitedReturn.Kind: Instant] = [:]
    /// For each kind of pod whose move saved nothing, the time until which it is not moved again. No cycle is scheduled
    /// for that time.
    private var futile: [AwaitedReturn.Kind: Instant] = [:]

    /// - Parameter pods: UIDs of the pods on each bought node.
    mutating func noteOccupancy(_ pods: [NodeName: Set<String>], _ now: Instant) {
        let before = self.occupancy
        self.occupancy = pods.reduce(into: [:]) { occupancy, entry in
            let known = before[entry.key].flatMap { $0.pods == entry.value ? $0 : nil }
            occupancy[entry.key] = known ?? .init(pods: entry.value, sinceMillis: now)
        }
    }

    // MARK: Choosing

    /// - Parameter time: When to evaluate the nodes again; nil if only an event can change the result.
    mutating func lookAgain(atMillis time: Instant?) { self.lookMillis = time }

    /// - Returns: The nodes that have not been tried since the inputs (`question`) last changed.
    mutating func untried(
        of nodes: [ConsolidationPlanner.OwnedNode], asking question: ConsolidationQuestion
    ) -> [ConsolidationPlanner.OwnedNode] {
        if self.question != question { self.tried = [] }
        self.question = question
        return nodes.filter { !self.tried.contains($0.name) }
    }

    /// Schedules the next trials for `nextMillis`. Trials cost time, so each cycle tries only a few nodes.
    mutating func beginTrials(nextMillis: Instant) {
        self.notBeforeMillis = nextMillis
        self.lookMillis = nextMillis
    }

    mutating func noteTrial(of name: NodeName) { self.tried.insert(name) }

    /// Takes over what a survey has seen and tried. Failures and moves since the survey began are kept.
    ///
    /// - Parameter forgetsTrials: Whether the nodes are tried again, because the result of a trial may have been dropped.
    mutating func adopt(_ surveyed: ConsolidationState, forgetsTrials: Bool, _ now: Instant) {
        self.occupancy = surveyed.occupancy
        self.tried = surveyed.tried
        self.question = forgetsTrials ? nil : surveyed.question
        self.lookMillis = surveyed.lookMillis
        self.notBeforeMillis = max(self.notBeforeMillis, surveyed.notBeforeMillis)
        _ = self.restingKinds(now)
    }

    // MARK: Results

    mutating func rest(_ kind: AwaitedReturn.Kind, untilMillis time: Instant) { self.resting[kind] = time }

    mutating func succeeded() { self.failures = 0 }

    /// Delays the next attempt, longer after each failure. Pods that were evicted for nothing are not moved again until
    /// `time`.
    mutating func failed(
        _ moved: [AwaitedReturn], futileUntilMillis time: Instant, waitMillis wait: Int64, _ now: Instant
    ) {
        for awaited in moved { self.futile[awaited.kind] = time }
        self.notBeforeMillis = now + wait << Int64(min(self.failures, 6))
        self.failures += 1
    }

    /// The kinds of pods that must not be moved now, and until when.
    mutating func restingKinds(_ now: Instant) -> [AwaitedReturn.Kind: Instant] {
        self.resting = self.resting.filter { $0.value > now }
        self.futile = self.futile.filter { $0.value > now }
        return self.resting.merging(self.futile) { max($0, $1) }
    }
}

extension Taint {
    /// Like `scaleDown`, for a node whose pods are moved away first.
    public static let emptying = Taint(key: Taint.scaleDown.key, value: "emptying", effect: .noSchedule)
}
