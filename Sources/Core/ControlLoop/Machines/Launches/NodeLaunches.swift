import CapacityPlanner
import SchedulingModel

/// Tracks launches (purchases of machines), from the decision to buy until the last machine is deleted. Each launch has
/// at most one action in progress, and its claim determines the next action.
///
/// Only the leader has launches. A new leader restores them from the claims and the provider's lists. Only
/// this type's own files change its state.
struct NodeLaunches: Sendable {
    var table = LaunchTable()
    /// The claims as the watch has shown them, by token.
    private var observed: [String: LaunchClaim] = [:]
    var lists = PoolLists()
    var backoff: PoolBackoffs
    var refusals: RecentRefusals = RecentRefusals()
    var market = MarketMemory()
    /// Whether `market` has changed enough to be stored.
    private var hasMarketNews = false
    var unusable = UnusableOfferings()
    var unclaimed = UnclaimedMachines()
    var tombstones = Tombstones()
    var failedOrders = FailedOrders()
    /// No known end has to be announced before this time.
    var nextEndNotice = Instant.max
    /// The ends of the Capacity Blocks when the launches were last compared with them.
    var blockEnds: [Int64] = []
    /// How many client tokens this process has generated.
    private(set) var tokenCount = 0
    /// Whether the claims are taken as the complete list of machines.
    private(set) var trustsClaims: Bool
    private var isLeader = false
    /// On a follower: the claims that may still keep nodes for their work, and when each is late.
    private var followedHolds: [String: Instant] = [:]
    let configuration: ControlLoopConfiguration

    init(_ configuration: ControlLoopConfiguration) {
        self.configuration = configuration
        self.trustsClaims = configuration.trustsClaims
        self.backoff = PoolBackoffs(configuration)
    }

    // MARK: Leadership

    mutating func takeOver(_ view: PoolView, _ outbox: inout Outbox) {
        (self.isLeader, self.followedHolds) = (true, [:])
        for claim in self.observed.values { self.adopt(claim, view, &outbox) }
        for pool in view.templates.pools.map(\.name) + self.observed.values.map(\.pool) {
            self.requestList(of: pool, view.now)
        }
    }

    mutating func stepDown() {
        self.isLeader = false
        for token in self.table.holdingTokens where self.configuration.servesExtender && self.observed[token] != nil {
            self.followedHolds[token] = self.table[token].map(self.joinDeadline)
        }
        self.table = LaunchTable()
        self.lists = PoolLists()
        self.backoff = PoolBackoffs(self.configuration)
        self.refusals = RecentRefusals()
        self.unclaimed = UnclaimedMachines()
        self.failedOrders = FailedOrders()
        self.nextEndNotice = .max
    }

    /// The launches as their claims record them. For a replica that only shows what it would buy, and does not query
    /// the provider.
    func asClaimed(_ view: PoolView) -> NodeLaunches {
        var launches = self
        launches.trustsClaims = true
        for claim in self.observed.values { launches.restore(claim, view) }
        launches.retryUnusable(after: view.templates.revisions)
        return launches
    }

    /// On a follower, the launches that may keep nodes, as their claims record them. Nil if there are none.
    func followed(_ view: PoolView) -> NodeLaunches? {
        guard !self.followedHolds.isEmpty else { return nil }
        var launches: NodeLaunches = self
        for case let claim? in self.followedHolds.keys.map({ self.observed[$0] }) { launches.restore(claim, view) }
        return launches
    }

    /// On a replica that does not lead: the machines of the gangs whose claims still expect others.
    var machinesOfIncompleteClaims: [MachineID] {
        guard !self.isLeader else { return [] }
        return self.observed.values.filter { $0.group != nil && !$0.machines(.expected).isEmpty }.flatMap(\.machines)
            .map(\.id)
    }

    /// Also on a replica that does not lead.
    func claimedOfferings(of pool: String) -> Set<OfferingKey> {
        Set((self.all.map(\.claim) + self.observed.values).filter { $0.pool == pool }.map(\.offering))
    }

    // MARK: Decisions of other parts

    mutating func buy(
        _ count: Int, _ offering: OfferingKey, of pool: String, for group: PodGroupKey? = nil, minCount: Int = 1,
        maySpanZones: Bool = false,
        replacing node: NodeName? = nil, needsEFA: Bool = false, labels: [String: String] = [:],
        work: [PlannedWork] = [], range: OfferingRange? = nil, _ view: PoolView
    ) {
        var claim = LaunchClaim(
            token: self.nextToken(), pool: pool, offering: offering, count: count, group: group,
            sinceMillis: self.configuration.wallTime(at: view.now).millis)
        claim.minCount = minCount
        claim.replaces = node
        claim.work = work
        claim.range = range
        let allowed: [NodeOffering] = view.offerings(of: claim)
        claim.labels = view.templates.pool(named: pool)?.chosenLabels(in: labels) ?? [:]
        claim.needsEFA = needsEFA && view.templates.pool(named: pool)?.attachesEFAOnRequest ?? false
        claim.awaitsGPUs =
            view.templates.pool(named: pool)?.launchesFailLate == true
            && !allowed.isEmpty && allowed.allSatisfy(view.promisesWholeGPUs)
        claim.pricePerHourMicroUSD =
            allowed.upperBound?.pricePerHourMicroUSD ?? view.templates.price(of: offering, in: pool) ?? 0
        // The machines of an order get their end when they arrive.
        if !view.takesOrders(pool) { claim.endMillis = self.end(of: claim, view) }
        claim.template = view.templates.text(of: pool)
        if view.replacesLostMachines(pool) { claim.unrelatedMachines = self.unclaimed.unrelated[pool] }
        self.table[claim.token] = Launch(claim, view.now)
        self.table[claim.token]?.failsAsWhole = view.failsAsWhole(claim)
        self.table[claim.token]?.usesNodeClaims = view.usesNodeClaims(pool)
        self.table[claim.token]?.maySpanZones = maySpanZones
        self.note(claim.token, isWanted: true)
    }

    mutating func nextToken() -> String {
        self.tokenCount += 1
        return "\(self.configuration.tokenPrefix)-\(self.tokenCount)"
    }

    /// Records whether the launch is still needed. An unneeded launch is dropped if the provider has not been called
    /// yet.
    mutating func note(_ token: String, isWanted: Bool) { self.table[token]?.isWanted = isWanted }

    mutating func endHolds(of tokens: [String]) {
        self.table.endHolds(of: tokens)
        for token in tokens { self.followedHolds[token] = nil }
    }

    /// When the launches that keep nodes for their work are late.
    var holdDeadlines: [Instant] {
        self.table.holdingTokens.compactMap { self.table[$0].map(self.holdDeadline) } + self.followedHolds.values
    }

    /// When a launch whose machines have all joined stops keeping them. A new leader gives the work a last chance, because
    /// the join deadline may have passed while no replica led.
    func holdDeadline(_ launch: Launch) -> Instant {
        let deadline: Instant = self.joinDeadline(launch)
        guard self.isLeader, launch.seenMillis < deadline + Self.longestLapseMillis else { return deadline }
        return max(deadline, launch.seenMillis + Self.lastChanceMillis)
    }

    private static let lastChanceMillis: Int64 = 10_000
    /// The work of an older launch has most likely run, and a workload of the same name is new.
    private static let longestLapseMillis: Int64 = 3_600_000

    /// Marks the machine for deletion. `ClusterView.deletions(in:)` decides when it is deleted.
    mutating func delete(_ machine: MachineID, of token: String) {
        self.table[token]?.claim.set(machine, to: .leaving)
    }

    /// Cancels the deletion of a machine that still waits for cluster-autoscaler to remove it.
    ///
    /// - Returns: False while a call could still undo this.
    mutating func reuse(_ machine: MachineID, _ now: Instant) -> Bool {
        guard let token = self.token(of: machine), var launch = self.table[token], launch.call.busy == nil,
            !launch.isDirty, now >= launch.deletionDoubtedUntil, launch.claim.machines(.leaving).contains(machine)
        else { return false }
        launch.claim.set(machine, to: .joined)
        launch.closedFirst.remove(machine)
        launch.call = RetryState()
        self.table[token] = launch
        return true
    }

    mutating func noteRetiring(_ machine: MachineID, of token: String) { self.table[token]?.retiring.insert(machine) }

    /// Backs off from a spot offering because one of its machines was or will be lost. On-demand machines are ignored:
    /// losing one says nothing about the offering's capacity.
    mutating func noteTaken(_ claim: LaunchClaim, _ now: Instant) {
        guard claim.offering.capacityType == .spot, let launch = self.table[claim.token] else { return }
        self.backoff.knownToKarpenter.remove(claim.offeringID)
        self.backoff[claim.pool].machineTaken(
            claim.offering, boughtAtSeconds: self.since(launch).seconds, atSeconds: now.seconds)
        self.observeMarket(now)
        self.market.noteLoss(of: claim.offeringID)
        self.hasMarketNews = true
    }

    mutating func noteSoldOut(_ claim: LaunchClaim, _ now: Instant) {
        guard claim.offering.capacityType == .spot else { return }
        self.backoff.noteSoldOut(claim.offeringID, atSeconds: now.seconds)
        self.observeMarket(now)
        let before = self.market
        self.market.noteSoldOut(claim.offeringID, count: claim.minCount)
        if self.market != before { self.hasMarketNews = true }
    }

    /// Counts the hours of the machines. Call it before the events of a step change their number.
    mutating func countMarketHours(_ now: Instant) {
        let before: Int64 = self.market.seconds / MarketRecord.intervalSeconds
        self.observeMarket(now)
        if self.market.seconds / MarketRecord.intervalSeconds > before { self.hasMarketNews = true }
    }

    /// Whether the market's memory has to be stored again, since the last call.
    mutating func takeMarketNews() -> Bool {
        exchange(&self.hasMarketNews, with: false) && !self.market.evidence.isEmpty
    }

    /// Brings the market's memory up to this time.
    private mutating func observeMarket(_ now: Instant) {
        let seconds = self.configuration.wallTime(at: now).seconds
        guard seconds > self.market.seconds else { return }
        let spot = self.table.machineCounts.filter { $0.key.offering.key.capacityType == .spot }
        self.market.advance(
            toSeconds: seconds, holding: Dictionary(spot.map { ($0.key.offering, $0.value) }, uniquingKeysWith: +))
    }

    mutating func requestList(of pool: String, _ now: Instant) { self.lists.request(pool, atMillis: now) }

    // MARK: Watch events

    mutating func replaceClaims(by claims: [LaunchClaim], _ view: PoolView, _ outbox: inout Outbox) {
        for token in Set(self.observed.keys).subtracting(claims.map(\.token)) { self.claimRemoved(token, view.now) }
        for claim in claims { self.claimChanged(claim, view, &outbox) }
    }

    mutating func claimChanged(_ claim: LaunchClaim, _ view: PoolView, _ outbox: inout Outbox) {
        if let known = self.observed[claim.token], known.version > claim.version { return }
        let isNew: Bool = self.observed.updateValue(claim, forKey: claim.token) == nil
        guard self.isLeader else {
            if isNew, self.configuration.servesExtender, !claim.work.isEmpty {
                self.followedHolds[claim.token] = self.joinDeadline(Launch(claim, view.now))
            }
            if self.followedHolds[claim.token] != nil { outbox.requestCycle() }
            return
        }
        if let version = self.tombstones.lastVersion(ofClaim: claim.token) {
            guard claim.version > version else { return }
            // A write that Berth had abandoned has re-created the claim. The claim is no longer needed, so close it.
            self.tombstones.remove(claim: claim.token)
            self.adopt(claim, view, &outbox)
            self.table[claim.token]?.claim.phase = .closing
            return
        }
        guard var launch = self.table[claim.token] else { return self.adopt(claim, view, &outbox) }
        guard claim.version > launch.claim.version else { return }
        launch.written = claim
        if launch.claim.phase == .launching, claim.phase == .closing, launch.tries > 0 {
            // Another leader has closed the claim without knowing of this process's order.
            launch.uncertainUntil = view.now + self.configuration.doubtMillis
        }
        launch.claim = launch.claim.merged(with: claim, without: Set(self.tombstones.machines.keys))
        launch.claim.version = claim.version
        self.scheduleEnd(of: launch)
        self.table[claim.token] = launch
    }

    /// Takes over a claim of an earlier process or leader. Its launch may be in progress.
    private mutating func adopt(_ claim: LaunchClaim, _ view: PoolView, _ outbox: inout Outbox) {
        self.restore(claim, view)
        outbox.requestCycle()
    }

    private mutating func restore(_ claim: LaunchClaim, _ view: PoolView) {
        var launch = Launch(claim, view.now)
        launch.written = claim
        launch.wasAsked = true
        launch.deletionDoubtedUntil = view.now + self.configuration.doubtMillis
        self.scheduleEnd(of: launch)
        launch.failsAsWhole = view.failsAsWhole(claim)
        launch.usesNodeClaims = view.usesNodeClaims(claim.pool)
        if claim.phase != .launched { launch.uncertainUntil = view.now + self.configuration.doubtMillis }
        if claim.machines.isEmpty, claim.lost.isEmpty, view.replacesLostMachines(claim.pool) {
            launch.expectSuccessorsOfUnknownMachines(view.now)
        }
        self.table[claim.token] = launch
    }

    mutating func claimRemoved(_ token: String, _ now: Instant) {
        (self.observed[token], self.followedHolds[token]) = (nil, nil)
        guard var launch = self.table[token] else { return }
        self.lists.request(launch.claim.pool, atMillis: now + self.configuration.doubtMillis)
        // Another client deleted the claim. Write the claim again if the launch has machines or may still get some,
        // perhaps from a call by an earlier process.
        let wasNeverLaunched = launch.tries == 0 && launch.uncertainUntil <= now
        let isNothing = launch.isOver || wasNeverLaunched && launch.claim.machines.isEmpty && !launch.awaitsSuccessors
        guard !isNothing else { return self.drop(token, now) }
        launch.written = nil
        launch.claim.version = 0
        launch.wasRemovedMeanwhile = launch.call.busy != nil
        self.table[token] = launch
    }

    /// Forgets a launch whose claim was removed or is about to be.
    mutating func drop(_ token: String, _ now: Instant) {
        self.tombstones.add(claim: token, version: self.table[token]?.claim.version ?? 0, now)
        self.table[token] = nil
    }

    /// Records the node if it registered after its order to the autoscaler had failed.
    mutating func noteIfLeftOver(_ node: NodeState, _ view: PoolView, _ outbox: inout Outbox) {
        guard !self.failedOrders.isEmpty else { return }
        let launching = self.busy.map(\.claim).filter { $0.phase == .launching }
        if let found = self.failedOrders.takeLeftOver(node, besides: launching, view) { outbox.record(found) }
    }

    mutating func nodeChanged(of machine: MachineID) { self.table.wake(machine) }

    // MARK: Next steps

    /// Stops stepping the complete launches whose machines all run undisturbed, until they or their nodes change.
    mutating func settle(in cluster: ObservedState, _ deadNodes: DeadNodes) {
        self.table.settle { machine in
            guard let node = cluster.node(of: machine), deadNodes.since[node.name] == nil else { return false }
            return !node.isDown && !node.taints.contains { $0.key == Taint.scaleDown.key }
        }
    }

    /// Requests the launch's next action, unless an action is in progress or waits for its retry.
    ///
    /// - Parameters:
    ///   - deletions: The launch's machines that may be deleted now.
    ///   - running: The machines in `deletions` that are certainly still running.
    mutating func step(
        _ token: String, deleting deletions: [MachineDeletion] = [], running: [MachineID] = [], _ view: PoolView,
        _ outbox: inout Outbox
    ) {
        let now = view.now
        guard var launch = self.table[token], launch.call.isFree(now) else { return }
        let isNew = launch.claim.phase == .launching && launch.tries == 0
        // Wait for the provider's machine list: only that list shows whether an earlier leader has already placed the
        // order.
        if isNew, !self.lists.has(launch.claim.pool), !self.trustsClaims,
            view.keepsLaunchesOpen(launch.claim.pool) || self.isOverLimit(launch.claim, view)
        {
            return
        }
        if isNew, launch.isWanted == false || launch.listedMachines.isEmpty && self.isOverLimit(launch.claim, view) {
            launch.close(view, doubtMillis: self.configuration.doubtMillis)
        }
        // An order that the provider has confirmed is followed to its end.
        if view.cluster.isPaused, launch.claim.phase == .launching, !launch.isOrdered {
            launch.close(view, doubtMillis: self.configuration.doubtMillis)
        }
        if let text = view.templates.pool(named: launch.claim.pool)?.providerText, !text.isEmpty,
            text != launch.claim.provider
        {
            launch.claim.provider = text
        }
        let isOver = launch.isOver
        if isOver, !launch.wasAsked { return self.drop(token, now) }
        launch.call.retryMillis = .min
        if isOver, launch.claim.version > 0 {
            launch.call.begin(outbox.ask(.forget(launch.claim), now))
        } else if launch.isDirty {
            launch.wasAsked = true
            launch.call.begin(outbox.ask(.record(launch.claim), now))
        } else if launch.claim.phase == .launching {
            let doubtMillis: Int64 = self.configuration.doubtMillis
            if launch.isWanted != nil,
                !isNew || !self.busy.contains(where: { $0.hasUnwrittenShortfall(now, doubtMillis) })
            {
                launch.tries += 1
                launch.call.begin(outbox.ask(.launch(launch.claim), now))
            }
        } else if !deletions.isEmpty {
            launch.closedFirst.formUnion(running)
            launch.call.begin(outbox.ask(deletions, in: launch.claim.pool, now))
        } else if !launch.isSettled {
            self.lists.request(launch.claim.pool, atMillis: launch.uncertainUntil)
            // A node group replaces a lost machine, and Berth adopts the successor only of one that it has listed.
            if view.replacesLostMachines(launch.claim.pool) {
                self.lists.request(launch.claim.pool, pausingMillis: 10_000, now)
            }
        }
        self.table[token] = launch
    }

    /// Requests the provider's machine lists that are due.
    mutating func stepLists(of pools: [NodePool], _ outbox: inout Outbox, _ now: Instant) {
        self.lists.requestFirst(of: pools, now)
        for pool in self.lists.due(now) { self.lists.begin(outbox.ask(.list(pool: pool), now), of: pool, now) }
    }

    /// Schedules machine lists for the pools whose node groups are expected to replace lost machines.
    mutating func searchSuccessors(_ now: Instant) {
        guard self.busy.contains(where: \.awaitsSuccessors) else { return }
        // Only a written claim ends the search: after a crash before the write, the successor would have no claim.
        let succeeded = Set(self.all.filter { $0.written != nil }.compactMap(\.claim.succeeds))
        for claim in self.busy.filter(\.awaitsSuccessors).map(\.claim) {
            if self.table[claim.token]?.searchSuccessors(besides: succeeded, now) == true {
                self.requestList(of: claim.pool, now)
            }
        }
    }
}
