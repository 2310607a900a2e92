import ControlLoop
import KubernetesAPI
import KubernetesClient
import PlanReport
import SchedulingModel

/// Performs the loop's actions on pods.
extension Controller {
    func perform(_ actions: [Action]) {
        for action in actions {
            self.expectStop(by: action)
            self.startCall { await $0.perform(action) }
        }
    }

    private func perform(_ action: Action) async {
        var performer = ActionPerformer(
            client: self.client.fenced(by: self.election.fence), cache: self.cache, configuration: self.configuration,
            claims: self.deviceClaims, timestamp: { Timestamp.now() }, instance: self.options.identity,
            writes: self.writes)
        // Both wait for other calls, so they come before this one's turn.
        await self.withdrawPlaceholders(before: action)
        if case .release(_, let assignment) = action.kind { await performer.awaitRequestName(of: assignment.node) }
        let key: PodKey = action.target.key
        await self.inTurn(action.urgency, about: key) {
            let now: Int64 = self.nowMillis
            guard self.loop.read({ $0.mayStillSend(action, atMillis: now) }) else {
                self.finishStop(by: action, .unavailable)
                return self.answer(.finished(action.id, .unavailable))
            }
            let known: PodState? = self.loop.read { $0.pod(key)?.state }
            var loss: JobLosses.Loss?
            if case .evict(_, let reason) = action.kind {
                performer.fault = self.loop.fault(behind: reason)
                performer.isForDrain = self.loop.isDrain(behind: reason)
                if !action.isDryRun { loss = self.loop.jobLoss(of: key) }
                self.expectStop(by: action, loss: loss)
            }
            let start = ContinuousClock.now
            let result: ActionResult = await performer.perform(action, known: known, loss: loss)
            self.finished(action, result, after: ContinuousClock.now - start)
        }
    }

    private func finished(_ action: Action, _ result: ActionResult, after time: Duration) {
        let title = if case .evict = action.kind, action.isDryRun { "evict-dry-run" } else { action.kind.title }
        self.metrics.add(.actions, [title, result.title])
        self.metrics.observe(.actionTime, [title], time.inSeconds)
        if case .rejected(let why) = result {
            let pod = action.target.key
            self.journal.log(.warning, "\(title) was rejected", [("pod", "\(pod)"), ("why", why)])
            if case .evict = action.kind, !action.isDryRun { self.journal.auditRefusedEviction(of: action.target) }
        }
        self.finishStop(by: action, result)
        if case .succeeded = result { self.noteSuccess(action) }
        switch (action.kind, result) {
        // A call whose reply is lost may have placed the pod too.
        case (.release(let target, let place), .unknown), (.bind(let target, let place), .unknown):
            self.record(place.startTerms, of: target)
        default: break
        }
        // The read updated the cache. Import it too, because the result omits some data, such as the devices reserved
        // for the pod.
        if case .found = result { self.importSoon() }
        guard case .nominate = action.kind else { return self.answer(.finished(action.id, result)) }
        self.whenWatched(.pod(action.target.key)) { $0.answer(.finished(action.id, result)) }
    }

    private func noteSuccess(_ action: Action) {
        switch action.kind {
        case .release(let target, let assignment), .bind(let target, let assignment):
            if let pod = self.loop.pod(target.key)?.state, pod.stopCost.kind == .ends, !pod.stopCost.isRelaunched,
                pod.usesDevices,
                self.loop.read({ $0.isSpot(assignment.node) })
            {
                self.reporting.events.append(ClusterEvent(endingOnSpot: target, pod.stopCost, assignment.node))
            }
            self.record(assignment.startTerms, of: target)
            if assignment.spansZones { self.reporting.events.append(ClusterEvent(spanningZones: target)) }
            if assignment.isAboveGuarantee { self.reporting.events.append(ClusterEvent(aboveGuarantee: target)) }
            guard let created = self.loop.pod(action.target.key)?.state.creationSeconds, created > 0 else { return }
            self.metrics.observe(.placementTime, [action.kind.title], Double(max(0, Timestamp.seconds - created)))
        case .evict, .nominate, .read: break
        }
    }
}
