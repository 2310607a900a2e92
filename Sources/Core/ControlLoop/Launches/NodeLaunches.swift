import CapacityPlanner
import SchedulingModel

/// Tracks launches (purchases of machines), from the decision to buy until the last machine is deleted. Each launch has
/// at most one action in progress, and its claim determines the next action.
///
/// Only the leader has launches. A new leader restores them from the claims and the provider's lists.
struct NodeLaunches: Sendable {
    private(set) var table = LaunchTable()
    /// The claims as the watch has shown them, by token.
    private var observed: [String: LaunchClaim] = [:]
    private(set) var lists = PoolLists()
    private(set) var backoff: PoolBackoffs
    private(set) var unusable = UnusableOfferings()
    private(set) var unclaimed = UnclaimedMachines()
    private(set) var tombstones = Tombstones()
    private var failedOrders = FailedOrders()
    /// How many client tokens this process has generated.
    private(set) var tokenCount = 0
    /// Whether the claims are taken as the complete list of machines.
    private(set) var trustsClaims: Bool
    private var isLeader = false
    let configuration: ControlLoopConfiguration

    init(_ configuration: ControlLoopConfiguration) {
        self.configuration = configuration
        self.trustsClaims = configuration.trustsClaims
        self.backoff = PoolBackoffs(configuration)
    }

    // MARK: Leadership

    mutating func takeOver(_ view: PoolView, _ outbox: inout Outbox) {
        self.isLeader = true
        for claim in self.observed.values { self.adopt(claim, view, &outbox) }
        for pool in view.templates.pools.map(\.name) + self.observed.values.map(\.pool) {
            self.requestList(of: pool, view.now)
        }
    }

    mutating func stepDown() {
        self.isLeader = false
        self.table = LaunchTable()
        self.lists = PoolLists()
        self.backoff = PoolBackoffs(self.configuration)
        self.unclaimed = UnclaimedMachines()
        self.failedOrders = FailedOrders()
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

    // MARK: Decisions of other parts

    mutating func buy(
        _ count: Int, _ offering: OfferingKey, of pool: String, for group: PodGroupKey? = nil, minCount: Int = 1,
        replacing node: NodeName? = nil, _ view: PoolView
    ) {
        var claim = LaunchClaim(
            token: self.nextToken(), pool: pool, offering: offering, count: count, group: group,
            sinceMillis: self.configuration.wallTime(at: view.now).millis)
        claim.minCount = minCount
        claim.replaces = node
        claim.template = view.templates.text(of: pool)
        if view.replacesLostMachines(pool) { claim.unrelatedMachines = self.unclaimed.unrelated[pool] }
        self.table[claim.token] = Launch(claim, view.now)
        self.table[claim.token]?.failsAsWhole = view.failsAsWhole(claim)
        self.note(claim.token, isWanted: true)
    }

    private mutating func nextToken() -> String {
        self.tokenCount += 1
        return "\(self.configuration.tokenPrefix)-\(self.tokenCount)"
    }

    /// Records whether the launch is still needed. An unneeded launch is dropped if the provider has not been called
    /// yet.
    mutating func note(_ token: String, isWanted: Bool) { self.table[token]?.isWanted = isWanted }

    /// Marks the machine for deletion. If it has a node, the machine is deleted once that node is tainted and empty.
    mutating func delete(_ machine: MachineID, of token: String) {
        self.table[token]?.claim.set(machine, to: .leaving)
    }

    /// - Parameter time: Until when the pods on the launch's nodes are not moved.
    mutating func rest(_ token: String, until time: WallTime) {
        self.table[token]?.claim.restsUntilMillis = time.millis
    }

    mutating func noteRetiring(_ machine: MachineID, of token: String) { self.table[token]?.retiring.insert(machine) }

    /// Backs off from a spot offering because one of its machines was or will be lost. On-demand machines are ignored:
    /// losing one says nothing about the offering's capacity.
    mutating func noteTaken(_ claim: LaunchClaim, _ now: Instant) {
        guard claim.offering.capacityType == .spot, let launch = self.table[claim.token] else { return }
        self.backoff[claim.pool].machineTaken(
            claim.offering, boughtAtSeconds: self.since(launch).seconds, atSeconds: now.seconds)
    }

    mutating func requestList(of pool: String, _ now: Instant) { self.lists.request(pool, atMillis: now) }

    // MARK: Watch events

    mutating func replaceClaims(by claims: [LaunchClaim], _ view: PoolView, _ outbox: inout Outbox) {
        for token in Set(self.observed.keys).subtracting(claims.map(\.token)) { self.claimRemoved(token, view.now) }
        for claim in claims { self.claimChanged(claim, view, &outbox) }
    }

    mutating func claimChanged(_ claim: LaunchClaim, _ view: PoolView, _ outbox: inout Outbox) {
        if let known = self.observed[claim.token], known.version > claim.version { return }
        self.observed[claim.token] = claim
        guard self.isLeader else { return }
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
        launch.claim = launch.claim.merged(with: claim, without: Set(self.tombstones.machines.keys))
        launch.claim.version = claim.version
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
        launch.failsAsWhole = view.failsAsWhole(claim)
        if claim.phase != .launched { launch.uncertainUntil = view.now + self.configuration.doubtMillis }
        if claim.machines.isEmpty, claim.lost.isEmpty, view.replacesLostMachines(claim.pool) {
            launch.expectSuccessorsOfUnknownMachines(view.now)
        }
        self.table[claim.token] = launch
    }

    mutating func claimRemoved(_ token: String, _ now: Instant) {
        self.observed[token] = nil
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
    private mutating func drop(_ token: String, _ now: Instant) {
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
    mutating func settle(where isUndisturbed: (MachineID) -> Bool) { self.table.settle(where: isUndisturbed) }

    /// Requests the launch's next action, unless an action is in progress or waits for its retry.
    ///
    /// - Parameters:
    ///   - deletable: The launch's machines that may be deleted now.
    ///   - running: The machines in `deletable` that are certainly still running.
    mutating func step(
        _ token: String, deletable: [MachineID] = [], running: [MachineID] = [], _ view: PoolView,
        _ outbox: inout Outbox
    ) {
        let now = view.now
        guard var launch = self.table[token], launch.call.isFree(now) else { return }
        let isNew = launch.claim.phase == .launching && launch.tries == 0
        // Wait for the provider's machine list: only that list shows whether an earlier leader has already placed the
        // order.
        if isNew, view.takesOrders(launch.claim.pool), !self.lists.has(launch.claim.pool), !self.trustsClaims { return }
        if isNew, launch.isWanted == false || self.isOverLimit(launch.claim.pool, view) {
            launch.claim.phase = .closing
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
            if launch.isWanted != nil {
                launch.tries += 1
                launch.call.begin(outbox.ask(.launch(launch.claim), now))
            }
        } else if !deletable.isEmpty {
            launch.closedFirst.formUnion(running)
            launch.call.begin(outbox.ask(.delete(pool: launch.claim.pool, deletable), now))
        } else if !launch.isSettled {
            self.lists.request(launch.claim.pool, atMillis: launch.uncertainUntil)
        }
        self.table[token] = launch
    }

    /// Requests the provider's machine lists that are due.
    mutating func stepLists(of pools: [NodePool], _ outbox: inout Outbox, _ now: Instant) {
        self.lists.requestFirst(of: pools, now)
        for pool in self.lists.due(now) { self.lists.begin(outbox.ask(.list(pool: pool), now), of: pool) }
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

    // MARK: Waiting for nodes

    /// Updates the phases of the machines from their nodes.
    ///
    /// - Returns: Nodes that did not become usable in time. The caller scales them down.
    mutating func noteNodes(_ view: PoolView, _ outbox: inout Outbox) -> [NodeName] {
        let now = view.now
        var late: [NodeName] = []
        for token in self.table.busyTokens.sorted() {
            guard var launch = self.table[token] else { continue }
            let isLate = now >= self.joinDeadline(launch)
            for machine in launch.claim.machines where machine.phase != .leaving {
                let node = view.cluster.node(of: machine.id)
                if machine.phase == .joined {
                    self.watchJoined(machine.id, node, &launch, now)
                } else if let node, view.templates.hasJoined(node, launch.claim, isLate: isLate) {
                    launch.claim.set(machine.id, to: .joined)
                    self.backoff[launch.claim.pool].machineJoined(launch.claim.offering)
                    if self.unusable.noteUsable(NodeOffering.ID(pool: launch.claim.pool, key: launch.claim.offering)) {
                        self.backoff[launch.claim.pool].launchSucceeded(launch.claim.offering)
                    }
                    let staying = node.taints.filter { $0.staysOnNodes && !launch.claim.taints.contains($0) }
                    launch.claim.taints += staying
                    outbox.record(.joined(afterMillis: now - self.since(launch)), of: launch.claim)
                } else if isLate {
                    self.blame(&launch, view, node: node)
                    launch.claim.set(machine.id, to: view.phase(ofUnexpected: machine.id))
                    if let node { late.append(node.name) }
                } else if node == nil, now >= self.nextLook(at: launch) {
                    self.requestList(of: launch.claim.pool, now)
                }
            }
            if launch != self.table[token] {
                self.table[token] = launch
                outbox.requestCycle()
            }
        }
        return late
    }

    /// Backs off from the offering because a machine did not become usable in time. The offering is also marked as
    /// broken, unless another machine of the launch has joined.
    private mutating func blame(_ launch: inout Launch, _ view: PoolView, node: NodeState? = nil) {
        guard !launch.isBlamed else { return }
        launch.isBlamed = true
        self.backoff.block(launch.claim, because: .noCapacity, view)
        guard launch.claim.machines(.joined).isEmpty else { return }
        self.backoff[launch.claim.pool].machineNeverJoined(launch.claim.offering, atSeconds: view.now.seconds)
        guard let shortfall = node.flatMap({ view.templates.shortfall(of: $0, launch.claim) }) else { return }
        let count = self.unusable.note(shortfall, revision: view.templates.revisions[shortfall.pool] ?? 0)
        // One failure may be a bad machine; two in a row suggest a fault in the pool. The offering is paused only for a
        // limited time, because Berth may not notice a fix such as a new image.
        guard count > 1 else { return }
        let pauseMillis = self.configuration.restMillis << min(count - 2, 3)
        self.backoff[shortfall.pool].pause(shortfall.offering, untilSeconds: (view.now + pauseMillis).seconds)
    }

    /// Ends the back-off of offerings with unusable nodes if their pool's settings or DaemonSets have changed.
    mutating func retryUnusable(after revisions: [String: Int]) {
        for offering in self.unusable.takeOutdated(by: revisions) {
            self.backoff[offering.pool].launchSucceeded(offering.key)
            self.backoff[offering.pool].machineJoined(offering.key)
        }
    }

    private mutating func watchJoined(
        _ machine: MachineID, _ node: NodeState?, _ launch: inout Launch, _ now: Instant
    ) {
        guard node == nil else {
            launch.missingSince[machine] = nil
            return
        }
        let since = launch.missingSince[machine] ?? now
        if launch.missingSince[machine] == nil {
            launch.missingSince[machine] = now
            self.lists.request(launch.claim.pool, atMillis: now)
        }
        if now >= since + self.configuration.joinMillis { launch.claim.set(machine, to: .leaving) }
    }

    // MARK: Answers

    /// Ends the launch's current call. If the call failed, the next step waits for a back-off.
    private mutating func endCall(_ token: String, failed: Bool, _ outbox: inout Outbox, _ now: Instant) {
        guard var call = self.table[token]?.call else { return }
        if failed {
            call.fail(retryAtMillis: now + outbox.waitMillis(after: call.failures))
        } else {
            call = RetryState()
        }
        self.table[token]?.call = call
    }

    mutating func recorded(_ claim: LaunchClaim, _ result: PoolResult, _ outbox: inout Outbox, _ now: Instant) {
        guard var launch = self.table[claim.token] else { return }
        switch result {
        case .recorded(let version):
            // If the claim exists after all, the next write gets a conflict, and the watch shows the claim.
            let isThere = !launch.wasRemovedMeanwhile
            launch.wasRemovedMeanwhile = false
            if isThere, version > launch.claim.version {
                launch.claim.version = version
                launch.written = claim
            }
            self.table[claim.token] = launch
            return self.endCall(claim.token, failed: false, &outbox, now)
        case .rejected where claim.version == 0 && launch.tries == 0 && launch.claim.phase == .launching:
            // Without a written claim nothing is bought. Once machines are bought, Berth keeps the launch even if the
            // claim cannot be written.
            self.drop(claim.token, now)
            self.backoff[claim.pool].launchFailed(claim.offering, atSeconds: now.seconds)
            return outbox.requestCycle()
        case .notFound:
            // The claim was removed by something else; the watch will show that.
            launch.claim.version = 0
            launch.written = nil
            self.table[claim.token] = launch
        case .succeeded, .launched, .refused, .underWay, .machines, .conflict, .rejected, .unavailable, .unknown: break
        }
        self.endCall(claim.token, failed: true, &outbox, now)
    }

    mutating func launched(_ claim: LaunchClaim, _ result: PoolResult, _ view: PoolView, _ outbox: inout Outbox) {
        let now = view.now
        guard var launch = self.table[claim.token] else { return }
        var isFailed = false
        switch result {
        case .launched(let machines) where machines.count >= claim.minCount:
            launch.claim.phase = max(launch.claim.phase, .launched)
            launch.claim.sinceMillis = self.configuration.wallTime(at: now).millis
            launch.seenMillis = now
            launch.uncertainUntil = .min
            launch.add(machines.filter { !self.tombstones.isGone($0) }, as: .expected, now)
            outbox.record(.launched, of: claim, count: machines.count)
            if machines.count < claim.count {
                // The offering is sold out for now: the remaining pods are planned elsewhere.
                self.backoff.block(claim, because: .noCapacity, view)
            } else {
                self.backoff[claim.pool].launchSucceeded(claim.offering)
            }
        case .launched(let machines):
            // Fewer machines than the minimum are useless: the launch is undone before another offering is tried.
            launch.claim.phase = .closing
            launch.add(machines.filter { !self.tombstones.isGone($0) }, as: .leaving, now)
            outbox.record(.launched, of: claim, count: machines.count)
            self.backoff.block(claim, because: .noCapacity, view)
        case .refused(let refusal):
            launch.claim.phase = .closing
            // The provider may have refused a later call about the order, not the order itself.
            if refusal != .noCapacity { launch.doubtOrder(now) }
            self.backoff.block(claim, because: refusal, view)
        case .underWay: return self.waitForLaunch(launch, view, &outbox)
        // The provider has already confirmed the order, so a failed status call does not end the launch.
        case .unknown where launch.isOrdered, .unavailable where launch.isOrdered:
            return self.waitForLaunch(launch, view, &outbox)
        case .unknown, .unavailable:
            if case .unknown = result { launch.uncertainUntil = now + self.configuration.doubtMillis }
            isFailed = launch.tries < self.configuration.retryLimit
            if !isFailed {
                launch.claim.phase = .closing
                launch.doubtOrder(now)
                self.backoff.block(claim, because: .noCapacity, view)
            }
        case .succeeded, .recorded, .machines, .notFound, .conflict, .rejected:
            launch.claim.phase = .closing
            self.backoff.block(claim, because: .invalid, view)
        }
        self.noteEnd(ofOrder: launch, view)
        self.table[claim.token] = launch
        self.endCall(claim.token, failed: isFailed, &outbox, now)
        outbox.requestCycle()
    }

    /// Schedules the next status call for a launch in progress. The provider itself cancels an order that takes too
    /// long. If there is still no final reply `doubtMillis` after that deadline, Berth abandons the launch.
    private mutating func waitForLaunch(_ launch: Launch, _ view: PoolView, _ outbox: inout Outbox) {
        let now = view.now
        var launch = launch
        let token = launch.claim.token
        launch.isOrdered = true
        // Replies that were lost before this one no longer count.
        launch.tries = 1
        launch.call = RetryState(retryMillis: now + self.configuration.launchPollMillis)
        let wait = view.templates.pool(named: launch.claim.pool)?.launchWaitSeconds ?? 0
        let deadline = max(self.joinDeadline(launch), self.since(launch) + wait * 1000)
        if now >= deadline + self.configuration.doubtMillis {
            launch.claim.phase = .closing
            launch.uncertainUntil = now + self.configuration.doubtMillis
            self.backoff.block(launch.claim, because: .noCapacity, view)
            self.noteEnd(ofOrder: launch, view)
            outbox.requestCycle()
        }
        self.table[token] = launch
    }

    private mutating func noteEnd(ofOrder launch: Launch, _ view: PoolView) {
        guard launch.isOrdered else { return }
        self.failedOrders.note(launch.claim, untilMillis: view.now + self.configuration.joinMillis, view)
    }

    mutating func forgot(
        _ claim: LaunchClaim, _ result: PoolResult, _ id: ActionID, _ outbox: inout Outbox, _ now: Instant
    ) {
        // A delayed write may have created the claim again meanwhile. This reply is then about the old claim, so the
        // launch must be kept.
        guard self.table[claim.token]?.call.busy == id else { return }
        switch result {
        case .succeeded, .notFound:
            self.drop(claim.token, now)
            outbox.requestCycle()
        case .recorded, .launched, .refused, .underWay, .machines, .conflict, .rejected, .unavailable, .unknown:
            self.endCall(claim.token, failed: true, &outbox, now)
        }
    }

    mutating func deleted(
        _ pool: String, _ machines: [MachineID], _ result: PoolResult, _ id: ActionID, _ view: PoolView,
        _ outbox: inout Outbox
    ) {
        let now = view.now
        guard let token = self.busy.first(where: { $0.call.busy == id })?.claim.token else { return }
        switch result {
        case .succeeded, .notFound:
            for machine in machines { self.lose(machine, of: token, view, &outbox) }
            self.endCall(token, failed: false, &outbox, now)
            outbox.requestCycle()
        case .recorded, .launched, .refused, .underWay, .machines, .conflict, .rejected, .unavailable, .unknown:
            self.endCall(token, failed: true, &outbox, now)
            // Some machines may already be gone or have other names.
            self.lists.request(pool, atMillis: now)
        }
    }

    private mutating func lose(_ machine: MachineID, of token: String, _ view: PoolView, _ outbox: inout Outbox) {
        if let launch = self.table[token], let known = launch.claim.machines.first(where: { $0.id == machine }) {
            outbox.record(known.phase == .leaving ? .givenBack : .lost, of: launch.claim)
            if known.phase != .leaving, !launch.retiring.contains(machine) { self.noteTaken(launch.claim, view.now) }
            if launch.failsAsWhole, known.phase == .expected,
                launch.claim.machines.count(where: { $0.phase != .leaving }) <= launch.claim.minCount
            {
                for other in launch.claim.machines(.expected) { self.delete(other, of: token) }
                self.backoff.block(launch.claim, because: .noCapacity, view)
            }
            if view.replacesLostMachines(launch.claim.pool) {
                self.table[token]?.expectSuccessor(of: known, view.now)
            }
        }
        self.tombstones.add(machine, view.now)
        self.table[token]?.remove(machine)
    }

    // MARK: Lists

    /// - Parameter used: Machines with pods. Needed only if the pool replaces lost machines.
    mutating func listed(
        _ pool: String, _ result: PoolResult, askedAt: Instant, used: Set<MachineID> = [], _ view: PoolView,
        _ outbox: inout Outbox
    ) {
        guard case .machines(let machines) = result else {
            let wait = outbox.waitMillis(after: self.lists.failures(of: pool))
            return self.lists.failed(pool, retryAtMillis: view.now + wait, view.now)
        }
        self.lists.succeeded(pool)
        self.tombstones.noteListed(machines.map(\.id), atMillis: askedAt, doubtMillis: self.configuration.doubtMillis)
        let ours = Dictionary(grouping: machines.filter { $0.token != nil && !self.tombstones.isGone($0.id) }) {
            $0.token ?? ""
        }
        let present = Set(machines.map(\.id))
        for token in self.byToken.keys.sorted() where self.table[token]?.claim.pool == pool {
            self.compare(token, with: ours[token] ?? [], present, askedAt: askedAt, view, &outbox)
        }
        if view.replacesLostMachines(pool) {
            self.adoptSuccessors(among: machines, in: pool, used: used, view.now, &outbox)
        }
        // Machines with a token but no claim get a new claim if two lists at least `doubtMillis` apart show them.
        for (token, orphan) in self.unclaimed.noteOrphans(ours, in: pool, besides: Set(self.byToken.keys), view) {
            let certain = orphan.sinceMillis + self.configuration.doubtMillis
            if askedAt >= certain {
                self.adopt(orphan, as: token, view, &outbox)
            } else {
                self.lists.request(pool, atMillis: certain)
            }
        }
        outbox.requestCycle()
    }

    /// Reconciles the claim with the provider's list: removes machines that no longer exist, and adds unexpected ones.
    /// In a closing launch, an unexpected machine without a node is marked for deletion.
    ///
    /// - Parameter present: All machines of the pool. A provider may forget which launch a machine belongs to.
    private mutating func compare(
        _ token: String, with machines: [ListedMachine], _ present: Set<MachineID>, askedAt: Instant, _ view: PoolView,
        _ outbox: inout Outbox
    ) {
        let now = view.now
        guard var launch = self.table[token] else { return }
        launch.listedMillis = max(launch.listedMillis, askedAt)
        let ids = Set(machines.map(\.id))
        launch.claim.nameScaleSets(of: present)
        if launch.claim.phase == .launching, launch.tries == 0, !ids.isEmpty, view.takesOrders(launch.claim.pool) {
            // Continue the earlier leader's order even if no pod is pending: the pods may already run on its nodes, and
            // only the provider knows which nodes those are.
            (launch.tries, launch.isOrdered, launch.isWanted) = (1, true, true)
        }
        if launch.claim.phase == .closing {
            for id in ids.sorted() where !launch.claim.machines.contains(where: { $0.id == id }) {
                launch.add([id], as: view.phase(ofUnexpected: id), now)
            }
        } else if launch.claim.phase == .launched {
            // A machine that was considered gone may have registered again.
            let returned = ids.filter { id in
                view.cluster.node(of: id) != nil && !launch.claim.machines.contains { $0.id == id }
                    && !self.byToken.values.contains { $0.claim.machines.contains { $0.id == id } }
            }
            launch.add(returned.sorted(), as: .joined, now)
        }
        self.table[token] = launch
        // The list may be older than the reply to the launch, so a new machine that is missing is not yet considered
        // lost.
        for machine in launch.claim.machines where !present.contains(machine.id) {
            let seen = launch.machineSeen[machine.id] ?? now
            if machine.phase == .joined || askedAt >= seen + self.listMillis(launch) {
                self.lose(machine.id, of: token, view, &outbox)
            } else {
                self.lists.request(launch.claim.pool, atMillis: seen + self.listMillis(launch))
            }
        }
    }

    private mutating func adoptSuccessors(
        among machines: [ListedMachine], in pool: String, used: Set<MachineID>, _ now: Instant, _ outbox: inout Outbox
    ) {
        for successor in self.unclaimed.takeSuccessors(among: machines, in: pool, of: self.all, used: used) {
            var claim = LaunchClaim(
                token: self.nextToken(), pool: pool, offering: successor.machine.offering, count: 1,
                sinceMillis: (successor.launch.successors?.launched ?? self.configuration.wallTime(at: now)).millis,
                phase: .launched, machines: [.init(id: successor.machine.id)])
            claim.succeeds = successor.lost
            claim.unrelatedMachines = successor.launch.claim.unrelatedMachines
            self.table[claim.token] = Launch(claim, now)
            outbox.record(.launched, of: claim)
        }
        let present = Set(machines.map(\.id))
        for claim in self.all.map(\.claim) where claim.pool == pool && !claim.machines.isEmpty {
            guard claim.machines.allSatisfy({ present.contains($0.id) }) else { continue }
            self.table[claim.token]?.unrelatedMachines = self.unclaimed.unrelated[pool]
        }
    }

    /// Creates a claim for machines that have a launch token but no claim. Their nodes are scaled down when they are
    /// empty. Machines that have disappeared meanwhile may have successors.
    private mutating func adopt(
        _ orphan: UnclaimedMachines.Orphan, as token: String, _ view: PoolView, _ outbox: inout Outbox
    ) {
        self.unclaimed.adopted(token)
        self.tombstones.remove(claim: token)
        let machines = (orphan.machines + orphan.lost).sorted { $0.id < $1.id }
        let claim = LaunchClaim(
            token: token, pool: orphan.pool, offering: orphan.offering, count: machines.count,
            sinceMillis: self.configuration.wallTime(at: view.now).millis, phase: .closing, machines: machines)
        self.table[token] = Launch(claim, view.now)
        self.table[token]?.unrelatedMachines = orphan.unrelatedMachines
        for machine in orphan.lost { self.lose(machine.id, of: token, view, &outbox) }
    }
}
