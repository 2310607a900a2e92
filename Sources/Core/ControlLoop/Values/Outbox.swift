import SchedulingModel

/// Everything that the loop's components produce: actions, records, and requests for another cycle. An action is
/// remembered until its result arrives.
struct Outbox: Sendable {
    /// What the caller has not collected yet.
    private var output = Output()
    private var podCalls: [ActionID: (action: Action, sinceMillis: Instant)] = [:]
    private var poolCalls: [ActionID: (kind: PoolAction.Kind, sinceMillis: Instant)] = [:]
    private var standInDecisions: [StandInDecision] = []
    /// The largest reach of the changes that wait for a cycle; nil if none does.
    private var cycleRequest: ChangeReach?
    private var lastActionID: UInt64 = 0
    private var generator: SeededGenerator
    private let waitsMillis: ClosedRange<Int64>

    init(_ configuration: ControlLoopConfiguration) {
        self.generator = SeededGenerator(seed: configuration.seed)
        self.waitsMillis = configuration.retryMillis...max(configuration.retryMillis, configuration.longestRetryMillis)
    }

    // MARK: Requests

    mutating func ask(
        _ kind: Action.Kind, suspendingJob: Bool = false, passingBudget: Bool = false, _ now: Instant
    ) -> ActionID {
        var action = Action(id: self.nextActionID(), kind: kind)
        (action.suspendsJob, action.passesBudget) = (suspendingJob, passingBudget)
        self.podCalls[action.id] = (action, now)
        self.output.actions.append(action)
        return action.id
    }

    mutating func ask(_ kind: PoolAction.Kind, _ now: Instant) -> ActionID {
        let id = self.nextActionID()
        self.poolCalls[id] = (kind, now)
        self.output.poolActions.append(PoolAction(id: id, kind: kind))
        return id
    }

    mutating func ask(_ deletions: [MachineDeletion], in pool: String, _ now: Instant) -> ActionID {
        var action = PoolAction(id: self.nextActionID(), kind: .delete(pool: pool, deletions.map(\.machine)))
        action.deletions = deletions
        self.poolCalls[action.id] = (action.kind, now)
        self.output.poolActions.append(action)
        return action.id
    }

    mutating func ask(_ kind: Cleanup.Kind, of target: PodTarget) -> ActionID {
        let id = self.nextActionID()
        self.output.cleanups.append(Cleanup(id: id, kind: kind, target: target))
        return id
    }

    mutating func ask(dryRunOf kind: Action.Kind, _ now: Instant) -> ActionID {
        var action = Action(id: self.nextActionID(), kind: kind)
        action.isDryRun = true
        self.podCalls[action.id] = (action, now)
        self.output.evictionTrials.append(action)
        return action.id
    }

    mutating func ask(_ call: RecordCall) { self.output.recordCalls.append(call) }

    mutating func pass(_ kind: StandInDecision.Kind, on pod: ObservedPod, to owner: StandInOwner) {
        self.standInDecisions.append(StandInDecision(owner: owner, key: pod.state.key, uid: pod.uid, kind: kind))
    }

    private mutating func nextActionID() -> ActionID {
        self.lastActionID += 1
        return ActionID(rawValue: self.lastActionID)
    }

    mutating func requestCycle(after reach: ChangeReach = .waitingWork) {
        self.cycleRequest = max(self.cycleRequest ?? reach, reach)
    }

    /// How long to wait before an action is repeated. The wait doubles with each failure. It is randomized between half
    /// and all of that value, so that retries by different replicas or for different pods do not coincide.
    mutating func waitMillis(after failures: Int) -> Int64 {
        let wait = min(self.waitsMillis.upperBound, self.waitsMillis.lowerBound << Int64(min(failures, 16)))
        return wait / 2 + Int64(self.generator.int(in: 0...Int(max(0, wait - wait / 2))))
    }

    // MARK: Records

    /// Records a release for the audit log, under the cycle that decided it.
    mutating func recordRelease(_ id: ActionID, cycle: UInt64, snapshotDigest: String, _ now: Instant) {
        guard let action = self.podCalls[id]?.action else { return }
        self.output.decisionRecords.append(
            DecisionRecord(
                atMillis: now.millis, cycle: cycle, snapshotDigest: snapshotDigest, action: action))
    }

    mutating func record(_ decisions: [DecisionRecord]) { self.output.decisionRecords += decisions }

    mutating func record(_ notice: NoticeRecord) { self.output.noticeRecords.append(notice) }

    mutating func record(_ hold: LapsedHold) { self.output.lapsedHolds.append(hold) }

    mutating func record(stalledMoveOf pod: PodTarget) { self.output.stalledMoves.append(pod) }

    mutating func record(_ move: Move) {
        self.output.begunMoves.append(BegunMove(purpose: move.purpose, pods: move.pods, nodes: move.nodes))
    }

    mutating func record(_ node: LeftOverNode) { self.output.leftOverNodes.append(node) }

    mutating func record(_ kind: MachineEvent.Kind, of claim: LaunchClaim, count: Int = 1) {
        self.output.machineEvents.append(
            MachineEvent(kind: kind, pool: claim.pool, offering: claim.offering, count: count))
    }

    // MARK: Results

    /// Nil if the action is not in progress.
    func requestTime(ofPodCall id: ActionID) -> Instant? { self.podCalls[id]?.sinceMillis }

    func awaitsPoolCall(_ id: ActionID) -> Bool { self.poolCalls[id] != nil }

    /// - Returns: The action and when it was requested; nil if it is not in progress.
    mutating func finishPodCall(_ id: ActionID) -> (action: Action, sinceMillis: Instant)? {
        self.podCalls.removeValue(forKey: id)
    }

    /// - Returns: The action and when it was requested; nil if it is not in progress.
    mutating func finishPoolCall(_ id: ActionID) -> (kind: PoolAction.Kind, sinceMillis: Instant)? {
        self.poolCalls.removeValue(forKey: id)
    }

    /// Forgets the actions in progress, so that their results are ignored. Also discards the pool actions and the
    /// records about nodes that the caller has not collected.
    mutating func stepDown() {
        self.podCalls = [:]
        self.poolCalls = [:]
        self.output.poolActions = []
        self.output.cleanups = []
        self.output.noticeRecords = []
        self.output.machineEvents = []
        self.output.leftOverNodes = []
    }

    // MARK: Taking

    /// The actions on pods that the caller has not collected yet.
    var podActions: [Action] { self.output.actions }

    mutating func takeOutput() -> Output { exchange(&self.output, with: Output()) }

    mutating func takeStandInDecisions() -> [StandInDecision] { exchange(&self.standInDecisions, with: []) }

    mutating func takeCycleRequest() -> ChangeReach? { self.cycleRequest.take() }
}
