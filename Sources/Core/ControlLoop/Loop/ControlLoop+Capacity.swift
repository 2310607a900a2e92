import SchedulingModel

/// Manages the nodes that Berth buys. Called after each event, when leadership changes, and when a deadline passes.
extension ControlLoop {
    /// Advances the scale-downs, interruptions, launches, taint writes and checkpoint marks. Each of these operations
    /// has at most one action in progress.
    mutating func stepCapacity(_ now: Instant) {
        guard self.isLeader, self.hasSynced else { return }
        if self.isPaused { self.cancelScaleDowns() }
        if !self.isBlind, !self.scaleDowns.steps.isEmpty {
            self.perform(self.scaleDowns.step(self.taintWrites, self.view))
        }
        if !self.interruptions.isIdle { self.perform(self.interruptions.step(self.view)) }
        self.stepDisruptions(now)
        self.stepLaunches(now)
        if self.configuration.taintsNodes,
            !self.cluster.leavingNodes.isEmpty || !self.disruptions.numberByNode.isEmpty
                || !self.taintWrites.isIdle(self.launches, self.scaleDowns, self.interrupted)
        {
            self.perform(self.taintWrites.step(self.view, &self.outbox))
        }
        self.checkpointMarks.step(&self.outbox, now)
        self.launches.settle(in: self.cluster, self.deadNodes)
        if !self.cleanups.isEmpty { self.cleanups.step(self.view, &self.outbox) }
    }

    mutating func markInterruptedPods() {
        if !self.interruptions.isIdle { self.perform(self.interruptions.marks(self.view)) }
    }

    mutating func take(_ notice: InterruptionNotice, _ now: Instant) {
        if self.isLeader { self.perform(self.interruptions.take(notice, self.view)) }
    }

    /// Passes the result of a pool action to the component that requested it.
    mutating func finishPool(_ id: ActionID, _ result: PoolResult, _ now: Instant) {
        guard let (kind, since) = self.outbox.finishPoolCall(id) else { return }
        let view = self.poolView
        switch kind {
        case .record(let claim): self.launches.recorded(claim, result, &self.outbox, now)
        case .launch(let claim):
            self.launches.launched(claim, result, view, &self.outbox)
            if case .launched = result { self.monthlyLimit.noteLaunch(view.now) }
        case .forget(let claim): self.launches.forgot(claim, result, id, &self.outbox, now)
        case .delete(let pool, let machines): self.launches.deleted(pool, machines, result, id, view, &self.outbox)
        case .list(let pool):
            let used = view.replacesLostMachines(pool) ? self.machinesInUse(among: result) : []
            self.launches.listed(pool, result, askedAt: since, used: used, view, &self.outbox)
        case .taint(let node, let taint, let isPresent):
            self.taintWrites.finish(taint, on: node, isPresent: isPresent, result, &self.outbox, now)
        case .mark(let target, let mark): self.checkpointMarks.finish(target, mark, result, &self.outbox, now)
        }
    }

    /// Whether the loop has any nodes to manage: there is a pool, a launch, an interruption notice or a drain.
    var managesNodes: Bool {
        self.hasPools || !self.launches.all.isEmpty || !self.interrupted.isEmpty || !self.cluster.leavingNodes.isEmpty
    }

    /// On becoming leader: adopts the launch claims, requests the provider's machine lists, and reads the interruption
    /// signals of all nodes.
    mutating func takeOverCapacity(_ now: Instant) {
        self.launches.takeOver(self.poolView, &self.outbox)
        self.purchaseWaits.takeOver(now)
        for pod in self.purchaseWaits.recall(self.view) { self.kept.noteChange(of: pod) }
        for node in self.nodes.values.sorted(by: { $0.name < $1.name }) { self.noteNode(node, now) }
    }

    mutating func stepDownCapacity() {
        self.launches.stepDown()
        self.deadNodes = DeadNodes()
        self.purchasing.stepDown()
        self.recovery.stepDown()
        self.scaleDowns = ScaleDowns()
        self.methods.emptying = Consolidation()
        self.methods.replacements = Replacements()
        self.interruptions = Interruptions()
        self.taintWrites = TaintWrites()
        self.checkpointMarks = CheckpointMarks()
        self.cleanups.stepDown()
        self.placeholders.stepDown()
    }

    /// The times at which a survey may decide differently, even if no event arrives.
    func capacityCycleDeadlines(after time: Instant) -> [Instant] {
        let nodes =
            self.managesNodes
            ? [self.purchasing.nextSurvey, self.methods.emptying.nextSurvey, self.methods.replacements.nextSurvey] : []
        let drains: [Instant] = self.cluster.leavingNodes.isEmpty ? [] : self.view.departureDeadlines(after: time)
        return (nodes + [self.recovery.nextSurvey(after: time)]).compactMap(\.self) + self.placeholders.deadlines
            + drains + (self.interrupted.notices.isEmpty ? [] : self.view.protectionEnds)
    }

    /// The times at which `stepCapacity` has work to do. That work needs no scheduling cycle.
    var capacityDeadlines: [Instant] {
        var deadlines = [self.cleanups.nextStep]
        if self.managesNodes || !self.checkpointMarks.isEmpty || !self.interrupted.lifted.isEmpty
            || self.interruptions.hasPublishedEnds
        {
            let view = self.view
            let calls =
                self.launches.deadlines + self.taintWrites.deadlines + self.checkpointMarks.deadlines
                + self.deadNodes.deadlines(self.configuration)
            // Deadlines up to the time of the last event were already handled with that event.
            deadlines += [
                calls.earliest(after: self.now), self.scaleDowns.nextStep(self.configuration, self.now),
                self.interruptions.nextStep(view),
            ]
        }
        return deadlines.compactMap(\.self)
    }
}
