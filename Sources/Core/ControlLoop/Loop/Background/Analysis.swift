import PlacementSolver
package import SchedulingCycle
import SchedulingModel

/// The slow half of a cycle: the plan of the whole cluster with its reasons and fixes, and the survey of what to buy,
/// scale down and evict. It describes the cluster as it was when it was requested.
package struct Analysis: Sendable {
    package enum Scope: Sendable {
        case whole
        /// Leaves out the slow searches that no new pod waits for: for savings, for moves that make room, and for the
        /// victims of a large backlog that had none before. All other decisions are those of a whole analysis.
        /// A dry run still searches for moves, because it remembers none that its report could repeat.
        case purchases
    }

    /// The number of its request.
    var number: UInt64 = 0
    /// Empty unless the analysis ran in the background.
    var snapshotDigest = ""
    /// Set only by a whole background analysis with detail `.reasons` and an accepted plan.
    var waitingWork: WaitingWork = WaitingWork()
    /// Nil if the analysis has explained all pods itself.
    var carryover: Explanations.Carryover?
    let time: Instant
    let snapshot: ClusterSnapshot
    let outcome: PlanOutcome
    /// Nil if the verifier refused the plan.
    let survey: CapacitySurvey?
    /// Pods with a node in the snapshot that are not bound yet.
    let unbound: Set<PodKey>
    let impairedGangs: [ImpairedGang]
    let anchors: Set<PodKey>
    /// Nil if they were not looked for.
    let moveObstacles: [PodKey: MoveObstacle]?
    let spares: Spares
    let precautions: Precautions
    let compiled: Indirect<CompiledCluster>

    /// The report of this analysis.
    ///
    /// - Parameters:
    ///   - plan: Its plan, with the reasons that only the loop knows.
    ///   - capacity: What the loop has carried out of its survey.
    ///   - moves: The moves for gangs that are in progress.
    func published(
        _ plan: Plan, cycle: UInt64, _ capacity: CapacityDecision, moves: [GangMove], _ view: ClusterView
    ) -> PublishedPlan {
        var published: PublishedPlan = PublishedPlan(
            cycle: cycle, atMillis: self.time.millis, snapshot: self.snapshot, plan: plan,
            verdict: self.outcome.verdict, purchases: capacity.purchases, newNodes: capacity.newNodes,
            keptNodes: capacity.keptNodes, startingNodes: capacity.startingNodes, unbound: self.unbound,
            purchaseViolations: capacity.violations, decisions: [])
        published.wallSeconds = view.configuration.wallTime(at: self.time).seconds
        published.impairedGangs = self.impairedGangs
        published.launchFailures = capacity.launchFailures
        published.anchors = self.anchors
        published.podsWithoutDestination = capacity.podsWithoutDestination
        published.unownedEmptyNodes = capacity.unownedEmptyNodes
        published.isPaused = view.isPaused
        published.placeholders = view.placeholders.statuses
        published.gangMoves = capacity.gangMove.map { [$0] } ?? moves
        published.idleHolders = self.precautions.idleHolders.remaining(after: self.outcome.plan, view)
        return published
    }
}

/// The computation of an `Analysis`. It holds its own copy of the loop, so it can run on any thread.
package struct AnalysisRequest: Sendable {
    let number: UInt64
    let scope: Analysis.Scope
    let loop: ControlLoop
    /// See `PlannerConfiguration.podsWithoutVictims`.
    let podsWithoutVictims: Set<PodKey>
    let isNews: Bool
    let time: Instant

    /// - Parameter detail: At least `pending`. Moves need `queue`. Purchases, bookings and pods with a gate need `reasons`.
    /// - Complexity: At least one plan of the whole cluster.
    package func run(detail: PlanDetail = .reasons) -> Analysis {
        var loop = self.loop
        loop.revisePrecautions()
        let changes = loop.updateSnapshot(self.time)
        let snapshot = loop.kept.snapshot.whole
        var configuration = loop.plannerConfiguration
        configuration.detail = detail
        let seconds = loop.configuration.wallTime(at: self.time).seconds
        let renewal: ExplanationRequest = ExplanationRequest(
            snapshot: snapshot, configuration: configuration, seconds: seconds)
        if detail == .reasons {
            loop.explanations.shorten(
                &configuration, for: snapshot, limit: loop.configuration.explainedPairLimit,
                actsOnFixes: loop.cleanups.autoscaler != nil || !loop.bookings.requestByStandIn.isEmpty)
            // Without its search for victims, another pod would lose the fix that names a budget.
            configuration.podsWithoutVictims = self.podsWithoutVictims.intersection(configuration.knownReasons.keys)
        }
        var outcome: PlanOutcome
        do throws(RefusedPlan) {
            outcome = PlanOutcome(
                try Planner(configuration: configuration).plan(
                    snapshot, on: &loop.compiled.wrappedValue, atSeconds: seconds))
        } catch {
            outcome = PlanOutcome(error)
        }
        let isNews: Bool = self.isNews || changes?.isEmpty != true
        var analysis = loop.analysis(of: outcome, snapshot, self.scope, isNews: isNews, self.time)
        if configuration.diagnosedPods != nil {
            analysis.carryover = Explanations.Carryover(
                reasons: KnownReasons(in: outcome.plan, of: snapshot),
                renewal: isNews ? renewal : nil)
        }
        analysis.number = self.number
        if self.scope == .whole, detail == .reasons, case .accepted = outcome.verdict {
            let mayGetNodes: Bool = loop.managesNodes || loop.cleanups.autoscaler != nil
            analysis.waitingWork = WaitingWork(in: analysis, mayGetNodes: mayGetNodes)
        }
        if analysis.survey?.steps.isEmpty == false { analysis.snapshotDigest = loop.kept.digest() }
        return analysis
    }
}

/// The search for the reasons and fixes of all pods that an analysis has left waiting. It can run on any thread.
package struct ExplanationRequest: Sendable {
    let snapshot: ClusterSnapshot
    let configuration: PlannerConfiguration
    /// Seconds since 1970.
    let seconds: Int64

    /// A plan that the verifier refuses gives no reasons. The next analysis then looks for them, and reports the refusal.
    package func run() -> KnownReasons {
        // The trials of fixes can add nodes to such a cluster without compiling it again.
        var compiled: CompiledCluster = CompiledCluster()
        let plan: Plan? = try? Planner(configuration: self.configuration)
            .plan(self.snapshot, on: &compiled, atSeconds: self.seconds)
        return KnownReasons(in: plan ?? Plan(), of: self.snapshot)
    }
}
