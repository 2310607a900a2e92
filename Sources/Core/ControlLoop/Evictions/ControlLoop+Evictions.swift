package import SchedulingModel

/// Carries out the steps of `Evictions`, and tells it whether the parts still want an eviction.
extension ControlLoop {
    package func cause(of reason: EvictionReason) -> EvictionCause { self.view.cause(of: reason) }

    var grounds: EvictionGrounds {
        EvictionGrounds(view: self.view, holds: self.holds, moves: self.moves, evictions: self.evictions)
    }

    mutating func evict(_ evictions: [Eviction]) {
        if !evictions.isEmpty { self.take(self.evictions.begin(evictions, self.view)) }
    }

    mutating func stepEvictions(_ now: Instant) {
        guard self.evictions.isPreparing else { return }
        let asked = self.outbox.podActions.count
        self.take(self.evictions.yieldToInterruptions(self.view))
        if self.turns.nextLook ?? .max <= now {
            let wanted: Set<Eviction> = Set(self.turns.evictions.filter(self.grounds.stillWants))
            self.take(self.evictions.advanceTurns(wanted: wanted, self.view))
            if self.turns.nextLook == nil { self.outbox.requestCycle() }
        }
        for (number, pods) in self.evictions.warned where !self.grounds.hasWaitingHolder(pods) {
            self.take(self.evictions.advance(number, isWanted: false, self.view))
        }
        for (number, pods) in self.evictions.due(now) {
            let isWanted: Bool = self.grounds.stillWants(pods)
            self.take(self.evictions.advance(number, isWanted: isWanted, self.view))
        }
        self.evictions.requestDryRuns(self.pods, &self.outbox, now)
        // The caller records the evictions of interrupted nodes with their notices.
        self.outbox.record(
            self.records(ofActionsFrom: asked, now).filter {
                if case .evict(_, let reason) = $0.action.kind { !reason.isInterruption } else { true }
            })
    }

    /// - Parameter known: See `PodDecisions.abandon`.
    mutating func retryEviction(of pod: ObservedPod, _ reason: EvictionReason, knownMillis known: Instant) {
        let key = pod.state.key
        let isWanted: Bool = self.grounds.stillWants([key: reason])
        switch self.evictions.retry(of: pod, reason, isWanted: isWanted, self.view) {
        case .now: self.decisions.retry(on: pod, of: nil, &self.outbox, self.now)
        case .later: self.decisions.postpone(key, until: self.now + self.configuration.refusalMillis)
        case .never(let keys):
            for other in keys {
                self.decisions.abandon(on: other, knownMillis: other == key ? known : .min, &self.outbox)
            }
        }
    }

    mutating func take(_ steps: [Evictions.Step]) {
        for step in steps {
            switch step {
            case .assume(let pod, let reason): self.decisions.assumeEviction(of: pod.state.key, because: reason)
            case .notify(let pod, let reason, let time, let stopsService):
                guard let node = pod.state.node, pod.standInOwner == nil else { continue }
                var mark = CheckpointMark(node: node, byMillis: self.configuration.wallTime(at: time).millis)
                mark.eviction = reason
                mark.isForDrain = self.isDrain(behind: reason)
                if stopsService, case .aboveGuarantee(let holder) = reason {
                    mark.stopsServiceFor = self.pods[holder]?.target
                }
                self.checkpointMarks.tell(pod.target, mark)
            case .call(let pod, let reason):
                self.noteEviction(of: pod.state, reason)
                if case .pinnedWithoutRoom = reason, let refusal = self.view.refusalOfCards(of: pod) {
                    self.health.note(refusal, self.now)
                }
                self.decisions.evict(pod, because: reason, &self.outbox, self.now)
            case .decline(let reason): self.noteFailure(of: reason)
            case .drop(let key, let reason):
                if self.decisions.evictions[key] != nil { self.decisions.end(on: key) }
                self.checkpointMarks.evictionDropped(of: key)
                if let pod = self.pods[key]?.state { self.holds.cancelMove(of: pod, in: self.gangs.gang(of: pod)) }
                self.noteFailure(of: reason)
                self.outbox.requestCycle()
            case .reportStall(let pod): self.outbox.record(stalledMoveOf: pod.target)
            case .leaveAlone(let key, let message): self.decisions.noteRefusedEviction(of: key, message, self.now)
            }
        }
    }

    // MARK: The parts

    private mutating func noteEviction(of pod: PodState, _ reason: EvictionReason) {
        if self.view.cause(of: reason) == .move { self.moves.noteEviction(of: pod, reason, self.view) }
        if let gang = self.gangs.gang(of: pod) { self.holds.noteEviction(from: gang) }
        switch reason {
        case .notStarted(let gang): self.startTimeouts.noteEviction(of: gang, self.now)
        case .gangIncomplete, .gangMoves, .replaced, .moved:
            guard let gang = self.gangs.gang(of: pod) else { return }
            self.holds.noteRestart(of: gang, evicting: pod, self.configuration.wallTime(at: self.now))
        case .pinnedToLostNode, .pinnedWithoutRoom, .gangBroken, .preempted, .interrupted, .consolidated, .overran,
            .leavesSpot, .aboveGuarantee:
            break
        }
    }

    /// Ends what was begun for an eviction that does not take place.
    mutating func noteFailure(of reason: EvictionReason) {
        if let node = reason.vacatedNode { self.accept(.cancelMove(node)) }
        if case .moved(let gang) = reason { self.moves.forGangs.cancel(for: gang) }
    }
}
