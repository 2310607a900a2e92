import PlacementSolver
import SchedulingModel

/// What one plan has decided about guarantees.
struct GuaranteeRecord {
    /// A search for borrowers. It gives the same result for equal workloads.
    struct Search: Hashable {
        let workload: WorkloadKey
        let owner: String
        let rank: FillRank
        let nodes: NodeBitset?
    }

    /// The workloads that may not borrow.
    var refused: [DemandUnit.Subject: ExpectedStart.Obstacle] = [:]
    /// The workloads that may borrow only some of the GPU models that suit them.
    var confined: [DemandUnit.Subject: Confinement] = [:]
    /// The workloads that will evict borrowers at these times, unless they have started by then.
    var reclaimSeconds: [DemandUnit.Subject: Int64] = [:]
    var claimants: Claimants = Claimants()
    /// The turns of the workloads that are within their guarantees.
    var turns: [DemandUnit.Subject: Turn] = [:]
    /// What those of them need that got no capacity, by model and owner.
    var queuedThousandths: [String?: [String: Int]] = [:]
    /// The searches for which the borrowers are too few.
    var hopeless: Set<Search> = []
    /// The owners with guaranteed work that may evict borrowers by now, but found no victims.
    var owedOwners: Set<String> = []
    var holdings: Holdings = Holdings()
    var surgeThousandths: [Rollout: Int] = [:]
    /// Nil until first needed. `models` and `modelByNode` are set with it.
    var scopes: [GuaranteeScope]?
    var models: GPUModels = GPUModels(QueuePolicy(), nodes: [])
    var modelByNode: [String?] = []
}

/// Gives owners their guarantees.
extension PlanningCycle {
    /// Places the units of one priority that stay within their guarantees, or finds them victims.
    ///
    /// - Parameter borrowers: The units of higher priorities that have not had their turn.
    /// - Returns: The units that go on to the queue's order.
    mutating func servingGuarantees(
        _ units: ArraySlice<DemandUnit>, aheadOf borrowers: [DemandUnit]
    ) -> ArraySlice<DemandUnit> {
        guard !self.rules.policy.guarantees.isEmpty else { return units }
        // A gang of which only a head or launcher runs holds no GPUs, so it counts as new.
        let holders: Set<DemandUnit.Subject> = Set(
            units.filter { self.membersBelowMinimum(of: $0).contains(where: \.usesDevices) }.map(\.subject))
        let own = units.filter { $0.ticket.thousandths > 0 && !self.isForeign($0) }
        let resuming: [DemandUnit] = self.resumingFirst(among: own, aheadOf: borrowers)
        let incomplete: [DemandUnit] = resuming.filter {
            !self.takeBack(forMissingMembers: $0) && !self.placeOverdue([$0]).refused.isEmpty
        }
        var served: Set<DemandUnit.Subject> = Set(resuming.map(\.subject)).subtracting(incomplete.map(\.subject))
        let reserved = self.reservedNodes(of: own + borrowers)
        let reserving: [String: [DemandUnit]] = Dictionary(
            grouping: (borrowers + own.filter { self.rules.cause(for: $0.ticket) == .longWait }).filter {
                $0.isNominated || self.keptReservation(of: $0) != nil
            }, by: \.ticket.owner)
        var shares: [OwnerShares] = self.sharesOfEachModel()
        // Services fill a guarantee before jobs. Among each, those with reserved nodes keep their place.
        let stages: [Int: [DemandUnit]] = Dictionary(grouping: own) {
            $0.isBegun ? 0 : ($0.ticket.isService ? 1 : 3) + ($0.isNominated ? 0 : 1)
        }
        for (_, stage) in stages.sorted(by: { $0.key < $1.key }) {
            self.sharesAfterPreemption().offer(stage.filter { !self.isResuming($0) }) { unit in
                let (placedCount, holdCount) = (self.placedPods.count, self.holds.all.count)
                let scopes: [GuaranteeScope] = self.scopes(guaranteeing: unit, shares)
                guard !scopes.isEmpty else { return false }
                let open: NodeBitset? = self.nodes(for: unit, behind: reserving[unit.ticket.owner] ?? [])
                let choices: [NodeBitset?] = scopes.map { $0.nodes.intersection(open) }
                let hasStarted: Bool =
                    self.start(guaranteed: unit, on: choices, sparing: reserved)
                    || self.takeSpares(for: unit, on: choices)
                if !hasStarted, self.fitsOtherModel(unit, sparing: reserved) {
                    self.giveGuaranteedTurn(to: unit)
                    return false
                }
                guard hasStarted || self.makeRoom(forGuaranteed: unit, on: choices, shares) else {
                    if self.isTakeBackDue(for: unit) { self.guarantees.owedOwners.insert(unit.ticket.owner) }
                    if open == nil { self.keepGuaranteedTurn(of: unit, shares) }
                    return false
                }
                served.insert(unit.subject)
                self.giveGuaranteedTurn(to: unit)
                for pod in self.placedPods.dropFirst(placedCount) {
                    for index in shares.indices where self.runs(pod, on: shares[index].model) {
                        shares[index].count(placed: self.snapshot.pods[pod], sign: 1)
                    }
                }
                if self.holds.all.count != holdCount { shares = self.sharesOfEachModel() }
                return true
            }
        }
        self.refuseLoans(to: own.filter { !holders.contains($0.subject) && !served.contains($0.subject) })
        return units.filter { !served.contains($0.subject) && self.guarantees.refused[$0.subject] == nil }[...]
    }

    /// The gangs that have lost members, and go first in their priority. One that borrows waits behind the higher
    /// priorities that borrow, and behind guaranteed work while another team takes back nodes that it holds or could use.
    private mutating func resumingFirst(among units: [DemandUnit], aheadOf borrowers: [DemandUnit]) -> [DemandUnit] {
        let resuming: [DemandUnit] = units.filter(self.isResuming)
        guard let priority = resuming.first?.priority else { return [] }
        let shares: [OwnerShares] = self.sharesOfEachModel()
        let guaranteed: [DemandUnit] = resuming.filter { !self.scopes(guaranteeing: $0, shares).isEmpty }
        for unit in guaranteed { self.giveGuaranteedTurn(to: unit) }
        guard guaranteed.count < resuming.count, borrowers.isEmpty else { return guaranteed }
        let contested: [String: NodeBitset] = self.contestedNodes(
            by: units + self.guarantees.claimants.units.filter { $0.priority < priority }, shares)
        return resuming.filter { gang in
            let held: [Int] = self.membersBelowMinimum(of: gang).compactMap(\.node).compactMap(self.snapshot.nodeIndex)
            let nodes: [Int] = held + self.holds.suitableNodes(of: gang, in: &self.state).members
            return !contested.contains { $0 != gang.ticket.owner && nodes.contains(where: $1.contains) }
                || guaranteed.contains { $0.subject == gang.subject }
        }
    }

    /// The models for which the whole unit stays within its guarantee. The one on which it has a nomination is first.
    ///
    /// - Parameter shares: One for each model.
    mutating func scopes(guaranteeing unit: DemandUnit, _ shares: [OwnerShares]) -> [GuaranteeScope] {
        let scopes: [GuaranteeScope] = zip(self.scopes(), shares).filter { self.isGuaranteed(unit, $0.1) }.map(\.0)
        guard scopes.contains(where: { $0.nodes != nil }) else { return scopes }
        let suitable: [Int] = self.holds.suitableNodes(of: unit, in: &self.state).members
        let byNode: [String?] = self.guarantees.modelByNode
        let (usable, nominated) = (
            Set(suitable.map { byNode[$0] }), Set(self.nominatedPlaces(of: unit).map { byNode[$0.node] })
        )
        let suited: [GuaranteeScope] = scopes.filter { usable.contains($0.model) }
        return suited.filter { nominated.contains($0.model) } + suited.filter { !nominated.contains($0.model) }
    }

    mutating func isGuaranteed(_ unit: DemandUnit, _ shares: OwnerShares) -> Bool {
        let size: Int = self.leastThousandths(of: unit) + self.awaitedThousandths(before: unit, shares)
        return self.isGuaranteed(size, for: unit.ticket, shares)
    }

    /// Whether the ticket's owner can hold this much more within its guarantee. It may displace work of a lower rank.
    mutating func isGuaranteed(_ thousandths: Int, for ticket: QueueTicket, _ shares: OwnerShares) -> Bool {
        if shares.guarantees(thousandths, to: ticket.owner) { return true }
        return shares.guarantees(thousandths, to: ticket.owner, from: ticket.rank)
            && self.countingFirmPods(in: shares).guarantees(thousandths, to: ticket.owner, from: ticket.rank)
    }

    /// The part of the owner's share for which machines are coming. If the unit took it, they would stay empty.
    ///
    /// A trial has those machines, and counts their pods when they start.
    func awaitedThousandths(before unit: DemandUnit, _ shares: OwnerShares) -> Int {
        let isExempt: Bool = unit.hasBoughtNode || unit.ticket.standing == .awaitsNewNode || unit.ticket.loss != nil
        guard !isExempt, self.configuration.trial == nil,
            let awaited = shares.awaitedThousandthsByOwner[unit.ticket.owner]
        else { return 0 }
        // Nominated work that Berth could not stop keeps its share. It had that first, and may have victims.
        return unit.isNominated && self.obstacleToRecall(of: unit, shares.podCountByJob) != nil ? 0 : awaited
    }

    /// The nodes that a job may take ahead of the order: its own, and those that its team's earlier work has not reserved.
    ///
    /// - Parameter holders: The team's workloads that have reserved nodes, and are overdue or have a higher priority.
    /// - Returns: Nil for all nodes.
    private func nodes(for unit: DemandUnit, behind holders: [DemandUnit]) -> NodeBitset? {
        let earlier: [DemandUnit] = holders.filter {
            $0.priority > unit.priority || self.rules.waits(unit.ticket, behind: $0.ticket)
        }
        guard !earlier.isEmpty else { return nil }
        let (closed, own) = (self.reservedNodes(of: earlier), self.reservedNodes(of: [unit]))
        return NodeBitset(capacity: self.state.nodeCount) { !closed.contains($0) || own.contains($0) }
    }

    /// - Parameters:
    ///   - choices: The sets of nodes on which the unit is within its guarantee. Nil stands for all nodes.
    ///   - reserved: These are tried last, so that reservations give way only if they must.
    private mutating func start(
        guaranteed unit: DemandUnit, on choices: [NodeBitset?], sparing reserved: NodeBitset
    ) -> Bool {
        if !unit.isNominated, !reserved.isEmpty {
            let unreserved: NodeBitset = NodeBitset(capacity: self.state.nodeCount) { !reserved.contains($0) }
            if choices.contains(where: { self.placeWhole(unit, on: $0.intersection(unreserved) ?? unreserved) }) {
                return true
            }
        }
        return choices.contains { self.start(unit, on: $0) }
    }

    private mutating func makeRoom(
        forGuaranteed unit: DemandUnit, on choices: [NodeBitset?], _ shares: [OwnerShares]
    ) -> Bool {
        if !choices.contains(nil), !self.explainIfNothingFits(unit) {
            let detail: String =
                "the free GPUs are reserved for its team's earlier work, or of a model beyond its guarantee"
            self.explainer.note(
                unit.pods, Diagnosis.Explanation(reason: .nodesReserved, evidence: Evidence(detail: detail)))
        }
        if choices.contains(where: { self.awaitFreedNodes(of: unit, among: $0) }) { return true }
        // A job whose team has its guarantee already needs no more than its priority, if that finds victims.
        let size: Int = self.leastThousandths(of: unit)
        guard unit.ticket.isService || shares.contains(where: { $0.guarantees(size, to: unit.ticket.owner) }) else {
            return choices.contains { self.preempt(for: unit, on: $0) } || self.takeBack(for: unit, on: choices)
        }
        // Lower priorities may be within their own guarantees, so borrowers go first.
        return self.takeBack(for: unit, on: choices) || choices.contains { self.preempt(for: unit, on: $0) }
    }

    /// Places the pod, or at least the gang's minimum.
    ///
    /// - Parameter nodes: Nil for all.
    mutating func start(_ unit: DemandUnit, on nodes: NodeBitset?) -> Bool {
        guard let nodes else { return self.placeAlone(unit) || unit.pods.contains { self.state.node(of: $0) != nil } }
        var query: GangQuery = self.gangQuery
        query.nodes = nodes
        let placed: [Int] = self.losesMembers(unit) ? [] : unit.subject.place(on: &self.state, query)
        self.notePlaced(placed)
        let rest: [Int] = unit.pods.filter { self.state.node(of: $0) == nil }
        if rest.count < unit.pods.count, !rest.isEmpty {
            let detail: String = "the gang has its minimum, and no further GPUs that it may use are free"
            self.explainer.note(rest, Diagnosis.Explanation(reason: .nodesReserved, evidence: Evidence(detail: detail)))
        }
        return rest.count < unit.pods.count
    }

    /// Records why a unit that may use only some nodes waits, unless it would fit on others.
    mutating func explainIfNothingFits(_ unit: DemandUnit) -> Bool {
        guard !PreemptionSearch.fits(unit.subject, on: &self.state) else { return false }
        let waiting: [Int] = unit.pods.filter { self.state.node(of: $0) == nil }
        switch unit.subject {
        case .pod(let pod): self.explainer.explain(pod, refusedBy: &self.state)
        case .group(let top):
            // Without a node to use, the search finds what else is wrong with the gang.
            let none: GangQuery = PreemptionSearch.query(on: NodeBitset(capacity: self.state.nodeCount))
            let outcome: GangOutcome = self.state.placeGroup(top, none)
            guard self.configuration.detail > .decisions else { break }
            self.explainer.explain(outcome, of: top, waiting, key: nil, refusedBy: self.state)
        }
        return true
    }

    /// Whether GPUs of another model are free for the unit. It then asks for a loan before it takes anything back.
    private mutating func fitsOtherModel(_ unit: DemandUnit, sparing reserved: NodeBitset) -> Bool {
        guard self.scopes().count > 1, !unit.isNominated, self.obstacleToRecall(of: unit, [:]) == nil else {
            return false
        }
        let open: NodeBitset = NodeBitset(capacity: self.state.nodeCount) { !reserved.contains($0) }
        return PreemptionSearch.fits(unit.subject, on: &self.state, among: open)
    }

    /// The rule for a preemption. Of other teams' work, it evicts only what borrows.
    mutating func sparingGuarantees(_ rule: EvictionRule, _ unit: DemandUnit) -> EvictionRule {
        guard rule.sparesGuarantees, self.preemptsByOwnRules(for: unit) else { return rule }
        var rule: EvictionRule = rule
        rule.excess = self.excess(for: .preemption(by: rule.owner))
        return rule
    }

    mutating func mayPreemptNow(_ unit: DemandUnit) -> Bool {
        self.configuration.preempts && unit.ticket.mayPreempt
            && self.preemption.lowestPriority.map { Int($0) < Int(unit.priority) } == true
    }

    /// An elastic gang is due its minimum, and borrows for the rest if it may.
    func leastThousandths(of unit: DemandUnit) -> Int {
        guard case .group(let top) = unit.subject, case let minimum = self.state.groups.podMinimum(of: top),
            minimum < unit.pods.count, self.obstacleToRecall(of: unit, [:]) == nil
        else { return unit.ticket.thousandths }
        return unit.pods.map { self.snapshot.pods[$0].cardThousandths }.sorted().suffix(minimum).reduce(0, +)
    }
}
