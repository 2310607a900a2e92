import SchedulingCycle
public import SchedulingModel

/// Carries out the steps of `Evictions`, and tells it whether the parts still want an eviction.
extension ControlLoop {

    mutating func evict(_ evictions: [Eviction]) {
        if !evictions.isEmpty { self.take(self.evictions.begin(evictions, self.view)) }
    }

    mutating func stepEvictions(_ now: Instant) {
        guard self.evictions.isPreparing else { return }
        let asked = self.outbox.podActions.count
        self.take(self.evictions.yieldToInterruptions(self.view))
        if self.turns.nextLook ?? .max <= now {
            self.take(self.evictions.advanceTurns(wanted: Set(self.turns.evictions.filter(self.stillWants)), self.view))
            if self.turns.nextLook == nil { self.outbox.requestCycle() }
        }
        for (number, pods) in self.evictions.due(now) {
            self.take(self.evictions.advance(number, isWanted: self.stillWants(pods), self.view))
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
        switch self.evictions.retry(of: pod, reason, isWanted: self.stillWants([key: reason]), self.view) {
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
            case .notify(let pod, let reason, let time):
                guard let node = pod.state.node else { continue }
                var mark = CheckpointMark(node: node, byMillis: self.configuration.wallTime(at: time).millis)
                mark.eviction = reason
                self.checkpointMarks.tell(pod.target, mark)
            case .call(let pod, let reason):
                self.noteEviction(of: pod.state, reason)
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

    /// Keeps these places for the successors of pods that are evicted at `time`.
    mutating func holdPlaces(_ places: [Assignment], forPodsEvictedAt time: Instant) {
        let created = self.view.successorTime(of: places.compactMap { self.pods[$0.pod]?.state }, evictedAt: time)
        for place in places {
            guard let pod = self.pods[place.pod]?.state else { continue }
            self.holds.noteMove(of: pod, in: self.gangs.gang(of: pod), to: place.node, created)
        }
    }

    private mutating func noteEviction(of pod: PodState, _ reason: EvictionReason) {
        switch reason {
        case .moved(let waiting):
            self.moves.noteEviction(of: pod, for: waiting, self.configuration, self.now)
            guard let gang = self.gangs.gang(of: pod) else { return }
            self.holds.noteRestart(of: gang, evicting: pod, self.configuration.wallTime(at: self.now))
        case .notStarted(let gang): self.startTimeouts.noteEviction(of: gang, self.now)
        case .gangIncomplete, .gangMoves, .replaced:
            guard let gang = self.gangs.gang(of: pod) else { return }
            self.holds.noteRestart(of: gang, evicting: pod, self.configuration.wallTime(at: self.now))
        case .pinnedToLostNode, .pinnedWithoutRoom, .gangBroken, .preempted, .interrupted, .consolidated, .overran,
            .leavesSpot, .aboveGuarantee:
            break
        }
    }

    /// Ends what was begun for an eviction that does not take place.
    mutating func noteFailure(of reason: EvictionReason) {
        if case .consolidated(let node) = reason { self.accept(.cancelEmptying(node)) }
        if case .moved(let gang) = reason { self.moves.cancel(for: gang) }
    }

    /// Whether a pod is moved to a node that is closed, is gone, or has an interruption notice.
    private func hasLostDestination(_ eviction: Eviction) -> Bool {
        eviction.keys.compactMap { self.pods[$0]?.state }.contains { pod in
            guard let node = self.holds.destination(of: pod, in: self.gangs.gang(of: pod)) else { return false }
            return self.nodes[node]?.isClosed != false || self.interrupted.notices[node] != nil
        }
    }

    private func stillWants(_ eviction: Eviction) -> Bool {
        if eviction.values.allSatisfy({ self.view.cause(of: $0) == .move }), self.hasLostDestination(eviction) {
            return false
        }
        return Dictionary(grouping: eviction, by: \.value).allSatisfy { self.stillWants($0, for: $1.map(\.key)) }
    }

    private func stillWants(_ reason: EvictionReason, for keys: [PodKey]) -> Bool {
        let nodes = keys.map { self.pods[$0]?.state.node }
        switch reason {
        case .pinnedToLostNode(let node): return nodes.allSatisfy { $0 == nil } && self.nodes[node] == nil
        case .pinnedWithoutRoom: return nodes.allSatisfy { $0 == nil }
        case .gangIncomplete(let gang), .gangBroken(let gang):
            let members = self.boundMembers(of: gang)
            return members.isEmpty
                || !GangStatus(self.gangs.groups(of: gang), members: members).incompleteTopGroups.isEmpty
        case .notStarted(let gang): return self.boundMembers(of: gang).contains { $0.stall?.isBeforeStart == true }
        case .preempted(let holder), .overran(let holder):
            // Berth does not keep the nominations of single pods that kube-scheduler places.
            return self.holds.nominations[holder] != nil
                || self.pods[holder].map {
                    $0.mechanism == .scheduler && $0.state.group == nil && self.place(of: $0) == nil
                } == true
        case .aboveGuarantee(let holder): return self.holds.nominations[holder] != nil && self.areAboveGuarantees(keys)
        case .leavesSpot: return !self.launches.market.reclaiming.isEmpty
        case .moved(let gang): return self.moves.isMoving(for: gang, self.now)
        case .consolidated(let node): return if case .emptying? = self.scaleDowns[node] { true } else { false }
        case .interrupted(let node), .gangMoves(_, let node), .replaced(let node):
            return self.interrupted.notices[node] != nil
        }
    }

    /// Whether the pods' owners still hold more than their guarantees. Other work of theirs may have ended during the notice.
    ///
    /// - Complexity: O(pods).
    private func areAboveGuarantees(_ keys: [PodKey]) -> Bool {
        let policy = self.configuration.planner.queue
        var held = Dictionary(keys.compactMap { self.pods[$0].map { (policy.owner(of: $0.state), 0) } }) { $1 }
        for pod in self.pods.values
        where !pod.state.isTerminating && held[policy.owner(of: pod.state)] != nil && self.place(of: pod) != nil {
            held[policy.owner(of: pod.state)]? += pod.state.deviceThousandths
        }
        return held.allSatisfy { $1 > 1000 * policy.guarantees[$0, default: 0] }
    }

    /// The members that are bound to an existing node and not terminating, including those that Berth is about to evict.
    private func boundMembers(of gang: PodGroupKey) -> [PodState] {
        self.gangs.groups(of: gang).flatMap { self.cluster.members(of: $0.key) }.map(\.state)
            .filter { $0.node.flatMap { self.nodes[$0] } != nil && !$0.isTerminating }
    }

    /// What the loss of an evicted pod means for its Job, together with the Job's other current losses. Nil for a pod
    /// without a Job.
    public func jobLoss(of key: PodKey) -> JobLosses.Loss? {
        self.pods[key].flatMap { $0.state.jobRetries == nil ? nil : self.ledger().jobLosses.loss(ofLeaving: $0.state) }
    }
}
