import SchedulingModel

/// The dry runs of the disruptions, and what follows a call that has failed.
extension Disruptions {
    enum Retry {
        case now
        case later
        /// Ends the eviction of these pods.
        case never([PodKey])
    }

    mutating func requestChecks(_ pods: PodTable, _ outbox: inout Outbox, _ now: Instant) {
        for (number, entry) in self.entries.filter({ $1.waves.contains { !$0.checks.isEmpty } }).sorted(by: {
            $0.key < $1.key
        }) {
            for (index, wave) in entry.waves.enumerated() {
                for pod in wave.checks.filter({ $1.isFree(now) }).keys.sorted().compactMap({ pods[$0] }) {
                    let kind: Action.Kind = wave.pods[pod.state.key].map { .evict(pod.target, $0) } ?? .read(pod.target)
                    self.entries[number]?.waves[index].checks[pod.state.key]?.begin(outbox.ask(dryRunOf: kind, now))
                }
            }
        }
    }

    /// One refusal calls off the whole disruption.
    mutating func finishCheck(
        _ action: Action, _ result: ActionResult, _ outbox: inout Outbox, _ view: ClusterView
    ) -> [Step] {
        let key: PodKey = action.target.key
        func hasAsked(_ wave: Disruption.Wave) -> Bool { wave.checks[key]?.busy == action.id }
        guard let (number, entry) = self.entries.first(where: { $1.waves.contains(where: hasAsked) }),
            let index = entry.waves.firstIndex(where: hasAsked), case var wave = entry.waves[index],
            let call = wave.checks[key]
        else { return [] }
        let isRead: Bool = wave.pods[key] == nil
        var refusal: String?
        switch result {
        case .found(let pod) where pod.uid == action.target.uid && pod.isServing:
            wave.checks[key] = nil
            wave.confirmed.insert(key)
        case .succeeded:
            wave.checks[key] = nil
            if isRead { wave.confirmed.insert(key) }
        // The usual checks decide once the watch shows the loss.
        case .found, .notFound: if !isRead || view.pods[key]?.isServing != true { wave.checks[key] = nil }
        case .rejected(let message): refusal = message
        case .conflict, .unavailable, .unknown:
            guard call.failures >= view.configuration.retryLimit else { break }
            refusal = isRead ? "\(key) could not be read" : "the dry runs of its eviction failed"
        }
        if let refusal {
            let refused: [PodKey] = isRead ? wave.pods.keys.sorted() : [key]
            return self.drop(Array(wave.pods.keys), from: number) + self.callOff(number, view)
                + refused.map { .leaveAlone($0, message: refusal) }
        }
        if wave.checks[key] != nil {
            wave.checks[key]?.fail(retryAtMillis: view.now + outbox.waitMillis(after: call.failures))
        }
        self.entries[number]?.waves[index] = wave
        return []
    }

    /// Whether a call that the API server has refused is tried again: its node goes anyway, or other members of its gang may have gone.
    func outlastsRefusal(of key: PodKey, _ view: ClusterView) -> Bool {
        guard let (entry, rest, end) = self.calledGang(of: key, view) else { return false }
        return rest.pods[key].map(view.cause) == .reclaimedNode
            || view.now < end && (rest.pods.count > 1 || view.gang(of: key).map(entry.struck.contains) == true)
    }

    func retry(of pod: PodState, _ holds: Holds, _ view: ClusterView) -> Retry {
        guard !view.isBlind else { return .later }
        guard let (entry, rest, end) = self.calledGang(of: pod.key, view), let reason = rest.pods[pod.key] else {
            return .never([pod.key])
        }
        let cause: EvictionCause = view.cause(of: reason)
        let isCommitted: Bool = !entry.committed(among: rest.pods, view).isEmpty
        if isCommitted, view.now < end {
            return cause.countsRetries(of: pod) && Self.mayFailJob(pod, among: rest.pods, view) ? .later : .now
        }
        // A move keeps its nodes closed, so it does not go on for ever.
        var uncommitted: Disruption = cause == .reclaimedNode ? Disruption(rest.pods, view) : entry
        if isCommitted { uncommitted.struck = [] }
        if cause != .move || view.now < end, uncommitted.isValid([rest], holds, view) { return .now }
        let isOpen: Bool = rest.pods.keys.contains { other in
            other != pod.key
                && view.decisions[other].map { $0.call.busy != nil || $0.mayArriveUntil > view.now } == true
        }
        return isOpen ? .later : .never(rest.pods.keys.sorted())
    }

    /// The pod and the members of its gang whose calls have not succeeded, and until when those are repeated.
    private func calledGang(
        of key: PodKey, _ view: ClusterView
    ) -> (entry: Disruption, rest: Disruption.Wave, end: Instant)? {
        guard let entry = self.numberByPod[key].flatMap({ self.entries[$0] }), var wave = self.wave(of: key),
            case .calls(let end) = wave.stage
        else { return nil }
        let gang: PodGroupKey? = view.gang(of: key)
        wave.pods = wave.pods.filter { $0.key == key || gang != nil && view.gang(of: $0.key) == gang }
        return (entry, wave, end)
    }

    /// Whether the Job of a partly evicted gang lacks the retries for this pod and the terminating members, or for all
    /// remaining members. The two are not added, because the Job has probably counted the terminating ones.
    private static func mayFailJob(_ pod: PodState, among rest: Eviction, _ view: ClusterView) -> Bool {
        let peers: [PodState] = view.states(of: rest.keys).filter { $0.jobRetries?.job == pod.jobRetries?.job }
        return !view.ledger(besides: rest).jobLosses.endedJobs(byEvicting: [pod]).isEmpty
            || !JobLosses(leaving: []).endedJobs(byEvicting: peers).isEmpty
    }
}

extension ObservedPod {
    fileprivate var isServing: Bool { !self.state.isTerminating && self.replica?.isReady == true }
}
