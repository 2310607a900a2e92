import PlacementVerifier
import SchedulingCycle
import SchedulingModel

extension ControlLoop {
    /// One scheduling cycle: takes a snapshot, plans, and verifies the plan. A leader also requests the actions.
    mutating func runCycle(_ now: Instant) {
        if self.isLeader { self.markInterruptedPods() }
        let (snapshot, changes) = self.takeSnapshot(now)
        self.cycleCount += 1
        let asked = self.outbox.podActions.count
        var plan: Plan
        var verdict = PublishedPlan.Verdict.accepted
        do throws(RefusedPlan) {
            plan = try Planner(configuration: self.configuration.planner)
                .plan(snapshot, on: &self.compiled, after: changes)
        } catch {
            plan = error.plan
            verdict = .refused(error.violations)
        }
        if self.isLeader, case .accepted = verdict {
            self.place(plan)
            self.preempt(plan, now)
        }
        var capacity = CapacityDecision()
        if case .accepted = verdict {
            let survey = self.surveyCapacity(plan, snapshot, isNews: changes?.isEmpty != true, now)
            capacity = self.act(on: survey, now)
        }
        // The snapshot's digest is only needed to record actions, and most cycles request none.
        let digest = asked < self.outbox.podActions.count ? SnapshotDigest.text(of: snapshot) : ""
        if !digest.isEmpty { self.decisions.noteDigest(digest, of: self.cycleCount) }
        let decisions = self.outbox.podActions[asked...].map {
            DecisionRecord(atMillis: now.millis, cycle: self.cycleCount, snapshotDigest: digest, action: $0)
        }
        self.published = PublishedPlan(
            cycle: self.cycleCount, atMillis: now.millis, snapshot: snapshot,
            plan: self.addingStuckPods(plan, snapshot),
            verdict: verdict, decisions: decisions)
        let unbound = self.unboundPods
        self.published?.unbound = unbound
        self.published?.purchases = capacity.purchases
        self.published?.newNodes = capacity.newNodes
        self.published?.keptNodes = capacity.keptNodes
        self.published?.startingNodes = capacity.startingNodes
        self.published?.purchaseViolations = capacity.violations
    }
}
