import SchedulingCycle
package import SchedulingModel

/// What each workload has lost, and when it was last moved. It is stored with the holds. Times are seconds since 1970.
package struct WorkHistory: Hashable, Sendable {
    /// What a stopped pod passes on to the next new pod of its controller.
    package struct Losses: Hashable, Sendable {
        package let stopSeconds: Int64
        /// See `PodState.preemptionCount`.
        package var evictionCount: Int = 0
        package var lostRuns: StopCost.LostRuns = StopCost.LostRuns()
        /// For the successor of a borrower, which returns to its place in the queue.
        package var waitingSinceSeconds: Int64?

        package init(atSeconds seconds: Int64) { self.stopSeconds = seconds }
    }

    package struct Pause: Hashable, Sendable {
        package let workload: StandIn.Workload
        package let purpose: MovePurpose

        package init(of workload: StandIn.Workload, from purpose: MovePurpose) {
            self.workload = workload
            self.purpose = purpose
        }
    }

    package var inherited: [PodKey: Losses] = [:]
    /// For the successors that do not exist yet. The newest is last.
    package var expected: [ControllerKey: [Losses]] = [:]
    /// Pods that are created after this time rest.
    package var lastMoves: [StandIn.Workload: Int64] = [:]
    /// Until when no pod of a workload is moved for a purpose.
    package var pauses: [Pause: Int64] = [:]

    /// How long a successor is expected. A Job waits for ten minutes at most.
    private static let successorSeconds: Int64 = 1200
    /// A pod that was created this long before a stop may be a successor, because clocks differ.
    private static let clockErrorSeconds: Int64 = 5

    package init() {}

    func apply(to pod: inout PodState) {
        guard let losses = self.inherited[pod.key] else { return }
        pod.preemptionCount = losses.evictionCount
        if pod.node == nil, let since = losses.waitingSinceSeconds {
            pod.creationSeconds = min(since, pod.creationSeconds)
        }
        if pod.stopCost.kind == .repeats { pod.stopCost.lostRuns = losses.lostRuns }
    }

    /// Whether the pod may replace one that was moved. Such a pod is marked when it is placed.
    func succeedsMovedPod(_ pod: PodState, _ gangs: GangDirectory, _ configuration: ControlLoopConfiguration) -> Bool {
        guard !self.lastMoves.isEmpty, let time = self.lastMoves[StandIn.Workload(of: pod, gangs)] else { return false }
        return pod.creationSeconds >= time - Self.clockErrorSeconds
            && pod.creationSeconds < time + configuration.restMillis / 1000
    }

    // MARK: Events

    mutating func noteMove(of pod: PodState, _ view: ClusterView) {
        guard pod.usesDevices, pod.replica == nil || view.configuration.planner.queue.moves == .enabled else { return }
        let workload: StandIn.Workload = StandIn.Workload(of: pod, view.gangs)
        // The first successors of a move may be older than its last stop.
        guard
            self.lastMoves[workload] ?? .min < view.wallSeconds
                - min(Self.successorSeconds, view.configuration.restMillis / 2000)
        else { return }
        self.lastMoves[workload] = view.wallSeconds
    }

    mutating func pause(_ workloads: [StandIn.Workload], from purpose: MovePurpose, until end: WallTime) {
        for workload in workloads { self.pauses[Pause(of: workload, from: purpose)] = end.seconds }
    }

    /// Call it once, when the pod begins to terminate or is gone. Every eviction counts as a loss, because a standby
    /// replica cannot tell their causes apart.
    mutating func noteStop(of pod: ObservedPod, hasSucceeded: Bool, _ view: ClusterView) {
        guard let node = pod.state.node else {
            if self.inherited[pod.state.key] != nil { self.expectSuccessor(of: pod, view) }
            return
        }
        let reason: EvictionReason? = view.decisions.evictions[pod.state.key]
        let isEvicted: Bool = reason != nil || pod.wasEvicted
        let isMoved: Bool = reason.map(view.cause) == .move
        let losesNode: Bool =
            view.nodes[node]?.isDown != false || view.isTaken(node)
            || reason?.isInterruption == true && !isMoved
        // A pod may exit during its notice.
        if isMoved { self.noteMove(of: pod.state, view) }
        // The successor does not rest, because it may have to return to spot.
        if losesNode { self.lastMoves[StandIn.Workload(of: pod.state, view.gangs)] = nil }
        let losesRun: Bool = pod.state.stopCost.kind == .repeats && (losesNode || isMoved)
        guard isEvicted || losesRun else {
            if !hasSucceeded { self.expectSuccessor(of: pod, view) }
            return
        }
        var state: PodState = pod.state
        self.apply(to: &state)
        var losses: Losses = Losses(atSeconds: view.wallSeconds)
        let rules: QueueRules = QueueRules(view.configuration.planner, atSeconds: view.wallSeconds)
        losses.evictionCount = rules.recentPreemptions(of: state) + (isEvicted ? 1 : 0)
        losses.lostRuns = state.stopCost.lostRuns
        if reason.map(view.cause) == .guarantee || state.suitsOpenLoan && state.runTime.borrowedUntilSeconds != nil {
            losses.waitingSinceSeconds = self.inherited[state.key]?.waitingSinceSeconds ?? state.creationSeconds
        }
        if losesRun {
            // Earlier interruptions may have replaced other members.
            for member in state.group.map(view.cluster.members) ?? [] where member.state.node != nil {
                guard let lost = self.inherited[member.state.key]?.lostRuns else { continue }
                if lost.count > losses.lostRuns.count { losses.lostRuns = lost }
            }
            losses.lostRuns.add(seconds: state.secondsRun(atSeconds: view.wallSeconds) ?? 0)
        }
        self.expected[state.controller, default: []].append(losses)
    }

    /// Passes on no loss. `SpentMonth` must still tell the next pod from a new job, also from one with the same name.
    private mutating func expectSuccessor(of pod: ObservedPod, _ view: ClusterView) {
        guard view.hasMonthlyLimit, pod.isRecreated, pod.replica == nil else { return }
        let owner: String? = view.cluster.owners.uid(ofOwnerOf: pod)
        guard pod.owner == nil || owner != nil && !view.cluster.owners.hasEnded(owner) else { return }
        self.expected[pod.state.controller, default: []].append(Losses(atSeconds: view.wallSeconds))
    }

    mutating func noteNew(_ pod: PodState, _ now: WallTime) {
        guard !self.expected.isEmpty, let last = self.expected[pod.controller]?.popLast() else { return }
        if self.expected[pod.controller]?.isEmpty == true { self.expected[pod.controller] = nil }
        if now.seconds < last.stopSeconds + Self.successorSeconds { self.inherited[pod.key] = last }
    }

    /// Forgets what no longer counts.
    mutating func sweep(_ configuration: ControlLoopConfiguration, _ now: WallTime) {
        self.expected = self.expected.mapValues { $0.filter { now.seconds < $0.stopSeconds + Self.successorSeconds } }
            .filter { !$0.value.isEmpty }
        self.lastMoves = self.lastMoves.filter { now.seconds < $1 + configuration.restMillis / 1000 }
        self.pauses = self.pauses.filter { now.seconds < $1 }
    }

    /// Adds what an earlier leader has stored.
    mutating func recall(_ stored: WorkHistory, _ pods: PodTable) {
        self.inherited.merge(stored.inherited.filter { pods[$0.key] != nil }) {
            $0.stopSeconds > $1.stopSeconds ? $0 : $1
        }
        self.expected.merge(stored.expected) { own, _ in own }
        self.lastMoves.merge(stored.lastMoves, uniquingKeysWith: max)
        self.pauses.merge(stored.pauses, uniquingKeysWith: max)
        // Some successors may have come meanwhile.
        let later: [PodState] = pods.values.map(\.state).filter {
            guard let stop = stored.expected[$0.controller]?.last?.stopSeconds else { return false }
            return !$0.isTerminating && $0.creationSeconds >= stop - Self.clockErrorSeconds
                && stored.inherited[$0.key] == nil
        }
        for pod in later.sorted(by: { $0.key < $1.key }) { self.noteNew(pod, WallTime(seconds: pod.creationSeconds)) }
    }
}

extension StandIn.Workload {
    /// What a pod shares with its successor: its service, its gang or its controller.
    init(of pod: PodState, _ gangs: GangDirectory) {
        if let service = pod.replica?.service {
            self = .controller(ControllerKey(namespace: service.namespace, name: service.name))
        } else {
            self = gangs.gang(of: pod).map(Self.gang) ?? .controller(pod.controller)
        }
    }
}
