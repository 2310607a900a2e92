import ControlLoop
import SchedulingCycle
import SchedulingModel

/// Delivers events to the replicas of Berth, and simulates their leader election.
extension ChaosWorld {
    private static let leaseMillis: Int64 = 15_000

    // MARK: Watches

    /// Delivers new changes to every watch, and to the simulated controllers.
    mutating func spreadChanges() {
        self.store.updateBudgets()
        self.spreadQuota()
        for change in self.store.takeChanges() {
            for replica in self.replicas.indices where self.replicas[replica].isAlive {
                let lag =
                    self.generator.once(in: 20) ? self.generator.int(in: 100...900) : self.generator.int(in: 1...60)
                let arrival: Int64 = self.now + Int64(lag) + self.extraLagMillis(of: change, for: replica)
                let time = max(self.replicas[replica].lastDelivery[change.kindIndex], arrival)
                self.replicas[replica].lastDelivery[change.kindIndex] = time
                let epoch = self.replicas[replica].epoch
                self.queue.schedule(.deliver(replica, epoch: epoch, change), atMillis: time)
            }
            self.auditor.note(change, atMillis: self.now)
            self.watchForScheduler(change)
            self.showNeighbour(change)
            self.react(to: change)
        }
    }

    mutating func deliver(_ change: SimulatedStore.Change, to index: Int, _ epoch: Int) {
        guard self.replicas[index].isAlive, self.replicas[index].epoch == epoch,
            self.replicas[index].failingWatch != change.kindIndex
        else { return }
        self.take(change, by: index)
    }

    /// Applies the change to the replica's view, and passes the resulting events to its control loop.
    mutating func take(_ change: SimulatedStore.Change, by index: Int) {
        if case .node(let node) = change { self.auditor.seenRefusals.forget(node.name) }
        if case .nodeGone(let name) = change { self.auditor.seenRefusals.forget(name) }
        if case .podRefused(let refusal) = change {
            if refusal.cause == .allocation, self.kubelets.brokenPlugins.contains(refusal.node) {
                self.auditor.seenRefusals.note(
                    refusal, by: index, atMillis: self.now + self.replicas[index].clockOffset)
            }
            return self.show([refusal], to: index)
        }
        if case .podGone(let key, _) = change { self.countFailure(of: key, for: index) }
        let before = self.replicas[index].view.devices
        self.replicas[index].view.take(change)
        if self.replicas[index].seesWhole, self.kueue == nil {
            self.apply(.observed(self.replicas[index].view.cluster(self.store.topology)), to: index)
        } else if self.deviceAllocator != nil {
            self.apply(self.replicas[index].view.devices.events(since: before, change), to: index)
        } else if let event = change.event {
            self.apply(event, to: index)
        }
    }

    /// Replaces the replica's view by a new list, after its watch broke or when it starts.
    mutating func relist(_ index: Int) {
        self.replicas[index].epoch += 1
        self.replicas[index].view = SimulatedReplica.View(self.store)
        // The new watches are not behind.
        if self.replicas[index].slowWatch.take() != nil {
            self.replicas[index].lastDelivery = self.replicas[index].lastDelivery.map { min($0, self.now) }
        }
        self.showQuota(to: index)
        self.readPause(index)
        self.auditor.seenRefusals.forget(replica: index)
        let list = Event.observed(self.listingRequests(self.store.observed, by: index))
        self.show(self.kubelets.refusals, to: index, before: [list])
        self.regainSight(index)
    }

    // MARK: The loop

    mutating func apply(_ event: Event, to index: Int) { self.apply([event], to: index) }

    mutating func apply(_ events: [Event], to index: Int) {
        let time = self.now + self.replicas[index].clockOffset
        let events = self.options.brokenRule.map { events.map($0.distorted) } ?? events
        self.showConsumers(among: events, to: index)
        self.showLosses(among: events, to: index, atMillis: time)
        let all = self.addingLateMembers(to: events, for: index)
        let output = self.replicas[index].loop.step(all, atMillis: time)
        let (actions, poolActions) = (output.actions, output.poolActions)
        for cleanup in output.cleanups {
            self.after(1...100, .cleanUp(index, generation: self.replicas[index].generation, cleanup))
        }
        for record in output.noticeRecords {
            self.note("replica \(index) notes \(record.node) \(record.source): \(record.kind)")
            if case .noticed = record.kind { self.auditor.noticedNodes.insert(record.node) }
            if case .lifted = record.kind { self.auditor.noticedNodes.remove(record.node) }
        }
        for move in output.begunMoves {
            self.note("replica \(index) moves \(move.pods) for \(move.purpose)")
            self.auditor.census.countMove(move.purpose)
        }
        if !output.begunMoves.isEmpty || !poolActions.isEmpty {
            self.auditor.checkPoolBudgets(output, of: self.replicas[index].view, atMillis: self.now)
        }
        if self.replicas[index].loop.isLeader { self.answerPolls(of: index, after: 1...100) }
        self.sendMemoryCalls(of: output, from: index)
        self.auditor.checkSight(output, of: self.replicas[index], atMillis: self.now)
        self.publishToExtender(of: index)
        if !actions.isEmpty {
            self.auditor.check(actions, of: self.replicas[index], self.teamPolicy, atMillis: self.now)
            if self.kubelets.occur { self.auditor.checkKubelets(actions, of: index, self) }
            for action in actions {
                self.note("replica \(index) asks \(action.id) \(action.kind.brief)")
                self.replicas[index].noteAsked(action)
            }
            self.send(actions, from: index)
        }
        for trial in output.evictionTrials { self.note("replica \(index) tries \(trial.id) \(trial.kind.brief)") }
        self.send(output.evictionTrials, from: index)
        if !poolActions.isEmpty {
            let claims: [LaunchClaim] = self.replicas[index].newClaims(in: poolActions)
            for claim in claims {
                self.auditor.purposes[claim.token] = Census.PurchasePurpose(
                    claim, among: self.replicas[index].published?.purchases?.purchases ?? [])
            }
            self.noteMonthlyAllowance(for: claims)
            for case .record(let claim) in poolActions.map(\.kind) where claim.version == 0 {
                self.auditor.checkSaving(of: claim, self)
            }
            self.auditor.checkRepairs(
                poolActions, of: self.replicas[index], after: self.kubelets.refusals, atMillis: self.now)
            for case .record(let claim) in poolActions.map(\.kind) {
                self.replicas[index].recordedTokens.insert(claim.token)
            }
            self.sendPool(poolActions, from: index)
        }
        if self.replicas[index].isAlive {
            self.answerRequests(output.statusWrites, of: index)
            self.scheduleWake(index)
            self.startAnalysis(of: index)
        }
        let (outcome, published) = (self.replicas[index].loop.placementOutcome, self.replicas[index].loop.published)
        for case (let plan, let verdict)? in [
            outcome.map { ($0.plan, $0.verdict) }, published.map { ($0.plan, $0.verdict) },
        ] {
            if case .refused(let violations) = verdict {
                self.auditor.report("the verifier refused a plan: \(violations)")
            }
            if let workload = plan.setAside.first {
                self.auditor.report("the planner set \(workload.pods) aside: \(workload.violations)")
            }
        }
        if let violations = published?.purchaseViolations, !violations.isEmpty {
            self.auditor.report("the verifier refused a purchase: \(violations)")
        }
    }

    mutating func scheduleWake(_ index: Int) {
        guard let deadline = self.deadline(of: index), deadline < BrokenRule.neverMillis else {
            return
        }
        let time = max(self.now, deadline - self.replicas[index].clockOffset)
        if let known = self.replicas[index].wakeAtMillis, known <= time { return }
        self.replicas[index].wakeAtMillis = time
        self.queue.schedule(.wake(index, generation: self.replicas[index].generation), atMillis: time)
    }

    mutating func wake(_ index: Int, _ generation: Int) {
        guard self.replicas[index].isAlive, self.replicas[index].generation == generation else { return }
        guard let time = self.replicas[index].wakeAtMillis, time <= self.now else { return }
        self.replicas[index].wakeAtMillis = nil
        self.apply(.tick, to: index)
    }

    mutating func reply(_ index: Int, _ generation: Int, _ id: ActionID, _ result: ActionResult) {
        guard self.replicas[index].isAlive, self.replicas[index].generation == generation else { return }
        self.note("replica \(index) hears \(id) \(result.brief)")
        self.replicas[index].noteAnswer(result)
        self.apply(.finished(id, result), to: index)
    }

    // MARK: Leadership

    mutating func elect() {
        guard self.leaseHolder == nil, self.now >= self.leaseEndsMillis,
            let index = self.replicas.indices.first(where: { self.replicas[$0].isAlive })
        else { return }
        self.leaseHolder = index
        self.note("replica \(index) leads")
        self.relist(index)
        guard self.replicas[index].isAlive else { return }
        self.apply(.leadershipGained, to: index)
    }

    mutating func crash(_ index: Int) {
        guard self.replicas[index].isAlive else { return }
        self.count("crash")
        self.note("replica \(index) crashes")
        self.replicas[index].isAlive = false
        self.replicas[index].generation += 1
        self.replicas[index].epoch += 1
        self.replicas[index].wakeAtMillis = nil
        self.after(500...20_000, .restart(index))
        self.freeLease(of: index)
    }

    /// If this replica holds the lease, schedules an election for the time when the lease expires.
    private mutating func freeLease(of index: Int) {
        guard self.leaseHolder == index else { return }
        self.leaseHolder = nil
        self.leaseEndsMillis = self.now + Self.leaseMillis
        self.queue.schedule(.elect, atMillis: self.leaseEndsMillis)
    }

    mutating func restart(_ index: Int) {
        guard !self.replicas[index].isAlive else { return }
        self.note("replica \(index) starts")
        self.replicas[index].loop = ControlLoop(configuration: self.configuration(of: index))
        self.replicas[index].isAlive = true
        self.replicas[index].forgetActions()
        self.relist(index)
        if self.leaseHolder == nil, self.now > Self.leaseMillis {
            self.queue.schedule(.elect, atMillis: self.now + Self.leaseMillis)
        }
    }

    /// The leader loses its lease. It may notice that late, so that two replicas lead for a while.
    mutating func loseLease() {
        guard let index = self.leaseHolder, self.replicas[index].isAlive else { return }
        self.leaseHolder = nil
        let generation = self.replicas[index].generation
        if self.generator.once(in: 4), self.replicas.count > 1 {
            self.count("two leaders")
            self.note("replica \(index) leads on without the lease")
            self.auditor.forgiveUntilMillis = self.now + 60_000
            self.after(500...3000, .learnLeadershipLost(index, generation: generation))
            let others = self.replicas.indices.filter { $0 != index && self.replicas[$0].isAlive }
            if let other = others.first {
                self.leaseHolder = other
                self.relist(other)
                if self.replicas[other].isAlive { self.apply(.leadershipGained, to: other) }
                return
            }
        } else {
            self.count("leadership lost")
            self.tellLeadershipLost(index, generation)
        }
        self.after(3000...15_000, .elect)
    }

    mutating func tellLeadershipLost(_ index: Int, _ generation: Int) {
        guard self.replicas[index].isAlive, self.replicas[index].generation == generation, self.leaseHolder != index
        else {
            return
        }
        self.note("replica \(index) stops leading")
        self.apply(.leadershipLost, to: index)
    }
}
