import CapacityPlanner
import SchedulingModel

/// Handles the answers of the provider and the API server to the calls of a launch.
extension NodeLaunches {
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
            self.backoff[claim.pool].launchFailed(claim.offering, atSeconds: now.seconds)
            outbox.requestCycle()
            guard launch.claim.version > 0 else { return self.drop(claim.token, now) }
            // The watch has shown meanwhile that an earlier write arrived late. That claim must be removed.
            self.table[claim.token]?.claim.phase = .closing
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
        if case .launched(let machines) = result {
            // A provider that names no other offering has launched the planned one.
            launch.claim.narrow(to: claim.offering, view)
            self.tombstones.noteLaunched(machines, after: launch.seenMillis)
            self.listAgainIfGone(machines, in: claim.pool)
            // A node that registers again loses its launch's label, and a node group may count it for another order.
            for machine in machines {
                if let other = self.table.token(of: machine), other != claim.token {
                    self.table[other]?.remove(machine)
                }
            }
        }
        let claim: LaunchClaim = launch.claim
        var isFailed = false
        switch result {
        case .launched(let machines) where machines.count >= claim.minCount:
            launch.claim.phase = max(launch.claim.phase, .launched)
            launch.claim.sinceMillis = self.configuration.wallTime(at: now).millis
            launch.seenMillis = now
            launch.claim.endMillis = launch.claim.endMillis ?? self.end(of: launch.claim, view)
            self.scheduleEnd(of: launch)
            launch.uncertainUntil = .min
            launch.add(machines.filter { !self.tombstones.isGone($0) }, as: .expected, now)
            outbox.record(.launched, of: claim, count: machines.count)
            if machines.count < claim.count {
                // The offering is sold out for now: the remaining pods are planned elsewhere.
                self.backoff.block(claim, because: .noCapacity, view)
                self.noteShortage(of: &launch, cameCount: machines.count, view)
                self.noteRefusal(of: launch, view)
            } else {
                self.backoff.noteLaunched(claim.offeringID)
                self.backoff.shortages.noteLaunch(of: claim.count, from: claim.offeringID, atSeconds: now.seconds)
            }
        case .launched(let machines):
            // Fewer machines than the minimum are useless: the launch is undone before another offering is tried.
            launch.claim.phase = .closing
            launch.add(machines.filter { !self.tombstones.isGone($0) }, as: .leaving, now)
            outbox.record(.launched, of: claim, count: machines.count)
            self.noteSoldOut(claim, now)
            self.backoff.block(claim, because: .noCapacity, view)
            self.noteShortage(of: &launch, cameCount: machines.count, view)
        case .refused(let refusal):
            launch.claim.phase = .closing
            // The provider may have refused a later call about the order, not the order itself.
            if refusal != .noCapacity { launch.doubtOrder(now) }
            if refusal == .noCapacity {
                self.noteSoldOut(claim, now)
                self.noteShortage(refusing: launch, view)
            }
            let isForGang = claim.minCount > 1 && (claim.minCount == claim.count || claim.replaces != nil)
            if refusal == .noCapacity, isForGang, claim.offering.capacityType == .spot {
                self.backoff.shortages.noteRefusedSpot(claim.minCount, of: claim.offeringID, atSeconds: now.seconds)
            } else if refusal != .noCapacity || !self.askForFewer(than: launch, view) {
                self.backoff.block(claim, because: refusal, view)
            }
        case .underWay: return self.waitForLaunch(launch, view, &outbox)
        // The provider has already confirmed the order, so a failed status call does not end the launch.
        case .unknown where launch.isOrdered, .unavailable where launch.isOrdered:
            // A call that arrives after the order's end would order again.
            if case .unknown = result { launch.uncertainUntil = now + self.configuration.doubtMillis }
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
        if launch.claim.phase == .closing { self.noteRefusal(of: launch, view) }
        self.noteEnd(ofOrder: launch, view)
        self.table[claim.token] = launch
        self.endCall(claim.token, failed: isFailed, &outbox, now)
        outbox.requestCycle()
    }

    /// cluster-autoscaler grants a request as a whole or not at all. If the pods can use fewer nodes, asks for half as
    /// many at once. The offering goes into back-off only when the smallest useful order is refused.
    ///
    /// - Returns: Whether a smaller launch was begun.
    private mutating func askForFewer(than launch: Launch, _ view: PoolView) -> Bool {
        let claim = launch.claim
        let waitMillis = (view.templates.pool(named: claim.pool)?.launchWaitSeconds ?? 0) * 1000
        // An order that has waited in vain says nothing about its size.
        guard claim.minCount < claim.count, claim.replaces == nil, view.now < self.since(launch) + waitMillis else {
            return false
        }
        self.buy(
            max(claim.minCount, claim.count / 2), claim.offering, of: claim.pool, for: claim.group,
            minCount: claim.minCount, maySpanZones: launch.maySpanZones, work: claim.work, view)
        self.backoff[claim.pool].awaitSmallerLaunch(claim.offering, atSeconds: view.now.seconds)
        return true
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
        // An earlier leader may have recorded the launch, and stopped before it placed the order.
        let deadline = max(launch.seenMillis + self.configuration.joinMillis, self.since(launch) + wait * 1000)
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
            if result == .unknown {
                self.table[token]?.deletionDoubtedUntil = now + self.configuration.doubtMillis
                self.table[token]?.ownDeletionDoubtedUntil = now + self.configuration.doubtMillis
            }
            // The cloud may still take the machines before the next call.
            if result == .unavailable, self.table[token]?.mayBeDeleted(now) == false {
                self.table[token]?.closedFirst.subtract(machines)
            }
            self.endCall(token, failed: true, &outbox, now)
            // Some machines may already be gone or have other names.
            self.lists.request(pool, pausingMillis: self.configuration.launchPollMillis, now)
        }
    }

    mutating func lose(_ machine: MachineID, of token: String, _ view: PoolView, _ outbox: inout Outbox) {
        if let launch = self.table[token], let known = launch.claim.machines.first(where: { $0.id == machine }) {
            outbox.record(known.phase == .leaving ? .givenBack : .lost, of: launch.claim)
            if launch.usesNodeClaims, known.phase == .expected, view.cluster.node(of: machine) == nil {
                // Azure's provider reports a machine before the cloud has answered.
                self.noteSoldOut(launch.claim, view.now)
                self.backoff.block(launch.claim, because: .noCapacity, view)
                self.backoff.failingLate.insert(launch.claim.offeringID)
                self.noteRefusal(of: launch, view)
            } else if known.phase != .leaving, !launch.retiring.contains(machine) {
                self.noteTaken(launch.claim, view.now)
            }
            if launch.failsAsWhole, known.phase == .expected,
                launch.claim.machines.count(where: { $0.phase != .leaving }) <= launch.claim.minCount
            {
                for other in launch.claim.machines(.expected) { self.delete(other, of: token) }
                self.backoff.shortages.note(
                    atMost: launch.claim.minCount - 1, of: launch.claim.offeringID, atSeconds: view.now.seconds)
                self.backoff.block(launch.claim, because: .noCapacity, view)
            }
            if view.replacesLostMachines(launch.claim.pool) {
                self.table[token]?.expectSuccessor(of: known, view.now)
            }
        }
        self.tombstones.add(machine, view.now)
        self.table[token]?.remove(machine)
    }
}
