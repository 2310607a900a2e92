import SchedulingCycle
import SchedulingModel

/// The slow work of a loop that `worksInBackground`. The caller takes a request at `nextAnalysisMillis`, runs it on another
/// thread, passes the result to `receive`, and the time that it took to `noteAnalysis`. Results may come late, out of order
/// or never. Only that of the newest request is used, and the work stays wanted until it has come.
extension ControlLoop {
    package var wantsAnalysis: Bool {
        self.analyses.isWanted && self.now >= self.holdRecord.recallEnd && self.victimClaims.deadline == nil
    }

    /// When the next analysis may begin, which may be in the past. Nil unless `wantsAnalysis`.
    package var nextAnalysisMillis: Int64? {
        guard self.wantsAnalysis else { return nil }
        if self.isPurchaseDue { return self.now.millis }
        if self.mayNeedPurchase { return self.analysisPace.arrivalPauseEnd.millis }
        let canWait: Bool = self.isIdleStandby || !self.analyses.isAwaiting && self.isAnalysisRoutine
        let end: Instant = canWait ? self.analysisPace.longPauseEnd : self.analysisPace.pauseEnd
        // A slow analysis would still run when the gathered pods are due.
        return max(end, self.analysisPace.isSlow ? self.purchasing.times.batchEnd ?? .min : .min).millis
    }

    /// Whether new pods wait, or anything has changed while an interrupted node is being replaced.
    private var mayNeedPurchase: Bool {
        self.analyses.hasArrivals && !self.isIdleStandby
            || self.analysisPace.isHurried(self.now) && self.analyses.hasUnseenChange
    }

    /// That of the last request.
    package var analysisScope: Analysis.Scope { self.analyses.scope }

    /// Begins the pause after an analysis that has used this much CPU time.
    package mutating func noteAnalysis(took duration: Duration, untilMillis end: Int64) {
        self.analysisPace.took(duration, for: self.analyses.scope, until: Instant(millis: end))
    }

    /// Ends the long pause for a reader of the report, if work may be waiting. The usual pause is never cut short.
    ///
    /// - Returns: Whether the reader should wait for the analysis.
    package mutating func hastenAnalysisForReader(atMillis time: Int64) -> Bool {
        guard self.analysisPace.pauseEnd.millis <= time,
            self.hasWaitingWork || self.isIdleStandby && !self.isAnalysisRoutine
        else { return false }
        self.analysisPace.endLongPause()
        return true
    }

    /// Whether only readers use the analyses of this process, and another process does the work.
    private var isIdleStandby: Bool { self.role == .standby && !self.configuration.isDryRun }

    /// Whether nothing has changed for any waiting pod. The report, and the search for empty nodes, can wait longer.
    package var isAnalysisRoutine: Bool {
        let known: WaitingWork = self.analyses.waitingWork
        let waitingCount: Int = self.placer.waitingPodCount - (self.lastPlacement?.outcome.plan.assignments.count ?? 0)
        guard self.analyses.reach < known.relevantReach, waitingCount == known.podCount else { return false }
        // A pod that has left the queue keeps its old condition until an analysis sees its binding.
        return self.published?.plan.pending.isEmpty == true || !known.awaitsBindings
    }

    /// Whether the last published analysis has left any pod without a node.
    private var hasWaitingWork: Bool { self.analyses.waitingWork.podCount > 0 }

    /// Whether a workload could start now, and waits only for the analysis.
    package var isAnalysisAwaited: Bool {
        !self.methods.forGangs.delayedGangs(self.now).isEmpty
            || self.placementOutcome?.plan.reservations.contains { !$0.lateBorrowers.isEmpty } == true
    }

    /// Whether pods have been gathered for a purchase, which now waits only for the analysis.
    package var isPurchaseDue: Bool { self.isPurchaseDue(at: self.now) }

    private func isPurchaseDue(at time: Instant) -> Bool {
        // A survey may end before it looks at purchases, so any later one counts.
        guard let end = self.purchasing.times.batchEnd, end <= time else { return false }
        return self.published?.atMillis ?? .min < end.millis
    }

    /// Asks for an analysis because something that only its report shows has changed.
    package mutating func requestAnalysis() {
        if self.hasSynced, self.configuration.worksInBackground { self.analyses.want(after: .everything) }
    }

    /// Nil unless `wantsAnalysis`.
    package mutating func takeAnalysisRequest(atMillis time: Int64) -> AnalysisRequest? {
        guard self.wantsAnalysis else { return nil }
        let scope: Analysis.Scope = self.scope(at: max(self.now, Instant(millis: time)))
        let (number, isNews) = self.analyses.request(scope)
        var view = self
        // What the copy does not hold need not be copied when this loop changes it.
        view.placer = Placer(configuration: self.configuration.planner)
        view.published = nil
        view.advanceClock(toMillis: time)
        return AnalysisRequest(
            number: number, scope: scope, loop: view,
            podsWithoutVictims: scope == .purchases ? self.podsWithoutVictims : [],
            isNews: isNews, time: view.lastMillis)
    }

    private func scope(at time: Instant) -> Analysis.Scope {
        guard self.isPurchaseDue(at: time) || self.mayNeedPurchase else { return .whole }
        // A gang that waits for the search for moves keeps its GPUs idle.
        return self.analysisPace.scopeForPurchase(
            at: time, mayPostpone: self.methods.forGangs.delayedGangs(time).isEmpty)
    }

    /// The pods for which the last analysis has found neither a place nor victims, and the placer has not either since.
    private var podsWithoutVictims: Set<PodKey> {
        guard let plan = self.published?.plan else { return [] }
        let hopeful: [PodKey] = plan.deferredPreemptors + plan.preemptions.flatMap(\.reservations).map(\.pod)
        return Set(plan.pending.map(\.pod).filter(self.placer.hasNoPlace)).subtracting(hopeful)
    }

    /// When the next explanation of a large backlog may begin, which may be in the past. Nil if none is wanted.
    package var nextExplanationMillis: Int64? { self.explanations.nextStart?.millis }

    /// The caller runs it on a thread that no analysis waits for, and passes the result to `receive`.
    package mutating func takeExplanationRequest() -> ExplanationRequest? { self.explanations.takeRequest() }

    /// The next analysis publishes the reasons.
    package mutating func receive(_ reasons: KnownReasons, took duration: Duration, untilMillis end: Int64) {
        if self.explanations.receive(reasons, took: duration, until: Instant(millis: end)) {
            self.analyses.want(after: .nodesWithoutDevices)
        }
    }

    /// The next `step` acts on the analysis and publishes it.
    package mutating func receive(_ analysis: Analysis) { self.analyses.receive(analysis) }

    mutating func publishReceivedAnalysis(_ now: Instant) {
        guard let analysis = self.analyses.takeResult() else { return }
        let asked = self.outbox.podActions.count
        self.cycleCount += 1
        self.publish(analysis, now)
        self.explanations.note(analysis.carryover)
        self.outbox.record(self.records(ofActionsFrom: asked, digest: analysis.snapshotDigest, now))
        // The placer tries a refused workload again only if a quick count gives hope. The plan of the whole cluster
        // finds the rest, such as victims for a workload that has waited.
        let plan = analysis.outcome.plan
        self.placer.retry((plan.assignments + plan.preemptions.flatMap(\.reservations)).map(\.pod))
        self.placer.reconsider(plan.queueReservations)
        // A timer that the analysis has set may have run out before the result came.
        self.noteDeadlines(after: analysis.time, now)
    }
}
