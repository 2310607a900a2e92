import AuditLog
import CapacityPlanner
public import ClusterImport
import ClusterReading
public import ControlLoop
import KubernetesAPI
public import KubernetesClient
import LoopImport
public import PlanReport
import Primitives
import SchedulingCycle
package import SchedulingModel

/// The controller: watches the cluster, passes events to `ControlLoop`, and performs the actions that it returns.
///
/// Every replica watches and plans; only the one that holds the lease acts. All decisions are made by the loop. This
/// type only passes events in and actions out, and keeps no cluster state except the cache.
public actor Controller {
    let client: KubernetesClient
    let configuration: BerthConfiguration
    let options: ControllerOptions
    public nonisolated let metrics: Metrics
    let journal: Journal

    var loop: ControlLoop
    var queuedWork = QueuedWork()
    var otherAutoscaler: OtherAutoscaler?
    var placeholders: PlaceholderPods = PlaceholderPods()
    private(set) var cache = ClusterCache(paths: [])
    private(set) var observer: ClusterObserver
    private let began = ContinuousClock.now
    private var wake: Task<Void, Never>?
    private var importDue: (task: Task<Void, Never>, urgency: ImportPace.Urgency)?
    /// Wakes the import at `ClusterObserver.nextReviewSeconds`.
    private var review: Task<Void, Never>?
    private var importPace = ImportPace()
    var analysisJob = BackgroundJob()
    var packingSchedule = PackingSchedule()
    let analysisThread = Background("analysis")
    let explanationThread: Background = Background("explanation")
    let statusThread = Background("status")
    private let placementSignal = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
    nonisolated let queue: CallQueue
    /// Lets deletions of machines take only half of the turns for tidying, because a cloud may hang.
    nonisolated let deletionQueue: CallQueue
    /// The callers of `inTurn` that wait and do more than tidy up.
    var urgentWaitingCount: Int = 0
    var calls: CallsInProgress = CallsInProgress()
    let writes: UnwatchedWrites = UnwatchedWrites()
    /// The running watches.
    var watchTasks: [ResourcePath: Task<Void, Never>] = [:]
    var failingWatches: FailingWatches = FailingWatches()
    /// The pause between two searches for newly installed kinds.
    var discoveryPause: Task<Void, Never>?
    /// Collections for which the API server returned 404, for example because their API version was removed.
    var unserved: Set<ResourcePath> = []
    private var takeover: Task<Void, Never>?
    var paths: [ResourcePath] = []
    var reporting = StatusReporting()
    var health = HealthReporting()
    var records: RecordCalls = RecordCalls()
    nonisolated let inbox = WatchInbox()
    var keptNodes = RepeatFilter<KeptNode>()
    private var findingLog = FindingLog()
    var turns = PodTurns()
    var cleanupsInQueue: ArraySlice<Cleanup> = []
    /// The task that performs the cleanups.
    var cleaning: Task<Void, Never>?
    /// The client tokens of the launches that are already in the audit log.
    var auditedLaunches: Set<String> = []
    /// What the last plan found missing on existing nodes, compared with their pools' settings.
    var shortfalls = RepeatFilter<OfferingShortfall>()
    var spending = SpendMeter()
    var suspendedJobs: SuspendedJobs = SuspendedJobs()
    var activity = ActivityRecorder()
    var meter: TeamMeter = TeamMeter()
    var isStopping = false
    /// The task that watches and leads, until the controller stops or etcd is restored.
    private var serving: Task<Void, Never>?
    /// The newest plan that the verifier accepted, and its report.
    var accepted: (plan: PublishedPlan, report: PlanReport)?
    /// The decisions that the next plan of an analysis will list.
    var unpublishedDecisions: [DecisionRecord] = []
    let election: LeaseElection

    public init(
        _ client: KubernetesClient, configuration: BerthConfiguration = BerthConfiguration(),
        options: ControllerOptions = ControllerOptions(), metrics: Metrics = Metrics(), journal: Journal = .silent
    ) {
        self.client = client.metered(by: metrics)
        self.configuration = configuration
        self.options = options
        self.metrics = metrics
        self.queue = CallQueue(limit: options.parallelActions)
        self.deletionQueue = CallQueue(limit: options.parallelActions / 2)
        self.journal = journal
        self.observer = ClusterObserver(
            configuration: configuration, buysNodes: options.capacity != nil && !options.isDryRun,
            isDryRun: options.isDryRun)
        self.election = Self.election(self.client, options, journal.chain)
        var loop = ControlLoopConfiguration(configuration).ofController
        loop.seed = FNV1a.hash(options.identity.utf8)
        CapacityOptions.apply(options.capacity, to: &loop)
        loop.servesExtender = options.servesExtender
        loop.isDryRun = options.isDryRun
        loop.bookingTimes = options.bookingTimes
        loop.limitsSpending =
            configuration.limitsSpending
        if options.capacity != nil, !options.isDryRun {
            loop.spendingIntervalMillis = Int64(options.spendingInterval.inSeconds * 1000)
        }
        self.loop = ControlLoop(configuration: loop)
    }

    // MARK: Status

    /// Whether every collection has been listed, the verifier has accepted a plan made from them, and this replica is
    /// able to lead.
    public var isReady: Bool { self.accepted != nil && self.leaseProblem == nil }

    /// Why this replica cannot lead: the API server refuses it access to the lease. Nil if it can.
    public private(set) var leaseProblem: String?

    public var isLeader: Bool { self.loop.isLeader }

    /// The newest plan that the verifier accepted; nil before the first.
    public var published: PublishedPlan? { self.accepted?.plan }

    /// The report of the newest plan that the verifier accepted; nil before the first.
    public var report: PlanReport? { self.accepted?.report }

    /// Has a new element after each cycle. For one reader only.
    package nonisolated var placementChanges: AsyncStream<Void> { self.placementSignal.stream }

    /// The newest placements (`ControlLoop.placements`) with the UIDs of all pods; nil before the first cycle.
    package nonisolated func placements() async -> (plan: PublishedPlan, uids: [PodKey: String])? {
        let loop = await self.loop
        return loop.placements.map { ($0, loop.podUIDs) }
    }

    package func take(_ bookings: [ExtenderBooking]) {
        if !self.isStopping, self.loop.receive(bookings, atMillis: self.nowMillis) { self.apply(.tick) }
    }

    // MARK: Running

    /// Runs until the task is cancelled. Then it finishes the actions in progress, as far as the lease's renew deadline
    /// allows, and releases the lease.
    public func run() async throws(KubernetesError) {
        let served = try await PlanningResources(servedBy: self.client)
        if let allowed = try await self.configurationWithinRights() {
            self.observer = self.observer.restarted(with: allowed)
        }
        var paths = await served.paths + self.requestPaths(among: served)
        if self.buysNodes { paths.append(LaunchClaimObject.collection(self.options.leaseNamespace)) }
        self.paths = paths
        self.cache = ClusterCache(paths: paths)
        self.journal.log(.info, "watching", [("resources", paths.map(\.plural).joined(separator: ","))])
        // An alert on an increase misses a counter's first event unless the counter already exists.
        for result in ["accepted", "refused"] { self.metrics.add(.cycleResults, [result], by: 0) }
        self.metrics.add(.setAside, [], by: 0)
        for path in paths { self.metrics.add(.selfCheckDifferences, [path.plural], by: 0) }
        while true {
            let serving = Task { await self.serve() }
            self.serving = serving
            await withTaskCancellationHandler {
                await serving.value
            } onCancel: {
                serving.cancel()
            }
            guard !Task.isCancelled else { return }
            await self.forgetCluster()
        }
    }

    private func serve() async {
        let paths = self.paths
        var election = self.election
        election.onRestore = { await self.noteRestore() }
        self.followPause(through: &election)
        await withDiscardingTaskGroup { [election] group in
            for path in paths { group.addTask { await self.follow(path) } }
            group.addTask { await self.followOtherAutoscaler() }
            if !self.options.isDryRun {
                self.metrics.set(.leader, to: 0)
                group.addTask { await self.keepCounting() }
                group.addTask { await self.keepStoring() }
                group.addTask {
                    await election.run({ await self.take($0) }, finish: { await self.stop() })
                }
            }
            while await self.pauseDiscovery() {
                for path in await self.installedKinds() { group.addTask { await self.follow(path) } }
            }
        }
        await self.stop()
    }

    private func noteRestore() {
        self.journal.log(
            .warning, "the lease's resource version has fallen, as after a restore of etcd; starting again")
        self.metrics.set(.synced, to: 0)
        self.serving?.cancel()
    }

    /// Returns a stopped controller to its state at the start. After a restore of etcd, the cache and the loop would
    /// ignore the cluster's objects as outdated, and the watches would wait for versions that do not exist yet.
    private func forgetCluster() async {
        await self.endBackgroundWork()
        _ = self.inbox.takeAll()
        self.cache = ClusterCache(paths: self.paths)
        self.observer = self.observer.restarted()
        var configuration = self.loop.configuration
        configuration.tokenPrefix = CapacityOptions.newTokenPrefix()
        self.loop = ControlLoop(configuration: configuration)
        (self.calls, self.cleanupsInQueue) = (CallsInProgress(), [])
        self.writes.forgetAll()
        (self.accepted, self.unpublishedDecisions, self.importDue, self.leaseProblem) = (nil, [], nil, nil)
        (self.reporting, self.health, self.queuedWork) = (StatusReporting(), HealthReporting(), QueuedWork())
        (self.otherAutoscaler, self.placeholders, self.isStopping) = (nil, PlaceholderPods(), false)
        self.activity.stepDown()
        self.reportWatches()
    }

    /// Starts no new calls and waits for the calls in progress. They are cancelled when the leadership fence closes,
    /// which is at the lease's renew deadline at the latest, because the lease is no longer renewed.
    private func stop() async {
        let wasLeader = self.loop.isLeader && !self.isStopping
        self.isStopping = true
        self.wake?.cancel()
        self.importDue?.task.cancel()
        self.review?.cancel()
        self.takeover?.cancel()
        self.suspendedJobs.round?.cancel()
        let running: [Task<Void, Never>] =
            Array(self.calls.tasks.values) + Array(self.records.tasks.values)
            + [self.reporting.round, self.cleaning, self.health.round, self.placeholders.round].compactMap(\.self)
        let deadline = Task { [fence = self.election.fence] in
            await fence.waitUntilClosed()
            for task in running { task.cancel() }
        }
        for task in running { await task.value }
        deadline.cancel()
        guard wasLeader else { return }
        await self.storeLastActivity()
        self.journal.auditStop()
    }

    private static func election(
        _ client: KubernetesClient, _ options: ControllerOptions, _ audit: AuditChain
    ) -> LeaseElection {
        var configuration = LeaseElection.Configuration(
            namespace: options.leaseNamespace, name: options.leaseName, identity: options.identity)
        configuration.leaseDuration = options.leaseDuration
        configuration.renewDeadline = options.leaseDuration * 2 / 3
        configuration.retryPeriod = options.leaseDuration * 2 / 15
        configuration.handover = LeaseElection.Handover(
            annotation: "berth.dev/audit-line", write: { audit.head?.text },
            read: { audit.follow(AuditChain.Link($0)) })
        return LeaseElection(
            client, configuration, fence: options.capacity?.fence ?? LeadershipFence(), timestamp: { Timestamp.now() })
    }

    // MARK: Events

    func take(_ change: ReflectorChange, of path: ResourcePath) {
        switch change {
        case .failed(let error):
            self.metrics.add(.watchFailures, [path.plural])
            self.journal.log(.warning, "watch failed", [("resource", path.plural), ("error", "\(error)")])
            // 403 and 404 are final. Other failures may be temporary.
            let isFinal = error.status?.isFinal ?? false
            if error.status?.code == 404 { self.unserved.insert(path) }
            if path.isDispensable(after: error.status), isFinal || self.cache.noteFailure(of: path) {
                self.cache.giveUp(path)
                self.importSoon()
            }
        case .unreadable(let what):
            self.journal.log(.warning, "unreadable event", [("resource", path.plural), ("found", what)])
        case .checked(let list): return self.check(list, of: path)
        case .replaced: self.unserved.remove(path)
        case .upserted, .removed: break
        }
        guard self.cache.take(change, of: path) else {
            // The version that a call waits for may have the same content as the last one.
            if self.calls.awaitsWatch { self.importSoon() }
            return
        }
        // While actions queue up, more cycles bind no pod sooner, and each looks at every pod that is being placed.
        self.importSoon(self.queue.isCongested ? .usual : ImportPace.Urgency(change, of: path))
    }

    /// Corrects the cache. A difference is a bug in Berth or in the API server, so it is logged as an error.
    private func check(_ list: ResourceList, of path: ResourcePath) {
        let differences = self.cache.check(list, of: path)
        self.metrics.add(.selfCheckDifferences, [path.plural], by: Double(differences.count))
        for difference in differences.prefix(Self.loggedDifferences) {
            self.journal.log(
                .error, "cache differed from a fresh list; corrected",
                [("resource", path.plural), ("object", "\(difference)"), ("of", "\(differences.count)")])
        }
        if !differences.isEmpty { self.importSoon() }
    }

    private static let loggedDifferences = 10

    /// Schedules an import, unless one with at least this urgency is scheduled.
    func importSoon(_ urgency: ImportPace.Urgency = .usual) {
        guard self.importDue.map({ $0.urgency < urgency }) ?? true, self.cache.isSynced, !self.isStopping else {
            return
        }
        self.importDue?.task.cancel()
        let task = Task {
            await self.importPace[urgency].wait()
            if !Task.isCancelled { self.importNow() }
        }
        self.importDue = (task, urgency)
    }

    func importNow() {
        self.importDue = nil
        guard !self.isStopping, self.cache.isSynced else { return }
        defer { self.finishWatchedCalls() }
        let seconds: Int64 = (self.loop.configuration.epochMillis + self.nowMillis) / 1000
        defer { self.scheduleReview(atSeconds: seconds) }
        let isReviewDue: Bool = self.observer.nextReviewSeconds ?? .max <= seconds
        guard var changes = self.cache.takeChanges(evenIfEmpty: isReviewDue) else { return }
        self.takePlaceholders(from: &changes)
        self.metrics.set(.synced, to: self.failingWatches.paths.isEmpty ? 1 : 0)
        let watch = Stopwatch()
        let events = self.observer.observe(changes, atSeconds: seconds)
        self.metrics.set(.findings, to: Double(self.observer.findingCount))
        self.findingLog.write(self.observer.recentFindings, to: self.journal, atMillis: self.nowMillis)
        self.noteKueue(changes)
        self.loop.use(quotaRoom: self.observer.quotaRoom.byNamespace)
        let owners = self.observer.ownerChanges(changes)
        self.loop.receive(owners.update, atMillis: self.nowMillis)
        if self.loop.isLeader, !owners.succeededPods.isEmpty || !owners.completedOwners.isEmpty {
            let warnings = self.reporting.earlyCompletions.take(owners, atSeconds: seconds) { self.loop.pod($0) != nil }
            self.reporting.events += warnings
        }
        self.noteStops(in: changes, events)
        self.options.onSuspensions?(changes.suspensions)
        self.options.onChanges?(events)
        self.noteWork(watch, .imports)
        self.apply(events)
        self.reportNotices()
        self.noteSuspendedJobs(in: changes)
        self.resumeJobs()
        // This replica may become the leader before its first import. If so, audit the running pods now.
        if self.loop.isLeader, case .observed? = events.first {
            for record in PodRecord.present(in: self.loop) { self.journal.audit(record) }
        }
    }

    private func scheduleReview(atSeconds now: Int64) {
        self.review?.cancel()
        self.review = self.observer.nextReviewSeconds.map { due in
            Task {
                if (try? await Task.sleep(for: .seconds(min(max(1, due - now), 3600)))) != nil { self.importSoon() }
            }
        }
    }

    /// Records the duration of an import or a scheduling cycle. Its CPU time delays the next import.
    private func noteWork(_ watch: Stopwatch, _ family: Metrics.Family) {
        self.importPace.took(watch.cpuTime, until: .now)
        if let start = self.importPace[.usual].nextStart {
            self.loop.putOffCycles(untilMillis: Int64((start - self.began) / .milliseconds(1)))
        }
        self.metrics.observe(family, [], watch.elapsed.inSeconds)
    }

    private func take(_ change: LeaseElection.Change) {
        switch change {
        case .gained: self.takeover = Task { await self.takeOver() }
        case .lost(let why):
            self.takeover?.cancel()
            self.metrics.set(.leader, to: 0)
            self.journal.log(.warning, "no longer leading", [("why", why)])
            self.activity.stepDown()
            self.apply(.leadershipLost)
            self.cancelCalls()
        case .unavailable(let error):
            if case .refused(let status) = error, status.code < 500, status.code != 429 {
                self.leaseProblem = "\(self.options.leaseNamespace)/\(self.options.leaseName): \(error)"
            }
            self.journal.log(
                .warning, "cannot take the lease",
                [
                    ("namespace", self.options.leaseNamespace), ("name", self.options.leaseName),
                    ("why", "\(error)"),
                ])
        case .available: self.leaseProblem = nil
        }
    }

    /// Lists the pods again and then begins to lead. This replica's watches may not have shown the previous leader's
    /// last decisions yet.
    ///
    /// Retries until it succeeds or the lease is lost, which cancels this task. It also retries while the leadership
    /// fence is closed, because a late lease renewal opens the fence again without an event.
    private func takeOver() async {
        while !Task.isCancelled {
            do throws(KubernetesError) {
                self.cache.beginRelist(of: .pods)
                defer { self.cache.endRelist(of: .pods) }
                let list = try await self.client.list(.pods)
                // List the ResourceClaims after the pods. Otherwise a bound pod's claims could still look unallocated,
                // and the pod would seem to hold no devices.
                try await self.listDeviceClaims()
                if self.buysNodes { try await self.listClaims() }
                guard !Task.isCancelled else { return }
                guard self.election.fence.isOpen else {
                    try? await Task.sleep(for: self.options.leaseDuration / 15)
                    continue
                }
                _ = self.cache.take(.replaced(list), of: .pods)
                self.importNow()
                self.metrics.set(.leader, to: 1)
                self.journal.log(.info, "leading", [("identity", self.options.identity)])
                self.journal.auditLeadership(of: self.options.identity)
                for record in PodRecord.present(in: self.loop) { self.journal.audit(record) }
                self.apply(.leadershipGained)
                return self.resumeJobs()
            } catch {
                self.journal.log(.warning, "cannot lead yet: the cluster cannot be listed", [("error", "\(error)")])
                try? await Task.sleep(for: self.options.leaseDuration / 15)
            }
        }
    }

    /// Lists the resource claims if Berth allocates devices, because the watch may not have shown the previous leader's
    /// last allocations yet.
    private func listDeviceClaims() async throws(KubernetesError) {
        guard !self.configuration.ownedDeviceDrivers.isEmpty, let path = self.deviceClaims else { return }
        try await self.relist(path)
    }

    /// Lists a collection while its watch continues.
    private func relist(_ path: ResourcePath) async throws(KubernetesError) {
        self.cache.beginRelist(of: path)
        defer { self.cache.endRelist(of: path) }
        _ = self.cache.take(.replaced(try await self.client.list(path)), of: path)
    }

    /// Lists the launch claims. Without permission to read them no nodes are bought, but pods are still placed.
    private func listClaims() async throws(KubernetesError) {
        let path = LaunchClaimObject.collection(self.options.leaseNamespace)
        do throws(KubernetesError) {
            try await self.relist(path)
        } catch {
            guard case .refused(let status) = error, status.code == 403 else { throw error }
            self.journal.log(
                .error,
                "no nodes are bought: no permission to list launch claims; apply the component buy-nodes and restart",
                [("error", "\(error)")])
            self.apply(self.observer.stopBuying())
        }
    }

    var nowMillis: Int64 {
        let elapsed = ContinuousClock.now - self.began
        return elapsed.components.seconds * 1000 + elapsed.components.attoseconds / 1_000_000_000_000_000
    }

    func apply(_ event: Event) { self.apply([event]) }

    func apply(_ events: [Event]) {
        let cycle = self.loop.read { $0.placementCycle }
        if self.loop.isLeader {
            for record in self.loop.read({ PodRecord.all(in: events, $0) }) { self.journal.audit(record) }
        }
        let watch = Stopwatch()
        let output = self.loop.step(events, atMillis: self.nowMillis)
        if self.loop.read({ $0.placementCycle }) != cycle, let outcome = self.loop.read({ $0.placementOutcome }) {
            self.note(outcome.verdict, on: outcome.plan)
            self.placementSignal.continuation.yield()
            self.noteWork(watch, .cycles)
        }
        for record in output.decisionRecords { self.journal.audit(record) }
        self.unpublishedDecisions += output.decisionRecords
        self.auditNotices(output)
        self.noteActivity(output)
        if self.loop.isLeader { self.reporting.events += output.lapsedHolds.map(ClusterEvent.init) }
        self.reporting.events += output.stalledMoves.map(ClusterEvent.init(stalledMoveOf:))
        self.countRepeatedWork(output.actions)
        // A checkpoint notice is queued before the eviction that it announces.
        self.perform(output.poolActions)
        self.perform(output.actions + output.evictionTrials)
        self.reportStatus()
        self.perform(output.statusWrites)
        self.perform(output.cleanups)
        self.perform(output.recordCalls)
        self.showQueue()
        self.settleSpending()
        self.count(output.machineEvents)
        self.report(output.leftOverNodes)
        self.startBackgroundWork()
        self.sleepUntilDeadline()
    }

    func sleepUntilDeadline() {
        self.wake?.cancel()
        let deadlines = [self.loop.read({ $0.nextDeadlineMillis }), self.reporting.nextMillis].compactMap(\.self)
        guard let deadline = deadlines.min(), !self.isStopping else { return }
        let wait = max(0, deadline - self.nowMillis)
        self.wake = Task {
            do { try await Task.sleep(for: .milliseconds(wait)) } catch { return }
            self.apply(.tick)
        }
    }
}

extension Duration {
    package var inSeconds: Double { Double(self.components.seconds) + Double(self.components.attoseconds) * 1e-18 }
}
