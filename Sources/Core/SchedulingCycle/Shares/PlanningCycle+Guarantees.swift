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
    /// The running pods of `countingFirmPods`. Nil until first needed.
    var firmPods: [Int]?
}

/// Gives owners their guarantees, and lends these only to work that can give them back.
extension PlanningCycle {
    /// Places the units that stay within their guarantees, or finds them victims.
    ///
    /// - Returns: The units that go on to the queue's order.
    mutating func servingGuarantees(_ units: ArraySlice<DemandUnit>) -> ArraySlice<DemandUnit> {
        guard !self.rules.policy.guarantees.isEmpty else { return units }
        // A gang that has lost members goes first in any case.
        let isResuming = { [rules = self.rules] (unit: DemandUnit) in
            unit.isBegun && rules.cause(for: unit.ticket) == .lostMember
        }
        let own = units.filter { $0.ticket.thousandths > 0 && !self.isForeign($0) }
        let resuming = own.filter(isResuming)
        let incomplete = self.placeOverdue(resuming).refused
        self.guarantees.served.formUnion(Set(resuming.map(\.subject)).subtracting(incomplete.map(\.subject)))
        let reserved = Set(own.flatMap(self.reservedNodes))
        let unreserved = reserved.isEmpty ? nil : NodeBitset(capacity: self.state.nodeCount) { !reserved.contains($0) }
        var shares = self.sharesAfterPreemption()
        // Those that have victims already keep their place.
        for stage in [own.filter(\.isNominated), own.filter { !$0.isNominated }] {
            let before = shares
            before.offer(stage.filter { !isResuming($0) }) { unit in
                let (placedCount, holdCount) = (self.placedPods.count, self.holds.all.count)
                guard shares.guarantees(self.leastThousandths(of: unit), to: unit.ticket.owner),
                    self.serve(guaranteed: unit, first: unit.isNominated ? nil : unreserved, shares)
                else { return false }
                self.guarantees.served.insert(unit.subject)
                for pod in self.placedPods.dropFirst(placedCount) {
                    shares.count(placed: self.snapshot.pods[pod], sign: 1)
                }
                if self.holds.all.count != holdCount { shares = self.sharesAfterPreemption() }
                return true
            }
        }
        self.refuseLoans(to: own.filter { !$0.isBegun && !self.guarantees.served.contains($0.subject) }, shares)
        return units.filter {
            !self.guarantees.served.contains($0.subject) && self.guarantees.refused[$0.subject] == nil
        }[...]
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
            time <= self.rules.now || self.configuration.explains || self.mayPreemptNow(unit),
            self.preemption.steps.allowance(for: unit.subject) > 0,
            !self.isAlreadySatisfied(unit), case let key = WorkloadKey(unit, &self.state),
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

    private mutating func mayPreemptNow(_ unit: DemandUnit) -> Bool {
        self.configuration.preempts && unit.ticket.mayPreempt
            && self.preemption.lowestPriority.map { Int($0) < Int(unit.priority) } == true
    }

    /// Keeps the units that Berth could not stop off the guarantees of others.
    private mutating func refuseLoans(to units: [DemandUnit], _ before: OwnerShares) {
        var jobPodCounts = before.podCountByJob
        var obstacles: [DemandUnit.Subject: Protection] = [:]
        for unit in units {
            obstacles[unit.subject] = self.obstacleToRecall(of: unit, jobPodCounts)
            for pod in unit.pods { jobPodCounts[self.snapshot.pods[pod].controller, default: 0] += 1 }
        }
        guard !obstacles.isEmpty else { return }
        let buyable = self.configuration.buyableDeviceCount
        let fixed = buyable == 0 ? 0 : self.state.cardCount { $0.labels[NodePool.label] == nil }
        let total = 1000 * max(self.state.cardCount(), fixed + buyable)
        var (shares, refusals) = (self.countingFirmPods(in: before), RefusedWorkloads())
        before.offer(units.filter { obstacles[$0.subject] != nil }) { unit in
            let (size, owner) = (unit.ticket.thousandths, unit.ticket.owner)
            // A pod without a retry of its own also makes the rest of its Job firm, so all of the owner's jobs count.
            let jobs =
                obstacles[unit.subject] == .retries ? max(0, shares.held(by: owner) - shares.heldFirst(by: owner)) : 0
            guard shares.spares(size + jobs, for: owner, of: total) else {
                let most = shares.guarantee(of: owner) + shares.unguaranteed(of: total)
                self.refuseLoan(to: unit, hasBudget: obstacles[unit.subject] == .budget, mostThousandths: most)
                return false
            }
            // A workload that can get no room must not keep the others waiting.
            guard
                unit.isNominated || self.rules.goesFirst(unit.ticket) || self.mayPreemptNow(unit)
                    || refusals.attempt(unit, in: &self.state, { PreemptionSearch.fits(unit.subject, on: &$0) })
            else { return false }
            shares.add(size, to: owner, isFirm: true)
            return true
        }
    }

    /// Also counts the pods as firm that a disruption budget covers, or whose Job lacks the retries for their eviction.
    ///
    /// - Complexity: One pass over the pods for each plan.
    private mutating func countingFirmPods(in before: OwnerShares) -> OwnerShares {
        guard !self.snapshot.budgets.isEmpty || !before.podCountByJob.isEmpty else { return before }
        let pods = self.snapshot.pods
        func isFirm(_ pod: PodState) -> Bool {
            guard pod.usesDevices else { return false }
            let lacksRetries =
                pod.evictionsLeftInJob.map { $0 < before.podCountByJob[pod.controller, default: 0] } ?? false
            return lacksRetries && !pod.stopCost.hasConsent || self.hasBudget(pod)
        }
        let running = self.guarantees.firmPods ?? pods.indices.filter { pods[$0].node != nil && isFirm(pods[$0]) }
        self.guarantees.firmPods = running
        let starting = self.placedPods + self.holds.all.filter(\.cause.isBeingCleared).flatMap(\.pods)
        var shares = before
        for pod in running + starting.filter({ isFirm(pods[$0]) }) { shares.countAsFirm(pods[pod]) }
        return shares
    }

    /// - Parameter most: What its owner may hold for good.
    private mutating func refuseLoan(to unit: DemandUnit, hasBudget: Bool, mostThousandths most: Int) {
        let (size, owner) = (unit.ticket.thousandths, unit.ticket.owner)
        self.guarantees.refused[unit.subject] = size > most ? .exceedsShare : .awaitsOwnShare
        let wait =
            size > most
            ? "it needs \((size + 999) / 1000) GPU\(size > 1000 ? "s" : ""), "
                + "and can never fit in the \(most / 1000) that \(owner) may use"
            : "it waits for the share of \(owner)"
        let remedy =
            hasBudget
            ? "take its pods out of their PodDisruptionBudget"
            : "annotate its pods with \(StopCost.consentKey): \"true\""
        let detail =
            "Berth may not stop this work, so it borrows no other team's guarantee; \(wait); to borrow, \(remedy)"
        self.explainer.note(
            unit.pods, Diagnosis.Explanation(reason: .aboveGuarantee, evidence: Evidence(detail: detail)))
    }

    /// Why Berth could not take a borrowed guarantee back from the unit; nil if it could.
    ///
    /// - Parameter jobPodCounts: The other pods of each Job, which share its retries.
    private func obstacleToRecall(of unit: DemandUnit, _ jobPodCounts: [ControllerKey: Int]) -> Protection? {
        let pods = unit.pods.map { self.snapshot.pods[$0] }
        if pods.contains(where: self.hasBudget) { return .budget }
        guard pods.allSatisfy(\.yieldsToGuarantees) else { return .endsWork }
        let lacksRetries = pods.contains { pod in
            !pod.stopCost.hasConsent && pod.evictionsLeftInJob ?? .max <= jobPodCounts[pod.controller, default: 0]
        }
        return lacksRetries ? .retries : nil
    }

    private func hasBudget(_ pod: PodState) -> Bool { self.snapshot.budgets.contains { $0.covers(pod) } }

    /// An elastic gang is due its minimum, and borrows for the rest if it may.
    private func leastThousandths(of unit: DemandUnit) -> Int {
        guard case .group(let top) = unit.subject, case let minimum = self.state.groups.podMinimum(of: top),
            minimum < unit.pods.count, self.obstacleToRecall(of: unit, [:]) == nil
        else { return unit.ticket.thousandths }
        return unit.pods.map { self.snapshot.pods[$0].cardThousandths }.sorted().suffix(minimum).reduce(0, +)
    }

    /// The shares once this plan's victims are gone, and the pods that wait only for that have started.
    private mutating func sharesAfterPreemption() -> OwnerShares {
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
                !shares.guarantees(state.cardThousandths, to: self.rules.policy.owner(of: state))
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
