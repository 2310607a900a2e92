import PlacementSolver
import SchedulingCycle
import SchedulingModel

/// The slow half of a cycle: the plan of the whole cluster with its reasons and fixes, and the survey of what to buy,
/// scale down and evict. It describes the cluster as it was when it was requested.
package struct Analysis: Sendable {
    /// The number of its request.
    fileprivate(set) var number: UInt64 = 0
    /// Empty unless the analysis ran in the background.
    fileprivate(set) var snapshotDigest = ""
    let time: Instant
    let snapshot: ClusterSnapshot
    let outcome: PlanOutcome
    /// Nil if the verifier refused the plan.
    let survey: CapacitySurvey?
    /// Pods with a node in the snapshot that are not bound yet.
    let unbound: Set<PodKey>
    var impairedGangs: [ImpairedGang] = []
    var anchors: Set<PodKey> = []
    var spares = Spares()
    var probation = Probation()
    var idleHolders = IdleHolders()
}

/// The computation of an `Analysis`. It holds its own copy of the loop, so it can run on any thread.
package struct AnalysisRequest: Sendable {
    let number: UInt64
    let loop: ControlLoop
    let fillPlan: KeptFillPlan?
    let isNews: Bool
    let time: Instant

    /// - Complexity: At least one plan of the whole cluster.
    package func run() -> Analysis {
        var loop = self.loop
        loop.revisePrecautions()
        let changes = loop.updateSnapshot(self.time)
        let snapshot = loop.kept.snapshot.whole
        var configuration = loop.plannerConfiguration
        // The placer has taken what fits, so there is no batch to pack. A dry run shows the batch as `berth plan` does.
        configuration.computesFillPlans = loop.configuration.isDryRun
        let hasSameNodes = changes.map { $0.nodes.isEmpty && $0.removedNodes.isEmpty } ?? false
        let fillPlan = hasSameNodes && !configuration.computesFillPlans ? self.fillPlan : nil
        var outcome: PlanOutcome
        do throws(RefusedPlan) {
            let seconds = loop.configuration.wallTime(at: self.time).seconds
            outcome = PlanOutcome(
                try Planner(configuration: configuration).plan(snapshot, following: fillPlan, atSeconds: seconds))
        } catch {
            outcome = PlanOutcome(error)
        }
        var analysis = loop.analysis(of: outcome, snapshot, isNews: self.isNews || changes?.isEmpty != true, self.time)
        analysis.number = self.number
        if analysis.survey?.steps.isEmpty == false { analysis.snapshotDigest = loop.kept.digest() }
        return analysis
    }
}

extension ControlLoop {
    /// - Parameter isNews: Whether the cluster may have changed since the last analysis that was published.
    func analysis(of outcome: PlanOutcome, _ snapshot: ClusterSnapshot, isNews: Bool, _ now: Instant) -> Analysis {
        var survey: CapacitySurvey?
        if case .accepted = outcome.verdict {
            survey = self.surveyCapacity(outcome.plan, snapshot, isNews: isNews, now)
        }
        var analysis = Analysis(
            time: now, snapshot: snapshot, outcome: outcome, survey: survey,
            unbound: self.unboundPods(booked: self.kept.decided.bookings))
        analysis.impairedGangs = self.impairedGangs.find(on: self.health.unhealthyNodes, outcome.plan, self.view)
        analysis.anchors = self.view.anchors
        (analysis.spares, analysis.probation, analysis.idleHolders) = (
            self.holds.spares, self.probation, self.idleHolders
        )
        return analysis
    }

    /// Carries out what still holds of the analysis, and publishes it.
    mutating func publish(_ analysis: Analysis, _ now: Instant) {
        let capacity = analysis.survey.map { self.act(on: $0, now) } ?? CapacityDecision()
        let resuming: Set<PodGroupKey> = Set(self.partialGangs.holds.keys).union(self.kept.decided.restartedGangs.keys)
        for pod in self.newNodeWaits.note(capacity, resuming: resuming, self.view) {
            self.kept.noteChange(of: pod)
            self.outbox.requestCycle()
        }
        self.spreadWaits.note(capacity.tokens, self.view)
        for pod in self.spotAvoidance.excuse(capacity.purchases?.unserved ?? []) {
            self.kept.noteChange(of: pod)
            self.outbox.requestCycle()
        }
        let plan: Plan = self.view.correctingReasons(
            analysis.outcome.plan, pauses: self.startTimeouts.pauses(at: now),
            restarted: self.kept.decided.restartedGangs, partialGangs: self.partialGangs)
        self.published = PublishedPlan(
            cycle: self.cycleCount, atMillis: analysis.time.millis, snapshot: analysis.snapshot,
            plan: self.recovery.addingStuckPods(plan, analysis.snapshot, self.view),
            verdict: analysis.outcome.verdict,
            purchases: capacity.purchases, newNodes: capacity.newNodes, keptNodes: capacity.keptNodes,
            startingNodes: capacity.startingNodes, unbound: analysis.unbound, purchaseViolations: capacity.violations,
            decisions: [])
        self.published?.wallSeconds = self.configuration.wallTime(at: analysis.time).seconds
        self.published?.impairedGangs = analysis.impairedGangs
        self.published?.anchors = analysis.anchors
        let gangMoves = capacity.gangMove.map { [$0] } ?? self.moves.inProgress
        self.published?.gangMoves = gangMoves
        let idle = analysis.idleHolders.remaining(after: analysis.outcome.plan, self.view)
        self.published?.idleHolders = idle
        if exchange(&self.idleHolders, with: analysis.idleHolders).pods != analysis.idleHolders.pods {
            self.outbox.requestCycle()
        }
        if exchange(&self.holds.spares, with: analysis.spares) != analysis.spares { self.outbox.requestCycle() }
        if exchange(&self.probation, with: analysis.probation) != analysis.probation,
            !self.health.nodesOnProbation.isEmpty
        {
            self.outbox.requestCycle()
        }
        self.reservedNodes = Set(analysis.outcome.plan.reservations.filter { $0.cause != .spare }.flatMap(\.nodes))
        self.impairedGangs.keep(analysis.impairedGangs, asOf: analysis.time)
    }
}
