import SchedulingCycle
public import SchedulingModel

/// Makes all decisions of the controller: takes events and times, and returns actions. It does no I/O and reads no
/// clock, so equal events give equal actions.
///
/// How to use it:
/// 1. Call `step` with `.observed` and a first list.
/// 2. Call `step` with each further event, and the time.
/// 3. Perform the returned `Output`, and report each action's result with `.finished`.
/// 4. Call `step` with `.tick` when `nextDeadlineMillis` has come.
///
/// After a crash a new loop starts at 1: it reads the API objects and the stored records.
///
/// Plans treat a decision (`PodDecision`) as already carried out, until the watch shows its result or a new read shows
/// that it did not happen. A lost reply never counts as a failure.
public struct ControlLoop: Sendable {
    public let configuration: ControlLoopConfiguration
    /// The result of the last cycle; nil before the first.
    public internal(set) var published: PublishedPlan?
    public internal(set) var isLeader = false

    // The facts, and the calls in progress. Only a value's own methods change its state.
    var cluster = ObservedState()
    var templates = PoolTemplates()
    var health: HealthTracker
    var precautions: Precautions = Precautions()
    var impairedGangs = ImpairedGangs()
    var outbox: Outbox
    var decisions: PodDecisions
    var directReleases = DirectReleases()
    var gathering: GatheringGroups
    var topologyWaits = TopologyWaits()
    var spreadWaits = SpreadWaits()
    var preemptions = Preemptions()
    var victimClaims: VictimClaims = VictimClaims()
    var purchaseWaits: PurchaseWaits = PurchaseWaits()
    /// Whether the last survey has found something about waiting pods that its plan did not know.
    var hasNewFindings: Bool = false
    var disruptions: Disruptions = Disruptions()
    var history: WorkHistory = WorkHistory()
    var lostReplicas = LostReplicas()
    var spotAvoidance: SpotAvoidance = SpotAvoidance()
    var emptyMachines: EmptyMachines = EmptyMachines()
    var holds = Holds()
    var holdRecord: HoldRecord
    var lateMembers = LateMembers()
    var extenderBookings = ExtenderBookings()
    var bookings: Bookings
    var launches: NodeLaunches
    var deadNodes: DeadNodes = DeadNodes()
    var marketRecord: MarketRecord = MarketRecord()
    var monthlyLimit: MonthlyLimit
    var spentMonth: SpentMonth = SpentMonth()
    var taintWrites = TaintWrites()
    var checkpointMarks = CheckpointMarks()
    // The parts that decide about capacity. Each reads a `ClusterView`, and returns commands or proposals.
    var recovery: GangRecovery
    var interruptions = Interruptions()
    var purchasing = Purchasing()
    var scaleDowns = ScaleDowns()
    var cleanups = Cleanups()
    var placeholders: Placeholders = Placeholders()
    var methods: MoveMethods = MoveMethods()
    var startTimeouts = StartTimeouts()
    private var cycleDueMillis: Instant?
    /// See `putOffCycles`.
    private var cyclePauseEnd: Instant = .min
    /// When the last cycle ran.
    private(set) var cycleMillis = Instant.min
    var cycleCount: UInt64 = 0
    /// When `history` next forgets what no longer counts.
    var nextSweep: Instant = .min
    var kept = KeptSnapshot()
    /// The cluster of the last plan of the whole cluster, compiled for its trials and for the next plan.
    var compiled: Indirect<CompiledCluster> = Indirect(wrappedValue: CompiledCluster())
    /// If the loop `worksInBackground`, its cycles use these five.
    var placer: Placer
    var analyses = Analyses()
    var analysisPace: AnalysisPace = AnalysisPace()
    var explanations: Explanations = Explanations()
    var lastPlacement: (cycle: UInt64, time: Instant, outcome: PlanOutcome)?
    /// The time of the last event.
    var lastMillis: Instant = .min

    public init(configuration: ControlLoopConfiguration = ControlLoopConfiguration()) {
        self.configuration = configuration
        self.outbox = Outbox(configuration)
        self.health = HealthTracker(configuration)
        self.placer = Placer(configuration: configuration.planner)
        self.decisions = PodDecisions(configuration)
        self.holdRecord = HoldRecord(configuration)
        self.bookings = Bookings(times: configuration.bookingTimes)
        self.launches = NodeLaunches(configuration)
        self.monthlyLimit = MonthlyLimit(configuration)
        self.gathering = GatheringGroups(patienceMillis: configuration.gatheringMillis)
        self.recovery = GangRecovery(configuration)
        self.cluster.policy = configuration.planner.queue
    }

    /// The pod as last seen by the watch or a read.
    public func pod(_ key: PodKey) -> ObservedPod? { self.pods[key] }

    /// The node as last seen by the watch.
    public func node(_ name: NodeName) -> NodeState? { self.nodes[name] }

    /// Whether Berth has decided to place or evict the pod, and the watch has not shown the result yet.
    public func isActing(on key: PodKey) -> Bool { self.decisions[key] != nil }

    /// The UIDs of all pods.
    public var podUIDs: [PodKey: String] {
        Dictionary(uniqueKeysWithValues: self.pods.values.map { ($0.state.key, $0.uid) })
    }

    /// When `.tick` must be applied; nil if nothing is due before the next event.
    public var nextDeadlineMillis: Int64? {
        let cycle: Instant? = (self.victimClaims.deadline ?? self.cycleDueMillis).map { max($0, self.cyclePauseEnd) }
        var deadlines = [cycle ?? self.cycleDeadlines(after: self.cycleMillis).min()].compactMap(\.self)
        if self.isLeader {
            deadlines += self.decisions.deadlines + self.capacityDeadlines + self.holds.nominations.writeDeadlines
            deadlines += [self.disruptions.deadlines(self.configuration).earliest(after: self.now)].compactMap(\.self)
        }
        if self.hasSynced, let due = self.health.nextDeadline(isLeader: self.isLeader) {
            deadlines.append(max(due, self.now))
        }
        for case let due? in [
            self.bookings.nextMillis.map(Instant.init(millis:)), self.lateMembers.deadline,
            self.marketRecord.deadline(self.role, pools: self.declaredPools), self.monthlyLimit.deadline,
            self.holdRecord.deadline(self.role),
        ] {
            deadlines.append(max(due, self.now))
        }
        return deadlines.min()?.millis
    }

    /// Takes events that arrived together, in their order, runs a cycle if one is due, and returns what to do now.
    ///
    /// If `time` is earlier than the time of the last event, the time of the last event is used.
    ///
    /// - Complexity: Recording one watch event is mostly a dictionary write. A cycle plans the whole cluster, except in
    ///   the controller, where it costs what has changed.
    package mutating func step(_ events: [Event], atMillis time: Int64) -> Output {
        self.advance(events, atMillis: time)
        var output = self.outbox.takeOutput()
        output.statusWrites = self.bookings.takeWrites(atMillis: self.now.millis)
        if !output.noticeRecords.isEmpty { self.analysisPace.hurry(self.now) }
        return output
    }

    private mutating func advance(_ events: [Event], atMillis time: Int64) {
        self.advanceClock(toMillis: time)
        let now = self.lastMillis
        if self.hasPools { self.launches.countMarketHours(now) }
        for event in self.bookings.translate(events, among: self.nodes, atMillis: now.millis) {
            let (rest, former) = self.lateMembers.take(from: event)
            if let former { self.perform([.hideStandIn(former)]) }
            if let rest { self.note(rest, now) }
        }
        if self.lateMembers.needsReview(now) {
            let commands: [Command] = self.lateMembers.review(self.view)
            self.perform(commands)
        }
        self.reviewHealth(now)
        self.passTime(now)
        self.publishReceivedAnalysis(now)
        self.releaseNominated(now)
        self.scheduleCycle(now)
        let mayCycle: Bool = self.cyclePauseEnd <= now || events.contains(where: \.isFromOutside)
        if let due = self.cycleDueMillis, due <= now, mayCycle, !self.awaitsVictimClaims(now) {
            self.cycleDueMillis = nil
            self.cycleMillis = now
            self.runCycle(now)
            self.holdRecord.noteChange()
        }
        self.releaseDirectly(now)
        self.stepCapacity(now)
        self.stepRecords(now)
        self.passStandInsToOwners()
        self.scheduleCycle(now)
    }

    private mutating func stepRecords(_ now: Instant) {
        self.holdRecord.step(self.holds, self.history, self.role, self.configuration, &self.outbox, now)
        if self.launches.takeMarketNews() { self.marketRecord.noteChange() }
        self.marketRecord.step(self.launches.market, self.role, pools: self.declaredPools, &self.outbox, now)
        self.monthlyLimit.step(mayWrite: self.isLeader && self.hasSynced, &self.outbox, now)
    }

    private mutating func passStandInsToOwners() {
        for decision in self.outbox.takeStandInDecisions() {
            switch decision.owner {
            case .bookings: self.bookings.take(decision, among: self.nodes)
            case .lateMembers:
                // The view must be gone before the pods change, or each member would copy their tables.
                let commands: [Command] = self.lateMembers.take(decision, self.view)
                self.perform(commands)
            }
        }
    }

    private mutating func note(_ event: Event, _ now: Instant) {
        let reach: ChangeReach? = self.reach(of: event)
        if reach == nil { self.analyses.note(.everything) }
        switch event {
        case .observed(let listed):
            let cluster: ObservedCluster = self.health.judge(listed, known: self.cluster, now)
            guard self.replaceAll(by: cluster, now) else { return }
        case .topologyChanged(let topology): self.cluster.take(topology)
        case .poolsChanged(let pools): guard self.declare(pools) else { return }
        case .nodeChanged(let node): guard self.see(node, now) else { return }
        case .nodeRemoved(let name):
            if let node = self.nodes[name] { self.health.remove(node, now) }
            self.cluster.remove(name)
            self.kept.noteChange(of: name)
            self.noteNodeGone(name, now)
        case .podChanged(let pod): guard self.see(pod, now) else { return }
        case .podRemoved(let key, let uid): guard self.forget(key, uid: uid) else { return }
        case .podRefused(let refusal): return self.health.note(refusal, now)
        case .groupChanged(let group):
            guard self.cluster.take(group) else { return }
            self.noteChange(of: group.key)
        case .groupRemoved(let key):
            self.cluster.remove(key)
            self.noteChange(of: key)
        case .budgetsChanged(let budgets):
            guard self.budgets != budgets else { return }
            self.take(budgets, now)
        case .claimChanged(let claim):
            self.launches.claimChanged(claim, self.poolView, &self.outbox)
            return self.declareZone(of: claim)
        case .claimRemoved(let token): return self.launches.claimRemoved(token, now)
        case .noticed(let notice): return self.take(notice, now)
        case .poolFinished(let id, let result): return self.finishPool(id, result, now)
        case .leadershipGained: self.takeOver(now)
        case .leadershipLost: self.stepDown(now)
        case .finished(let id, let result): return self.finish(id, result, now)
        case .tick: return
        }
        self.outbox.requestCycle(after: reach ?? .everything)
    }

    // MARK: Time

    mutating func advanceClock(toMillis time: Int64) { self.lastMillis = max(Instant(millis: time), self.lastMillis) }

    /// Handles everything that is due without an event.
    private mutating func passTime(_ now: Instant) {
        if self.isLeader {
            self.resumeDecisions(now)
            if self.holds.nominations.takeDueWrites(now) { self.outbox.requestCycle() }
            // Update the state of bought machines before deciding anything that depends on them.
            if self.hasSynced { self.noteMachines(now) }
        } else {
            self.decisions.expire(&self.outbox, now)
        }
        self.noteDeadlines(after: self.cycleMillis, now)
    }

    /// Requests a cycle if one of the `cycleDeadlines` has passed.
    mutating func noteDeadlines(after time: Instant, _ now: Instant) {
        guard self.cycleDeadlines(after: time).contains(where: { $0 <= now }) else { return }
        self.outbox.requestCycle()
        self.analyses.note(.everything)
    }

    /// Times at which a new cycle may decide differently, even if no event arrives.
    func cycleDeadlines(after time: Instant) -> [Instant] {
        var deadlines = self.decisions.refusals.values.map(\.untilMillis) + self.gathering.deadlines(among: self.groups)
        deadlines +=
            self.queueDeadlines + self.holds.deadlines + self.spreadWaits.deadlines + self.extenderBookings.deadlines
        deadlines += self.launches.holdDeadlines
        if !self.cluster.launchers.isEmpty { deadlines += self.view.earlyLaunchers.values }
        deadlines += self.startTimeouts.deadlines + [self.precautions.idleHolders.nextChange].compactMap(\.self)
        if self.isLeader {
            deadlines += self.preemptionDeadlines(after: time) + self.capacityCycleDeadlines(after: time)
        } else {
            deadlines += self.decisions.byPod.values.map(\.mayArriveUntil)
        }
        return deadlines.filter { $0 > time && $0 < .max }
    }

    /// When a workload has waited too long, a pod may first be preempted, or a gang stops waiting for moves or a domain.
    private var queueDeadlines: [Instant] {
        let ends = [
            self.placer.nextOverdueSeconds, self.published?.plan.reviewSeconds, self.topologyWaits.nextEndSeconds,
        ]
        return ends.compactMap { seconds in
            seconds.map { self.configuration.instant(at: WallTime(seconds: $0)) }
        } + self.methods.forGangs.deadlines
            + self.purchaseWaits.deadlines + [self.emptyMachines.deadline].compactMap(\.self)
    }

    /// When preemptors may choose victims again, and when the next terminating pod reaches `leavingMillis`.
    private func preemptionDeadlines(after time: Instant) -> [Instant] {
        self.preemptions.pauseEnds
            + self.cluster.terminations.reaching(self.configuration.leavingMillis, after: time).prefix(1).map(\.time)
    }

    /// Until this time, replies and timers share one cycle. Among many preemptors a cycle is slow, and each of them has
    /// replies. News of the cluster still gets its cycle at once, because the caller paces that.
    package mutating func putOffCycles(untilMillis end: Int64) { self.cyclePauseEnd = Instant(millis: end) }

    /// Schedules a requested cycle. Events that arrive until then share that cycle.
    private mutating func scheduleCycle(_ now: Instant) {
        let request: ChangeReach? = self.outbox.takeCycleRequest()
        guard self.hasSynced, request != nil || self.placer.hasWork else { return }
        let isQuick = self.configuration.worksInBackground
        if isQuick, let request { self.analyses.want(after: request) }
        // A quick cycle is cheaper than a wait. But a gang that may grow gets a better domain if its members are planned
        // together.
        let waits = !isQuick || self.gathering.takeGrowth()
        if self.cycleDueMillis == nil {
            self.cycleDueMillis = max(self.holdRecord.recallEnd, now + (waits ? self.configuration.debounceMillis : 0))
        }
    }

    /// Moves a scheduled cycle to the time at which a new leader stops waiting for the stored holds.
    mutating func rescheduleCycleAfterRecall() {
        if self.cycleDueMillis != nil { self.cycleDueMillis = self.holdRecord.recallEnd }
    }

    // MARK: Leadership

    var role: ReplicaRole { self.isLeader ? .leader : self.configuration.servesExtender ? .follower : .standby }

    private mutating func takeOver(_ now: Instant) {
        guard !self.isLeader else { return }
        self.isLeader = true
        self.victimClaims = VictimClaims()
        self.analyses.forgetRequest()
        self.health.takeOver()
        if self.holdRecord.takeOver(now) { self.rescheduleCycleAfterRecall() }
        self.marketRecord.takeOver()
        self.takeOverCapacity(now)
        self.decisions.takeOver(now)
    }

    private mutating func stepDown(_ now: Instant) {
        self.isLeader = false
        self.analyses.forgetRequest()
        self.take(self.disruptions.stepDown())
        self.outbox.stepDown()
        self.decisions.stepDown(now)
        (self.preemptions, self.victimClaims) = (Preemptions(), VictimClaims())
        self.holds.nominations = Nominations()
        self.stepDownCapacity()
        guard self.role == .follower else { return }
        self.holdRecord.follow(now)
        self.marketRecord.follow(now)
    }
}

extension Event {
    /// Whether the event comes from outside, and does not only follow from the loop's own actions or from the time.
    fileprivate var isFromOutside: Bool {
        switch self {
        case .tick, .finished, .poolFinished: false
        default: true
        }
    }
}
