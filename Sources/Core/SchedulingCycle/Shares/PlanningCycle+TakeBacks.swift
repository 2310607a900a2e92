import PlacementSolver
import SchedulingModel

/// Takes guarantees back from borrowers.
extension PlanningCycle {
    /// - Parameter choices: The sets of nodes on which the unit is within its guarantee. Nil stands for all nodes.
    mutating func takeBack(for unit: DemandUnit, on choices: [NodeBitset?]) -> Bool {
        let kept: [NodeHolds.Hold] =
            self.holdsOfBorrowers(besides: unit.ticket.owner) + self.spares(besides: unit.ticket.owner)
        return kept.isEmpty
            ? choices.contains { self.reclaim(for: unit, on: $0) }
            : self.lifting(kept) { cycle in
                choices.contains { cycle.takeKeptNodes(for: unit, on: $0) }
                    || choices.contains { cycle.reclaim(for: unit, on: $0) }
            }
    }

    /// Takes back the guarantee of a unit that got no loan of another model. It would otherwise preempt without notice.
    mutating func takeBackAfterLoans(for unit: DemandUnit) -> Bool {
        guard !self.rules.policy.guaranteesByModel.isEmpty, self.turn(of: unit).claim == .guarantee, !unit.isNominated,
            !self.isResuming(unit)
        else { return false }
        // Other work of its team may have used up the guarantee meanwhile.
        let scopes: [GuaranteeScope] = self.scopes(guaranteeing: unit, self.sharesOfEachModel())
        return !scopes.isEmpty && self.takeBack(for: unit, on: scopes.map(\.nodes))
    }

    /// Takes back the guarantee of a gang that is still incomplete after the usual wait. Until then it may preempt.
    mutating func takeBack(forMissingMembers unit: DemandUnit) -> Bool {
        guard self.rules.reclaimSeconds(of: unit.ticket) != nil, self.isResuming(unit), !self.isForeign(unit),
            self.isTakeBackDue(for: unit) || !self.mayPreemptNow(unit),
            case let scopes = self.scopes(guaranteeing: unit, self.sharesOfEachModel()), !scopes.isEmpty,
            self.explainIfNothingFits(unit)
        else { return false }
        return self.takeBack(for: unit, on: scopes.map(\.nodes))
    }

    /// Whether the unit's gang has lost members, and still holds GPUs.
    func isResuming(_ unit: DemandUnit) -> Bool {
        unit.isBegun && self.rules.cause(for: unit.ticket) == .lostMember
            && self.membersBelowMinimum(of: unit).contains(where: \.usesDevices)
    }

    func isTakeBackDue(for unit: DemandUnit) -> Bool {
        self.rules.reclaimSeconds(of: unit.ticket) ?? .max <= self.rules.now
    }

    /// For each team, the nodes on which its work can take a guarantee back now, or has begun to.
    mutating func contestedNodes(by units: [DemandUnit], _ shares: [OwnerShares]) -> [String: NodeBitset] {
        // The real searches follow, and need their steps.
        let (steps, limitReached): (PreemptionSteps, Bool) = (self.preemption.steps, self.preemptionLimitReached)
        defer { (self.preemption.steps, self.preemptionLimitReached) = (steps, limitReached) }
        var contested: [String: NodeBitset] = [:]
        var tried: Set<GuaranteeRecord.Search> = []
        for unit in units where unit.isNominated || self.isTakeBackDue(for: unit) {
            for nodes in self.scopes(guaranteeing: unit, shares).map(\.nodes) {
                var suitable: NodeBitset = self.holds.suitableNodes(of: unit, in: &self.state)
                if let nodes { suitable.formIntersection(nodes) }
                let known: NodeBitset = contested[unit.ticket.owner] ?? NodeBitset(capacity: self.state.nodeCount)
                guard !suitable.isSubset(of: known),
                    self.searchKey(for: unit, on: nodes).map({ tried.insert($0).inserted }) != false,
                    self.canTakeBack(for: unit, on: nodes)
                else { continue }
                suitable.formUnion(known)
                contested[unit.ticket.owner] = suitable
            }
        }
        return contested
    }

    private mutating func canTakeBack(for unit: DemandUnit, on nodes: NodeBitset?) -> Bool {
        if self.fitsLater(unit, on: nodes) { return true }
        guard self.isTakeBackDue(for: unit), self.preemption.steps.allowance(for: unit.subject) > 0 else {
            return false
        }
        let excess: ExcessLedger = self.excess(for: .takeBack, claimant: unit)
        return !excess.isEmpty && self.borrowers(displacedBy: unit, on: nodes, from: excess) != nil
    }

    /// The cheapest borrowers whose capacity lets the unit start on these nodes; nil if there are too few.
    private mutating func borrowers(
        displacedBy unit: DemandUnit, on nodes: NodeBitset?, from excess: ExcessLedger
    ) -> [VictimUnit]? {
        var rule: EvictionRule = EvictionRule(forGang: unit.pods, in: self.snapshot.pods, self.rules)
        // Work that borrows already goes before work that only the unit's start would turn into a borrower.
        rule.excess = self.excess(for: .takeBack)
        let question: RecentFailures.Question? = self.question(.findsBorrowers, about: unit, on: nodes)
        var result: PreemptionSearch.Result = self.preemption.failures[question] ?? PreemptionSearch.Result()
        if self.preemption.failures[question] == nil, rule.excess?.isEmpty == false {
            result = self.result(of: self.search(for: unit.subject, on: nodes, under: rule))
            if result.victims == nil, !result.limitReached { self.preemption.failures[question] = result }
        }
        rule.excess = excess
        if result.victims == nil, excess.isEnlarged {
            result = self.result(of: self.search(for: unit.subject, on: nodes, under: rule))
        }
        guard result.victims == nil, result.metBudget else { return result.victims }
        rule.passesBudgets = true
        return self.victims(self.search(for: unit.subject, on: nodes, under: rule))
    }

    private mutating func searchKey(for unit: DemandUnit, on nodes: NodeBitset?) -> GuaranteeRecord.Search? {
        unit.key(in: &self.state).map {
            GuaranteeRecord.Search(workload: $0, owner: unit.ticket.owner, rank: unit.ticket.rank, nodes: nodes)
        }
    }

    /// Starts a guaranteed unit on the spares of other teams. No work stops for that, so it does not wait.
    mutating func takeSpares(for unit: DemandUnit, on choices: [NodeBitset?]) -> Bool {
        let spares: [NodeHolds.Hold] = self.spares(besides: unit.ticket.owner)
        guard !spares.isEmpty else { return false }
        // With a set of nodes, the unit's earlier refusal is not reused.
        return self.lifting(spares) { cycle in choices.contains { cycle.start(unit, on: $0 ?? cycle.state.everyNode) } }
    }

    private func spares(besides owner: String) -> [NodeHolds.Hold] {
        // Each hold is large, and most are no spares.
        let all: [NodeHolds.Hold] = self.holds.all
        return all.indices.filter { all[$0].cause == .spare && all[$0].unit.ticket.owner != owner }.map { all[$0] }
    }

    /// What the gangs of other teams keep for lost members, beyond their guarantees.
    private mutating func holdsOfBorrowers(besides owner: String) -> [NodeHolds.Hold] {
        let holds: [NodeHolds.Hold] = self.holds.all.filter {
            $0.standIn?.cause == .lostMember && $0.unit.ticket.owner != owner
        }
        guard !holds.isEmpty else { return [] }
        let shares: [OwnerShares] = self.sharesOfEachModel()
        return holds.filter { hold in
            let size: Int = hold.pods.reduce(0) { $0 + self.snapshot.pods[$1].cardThousandths }
            return !shares.contains { own in
                hold.nodes.allSatisfy { own.model == nil || self.guarantees.modelByNode[$0] ?? own.model == own.model }
                    && own.guarantees(size, to: hold.unit.ticket.owner)
            }
        }
    }

    /// Starts the unit on lifted holds, once it has waited as long as it would for running borrowers.
    private mutating func takeKeptNodes(for unit: DemandUnit, on nodes: NodeBitset?) -> Bool {
        guard let time = self.rules.reclaimSeconds(of: unit.ticket) else { return false }
        if time <= self.rules.now { return self.start(unit, on: nodes) }
        if PreemptionSearch.fits(unit.subject, on: &self.state, among: nodes) {
            self.guarantees.reclaimSeconds[unit.subject] = time
        }
        return false
    }

    /// Evicts borrowers, so that the unit can start on these nodes.
    private mutating func reclaim(for unit: DemandUnit, on nodes: NodeBitset?) -> Bool {
        guard let time = self.rules.reclaimSeconds(of: unit.ticket),
            time <= self.rules.now || self.configuration.detail > .decisions || self.mayPreemptNow(unit),
            self.preemption.steps.allowance(for: unit.subject) > 0
        else { return false }
        let key: GuaranteeRecord.Search? = self.searchKey(for: unit, on: nodes)
        guard key.map(self.guarantees.hopeless.contains) != true,
            case let excess = self.excess(for: .takeBack, claimant: unit),
            // Earlier victims may leave enough, although no borrower is left.
            !excess.isEmpty || self.preemption.hasVictims && self.fitsLater(unit, on: nodes),
            !self.isAlreadySatisfied(unit, on: nodes)
        else { return false }
        let plain = EvictionRule(forGang: unit.pods, in: self.snapshot.pods, self.rules)
        let fits: Bool = self.fitsLater(unit, on: nodes)
        func find(in cycle: inout PlanningCycle) -> [VictimUnit]? {
            let victims: [VictimUnit]? = cycle.borrowers(displacedBy: unit, on: nodes, from: excess)
            if victims == nil, let key { cycle.guarantees.hopeless.insert(key) }
            return victims
        }
        guard let victims = fits ? [] : self.victims(of: unit, on: nodes, for: .takeBack, find) else { return false }
        // Waiting saves no eviction if the unit would preempt meanwhile.
        guard
            time <= self.rules.now
                || !fits && self.mayPreemptNow(unit)
                    && self.victims(
                        self.search(for: unit.subject, on: nodes, under: self.sparingGuarantees(plain, unit)))
                        != nil
        else {
            self.guarantees.reclaimSeconds[unit.subject] = time
            return false
        }
        let own: Bool = victims.contains {
            self.rules.policy.owner(of: self.snapshot.pods[$0.pods[0]]) == unit.ticket.owner
        }
        let ends: Bool = victims.flatMap(\.pods).contains { self.snapshot.pods[$0].endsIfStopped }
        guard !((own || ends) && self.mayGetNewNode(unit)) else {
            self.preemption.deferredPods += unit.pods
            return false
        }
        self.preempt(victims, for: unit, on: nodes, isForGuarantee: true)
        return true
    }
}
