import CapacityPlanner
import SchedulingCycle
import SchedulingModel

/// The two halves of the decisions about capacity: a slow one that changes nothing, and a quick one that acts.
extension ControlLoop {
    /// Works out what to buy, scale down and evict. It may run on another thread, on a copy of the loop.
    ///
    /// - Parameters:
    ///   - plan: The accepted plan for `snapshot`.
    ///   - isNews: Whether the cluster may have changed since the last survey that the loop acted on.
    /// - Complexity: Several plans for the whole cluster.
    func surveyCapacity(_ plan: Plan, _ snapshot: ClusterSnapshot, isNews: Bool, _ now: Instant) -> CapacitySurvey {
        var survey = CapacitySurvey()
        // Each command takes effect on the draft at once, so that later decisions see the earlier ones.
        var draft = self
        do throws(RefusedPlan) {
            if self.isLeader {
                draft.evictFromUselessCapacity(plan, snapshot, isNews: isNews, now)
                survey.decision = try draft.planCapacity(plan, snapshot, now)
            } else {
                survey.decision = try self.proposedCapacity(plan, snapshot, now)
            }
        } catch {
            survey.decision.violations = error.violations
        }
        guard self.isLeader else { return survey }
        survey.steps = draft.issued
        survey.lead = (
            CapacitySurvey.Basis(
                pools: self.templates.declared, budgets: self.budgets, tokens: Set(self.launches.byToken.keys),
                tokenCount: self.launches.tokenCount, blocked: self.launches.backoff.blocked(atSeconds: now.seconds),
                leeways: survey.steps.contains(where: \.command.givesUpNode) ? self.leeways : [:]),
            CapacitySurvey.Memory(
                templates: draft.templates, vain: draft.vain, purchaseTimes: draft.purchaseTimes,
                consolidation: draft.consolidation, pinned: draft.pinned, partialGangs: draft.partialGangs)
        )
        return survey
    }

    /// Adds a command to the survey, and carries it out on the draft.
    mutating func issue(_ command: Command) {
        self.issued.append(self.step(for: command))
        self.perform(command, self.lastMillis)
    }

    /// Carries out the parts of a survey that still hold. If any part is stale, requests another cycle.
    ///
    /// - Complexity: Proportional to what the commands touch. A survey that scales down also counts the nodes.
    mutating func act(on survey: CapacitySurvey, _ now: Instant) -> CapacityDecision {
        var decision = survey.decision
        guard let (basis, memory) = survey.lead else { return decision }
        guard self.isLeader else { return CapacityDecision() }
        let hasSamePools = self.templates.declared == basis.pools
        if hasSamePools { self.templates.adoptLessons(of: memory.templates) }
        let mayBuy =
            hasSamePools && self.launches.tokenCount == basis.tokenCount
            && self.launches.byToken.keys.allSatisfy(basis.tokens.contains)
        let blocked = self.launches.backoff.blocked(atSeconds: now.seconds).subtracting(basis.blocked)
        let leeways = basis.leeways.isEmpty ? [:] : self.leeways
        func mayGiveUp(_ name: NodeName) -> Bool {
            guard hasSamePools, let pool = self.nodes[name].flatMap(self.claim)?.pool else { return false }
            return basis.leeways[pool].map { leeways[pool]?.covers($0) ?? false } ?? true
        }
        var isStale = false
        for step in survey.steps {
            var command = self.revised(step)
            switch step.command {
            case .buy(let planned, _):
                if !mayBuy || blocked.contains(.init(pool: planned.pool, key: planned.offering)) { command = nil }
                var bought: Purchase?
                if case .buy(let purchase, _)? = command { bought = purchase }
                if bought != planned {
                    isStale = true
                    decision.correct(planned, to: bought)
                }
            case .buyReplacement(_, let offering): if !mayBuy || blocked.contains(offering) { command = nil }
            case .drain(let node, _), .beginEmptying(let node): if !mayGiveUp(node) { command = nil }
            case .move(let move): if !mayGiveUp(move.node) { command = nil }
            case .confirmLaunch, .dropLaunch, .retryUnusableOfferings, .noteIdle, .keep, .cancelEmptying,
                .postponeNotices, .answer, .moveGang, .evict:
                break
            }
            if let command { self.perform(command, now) } else { isStale = true }
        }
        self.vain = memory.vain
        self.purchaseTimes = memory.purchaseTimes
        self.consolidation.adopt(memory.consolidation, forgetsTrials: isStale, now)
        self.pinned.adoptLooks(of: memory.pinned)
        self.partialGangs = memory.partialGangs
        if self.budgets != basis.budgets { self.partialGangs.budgetsChanged(now) }
        if isStale { self.outbox.requestCycle() }
        return decision
    }

    private var leeways: [String: PoolLeeway] {
        let budgets = self.scaleDownLimits.nodeBudgets
        return self.poolsWithoutLeaving.reduce(into: [:]) { leeways, pool in
            leeways[pool.name] = PoolLeeway(
                spareCount: pool.nodeCount - pool.minNodes, budget: budgets[pool.name] ?? .max)
        }
    }

    private mutating func perform(_ command: Command, _ now: Instant) {
        switch command {
        case .buy(let purchase, let minCount):
            self.launches.buy(
                purchase.nodeCount, purchase.offering, of: purchase.pool, for: purchase.group, minCount: minCount,
                self.poolView)
        case .buyReplacement(let node, let offering):
            self.launches.buy(1, offering.key, of: offering.pool, replacing: node, self.poolView)
            self.consolidation.noteReplacement(of: node, untilMillis: now + self.configuration.restMillis)
        case .confirmLaunch(let token, _): self.launches.note(token, isWanted: true)
        case .dropLaunch(let token): self.launches.note(token, isWanted: false)
        case .retryUnusableOfferings: self.launches.retryUnusable(after: self.templates.revisions)
        case .noteIdle(let idle):
            self.scaleDowns.noteIdle(idle.filter { self.nodes[$0.key] != nil && !self.isInUse($0.key) })
        case .drain(let node, _): self.scaleDowns.drain(node)
        case .keep(let node):
            guard case .draining? = self.scaleDowns[node] else { return }
            self.scaleDowns.cancel(node)
            // The node accepts pods again. If its taint was never written, no watch event will trigger a cycle.
            self.outbox.requestCycle()
        case .beginEmptying(let node): self.scaleDowns.empty(node, Emptying())
        case .cancelEmptying(let node): self.cancelEmptying(node, now)
        case .move(let move): self.evict(for: move, now)
        case .postponeNotices: self.postponeNotices(now)
        case .answer(let answers):
            for gang in self.interruptions.answer(answers) {
                if let answer = self.interruptions.answers[gang] { self.record(answer, of: gang, now) }
            }
        case .moveGang(let gang):
            self.interruptions.decide(.move, for: gang)
            self.record(.move, of: gang, now)
        case .evict(let reasons, _, _):
            for (key, reason) in reasons.sorted(by: { $0.key < $1.key }) {
                guard let pod = self.pods[key], !self.isLeaving(pod), !self.decisions.isLeftAlone(key, now) else {
                    continue
                }
                self.evict(pod, because: reason)
            }
        }
    }
}

extension Command {
    fileprivate var givesUpNode: Bool {
        switch self {
        case .drain, .beginEmptying, .move: true
        case .buy, .buyReplacement, .confirmLaunch, .dropLaunch, .retryUnusableOfferings, .noteIdle, .keep,
            .cancelEmptying, .postponeNotices, .answer, .moveGang, .evict:
            false
        }
    }
}
