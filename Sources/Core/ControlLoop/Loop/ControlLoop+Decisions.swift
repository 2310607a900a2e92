import SchedulingModel

/// Passes the results of actions to the parts that have requested them.
extension ControlLoop {
    mutating func resumeDecisions(_ now: Instant) {
        for key in self.decisions.due(now) {
            guard let pod = self.pods[key], self.decisions.resume(on: pod, &self.outbox, now) else { continue }
            self.retryOrAbandon(on: pod, now)
        }
    }

    /// Handles the answer to an action. The answer is ignored if the pod is gone or was re-created with another UID.
    mutating func finish(_ id: ActionID, _ result: ActionResult, _ now: Instant) {
        guard let (action, since) = self.outbox.finishPodCall(id) else { return }
        guard !action.isDryRun else {
            let view: ClusterView = self.view
            return self.take(self.disruptions.finishCheck(action, result, &self.outbox, view))
        }
        let (key, uid) = (action.target.key, action.target.uid)
        guard self.pods[key]?.uid == uid else { return }
        let isCurrent = self.decisions[key]?.call.busy == id
        switch result {
        case .found(let pod) where pod.uid == uid:
            self.see(pod, now)
            self.outbox.requestCycle()
        case .found, .notFound:
            self.decisions.noteGone(key)
            self.disruptions.podLeft(key, from: self.gang(of: key))
            return self.outbox.requestCycle()
        case .rejected:
            guard isCurrent, case .evict = action.kind, self.disruptions.outlastsRefusal(of: key, self.view) else {
                break
            }
            return self.decisions.postpone(key, until: now + self.configuration.refusalMillis)
        case .succeeded: if case .evict = action.kind { self.disruptions.podLeft(key, from: self.gang(of: key)) }
        case .conflict, .unavailable, .unknown: break
        }
        guard let pod = self.pods[key] else { return }
        switch action.kind {
        case .nominate where !isCurrent: self.holds.nominations.finishWrite(id, of: pod.state, &self.outbox, now)
        case .nominate:
            self.decisions.settleCall(key, id, result, isNomination: true, &self.outbox, now)
            if case .succeeded = result { self.decisions.expectNomination(of: pod.state, now) }
        case .release, .bind, .evict: self.decisions.settleCall(key, id, result, &self.outbox, now)
        case .read:
            // A terminating pod needs no further action.
            guard self.decisions.settleRead(key, id, result, &self.outbox, now), !pod.state.isTerminating else {
                return
            }
            self.retryOrAbandon(on: pod, knownMillis: since, now)
        }
    }

    /// - Parameter known: See `PodDecisions.abandon`.
    private mutating func retryOrAbandon(on pod: ObservedPod, knownMillis known: Instant = .min, _ now: Instant) {
        let key = pod.state.key
        guard let decision = self.decisions[key] else { return }
        if !decision.isRefused, let assignment = decision.assignment, self.isValid(assignment, for: pod) {
            let gang = self.decisions.batches.hasGangs ? self.gangs.gang(of: pod.state) : nil
            self.decisions.retry(on: pod, of: gang, &self.outbox, now)
        } else if !decision.isRefused, let node = decision.assignment?.node, node == pod.pinnedNode,
            self.view.mayBind(released: pod, to: node)
        {
            self.decisions.retry(on: pod, of: nil, &self.outbox, now)
        } else if !decision.isRefused, case .evict = decision.kind {
            self.retryEviction(of: pod, knownMillis: known)
        } else {
            self.decisions.abandon(on: key, knownMillis: known, &self.outbox)
        }
    }
}
