import SchedulingCycle
import SchedulingModel

/// The slow half of the decisions about capacity. It changes nothing.
extension ControlLoop {
    /// Works out what to buy, scale down and evict. It may run on another thread, on a copy of the loop.
    ///
    /// - Parameters:
    ///   - plan: The accepted plan for `snapshot`.
    ///   - isNews: Whether the cluster may have changed since the last survey that the loop acted on.
    /// - Complexity: Several plans for the whole cluster.
    func surveyCapacity(_ plan: Plan, _ snapshot: ClusterSnapshot, isNews: Bool, _ now: Instant) -> CapacitySurvey {
        let view = self.view(at: now)
        guard self.isLeader else {
            var decision = self.preview(plan, snapshot, view)
            if self.configuration.isDryRun {
                decision.gangMove = self.moves.survey(plan, snapshot, bought: decision, view)
            }
            return CapacitySurvey(decision: decision)
        }
        var searchedGangs = self.moves.delayedGangs(now)
        var draft = Draft(loop: self)
        draft.loop.lastMillis = now
        var decision = CapacityDecision()
        do throws(RefusedPlan) {
            decision = try draft.survey(plan, snapshot, isNews: isNews)
            if let move = draft.loop.moves.survey(plan, snapshot, bought: decision, draft.view) {
                draft.add([.makeRoom(move)])
                searchedGangs = []
            }
        } catch {
            decision.violations = error.violations
        }
        draft.add(draft.loop.cleanups.survey(plan, after: decision.purchases, draft.view))
        draft.loop.purchasing.scheduleSurvey(draft.view)
        draft.loop.consolidation.scheduleSurvey(draft.view)
        let basis = CapacitySurvey.Basis(
            pools: self.templates.declared, budgets: self.budgets, tokens: Set(self.launches.byToken.keys),
            tokenCount: self.launches.tokenCount, blocked: self.launches.backoff.blocked(atSeconds: now.seconds),
            leeways: draft.steps.contains(where: \.proposal.givesUpNode) ? view.leeways : [:])
        let memory = CapacitySurvey.Memory(
            templates: draft.loop.templates, purchasing: draft.loop.purchasing, consolidation: draft.loop.consolidation,
            replacements: draft.loop.replacements, recovery: draft.loop.recovery,
            startTimeouts: draft.loop.startTimeouts,
            searchedGangs: searchedGangs)
        return CapacitySurvey(decision: decision, steps: draft.steps, lead: (basis, memory))
    }

    /// What a leader would buy, for a replica that only shows it. The launches are read from their claims, and the
    /// interruptions from the nodes' taints.
    private func preview(_ plan: Plan, _ snapshot: ClusterSnapshot, _ view: ClusterView) -> CapacityDecision {
        guard !plan.pending.isEmpty, !view.templates.declared.isEmpty else { return CapacityDecision() }
        var (view, interruptions, purchasing) = (view, Interruptions(), self.purchasing)
        view.launches = view.launches.asClaimed(view.poolView)
        for node in view.nodes.values.filter({ !$0.taints.isEmpty }).sorted(by: { $0.name < $1.name }) {
            for case .backOff(let claim) in interruptions.nodeChanged(node, view) {
                view.launches.noteTaken(claim, view.now)
            }
        }
        view.interrupted = interruptions.nodes
        view.templates.learn(from: view.seenNodes(snapshot))
        view.templates.learn(from: view.launches.market)
        do throws(RefusedPlan) {
            let outlook = try Outlook(plan, snapshot, view)
            guard !outlook.plan.pending.isEmpty else { return outlook.decision(nil, view) }
            return outlook.decision(try purchasing.buyForPods(outlook, (plan, snapshot), view).purchases, view)
        } catch {
            return CapacityDecision(violations: error.violations)
        }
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

    /// Runs the parts in their order.
    mutating func survey(
        _ plan: Plan, _ snapshot: ClusterSnapshot, isNews: Bool
    ) throws(RefusedPlan) -> CapacityDecision {
        // 1. Free the capacity that is held without use.
        self.add(self.loop.recovery.survey(plan, snapshot, isNews: isNews, self.view))
        self.add(self.loop.startTimeouts.survey(self.view))
        self.add(Borrowers.survey(plan, self.view))
        guard self.loop.managesNodes else {
            self.loop.recovery.noteGangsOnTheirWay(nil)
            return CapacityDecision()
        }

        // 2. Decide what happens to interrupted gangs, and look ahead.
        self.add([.postponeNotices])
        self.add([self.loop.interruptions.survey(snapshot, self.view)])
        self.loop.templates.learn(from: self.view.seenNodes(snapshot))
        self.loop.templates.learn(from: self.loop.launches.market)
        let anchors = self.loop.anchorMoves.replicas(self.view)
        let anchorPods = Set(anchors.joined().map(\.key))
        let outlook = try Outlook(plan, snapshot, movingOffSpot: anchorPods, self.view)
        self.loop.recovery.noteGangsOnTheirWay(outlook)

        // 3. Keep the launches and nodes that are needed, and give up the idle ones.
        let minimums = PoolMinimums(outlook, self.view)
        let spares = SparePurchases(self.loop.holds.spares, outlook, self.view)
        self.add(self.loop.purchasing.reviewLaunches(outlook, minimums, spares, self.view))
        let placed = plan.assignments.map(\.node)
        let promised = self.loop.holds.spares.nodes.union(plan.reservations.flatMap(\.nodes))
        let idle = IdleNodes(snapshot, wanted: outlook.usedNodes.union(placed).union(promised))
        self.add(idle.keepNeeded(self.view))
        self.add(try idle.drain(snapshot, self.view))

        // 4. Buy for pending pods, then for the pools' minimums, then spares.
        var purchases: PurchasePlan?
        if self.loop.purchasing.noteDemand(outlook, self.view) {
            self.add([.retryUnusableOfferings])
            let found = try self.loop.purchasing.buyForPods(outlook, (plan, snapshot), self.view)
            self.add(found.proposals)
            purchases = found.purchases
        }
        let isDecided = outlook.plan.pending.isEmpty || purchases != nil
        let kept = self.loop.purchasing.fillUp(minimums, keepsWarm: isDecided, self.view)
        self.add(kept)
        // Spares must not use up a limit that keeps pods waiting.
        let isLimited =
            purchases?.unserved.contains {
                ($0.reason == .spendLimitReached || !$0.fullPools.isEmpty) && !anchorPods.contains($0.pod)
            } ?? false
        let spared = isDecided && !isLimited ? self.loop.purchasing.buy(spares, self.view) : []
        self.add(spared)
        for case .buy(let purchase, _) in kept + spared { purchases = (purchases ?? PurchasePlan()).adding([purchase]) }

        // 5. Move anchors off spot, and other pods off under-used nodes and to cheaper ones.
        self.add(AnchorMoves.survey(anchors, outlook, self.view))
        let reserved = outlook.nodesForRunningPods(self.view).union(promised)
        let isBuying = purchases?.purchases.isEmpty == false
        self.add(try self.loop.consolidation.survey(plan, snapshot, besides: reserved, isBuying: isBuying, self.view))
        self.add(
            try self.loop.replacements.survey(
                plan, snapshot, besides: reserved, mayBuy: !isLimited, isNews: isNews, self.view))

        var decision = outlook.decision(purchases, self.view)
        decision.keptNodes = self.loop.consolidation.keptNodes(self.view)
        return decision
    }
}
