import SchedulingModel

/// The decisions on pods, from the moment they are made until the cluster shows their result.
///
/// | answer | next step |
/// |---|---|
/// | succeeded | none: the watch will show it |
/// | failed, or the reply was lost | the same action after a wait; after some failures a read |
/// | conflict | a read |
/// | refused | no further action on the pod for a while; if an earlier call had no reply, a read instead |
/// | a read shows no effect | the same action if still valid; else end the decision once no earlier call can arrive |
struct PodDecisions: Sendable {
    /// An action that the API server refused, and until when no other action is tried on the pod.
    struct Refusal: Hashable {
        var message: String
        var untilMillis: Instant
        /// How many evictions of the pod were refused.
        var evictionCount = 0
    }

    private var table = DecisionTable()
    private(set) var refusals: [PodKey: Refusal] = [:]
    /// Placements that wait for their nominations.
    private(set) var batches = ReleaseBatches()
    private let configuration: ControlLoopConfiguration

    init(_ configuration: ControlLoopConfiguration) { self.configuration = configuration }

    subscript(key: PodKey) -> PodDecision? { self.table[key] }

    var byPod: [PodKey: PodDecision] { self.table.byPod }

    /// The pods whose placement on the node is in progress.
    func placedPods(on node: NodeName) -> Set<PodKey> { self.table.placedPods[node] ?? [] }

    /// The placement in progress for the pod: a release or a binding.
    func assignment(of key: PodKey) -> Assignment? { self.table[key]?.assignment }

    /// The evictions by Berth that are in progress.
    var evictions: [PodKey: EvictionReason] { self.table.evictions }

    var gone: Set<PodKey> { self.table.gone }

    var isEvicting: Bool { !self.evictions.isEmpty }

    /// The pods for which a decision was made, replaced or ended since the last call.
    mutating func takeChangedPods() -> Set<PodKey> { self.table.takeChangedPods() }

    /// Whether the API server has recently refused an action on the pod. Until the pause ends, other victims are
    /// chosen.
    func isLeftAlone(_ key: PodKey, _ now: Instant) -> Bool { self.refusals[key].map { $0.untilMillis > now } ?? false }

    /// When a leader has to repeat an action or release a batch.
    var deadlines: [Instant] {
        [self.table.retries.values.min(), self.batches.deadlineMillis].compactMap(\.self)
    }

    // MARK: Beginning and end

    /// Records or removes a decision, and requests nothing.
    mutating func decide(_ kind: PodDecision.Kind?, on key: PodKey) {
        self.table[key] = kind.map { PodDecision(kind: $0) }
    }

    /// Records the placement and requests its first action. From now on plans treat the pod as placed.
    mutating func place(_ pod: ObservedPod, by assignment: Assignment, _ outbox: inout Outbox, _ now: Instant) {
        self.decide(.place(assignment), on: pod.state.key)
        self.carryOut(on: pod, &outbox, now)
    }

    /// Records the eviction in place of any other decision on the pod, and requests nothing.
    mutating func assumeEviction(of key: PodKey, because reason: EvictionReason) {
        self.batches.remove(key)
        self.decide(.evict(reason), on: key)
    }

    /// Records the eviction, and requests it. Only a step of `Disruptions` leads here.
    mutating func evict(
        _ pod: ObservedPod, because reason: EvictionReason, passingBudget: Bool, _ outbox: inout Outbox, _ now: Instant
    ) {
        self.assumeEviction(of: pod.state.key, because: reason)
        self.table[pod.state.key]?.passesBudget = passingBudget
        self.carryOut(on: pod, &outbox, now)
    }

    /// Leaves the pod alone, four times as long after each refusal. A preemptor's pause only doubles, so that it gets to
    /// choose other victims.
    mutating func noteRefusedEviction(of key: PodKey, _ message: String, _ now: Instant) {
        let count = self.refusals[key]?.evictionCount ?? 0
        let pause = self.configuration.refusalMillis << (2 * min(count, 3))
        self.refusals[key] = Refusal(message: message, untilMillis: now + pause, evictionCount: count + 1)
    }

    /// The API server no longer has the pod. The watch will show that.
    mutating func noteGone(_ key: PodKey) {
        self.batches.remove(key)
        self.decide(.gone, on: key)
    }

    mutating func end(on key: PodKey) {
        self.decide(nil, on: key)
        self.batches.remove(key)
    }

    mutating func podRemoved(_ key: PodKey) {
        self.end(on: key)
        self.refusals[key] = nil
    }

    /// Requests the next action of a decision. Nothing is requested while the pod waits for the other members of its
    /// gang. The decision on a stand-in goes to its owner instead, and ends when the owner shows the result.
    private mutating func carryOut(on pod: ObservedPod, _ outbox: inout Outbox, _ now: Instant) {
        let (key, target) = (pod.state.key, pod.target)
        if let owner = pod.standInOwner {
            switch self.table[key]?.kind {
            case .place(let assignment):
                if !self.batches.contains(key) { outbox.pass(.keep(assignment), on: pod, to: owner) }
            case .evict: outbox.pass(.drop, on: pod, to: owner)
            case .gone, nil: break
            }
            return
        }
        let action: Action.Kind
        switch self.table[key]?.kind {
        case .place(let assignment):
            if self.batches.awaitsNomination(key) {
                action = .nominate(target, assignment.node)
            } else if self.batches.contains(key) {
                return
            } else {
                action = pod.mechanism == .gate ? .release(target, assignment) : .bind(target, assignment)
            }
        case .evict(let reason): action = .evict(target, reason)
        case .gone: action = .read(target)
        case nil: return
        }
        let suspends: Bool = self.evictions[key]?.suspendsJob(of: pod.state) ?? false
        let passes: Bool = self.table[key]?.passesBudget ?? false
        self.table[key]?.call.begin(outbox.ask(action, suspendingJob: suspends, passingBudget: passes, now))
    }

    // MARK: Retries

    /// Marks decisions whose result is unknown, so that their pods are read from the API server.
    private mutating func doubt(_ keys: [PodKey], _ now: Instant) {
        for key in keys {
            self.table[key]?.isInDoubt = true
            self.table[key]?.call.retryMillis = now
            self.batches.noteDoubt(key)
        }
    }

    /// Marks the result of every placement on a removed node as unknown, so that the pods are read from the API server.
    mutating func doubtPlacements(on node: NodeName, _ now: Instant) {
        self.doubt(Array(self.placedPods(on: node)), now)
    }

    /// The pods whose decisions are due for a retry or a read, sorted.
    func due(_ now: Instant) -> [PodKey] { self.table.retries.filter { $0.value <= now }.keys.sorted() }

    /// Continues a decision that is due. If its result is unknown, the pod is read from the API server, and a
    /// stand-in is planned again.
    ///
    /// - Returns: Whether the decision has not taken effect. The caller then calls `retry` or `abandon`.
    mutating func resume(on pod: ObservedPod, _ outbox: inout Outbox, _ now: Instant) -> Bool {
        let key = pod.state.key
        guard let decision = self.table[key] else { return false }
        self.table[key]?.call.retryMillis = .min
        guard decision.isInDoubt else { return true }
        if let owner = pod.standInOwner {
            outbox.pass(.drop, on: pod, to: owner)
        } else {
            self.table[key]?.call.begin(outbox.ask(.read(pod.target), now))
        }
        return false
    }

    /// Repeats the decision's action.
    ///
    /// - Parameter gang: The pod's gang. If other members wait to be released together, the pod joins their batch.
    ///   Releasing the pod alone would start only a part of the gang.
    mutating func retry(on pod: ObservedPod, of gang: PodGroupKey?, _ outbox: inout Outbox, _ now: Instant) {
        let key = pod.state.key
        self.table[key]?.isInDoubt = false
        if let gang, self.assignment(of: key) != nil {
            self.batches.join(key, of: gang, isNominated: pod.mechanism == .gate)
        }
        self.carryOut(on: pod, &outbox, now)
    }

    mutating func postpone(_ key: PodKey, until time: Instant) {
        self.table[key]?.call.busy = nil
        self.table[key]?.call.retryMillis = time
    }

    /// Ends the decision once no earlier call can still arrive.
    ///
    /// - Parameter known: When a read began that has shown no effect. Only a read shows whether a call without a reply
    ///   has arrived, however long ago that call was.
    mutating func abandon(on key: PodKey, knownMillis known: Instant = .min, _ outbox: inout Outbox) {
        if let until = self.table[key]?.mayArriveUntil, until > known {
            self.table[key]?.isInDoubt = true
            self.table[key]?.call.retryMillis = until
        } else {
            self.end(on: key)
            outbox.requestCycle()
        }
    }

    // MARK: Answers

    /// Handles the answer to a release, a binding or an eviction, or to the nomination before a release.
    ///
    /// - Parameter isNomination: A nomination does not change the pod's node, so its answer neither raises nor settles
    ///   a doubt.
    mutating func settleCall(
        _ key: PodKey, _ id: ActionID, _ result: ActionResult, isNomination: Bool = false, _ outbox: inout Outbox,
        _ now: Instant
    ) {
        guard var decision = self.table[key], decision.call.busy == id else { return }
        let failures = decision.call.failures
        switch result {
        case .succeeded:
            if !isNomination { decision.mayArriveUntil = .min }
            decision.call = RetryState()
        case .unknown, .unavailable:
            if case .unknown = result, !isNomination { decision.mayArriveUntil = now + self.configuration.doubtMillis }
            if failures >= self.configuration.retryLimit { decision.isInDoubt = true }
            decision.call.fail(retryAtMillis: now + outbox.waitMillis(after: failures))
        case .conflict:
            decision.isInDoubt = true
            // Read the pod at once after the first conflict, to see what has changed. After further conflicts, back off
            // first.
            decision.call.fail(retryAtMillis: failures == 0 ? now : now + outbox.waitMillis(after: failures))
        case .rejected(let message): return self.refuse(key, decision, message, &outbox, now)
        case .found, .notFound: break
        }
        self.table[key] = decision
    }

    private mutating func refuse(
        _ key: PodKey, _ decision: PodDecision, _ message: String, _ outbox: inout Outbox, _ now: Instant
    ) {
        var decision = decision
        decision.call.busy = nil
        if decision.isUnanswered {
            decision.isInDoubt = true
            decision.isRefused = true
            decision.call.retryMillis = decision.mayArriveUntil
        } else {
            self.end(on: key)
            if case .evict = decision.kind {
                self.noteRefusedEviction(of: key, message, now)
            } else {
                self.refusals[key] = Refusal(message: message, untilMillis: now + self.configuration.refusalMillis)
            }
            return outbox.requestCycle()
        }
        self.table[key] = decision
    }

    /// Handles the answer to a read.
    ///
    /// - Returns: Whether the decision has not taken effect. The caller then calls `retry` or `abandon`.
    mutating func settleRead(
        _ key: PodKey, _ id: ActionID, _ result: ActionResult, _ outbox: inout Outbox, _ now: Instant
    ) -> Bool {
        guard let decision = self.table[key], decision.call.busy == id else { return false }
        guard case .found = result else {
            self.table[key]?.call.fail(retryAtMillis: now + outbox.waitMillis(after: decision.call.failures))
            return false
        }
        self.table[key]?.call.busy = nil
        return true
    }

    // MARK: Batches

    /// Opens a batch for each gang and each single pod. No pod of a batch is released before the watch has shown the
    /// nominations of all gated ones. Call it before `place`.
    mutating func openBatches(of pods: [ObservedPod], _ gangs: GangDirectory, cycle: UInt64, _ now: Instant) {
        var members: [PodGroupKey: [ObservedPod]] = [:]
        for pod in pods {
            if let gang = gangs.gang(of: pod.state) {
                members[gang, default: []].append(pod)
            } else {
                self.openBatch([pod], of: nil, cycle: cycle, now)
            }
        }
        for (gang, pods) in members.sorted(by: { $0.key < $1.key }) {
            self.openBatch(pods, of: gang, cycle: cycle, now)
        }
    }

    private mutating func openBatch(_ pods: [ObservedPod], of gang: PodGroupKey?, cycle: UInt64, _ now: Instant) {
        let gated = pods.filter { $0.mechanism == .gate }.map(\.state.key)
        self.batches.add(pods.map(\.state.key), of: gang, nominating: gated, cycle: cycle, now)
    }

    mutating func noteDigest(_ digest: String, of cycle: UInt64) { self.batches.noteDigest(digest, of: cycle) }

    /// Notes that a scheduler bound a pod that Berth did not place.
    mutating func noteForeignBinding(of pod: PodState, _ now: Instant) {
        let created = self.configuration.instant(at: WallTime(seconds: pod.creationSeconds))
        self.batches.noteForeignBinding(ofPodCreatedAt: created, now)
    }

    /// Handles a nomination that the watch has shown.
    ///
    /// - Parameter isWatched: Whether the watch shows it at this moment, so that it has shown all earlier events too.
    mutating func noteNomination(of pod: PodState, isWatched: Bool, _ now: Instant) {
        guard self.batches.awaitsNomination(pod.key), self.table[pod.key]?.isInDoubt == false,
            let node = self.assignment(of: pod.key)?.node, pod.nominatedNode == node
        else { return }
        self.table[pod.key]?.call = RetryState()
        self.batches.noteNominated(
            pod.key, readyMillis: now + self.configuration.nominationMillis, isWatched: isWatched)
    }

    /// Handles a successful write of a nomination. If the watch does not show it within `nominationLossMillis`, Berth
    /// assumes that the nomination was removed and writes it again.
    mutating func expectNomination(of pod: PodState, _ now: Instant) {
        self.noteNomination(of: pod, isWatched: false, now)
        guard self.batches.awaitsNomination(pod.key), self.table[pod.key]?.call.busy == nil else { return }
        self.table[pod.key]?.call.fail(retryAtMillis: now + self.configuration.nominationLossMillis)
    }

    /// See `ReleaseBatches.takeNominatedSingles`.
    mutating func takeNominatedSingles() -> [PodKey] { self.batches.takeNominatedSingles() }

    /// Whether the pod is to be nominated, and no call for that was made.
    func awaitsFirstCall(_ pod: PodKey) -> Bool {
        self.batches.awaitsNomination(pod) && self.table[pod]?.call == RetryState()
    }

    /// Closes the batch of a single pod that needs no nomination. The caller calls `settle`.
    mutating func closeBatch(of pod: PodKey) -> ReleaseBatches.Batch? {
        defer { self.batches.remove(pod) }
        return self.batches[pod]
    }

    mutating func endWait(of pod: PodKey, _ now: Instant) { self.batches.endWait(of: pod, now) }

    /// Closes the batches whose nominations have been seen. The caller calls `settle` for each.
    mutating func takeDueBatches(_ now: Instant) -> [ReleaseBatches.Batch] {
        self.batches.takeDue(self.configuration, now)
    }

    /// Releases all pods of a closed batch, or ends all of their placements.
    mutating func settle(
        _ batch: ReleaseBatches.Batch, isPossible: Bool, _ pods: PodTable, _ outbox: inout Outbox, _ now: Instant
    ) {
        for key in batch.pods.sorted() {
            guard let pod = pods[key], self.assignment(of: key) != nil else { continue }
            if isPossible {
                self.carryOut(on: pod, &outbox, now)
                if let id = self.table[key]?.call.busy {
                    outbox.recordRelease(id, cycle: batch.cycle, snapshotDigest: batch.snapshotDigest, now)
                }
            } else {
                self.abandon(on: key, &outbox)
            }
        }
        if !isPossible { outbox.requestCycle() }
    }

    // MARK: Leadership

    /// On becoming leader: reads the pod of each decision left from an earlier term, because the decision may have been
    /// carried out.
    mutating func takeOver(_ now: Instant) { self.doubt(Array(self.byPod.keys), now) }

    /// Keeps the decisions in progress for `doubtMillis`, because their writes may still reach the API server.
    mutating func stepDown(_ now: Instant) {
        // A pod in a batch has not been released, unless it waits there for a repetition.
        for (key, decision) in self.byPod where self.batches.contains(key) && !decision.isUnanswered {
            self.decide(nil, on: key)
        }
        self.batches = ReleaseBatches()
        for key in self.byPod.keys {
            self.table[key]?.call = RetryState()
            self.table[key]?.mayArriveUntil = now + self.configuration.doubtMillis
        }
    }

    /// On a replica that no longer leads: ends the decisions whose writes can no longer arrive.
    mutating func expire(_ outbox: inout Outbox, _ now: Instant) {
        for (key, decision) in self.byPod where decision.mayArriveUntil <= now {
            self.decide(nil, on: key)
            outbox.requestCycle()
        }
    }
}
