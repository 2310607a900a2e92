import SchedulingCycle
import SchedulingModel

/// The quick half of the decisions about capacity.
extension ControlLoop {
    /// Carries out what still holds of the analysis, and publishes it.
    mutating func publish(_ analysis: Analysis, _ now: Instant) {
        let planned: PurchasePlan = analysis.survey?.decision.purchases ?? PurchasePlan()
        let prices: [PodKey: Int64] = self.emptyMachines.raisedPrices(
            Supply.all(planned.purchases, unserved: self.launches.certainlyUnserved(planned.unserved)))
        let capacity: CapacityDecision =
            analysis.survey.map { self.act(on: $0, besides: Set(prices.keys), now) } ?? CapacityDecision()
        if !self.hasOpenPurchase(planned, carriedOut: capacity) {
            self.analysisPace.noteDecidedPurchases(asOf: analysis.time)
        }
        let view: ClusterView = self.view
        self.noteWaits(after: capacity, raising: prices, analysis.outcome.plan, view)
        let obstacles: [PodKey: MoveObstacle]? = analysis.moveObstacles ?? self.published?.moveObstacles
        self.published = analysis.published(
            self.recovery.addingStuckPods(analysis.outcome.plan, analysis.snapshot, view), cycle: self.cycleCount,
            capacity,
            moves: self.disruptions.rooms.map(\.move), view)
        self.published?.moveObstacles = obstacles ?? [:]
        if exchange(&self.holds.spares, with: analysis.spares) != analysis.spares { self.outbox.requestCycle() }
        let hasProbation: Bool = self.health.hasProbation
        if self.precautions.adopt(analysis.precautions, after: analysis.outcome.plan, hasProbation: hasProbation) {
            self.outbox.requestCycle()
        }
        self.compiled = analysis.compiled
        self.impairedGangs.keep(analysis.impairedGangs, asOf: analysis.time)
    }

    /// Whether a purchase needs another analysis: its pods are still being gathered, it was stale, or the cloud may yet
    /// refuse the replacement of an interrupted node.
    private func hasOpenPurchase(_ planned: PurchasePlan, carriedOut capacity: CapacityDecision) -> Bool {
        self.purchasing.times.batchEnd != nil || planned.purchases != capacity.purchases?.purchases ?? []
            || !self.interrupted.notices.isEmpty && self.launches.busy.contains { $0.claim.phase == .launching }
    }

    /// Carries out the parts of a survey that still hold. If any part is stale, requests another cycle.
    ///
    /// - Parameter admitted: Pods that may now take an empty node, so that their purchases are stale.
    /// - Complexity: Proportional to what the proposals touch. A survey that scales down also counts the nodes.
    mutating func act(on survey: CapacitySurvey, besides admitted: Set<PodKey> = [], _ now: Instant) -> CapacityDecision
    {
        var decision = survey.decision
        guard let (basis, memory) = survey.lead else { return decision }
        guard self.isLeader else { return CapacityDecision() }
        let hasSamePools = self.templates.declared == basis.pools
        if hasSamePools { self.templates.adoptLessons(of: memory.templates) }
        let check: BasisCheck = BasisCheck(basis, hasSamePools: hasSamePools, self.view, now)
        self.methods.forGangs.endDelay(of: memory.searchedGangs)
        self.methods.forGangs.turns = memory.methods.forGangs.turns
        if !memory.searchedGangs.isEmpty { self.outbox.requestCycle() }
        if self.analyses.scope == .whole, self.methods.forGangs.turns.leftCount > 0 { self.requestAnalysis() }
        var isStale = false
        for step in survey.steps {
            var proposal: Proposal? = check.revised(step, self.view)
            if case .buy(let planned, _) = step.proposal {
                if !admitted.isDisjoint(with: planned.pods) { proposal = nil }
                var bought: Purchase?
                if case .buy(let purchase, _)? = proposal { bought = purchase }
                if bought != planned {
                    isStale = true
                    decision.correct(planned, to: bought)
                }
            }
            if let proposal { self.accept(proposal) } else { isStale = true }
        }
        self.taintWrites.isHiddenByNode = decision.isHiddenByNode
        self.purchasing = memory.purchasing
        self.methods.replacements = memory.methods.replacements
        self.methods.emptying.adopt(memory.methods.emptying, isStale: isStale)
        self.recovery.adopt(memory.recovery)
        self.startTimeouts.adopt(memory.startTimeouts)
        if self.placeholders.adopt(memory.placeholders) { self.outbox.requestCycle() }
        if self.budgets != basis.budgets { self.recovery.budgetsChanged(now) }
        if isStale { self.outbox.requestCycle() }
        return decision
    }

    /// Passes a proposal whose grounds hold to the part that carries it out.
    mutating func accept(_ proposal: Proposal) {
        switch proposal {
        case .buy(let purchase, let minCount):
            let work: [PlannedWork] = self.view.plannedWork(of: purchase)
            self.launches.buy(
                purchase.nodeCount, purchase.offering, of: purchase.pool, for: purchase.group, minCount: minCount,
                maySpanZones: purchase.group.map(self.view.maySpanZones) ?? false,
                needsEFA: purchase.pods.contains { self.pods[$0]?.state.needsEFA ?? false }, labels: purchase.labels,
                work: work, range: purchase.range,
                self.poolView)
        case .buyReplacement(let node, let offering, let count):
            self.launches.buy(
                count.upperBound, offering.key, of: offering.pool, minCount: count.lowerBound, replacing: node,
                needsEFA: self.pods(on: node).contains(where: \.state.needsEFA),
                labels: self.nodes[node]?.labels ?? [:],
                self.poolView)
        case .confirmLaunch(let token, _): self.launches.note(token, isWanted: true)
        case .dropLaunch(let token): self.launches.note(token, isWanted: false)
        case .retryUnusableOfferings: self.launches.retryUnusable(after: self.templates.revisions)
        case .noteIdle(let idle): self.scaleDowns.noteIdle(idle, self.view)
        case .drain(let node, _): self.scaleDowns.drain(node)
        case .keep(let node): self.keep(node)
        case .cancelMove(let node): self.take(self.disruptions.callOff(freeing: node, self.view))
        case .move(let move): self.begin { [Disruption(move, $0)] }
        case .postponeNotices: self.perform(self.interruptions.postpone(self.view))
        case .answer(let answers): self.perform(self.interruptions.answer(answers, self.view))
        case .moveGang(let gang): self.perform(self.interruptions.move(gang, self.view))
        case .cleanUp(let needs): self.cleanups.replace(by: needs, self.now)
        case .evict(let reasons, _, _): self.evict([reasons])
        }
    }
}
