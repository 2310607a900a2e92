import PlacementSolver
import SchedulingModel

/// What one plan has decided about guarantees.
struct GuaranteeRecord {
    /// The workloads that have got capacity within their owners' guarantees.
    var served: Set<DemandUnit.Subject> = []
    /// The workloads that may not borrow.
    var refused: [DemandUnit.Subject: ExpectedStart.Obstacle] = [:]
    /// The workloads that will evict borrowers at these times, unless they have started by then.
    var reclaimSeconds: [DemandUnit.Subject: Int64] = [:]
    /// Workloads for which the borrowers are too few.
    var hopeless: Set<WorkloadKey> = []
    /// The owners with guaranteed work that may evict borrowers by now, but found no victims, and its highest priority.
    var owedOwners: [String: Int] = [:]
    /// The running pods of `countingFirmPods`. Nil until first needed.
    var firmPods: [Int]?
    var surgeThousandths: [Rollout: Int] = [:]
}

/// Gives owners their guarantees.
extension PlanningCycle {
    /// Places the units that stay within their guarantees, or finds them victims.
    ///
    /// - Returns: The units that go on to the queue's order.
    mutating func servingGuarantees(_ units: ArraySlice<DemandUnit>) -> ArraySlice<DemandUnit> {
        guard !self.rules.policy.guarantees.isEmpty else { return units }
        // A gang of which only a head or launcher runs holds no GPUs, so it counts as new.
        let holders: Set<DemandUnit.Subject> = Set(
            units.filter { self.membersBelowMinimum(of: $0).contains(where: \.usesDevices) }.map(\.subject))
        // A gang that has lost members goes first in any case.
        let isResuming = { [rules = self.rules] (unit: DemandUnit) in
            holders.contains(unit.subject) && rules.cause(for: unit.ticket) == .lostMember
        }
        let own = units.filter { $0.ticket.thousandths > 0 && !self.isForeign($0) }
        let resuming = own.filter(isResuming)
        let incomplete = self.placeOverdue(resuming).refused
        self.guarantees.served.formUnion(Set(resuming.map(\.subject)).subtracting(incomplete.map(\.subject)))
        let reserved = self.reservedNodes(of: own)
        let unreserved = reserved.isEmpty ? nil : NodeBitset(capacity: self.state.nodeCount) { !reserved.contains($0) }
        var shares = self.sharesAfterPreemption()
        // Those that have victims or running members already keep their place.
        for stage in [own.filter { $0.isNominated || $0.isBegun }, own.filter { !$0.isNominated && !$0.isBegun }] {
            let before = shares
            before.offer(stage.filter { !isResuming($0) }) { unit in
                let (placedCount, holdCount) = (self.placedPods.count, self.holds.all.count)
                guard self.isGuaranteed(unit, shares) else { return false }
                guard self.serve(guaranteed: unit, first: unit.isNominated ? nil : unreserved, shares) else {
                    if self.rules.reclaimSeconds(of: unit.ticket) ?? .max <= self.rules.now {
                        self.guarantees.owedOwners.merge([unit.ticket.owner: unit.priority], uniquingKeysWith: max)
                    }
                    return false
                }
                self.guarantees.served.insert(unit.subject)
                for pod in self.placedPods.dropFirst(placedCount) {
                    shares.count(placed: self.snapshot.pods[pod], sign: 1)
                }
                if self.holds.all.count != holdCount { shares = self.sharesAfterPreemption() }
                return true
            }
        }
        self.refuseLoans(
            to: own.filter { !holders.contains($0.subject) && !self.guarantees.served.contains($0.subject) }, shares)
        return units.filter {
            !self.guarantees.served.contains($0.subject) && self.guarantees.refused[$0.subject] == nil
        }[...]
    }

    mutating func isGuaranteed(_ unit: DemandUnit, _ shares: OwnerShares) -> Bool {
        let (size, owner) = (
            self.leastThousandths(of: unit) + self.awaitedThousandths(before: unit, shares), unit.ticket.owner
        )
        if shares.guarantees(size, to: owner) { return true }
        guard unit.ticket.goesBeforeJobs, shares.guarantees(size, to: owner, beforeJobs: true) else { return false }
        return self.countingFirmPods(in: shares).guarantees(size, to: owner, beforeJobs: true)
    }

    /// The part of the owner's share for which machines are coming. If the unit took it, they would stay empty.
    ///
    /// A trial has those machines, and counts their pods when they start.
    func awaitedThousandths(before unit: DemandUnit, _ shares: OwnerShares) -> Int {
        let isExempt: Bool = unit.hasBoughtNode || unit.ticket.standing == .awaitsNewNode || unit.ticket.loss != nil
        return isExempt || self.configuration.trial != nil
            ? 0 : shares.awaitedThousandthsByOwner[unit.ticket.owner] ?? 0
    }

    /// - Parameter nodes: These are tried first, so that reservations give way only if they must.
    private mutating func serve(guaranteed unit: DemandUnit, first nodes: NodeBitset?, _ shares: OwnerShares) -> Bool {
        if let nodes, self.placeWhole(unit, on: nodes) { return true }
        if self.placeAlone(unit) || unit.pods.contains(where: { self.state.node(of: $0) != nil }) { return true }
        // Lower priorities may be within their own guarantees, so borrowers go first.
        let excess = ExcessLedger(shares.servingThousandthsByOwner.isEmpty ? shares : self.countingFirmPods(in: shares))
        return self.reclaim(for: unit, from: excess) || self.preempting([unit]).isEmpty
    }

    /// Evicts the cheapest borrowers whose capacity lets the unit start.
    private mutating func reclaim(for unit: DemandUnit, from excess: ExcessLedger) -> Bool {
        guard !excess.isEmpty, let time = self.rules.reclaimSeconds(of: unit.ticket),
            time <= self.rules.now || self.configuration.detail > .decisions || self.mayPreemptNow(unit),
            self.preemption.steps.allowance(for: unit.subject) > 0,
            !self.isAlreadySatisfied(unit), case let key = unit.key(in: &self.state),
            key.map(self.guarantees.hopeless.contains) != true
        else { return false }
        let plain = EvictionRule(forGang: unit.pods, in: self.snapshot.pods, self.rules)
        var rule = plain
        rule.excess = excess
        let fits = self.reservations.looking(at: &self.state) { PreemptionSearch.fits(unit.subject, on: &$0) }
        guard let victims = fits ? [] : self.victims(self.search(for: unit.subject, under: rule)) else {
            if let key { self.guarantees.hopeless.insert(key) }
            return false
        }
        // Waiting saves no eviction if the unit would preempt meanwhile.
        guard
            time <= self.rules.now
                || !fits && self.mayPreemptNow(unit)
                    && self.victims(self.search(for: unit.subject, under: plain)) != nil
        else {
            self.guarantees.reclaimSeconds[unit.subject] = time
            return false
        }
        self.preempt(victims, for: unit, isForGuarantee: true)
        return true
    }

    mutating func mayPreemptNow(_ unit: DemandUnit) -> Bool {
        self.configuration.preempts && unit.ticket.mayPreempt
            && self.preemption.lowestPriority.map { Int($0) < Int(unit.priority) } == true
    }

    /// An elastic gang is due its minimum, and borrows for the rest if it may.
    private func leastThousandths(of unit: DemandUnit) -> Int {
        guard case .group(let top) = unit.subject, case let minimum = self.state.groups.podMinimum(of: top),
            minimum < unit.pods.count, self.obstacleToRecall(of: unit, [:]) == nil
        else { return unit.ticket.thousandths }
        return unit.pods.map { self.snapshot.pods[$0].cardThousandths }.sorted().suffix(minimum).reduce(0, +)
    }

    /// The shares once this plan's victims are gone, and the pods that wait only for that have started.
    mutating func sharesAfterPreemption() -> OwnerShares {
        var shares = self.currentShares()
        let holds = self.holds.all.filter(\.cause.isBeingCleared)
        for pod in holds.flatMap(\.pods) { shares.count(placed: self.snapshot.pods[pod], sign: 1) }
        for pod in holds.flatMap(\.awaited) { shares.count(self.snapshot.pods[pod], sign: -1) }
        return shares
    }

    /// Sets `isAboveGuarantee`.
    ///
    /// - Parameter assignments: Those of `placedPods`.
    func markBorrowers(among assignments: inout [Assignment]) {
        guard !self.rules.policy.guarantees.isEmpty, !assignments.isEmpty else { return }
        var shares = self.memory.shares ?? OwnerShares(self.rules.policy, of: self.snapshot.pods)
        var gangs: Set<Int> = []
        for (index, pod) in self.placedPods.enumerated() {
            let state = self.snapshot.pods[pod]
            defer { shares.count(placed: state, sign: 1) }
            guard state.usesDevices, state.yieldsToGuarantees,
                !shares.guarantees(
                    state.cardThousandths, to: self.rules.policy.owner(of: state), beforeJobs: state.goesBeforeJobs)
            else { continue }
            assignments[index].isAboveGuarantee = true
            gangs.insert(self.state.groups.topGroupByPod[pod])
        }
        gangs.remove(-1)
        for (index, pod) in self.placedPods.enumerated() where gangs.contains(self.state.groups.topGroupByPod[pod]) {
            assignments[index].isAboveGuarantee = true
        }
    }
}
