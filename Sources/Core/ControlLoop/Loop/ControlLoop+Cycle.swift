import PlacementVerifier
import SchedulingCycle
package import SchedulingModel

extension ControlLoop {
    /// One scheduling cycle: takes a snapshot, plans, and verifies the plan. A leader also requests the actions.
    mutating func runCycle(_ now: Instant) {
        if self.isLeader { self.markInterruptedPods() }
        if let stored = self.holdRecord.recalledHistory.take() {
            self.history.recall(stored, self.pods)
            for pod in self.history.inherited.keys { self.kept.noteChange(of: pod) }
        }
        if now >= self.nextSweep {
            self.history.sweep(self.configuration, self.configuration.wallTime(at: now))
            self.nextSweep = now + self.configuration.leavingMillis
        }
        if case let late = self.purchaseWaits.takeLatePods(now), !late.isEmpty { self.placer.retry(late) }
        // Otherwise the analysis revises the spares. The first cycle must not give them away before that.
        if !self.configuration.worksInBackground || self.cycleCount == 0 {
            self.revisePrecautions()
        }
        let changes = self.updateSnapshot(now)
        self.cycleCount += 1
        if self.configuration.worksInBackground {
            self.placeChangedWork(after: changes, now)
        } else {
            self.planEverything(after: changes, now)
        }
    }

    /// The quick half of a cycle. The `Analysis` is the other half.
    private mutating func placeChangedWork(after changes: SnapshotChanges?, _ now: Instant) {
        if changes?.isEmpty != true { self.analyses.noteNews() }
        let arrivals: [PodKey] = (changes?.pods ?? []).filter { $0.node == nil && !self.placer.isWaiting($0.key) }.map(
            \.key)
        self.placer.take(self.kept.snapshot.whole, after: changes)
        let asked = self.outbox.podActions.count
        var outcome: PlanOutcome
        do throws(RefusedPlan) {
            let seconds = self.configuration.wallTime(at: now).seconds
            outcome = PlanOutcome(
                try self.placer.place(
                    atSeconds: seconds, foreignPods: self.foreignPods, extenderPods: self.extenderPods,
                    buyableDevices: self.cluster.buyableDevices, purchaseTerms: self.purchaseTerms))
        } catch {
            outcome = PlanOutcome(error)
        }
        self.carryOut(outcome, now)
        self.outbox.record(self.records(ofActionsFrom: asked, now))
        self.lastPlacement = (self.cycleCount, now, outcome)
        if arrivals.contains(where: self.placer.hasNoPlace) { self.analyses.hasArrivals = true }
    }

    /// Both halves at once, with one plan of the whole cluster.
    private mutating func planEverything(after changes: SnapshotChanges?, _ now: Instant) {
        let snapshot = self.kept.snapshot.whole
        let asked = self.outbox.podActions.count
        var outcome: PlanOutcome
        do throws(RefusedPlan) {
            let planner = Planner(configuration: self.plannerConfiguration)
            let seconds = self.configuration.wallTime(at: now).seconds
            outcome = PlanOutcome(try planner.plan(snapshot, on: &self.compiled.wrappedValue, atSeconds: seconds))
        } catch {
            outcome = PlanOutcome(error)
        }
        self.carryOut(outcome, now)
        let analysis: Analysis = self.analysis(of: outcome, snapshot, .whole, isNews: changes?.isEmpty != true, now)
        self.publish(analysis, now)
        let records = self.records(ofActionsFrom: asked, now)
        self.published?.decisions = records
    }

    private mutating func carryOut(_ outcome: PlanOutcome, _ now: Instant) {
        guard self.isLeader, case .accepted = outcome.verdict else { return }
        var (plan, delayed) = (outcome.plan, [Assignment]())
        if !self.disruptions.rooms.isEmpty { self.take(self.disruptions.review(plan, self.view)) }
        if !self.methods.forGangs.isIdle || !plan.spreadGangs.isEmpty {
            delayed = self.methods.forGangs.delay(&plan, self.view)
            if !delayed.isEmpty { self.requestAnalysis() }
        }
        if case let prices = self.emptyMachines.admitPreemptors(of: &plan), !prices.isEmpty {
            self.purchaseWaits.raisePrices(to: prices)
            for pod in prices.keys { self.kept.noteChange(of: pod) }
            self.outbox.requestCycle()
        }
        self.place(plan)
        self.preempt(plan, delayed: delayed, now)
    }

    /// Carries out the plan's preemptions: writes changed nominations, also those of its reservations, and evicts
    /// victims that are not already terminating or being evicted.
    ///
    /// - Parameter delayed: Assignments that are not carried out yet, and whose nodes are kept.
    private mutating func preempt(_ plan: Plan, delayed: [Assignment], _ now: Instant) {
        // Most plans nominate nothing, and each call below copies the loop.
        let isIdle: Bool =
            plan.reservations.isEmpty && delayed.isEmpty && self.holds.nominations.nodes.isEmpty
            && self.cluster.nominees.isEmpty && !self.configuration.nominatesPlannedPods
            && !self.mayKeepBoughtNodes
        guard self.configuration.writesNominations, !isIdle else { return }
        // The closure would copy the whole loop.
        var own: [Preemption] = plan.preemptions.isEmpty ? [] : plan.preemptions.filter(self.isCarriedOutByBerth)
        // A preemptor whose victims are already terminating keeps its nodes.
        if self.isPaused { own.removeAll { !$0.victims.isEmpty } }
        self.nominate(plan, preempting: own, delayed: delayed, now)
        let due: [Preemption] = own.isEmpty ? [] : self.view.due(among: own)
        let proposals: [Preemptions.Victims] = Preemptions.victims(of: due)
        let waiting: Set<Int> = self.evict(proposals.map(\.pods))
        for (position, victims) in proposals.enumerated() where !self.isBlind && !waiting.contains(position) {
            self.preemptions.pause(victims.preemptors, self.configuration, now)
        }
    }

    private var mayKeepBoughtNodes: Bool {
        self.configuration.nominatesReleases
            && !(self.kept.decided.boughtNodes.isEmpty && self.holds.nominations.hiddenPods.isEmpty)
    }

    private mutating func nominate(_ plan: Plan, preempting own: [Preemption], delayed: [Assignment], _ now: Instant) {
        var view: ClusterView = self.view
        let (bindings, reserved) = view.admitBorrowers(
            on: plan.reservations.filter { $0.cause != .preemption && $0.standIn == nil }.flatMap(\.places))
        for (pod, node) in bindings {
            self.decisions.place(pod, by: Assignment(pod: pod.state.key, node: node), &self.outbox, now)
        }
        if !bindings.isEmpty { view = self.view }
        var places: [Assignment] = own.isEmpty ? reserved : own.flatMap(\.reservations) + reserved
        // Even an empty list would copy the places if it were appended as a whole.
        let unbound: [Assignment] = view.awaitingBindings(in: plan, self.holds.nominations, self.preemptions)
        for place in delayed + unbound + self.plannedForOthers(plan) { places.append(place) }
        if self.mayKeepBoughtNodes {
            let kept: [PodKey: NodeName] = view.placesOnBoughtNodes(
                self.kept.decided, after: self.holds.nominations.onBoughtNodes, besides: places)
            self.holds.nominations.keepBoughtNodes(kept, view)
        }
        self.holds.nominations.replace(by: places, reserved: reserved, view, &self.outbox)
    }

    /// Audit records of the actions that this cycle has requested.
    ///
    /// - Parameter digest: That of the snapshot on which the actions rest; nil for the cycle's own.
    mutating func records(ofActionsFrom start: Int, digest: String? = nil, _ now: Instant) -> [DecisionRecord] {
        // The snapshot's digest is only needed to record actions, and most cycles request none.
        guard start < self.outbox.podActions.count || !self.decisions.batches.undigested.isEmpty else { return [] }
        let digest = digest ?? self.kept.digest()
        self.decisions.noteDigest(digest, of: self.cycleCount)
        return self.outbox.podActions[start...].map {
            DecisionRecord(atMillis: now.millis, cycle: self.cycleCount, snapshotDigest: digest, action: $0)
        }
    }

    /// The cycle of `placements`.
    package var placementCycle: UInt64? { self.lastPlacement?.cycle ?? self.published?.cycle }

    /// The plan and verdict of `placements`, if the loop works in the background.
    package var placementOutcome: PlanOutcome? { self.lastPlacement?.outcome }

    /// The newest placements and preemptions, with the cluster for which they were planned. If the loop works in the
    /// background, they are newer than `published`, and their plan has no reasons, reports or totals.
    ///
    /// - Complexity: A pass over all pods.
    package var placements: PublishedPlan? {
        var plan = self.published
        if let (cycle, time, outcome) = self.lastPlacement {
            plan = PublishedPlan(
                cycle: cycle, atMillis: time.millis, snapshot: self.kept.snapshot.whole, plan: outcome.plan,
                verdict: outcome.verdict, decisions: [])
            plan?.unbound = self.unboundPods(booked: self.kept.decided.bookings)
        }
        plan?.bookings = self.kept.decided.bookings
        plan?.evictionLedger = self.ledger()
        plan?.isBlind = self.isBlind
        plan?.preempts = self.configuration.planner.preempts && !self.configuration.isDryRun && !self.isPaused
        return plan
    }
}

/// A plan with the verifier's verdict.
package struct PlanOutcome: Sendable {
    package let plan: Plan
    package let verdict: PublishedPlan.Verdict

    init(_ plan: Plan) { (self.plan, self.verdict) = (plan, .accepted) }

    init(_ refused: RefusedPlan) { (self.plan, self.verdict) = (refused.plan, .refused(refused.violations)) }
}
