import SchedulingCycle
import SchedulingModel

/// The slow half of the decisions about capacity. The loop acts on its result later.
extension ControlLoop {
    /// Call it before the snapshot for an analysis is taken.
    mutating func revisePrecautions() {
        self.holds.spares = self.precautions.revise(
            self.holds, hasProbation: self.health.hasProbation, self.view)
    }

    /// - Parameter isNews: Whether the cluster may have changed since the last whole analysis that was published.
    mutating func analysis(
        of outcome: PlanOutcome, _ snapshot: ClusterSnapshot, _ scope: Analysis.Scope, isNews: Bool, _ now: Instant
    ) -> Analysis {
        var survey: CapacitySurvey?
        if case .accepted = outcome.verdict {
            survey = self.surveyCapacity(outcome.plan, snapshot, scope, isNews: isNews, now)
        }
        return Analysis(
            time: now, snapshot: snapshot, outcome: outcome, survey: survey,
            unbound: self.unboundPods(booked: self.kept.decided.bookings),
            impairedGangs: self.impairedGangs.find(on: self.health.unhealthyNodes, outcome.plan, self.view),
            anchors: self.view.anchors,
            moveObstacles: scope == .whole && self.configuration.planner.searchesFixes
                ? MoveCandidates(self.view).obstacles() : nil,
            spares: self.holds.spares, precautions: self.precautions, compiled: self.compiled)
    }

    /// Works out what to buy, scale down and evict. It may run on another thread, on a copy of the loop.
    ///
    /// - Parameters:
    ///   - plan: The accepted plan for `snapshot`.
    ///   - isNews: Whether the cluster may have changed since the last whole survey that the loop acted on.
    /// - Complexity: Several plans for the whole cluster.
    func surveyCapacity(
        _ plan: Plan, _ snapshot: ClusterSnapshot, _ scope: Analysis.Scope, isNews: Bool, _ now: Instant
    ) -> CapacitySurvey {
        let view = self.view(at: now)
        guard self.isLeader else {
            var decision = self.previewPurchases(plan, snapshot, now)
            if self.configuration.isDryRun {
                var moves: MovesForGangs = self.methods.forGangs
                decision.gangMove = moves.survey(plan, snapshot, bought: decision, isNews: true, view)
            }
            return CapacitySurvey(decision: decision)
        }
        var searchedGangs: [PodGroupKey] = scope == .whole ? self.methods.forGangs.delayedGangs(now) : []
        var draft = Draft(loop: self)
        draft.loop.lastMillis = now
        var decision = CapacityDecision()
        do throws(RefusedPlan) {
            decision = try draft.survey(plan, snapshot, scope, isNews: isNews)
            if scope == .whole,
                let move = draft.loop.methods.forGangs.survey(
                    plan, snapshot, bought: decision, isNews: isNews, draft.view)
            {
                let places = move.steps.map { Assignment(pod: $0.pod, node: $0.to) }
                draft.add([.move(Move(purpose: .gang, places: places, room: move))])
                searchedGangs = []
            }
        } catch {
            decision.violations = error.violations
            // Turns that are left would request one analysis after another.
            draft.loop.methods.forGangs.turns = SearchTurns()
        }
        draft.add(draft.loop.cleanups.survey(plan, after: decision.purchases, draft.view))
        draft.surveyPlaceholders(plan, snapshot, after: decision)
        draft.loop.purchasing.scheduleSurvey(draft.view)
        draft.loop.methods.emptying.scheduleSurvey(draft.view)
        let basis = CapacitySurvey.Basis(
            pools: self.templates.declared, budgets: self.budgets, tokens: Set(self.launches.byToken.keys),
            tokenCount: self.launches.tokenCount, blocked: self.launches.backoff.blocked(atSeconds: now.seconds),
            leeways: draft.steps.contains(where: \.proposal.givesUpNode) ? view.leeways : [:])
        let memory = CapacitySurvey.Memory(
            templates: draft.loop.templates, purchasing: draft.loop.purchasing, methods: draft.loop.methods,
            recovery: draft.loop.recovery,
            startTimeouts: draft.loop.startTimeouts, placeholders: draft.loop.placeholders,
            searchedGangs: searchedGangs)
        return CapacitySurvey(decision: decision, steps: draft.steps, lead: (basis, memory))
    }
}

/// A survey in progress. Each proposal takes effect on a copy of the loop at once, so that a later part sees what the
/// earlier ones propose.
private struct Draft {
    var loop: ControlLoop
    private(set) var steps: [CapacitySurvey.Step] = []

    init(loop: ControlLoop) { self.loop = loop }

    var view: ClusterView { self.loop.view }

    mutating func add(_ proposals: [Proposal]) {
        for proposal in proposals {
            self.steps.append(self.view.step(for: proposal))
            self.loop.accept(proposal)
        }
    }

    mutating func surveyPlaceholders(_ plan: Plan, _ snapshot: ClusterSnapshot, after decision: CapacityDecision) {
        let view: ClusterView = self.view
        let hidden: HiddenWork? = self.loop.cleanups.autoscaler.map {
            HiddenWork(from: $0, plan, snapshot, decision, besides: self.loop.cleanups.handedOver, view)
        }
        self.loop.placeholders.survey(hidden, view)
    }

    /// Runs the parts in their order.
    mutating func survey(
        _ plan: Plan, _ snapshot: ClusterSnapshot, _ scope: Analysis.Scope, isNews: Bool
    ) throws(RefusedPlan) -> CapacityDecision {
        // 1. Free the capacity that is held without use.
        let restarts: [Proposal] = self.loop.recovery.survey(plan, snapshot, isNews: isNews, self.view)
        if !self.loop.isPaused {
            self.add(restarts)
            self.add(self.loop.startTimeouts.survey(self.view))
            self.add(self.view.surveyLaunchers())
            self.add(Borrowers.survey(plan, self.view))
        }
        guard self.loop.managesNodes else {
            self.loop.recovery.noteGangsOnTheirWay(in: nil, self.view)
            return CapacityDecision(isHiddenByNode: self.view.keepingFromKarpenter([]))
        }

        // 2. Decide what happens to interrupted gangs, and look ahead.
        self.add([.postponeNotices])
        self.add([.answer(self.view.interruptionAnswers)])
        self.loop.templates.learn(from: self.view.seenNodes(snapshot))
        self.loop.templates.learn(from: self.loop.launches.market)
        let leaving: LeavingWork = LeavingWork(self.view)
        let outlook = try Outlook(plan, snapshot, leaving: leaving, self.view)
        self.loop.recovery.noteGangsOnTheirWay(in: (outlook.future.snapshot, outlook.plan), self.view)

        // 3. Keep the launches and nodes that are needed, and give up the idle ones.
        let minimums = PoolMinimums(outlook, self.view)
        let spares = SparePurchases(self.loop.holds.spares, outlook, self.view)
        self.add(self.loop.purchasing.reviewLaunches(outlook, minimums, spares, self.view))
        let placed = plan.assignments.map(\.node)
        // A successor can reserve nothing while the old pod holds what it needs, such as a shared claim.
        let promised = self.loop.holds.spares.nodes.union(plan.reservations.flatMap(\.nodes))
            .union(self.loop.holds.destinations)
        let awaited: Set<NodeName> = Set(self.loop.holds.destinations).union(
            plan.reservations.filter { $0.cause == .newNodes }.flatMap(\.nodes))
        let idle = IdleNodes(snapshot, wanted: outlook.usedNodes.union(placed).union(promised))
        self.add(idle.keepNeeded(self.view))
        let fallbacks: Set<NodeName> = self.loop.emptyMachines.fallbacks(outlook, self.view)
        self.add(fallbacks.sorted().filter { self.loop.scaleDowns[$0] != nil }.map(Proposal.keep))
        guard !self.loop.isPaused else {
            var decision = outlook.decision(nil, self.view)
            decision.isHiddenByNode = self.view.hidingFromKarpenter(held: promised, awaited: awaited, outlook)
            return decision
        }
        self.add(LeavingWork.scaleDowns(self.view))
        self.add(try idle.drain(snapshot, sparing: fallbacks, self.view))

        // 4. Buy for pending pods, then for the pools' minimums, then spares.
        var purchases: PurchasePlan?
        if self.loop.purchasing.noteDemand(outlook, self.view) {
            self.add([.retryUnusableOfferings])
            let found = try self.loop.purchasing.buyForPods(outlook, (plan, snapshot), self.view)
            self.add(found.proposals)
            self.add(LeavingWork.scaleDowns(for: found.purchases.unserved, self.view))
            purchases = found.purchases
        }
        let isDecided = outlook.demand.isEmpty || purchases != nil
        let kept = self.loop.purchasing.fillUp(minimums, keepsWarm: isDecided, self.view)
        self.add(kept)
        // Spares must not use up a limit that keeps pods waiting.
        let moving: Set<PodKey> = leaving.anchors.union(leaving.drained)
        let isLimited =
            purchases?.unserved.contains {
                $0.isHeldByLimit && !moving.contains($0.pod)
            } ?? false
        let spared = isDecided && !isLimited ? self.loop.purchasing.buy(spares, self.view) : []
        self.add(spared)
        for case .buy(let purchase, _) in kept + spared { purchases = (purchases ?? PurchasePlan()).adding([purchase]) }

        // 5. Move pods off expiring and drained nodes, anchors off spot, and other pods off under-used nodes and to
        // cheaper ones.
        self.add(ExpiryTurns.survey(outlook.placesOnReadyNodes(self.view), self.view))
        let moves: [Move] = try leaving.moves(outlook.prospects(self.view), plan, snapshot, self.view)
        self.add(moves.map(Proposal.move))
        if moves.isEmpty, !leaving.drained.isEmpty {
            let stuck: [PodKey] =
                self.loop.hasPools ? (purchases?.unserved ?? []).map(\.pod) : outlook.plan.pending.map(\.pod)
            self.add(try leaving.evictionsForPreempting(among: Set(stuck), plan, snapshot, self.view))
        }
        self.add(outlook.servedGangs(self.view).map(Proposal.moveGang))
        let reserved = outlook.nodesForRunningPods(self.view).union(promised).union(
            moves.flatMap(\.places).map(\.node))
        if scope == .whole, self.loop.configuration.searchesSavings {
            let isBuying = purchases?.purchases.isEmpty == false
            self.add(
                try self.loop.methods.emptying.survey(plan, snapshot, besides: reserved, isBuying: isBuying, self.view))
            self.add(
                try self.loop.methods.replacements.survey(
                    plan, snapshot, besides: reserved, isNews: isNews, self.view))
        }
        var decision = outlook.decision(purchases, self.view)
        decision.podsWithoutDestination = leaving.drained.subtracting(moves.flatMap(\.pods))
        decision.keptNodes = self.loop.methods.emptying.keptNodes(self.view)
        decision.unownedEmptyNodes = self.view.unownedEmptyNodes
        decision.isHiddenByNode = self.view.hidingFromKarpenter(held: promised, awaited: awaited, outlook)
        return decision
    }
}
