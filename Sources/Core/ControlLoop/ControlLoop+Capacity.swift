import CapacityPlanner
import SchedulingModel

/// Manages the nodes that Berth buys. Called after each event, when leadership changes, and when a deadline passes.
extension ControlLoop {
    /// Advances the scale-downs, interruptions, launches, taint writes and checkpoint marks. Each of these operations
    /// has at most one action in progress.
    mutating func stepCapacity(_ now: Instant) {
        guard self.isLeader, self.hasSynced else { return }
        self.settleScaleDowns(now)
        self.stepNotices(now)
        self.stepLaunches(now)
        self.stepTaints(now)
        self.checkpointMarks.step(&self.outbox, now)
    }

    /// Passes the result of a pool action to the component that requested it.
    mutating func finishPool(_ id: ActionID, _ result: PoolResult, _ now: Instant) {
        guard let (kind, since) = self.outbox.finishPoolCall(id) else { return }
        let view = self.poolView
        switch kind {
        case .record(let claim): self.launches.recorded(claim, result, &self.outbox, now)
        case .launch(let claim):
            if case .refused = result, let node = self.launches[claim.token]?.claim.replaces {
                self.consolidation.replacementFailed(of: node)
            }
            self.launches.launched(claim, result, view, &self.outbox)
        case .forget(let claim): self.launches.forgot(claim, result, id, &self.outbox, now)
        case .delete(let pool, let machines): self.launches.deleted(pool, machines, result, id, view, &self.outbox)
        case .list(let pool):
            let used = view.replacesLostMachines(pool) ? self.machinesInUse(among: result) : []
            self.launches.listed(pool, result, askedAt: since, used: used, view, &self.outbox)
        case .taint(let node, _, _): self.taintWrites.finish(on: node, result, &self.outbox, now)
        case .mark(let target, let mark): self.checkpointMarks.finish(target, mark, result, &self.outbox, now)
        }
    }

    /// Whether the loop has any nodes to manage: there is a pool, a launch or an interruption notice.
    var managesNodes: Bool { self.hasPools || !self.launches.all.isEmpty || !self.interruptions.isEmpty }

    /// On becoming leader: adopts the launch claims, requests the provider's machine lists, and reads the interruption
    /// signals of all nodes.
    mutating func takeOverCapacity(_ now: Instant) {
        self.launches.takeOver(self.poolView, &self.outbox)
        for node in self.nodes.values.sorted(by: { $0.name < $1.name }) { self.noteNode(node, now) }
    }

    mutating func stepDownCapacity() {
        self.launches.stepDown()
        self.purchaseTimes = PurchaseTimes()
        self.consolidation = ConsolidationState()
        self.deadNodes = DeadNodes()
        self.taintWrites = TaintWrites()
        self.scaleDowns = ScaleDowns()
        self.interruptions = Interruptions()
        self.checkpointMarks = CheckpointMarks()
    }

    /// The times at which a cycle must run because a decision about nodes may change.
    var capacityCycleDeadlines: [Instant] {
        guard self.managesNodes else { return [] }
        var deadlines = self.scaleDowns.idleSince.values.map { $0 + self.configuration.idleMillis }
        deadlines += self.purchaseTimes.deadlines(delayMillis: self.configuration.purchaseDelayMillis)
        deadlines += self.moveDeadlines + self.overdueDeadlines + self.launchPatienceDeadlines
        deadlines += [self.nextPoolChangeMillis, self.consolidation.lookMillis].compactMap(\.self)
        return deadlines
    }

    /// The times at which `stepCapacity` has work to do. That work needs no scheduling cycle.
    var capacityDeadlines: [Instant] {
        guard
            self.managesNodes || !self.checkpointMarks.isEmpty
                || !self.interruptions.lifted.isEmpty
        else { return [] }
        var deadlines = self.launches.deadlines + self.taintWrites.deadlines
        deadlines += self.deadNodeDeadlines
        deadlines += self.checkpointMarks.deadlines
        for case .draining(let since?) in self.scaleDowns.steps.values {
            deadlines.append(since + self.configuration.settleMillis)
        }
        for (_, emptying) in self.scaleDowns.emptying { deadlines += self.deadlines(of: emptying) }
        for notice in self.interruptions.notices.values {
            deadlines.append(notice.evictMillis)
            deadlines.append(notice.sinceMillis + self.configuration.settleMillis)
            deadlines.append(self.liftDeadline(notice))
        }
        deadlines += self.announcementDeadlines
        // Deadlines up to the time of the last event were already handled with that event.
        return deadlines.filter { $0 > self.lastMillis }
    }

    /// Nodes that must get no new pods because they are interrupted or being scaled down. The watch may not show their
    /// taints yet.
    func closedNodes() -> Set<NodeName> {
        var names = Set(self.interruptions.notices.keys)
        names.formUnion(self.scaleDowns.closedNodes)
        for launch in self.launches.all {
            names.formUnion(launch.claim.machines(.leaving).compactMap { self.cluster.nodeByMachine[$0] })
        }
        return names
    }
}
