import CapacityPlanner
import SchedulingModel

/// All inputs to the decision whether a node can be emptied. A rejected node is tried again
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
    /// The move of a job pays more as the job gets older.
    var hour: Int64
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
    private var pauseEnd: Instant = .min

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

    /// Takes over what a survey has seen and tried. Failures since the survey began are kept.
    ///
    /// - Parameter forgetsTrials: Whether the nodes are tried again, because the result of a trial may have been dropped.
    mutating func adopt(_ surveyed: ConsolidationState, forgetsTrials: Bool) {
        self.occupancy = surveyed.occupancy
        self.tried = surveyed.tried
        self.question = forgetsTrials ? nil : surveyed.question
        self.lookMillis = surveyed.lookMillis
        self.notBeforeMillis = max(self.notBeforeMillis, surveyed.notBeforeMillis)
    }

    // MARK: Results

    mutating func succeeded() { self.failures = 0 }

    /// Delays the next attempt, longer after each failure. The nodes that were emptied side by side count as one.
    mutating func failed(waitMillis wait: Int64, _ now: Instant) {
        guard now >= self.pauseEnd else { return }
        self.pauseEnd = now + wait << Int64(min(self.failures, 6))
        self.notBeforeMillis = self.pauseEnd
        self.failures += 1
    }
}
