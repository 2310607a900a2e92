import SchedulingModel

/// The quick half of the decisions about capacity.
extension ControlLoop {
    /// Carries out the parts of a survey that still hold. If any part is stale, requests another cycle.
    ///
    /// - Complexity: Proportional to what the proposals touch. A survey that scales down also counts the nodes.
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
        let leeways = basis.leeways.isEmpty ? [:] : self.view.leeways
        func mayGiveUp(_ name: NodeName) -> Bool {
            guard hasSamePools, let pool = self.nodes[name].flatMap(self.view.claim)?.pool else { return false }
            return basis.leeways[pool].map { leeways[pool]?.covers($0) ?? false } ?? true
        }
        self.moves.endDelay(of: memory.searchedGangs)
        if !memory.searchedGangs.isEmpty { self.outbox.requestCycle() }
        var isStale = false
        for step in survey.steps {
            var proposal = self.view.revised(step)
            switch step.proposal {
            case .buy(let planned, _):
                if !mayBuy || blocked.contains(.init(pool: planned.pool, key: planned.offering)) { proposal = nil }
                var bought: Purchase?
                if case .buy(let purchase, _)? = proposal { bought = purchase }
                if bought != planned {
                    isStale = true
                    decision.correct(planned, to: bought)
                }
            case .buyReplacement(_, let offering, _): if !mayBuy || blocked.contains(offering) { proposal = nil }
            case .drain(let node, _), .beginEmptying(let node): if !mayGiveUp(node) { proposal = nil }
            case .move(let move): if !mayGiveUp(move.node) { proposal = nil }
            case .replace(let nodes, _): if !nodes.allSatisfy(mayGiveUp) { proposal = nil }
            case .confirmLaunch, .dropLaunch, .retryUnusableOfferings, .noteIdle, .keep, .cancelEmptying,
                .postponeNotices, .answer, .moveGang, .moveOffSpot, .makeRoom, .evict, .cleanUp:
                break
            }
            if let proposal { self.accept(proposal) } else { isStale = true }
        }
        self.purchasing = memory.purchasing
        self.replacements = memory.replacements
        self.consolidation.adopt(memory.consolidation, isStale: isStale, now)
        self.recovery.adopt(memory.recovery)
        self.startTimeouts.adopt(memory.startTimeouts)
        if self.budgets != basis.budgets { self.recovery.budgetsChanged(now) }
        if isStale { self.outbox.requestCycle() }
        return decision
    }

    /// Passes a proposal whose grounds hold to the part that carries it out.
    mutating func accept(_ proposal: Proposal) {
        switch proposal {
        case .buy(let purchase, let minCount):
            self.launches.buy(
                purchase.nodeCount, purchase.offering, of: purchase.pool, for: purchase.group, minCount: minCount,
                needsEFA: purchase.pods.contains { self.pods[$0]?.state.needsEFA ?? false }, labels: purchase.labels,
                plannedPods: purchase.podsByNode,
                self.poolView)
        case .buyReplacement(let node, let offering, let count):
            self.launches.buy(
                count.upperBound, offering.key, of: offering.pool, minCount: count.lowerBound, replacing: node,
                needsEFA: self.pods(on: node).contains(where: \.state.needsEFA),
                labels: self.nodes[node]?.labels ?? [:],
                self.poolView)
        case .replace(let nodes, let places):
            self.holdPlaces(places, forPodsEvictedAt: self.now + InterruptedNodes.Notice.replacementMillis)
            self.perform(self.interruptions.replace(nodes, self.view))
        case .confirmLaunch(let token, _): self.launches.note(token, isWanted: true)
        case .dropLaunch(let token): self.launches.note(token, isWanted: false)
        case .retryUnusableOfferings: self.launches.retryUnusable(after: self.templates.revisions)
        case .noteIdle(let idle): self.consolidation.noteIdle(idle, self.view)
        case .drain(let node, _): self.consolidation.drain(node)
        case .keep(let node): self.keep(node)
        case .beginEmptying(let node): self.consolidation.beginEmptying(node)
        case .cancelEmptying(let node): self.perform(self.consolidation.cancelEmptying(node, self.view))
        case .move(let move):
            let notice = Evictions.noticeMillis(for: self.stayingPods(move.pods))
            if notice > 0 || move.pods.contains(where: { self.pods[$0]?.replica != nil }) {
                self.holdPlaces(move.assignments, forPodsEvictedAt: self.now + notice)
            }
            self.perform(self.consolidation.carryOut(move, self.view))
        case .postponeNotices: self.perform(self.interruptions.postpone(self.view))
        case .answer(let answers): self.perform(self.interruptions.answer(answers, self.view))
        case .moveGang(let gang): self.perform(self.interruptions.move(gang, self.view))
        case .moveOffSpot(let places):
            self.holdPlaces(places, forPodsEvictedAt: self.now)
            self.evict([self.anchorMoves.begin(places, self.view)])
        case .cleanUp(let needs): self.cleanups.replace(by: needs, self.now)
        case .makeRoom(let move):
            let pods = move.steps.map(\.pod)
            self.moves.begin(move, self.view)
            self.outbox.requestCycle()
            self.holdPlaces(
                move.steps.map { Assignment(pod: $0.pod, node: $0.to) },
                forPodsEvictedAt: self.now + Evictions.noticeMillis(for: self.stayingPods(pods)))
            self.evict([Eviction(pods.map { ($0, .moved(for: move.gang)) }) { $1 }])
        case .evict(let reasons, _, _): self.evict([reasons])
        }
    }
}
