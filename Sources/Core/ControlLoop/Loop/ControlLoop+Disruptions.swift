import SchedulingModel

/// Passes proposals to `Disruptions`, and carries out its steps.
extension ControlLoop {

    /// - Returns: The positions of the evictions that wait for another disruption.
    @discardableResult
    mutating func evict(_ evictions: [Eviction]) -> Set<Int> {
        guard !evictions.isEmpty else { return [] }
        return self.begin { view in
            evictions.map { proposed in
                // A pinned pod that Berth is binding is no longer stuck.
                let pods: Eviction = proposed.filter { key, reason in
                    view.pods[key].map(view.isLeaving) == false
                        && !(reason.isOfStuckPod && view.decisions.assignment(of: key) != nil)
                }
                return Disruption(pods, view)
            }
        }
    }

    @discardableResult
    mutating func begin(_ proposals: (ClusterView) -> [Disruption]) -> Set<Int> {
        let (steps, waiting) = self.disruptions.begin(proposals(self.view), self.holds, self.view)
        self.take(steps)
        return waiting
    }

    mutating func stepDisruptions(_ now: Instant) {
        // A new leader first reads the stored holds, so that it knows which successors may return to a node.
        guard !self.disruptions.isIdle, now >= self.holdRecord.recallEnd else { return }
        let asked: Int = self.outbox.podActions.count
        if self.disruptions.services.nextLook ?? .max <= now { self.take(self.disruptions.services.look(self.view)) }
        for number in self.disruptions.active(self.view) {
            while let steps = self.disruptions.advance(number, self.holds, self.view) { self.take(steps) }
        }
        self.disruptions.requestChecks(self.pods, &self.outbox, now)
        // The caller records the evictions of interrupted nodes with their notices.
        self.outbox.record(
            self.records(ofActionsFrom: asked, now).filter {
                if case .evict(_, let reason) = $0.action.kind { !reason.isInterruption } else { true }
            })
    }

    /// - Parameter known: See `PodDecisions.abandon`.
    mutating func retryEviction(of pod: ObservedPod, knownMillis known: Instant) {
        let key: PodKey = pod.state.key
        switch self.disruptions.retry(of: pod.state, self.holds, self.view) {
        case .now: self.decisions.retry(on: pod, of: nil, &self.outbox, self.now)
        case .later: self.decisions.postpone(key, until: self.now + self.configuration.refusalMillis)
        case .never(let keys):
            for other in keys {
                self.decisions.abandon(on: other, knownMillis: other == key ? known : .min, &self.outbox)
            }
        }
    }

    mutating func take(_ steps: [Disruptions.Step]) {
        for step in steps {
            switch step {
            case .keepPlaces(let places): self.holds.keep(places, self.view)
            case .assume(let key, let reason): self.decisions.assumeEviction(of: key, because: reason)
            case .start(let move):
                self.outbox.record(move)
                self.methods.noteStart(of: move, &self.history, self.view)
            case .notify(let pod, let reason, let time, let stopsService):
                guard let node = pod.state.node, pod.standInOwner == nil else { continue }
                var mark: CheckpointMark = CheckpointMark(
                    node: node, byMillis: self.configuration.wallTime(at: time).millis)
                (mark.eviction, mark.isForDrain) = (reason, self.isDrain(behind: reason))
                if case .aboveGuarantee(let holder) = reason {
                    if stopsService { mark.stopsServiceFor = self.pods[holder]?.target }
                    // A budget that allows the eviction now may be used up at the end of the hour.
                    let isWarning: Bool = time > self.now + Disruption.noticeMillis
                    if self.disruptions.passesBudget(of: pod.state.key)
                        || isWarning && pod.state.budgetYields && self.ledger().hasBudget(for: pod.state)
                    {
                        mark.passesBudgetFor = self.pods[holder]?.target
                    }
                    if stopsService || mark.passesBudgetFor != nil {
                        self.disruptions.noteWarning(of: pod, until: time, self.now)
                    }
                }
                self.checkpointMarks.tell(pod.target, mark)
            case .call(let pod, let reason):
                self.noteEviction(of: pod, reason)
                self.decisions.evict(
                    pod, because: reason, passingBudget: self.disruptions.passesBudget(of: pod.state.key), &self.outbox,
                    self.now)
            case .decline(let gang):
                self.methods.forGangs.pause(gang, until: self.now + self.configuration.leavingMillis, self.now)
                self.outbox.requestCycle()
            case .drop(let key):
                if self.decisions.evictions[key] != nil { self.decisions.end(on: key) }
                self.checkpointMarks.evictionDropped(of: key)
                self.outbox.requestCycle()
            case .leaveAlone(let key, let message): self.decisions.noteRefusedEviction(of: key, message, self.now)
            case .reportStall(let pod): self.outbox.record(stalledMoveOf: pod.target)
            case .open(let disruption):
                for node in disruption.frees.keys { self.scaleDowns.cancel(node) }
                if !self.isPaused { self.methods.noteFailure(of: disruption, &self.history, self.view) }
            case .delete(let node, let fate):
                if fate == .emptying { self.methods.emptying.state.succeeded() }
                self.perform(self.scaleDowns.delete(node, self.view))
            case .requestCycle: self.outbox.requestCycle()
            }
        }
    }

    private mutating func noteEviction(of pod: ObservedPod, _ reason: EvictionReason) {
        if self.view.cause(of: reason) == .move { self.history.noteMove(of: pod.state, self.view) }
        if case .moved(let gang) = reason {
            self.methods.forGangs.pause(gang, until: self.now + self.configuration.restMillis, self.now)
        }
        switch reason {
        case .notStarted(let gang): self.startTimeouts.noteEviction(of: pod, in: gang, self.view)
        case .pinnedWithoutRoom:
            if let refusal = self.view.refusalOfCards(of: pod) { self.health.note(refusal, self.now) }
        case .gangIncomplete, .gangMoves, .replaced, .moved:
            guard let gang = self.gangs.gang(of: pod.state) else { return }
            self.holds.noteRestart(of: gang, evicting: pod.state, self.configuration.wallTime(at: self.now))
        case .pinnedToLostNode, .gangBroken, .preempted, .interrupted, .consolidated, .overran, .leavesSpot,
            .aboveGuarantee:
            break
        }
    }
}
