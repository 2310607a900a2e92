import PlacementSolver
import SchedulingModel

/// The working state of one cycle.
struct PlanningCycle {
    var state: SolverState
    let configuration: PlannerConfiguration
    /// The workloads that were pending before any decision, in the order of packing.
    private(set) var demand: [DemandUnit] = []
    /// In the order of the decisions.
    var placedPods: [Int] = []
    /// The cluster before any decision. Empty in a cycle that only decides.
    @Indirect private var facts: SolverState
    var explainer: Explainer
    let rules: QueueRules
    var memory = QueueMemory()
    var reservations: Reservations
    var holds = NodeHolds()
    /// The stand-ins whose priority has not had its turn yet. The highest priority is last.
    var unreservedStandIns: [DemandUnit] = []
    private(set) var lowestPendingPriority = Int.max
    var preemption: PreemptionRecord
    var preemptionLimitReached = false
    var guarantees = GuaranteeRecord()
    var extraMembers = ExtraMembers()
    /// The state in which a gang with the key last found no room.
    private var refusedGangs: [WorkloadKey: SolverState.Checkpoint] = [:]

    private static let noFacts: Indirect<SolverState> = Indirect(wrappedValue: .empty)

    /// - Parameters:
    ///   - facts: The compiled snapshot, without any decisions.
    ///   - now: Seconds since 1970; 0 if unknown.
    init(_ facts: SolverState, _ configuration: PlannerConfiguration, atSeconds now: Int64 = 0) {
        self.init(deciding: facts, configuration, atSeconds: now)
        // A fix may move running pods, and each search for one has its own copy of the state.
        if configuration.searchesFixes, configuration.diagnosedPods?.isEmpty != true, !self.state.demand().isEmpty {
            self.state.indexSelectedLabels()
        }
        self._facts = Indirect(wrappedValue: self.state)
        self.explainer = Explainer(facts: self.state, configuration: configuration, rules: self.rules)
    }

    /// A cycle that explains and reports nothing. It keeps no second state, so its decisions copy no table.
    init(deciding state: consuming SolverState, _ configuration: PlannerConfiguration, atSeconds now: Int64) {
        self.rules = QueueRules(configuration, atSeconds: now)
        (state.nowSeconds, state.restartSeconds) = (now, configuration.stopPrices.restartSeconds)
        state.compileShapesOfDemand()
        state.forecastBatch()
        self.configuration = configuration
        self._facts = Self.noFacts
        self.explainer = .silent
        self.preemption = PreemptionRecord(state.snapshot, configuration)
        self.reservations = Reservations(state, awaitsTermination: configuration.preempts)
        self.state = consume state
    }

    var snapshot: ClusterSnapshot { _read { yield self.state.snapshot } }

    /// Places the pending pods and gangs in order, and repeats while a round places any pod. Only two kinds are tried
    /// again: those that depend on other pods, and those whose claims made kube-scheduler's allocator fail on a device
    /// that has since been allocated.
    mutating func placeDemand(without containment: Containment = Containment()) {
        let keys: WorkloadKeys = WorkloadKeys()
        self.demand = DemandUnit.all(&self.state, self.rules, keys)
        let admitted: [DemandUnit] = self.demand.filter { unit in
            guard let explanation = containment.explanation(of: unit.subject) else { return true }
            self.explainer.note(unit.pods, explanation)
            return false
        }
        self.spareNodes(ofWaiting: admitted)
        var queue: DemandQueue = DemandQueue(admitted)
        self.lowestPendingPriority = queue.lowestPriority ?? .max
        self.unreservedStandIns = DemandUnit.standIns(&self.state, self.rules, keys)
        self.giveTurns(to: admitted)
        var before: Int
        repeat {
            before = self.placedPods.count
            let waiting: [DemandUnit] = self.placed(round: queue.takeRound())
            self.reservations.endRound()
            if !waiting.isEmpty { queue.requeue(self.worthAnotherTry(waiting)) }
        } while self.placedPods.count > before && !queue.isEmpty
        self.dropNeedlessEvictions()
        self.reserveForStandIns(downTo: .min)
    }

    private mutating func worthAnotherTry(_ units: [DemandUnit]) -> [DemandUnit] {
        let reserved: PodBitset = PodBitset(self.reservations.pods)
        var hasOutlivedFailures = false
        let again = units.filter { unit in
            guard !unit.pods.contains(where: reserved.contains) else { return false }
            let mayFit =
                self.configuration.detail == .reasons
                && unit.pods.contains { self.explainer.hasOutlivedFailure($0, in: self.state) }
            hasOutlivedFailures = hasOutlivedFailures || mayFit
            return mayFit || unit.dependsOnOthers
        }
        if hasOutlivedFailures { self.explainer.forgetRefusals() }
        return again
    }

    /// Tries the units in the order of their turns. Returns those that found no node.
    private mutating func placed(round: [(priority: Int, units: ArraySlice<DemandUnit>)]) -> [DemandUnit] {
        var tiers: [(priority: Int, units: ArraySlice<DemandUnit>)] = round
        let last: Int = self.guarantees.claimants.lowestPriority ?? .max
        // The work of that priority may be in the backlog, or have had its turn in an earlier round.
        if last < .max, case let index = tiers.partitionPoint({ $0.priority > last }),
            index == tiers.count || tiers[index].priority < last
        {
            tiers.insert((last, []), at: index)
        }
        var (waiting, loans): ([DemandUnit], [DemandUnit]) = ([], [])
        for (priority, all) in tiers {
            self.reservations.reserve(ahead: priority, in: &self.state)
            self.extraMembers.removeAll()
            self.reserveForStandIns(downTo: priority)
            var units: ArraySlice<DemandUnit> = all
            let withheld: [DemandUnit] = self.takeWithheld(from: &units)
            units = self.replacingStandIns(by: self.takingBoughtNodes(self.followingMoves(units)))
            units = self.servingGuarantees(units, preemptors: self.bookFreedNodes(of: units), aheadOf: loans)
            for unit in withheld { self.keepRealReservation(of: unit) { $0 != .priority } }
            if priority > last {
                loans += units.filter { $0.turn.claim == .loan }
                units.removeAll { $0.turn.claim == .loan }
            } else if !loans.isEmpty {
                var queue: DemandQueue = DemandQueue(exchange(&loans, with: []))
                for tier in queue.takeRound() {
                    self.extraMembers.removeAll()
                    self.reservations.reserve(ahead: priority, in: &self.state)
                    waiting += self.placed(tier: self.permittingLoans(tier.units))
                }
                self.extraMembers.removeAll()
                self.reservations.reserve(ahead: priority, in: &self.state)
            }
            waiting += self.placed(tier: units)
            for unit in withheld { self.keepRealReservation(of: unit) { $0 == .priority } }
        }
        return waiting
    }

    /// Tries each of the units, which have equal turns. Returns those that found no node.
    private mutating func placed(tier: ArraySlice<DemandUnit>) -> [DemandUnit] {
        let patient: [DemandUnit.Subject] = self.reservations.cancel(ofPatients: tier, in: &self.state)
        defer { self.reservations.reserve(forPatients: patient, in: &self.state) }
        // A loan still goes before the capacity that is kept for lower priorities, except a claimant's new machines.
        let claimants: [String: Int] = self.guarantees.claimants.lowestPriorities
        let lower: [NodeHolds.Hold] = self.holds.all.filter {
            $0.standIn != nil && $0.unit.priority < tier.first?.priority ?? .min
                && ($0.cause != .newNodes || claimants[$0.unit.ticket.owner] == nil)
        }
        var waiting: [DemandUnit] = []
        _ = self.lifting(lower) { cycle in
            waiting = cycle.placingPreemptorsFirst(tier) { $0.placedBeyondGuarantees($1) }
            return waiting.isEmpty
        }
        return waiting
    }

    private mutating func placedBeyondGuarantees(_ units: ArraySlice<DemandUnit>) -> [DemandUnit] {
        let (others, younger) = self.placingConfined(units)
        defer { for unit in younger { _ = self.reserveNodes(for: unit, becauseOf: .longWait) } }
        if self.rules.reserves || self.rules.policy.order != .size { return self.placedInOrder(others) }
        let waiting = self.preempting(self.borrowing(self.packed(others)))
        self.explainReservedCapacity(to: waiting)
        return waiting
    }

    /// Places units of one priority one by one, in their order. Returns those that found no node.
    ///
    /// A single pod that was refused is tried again after the others: one of them may be the pod that it follows, and
    /// its reason must describe the capacity that they leave.
    mutating func packed(_ units: ArraySlice<DemandUnit>) -> [DemandUnit] {
        let refused: [DemandUnit] = units.filter { !self.placeAlone($0) }
        return refused.filter { $0.singlePod == nil || !self.placeAlone($0) }
    }

    /// Tries to place one pod or gang, and returns whether all of its pods have a node. With `StateChecks`, also
    /// checks the solver's incrementally updated totals against a full recount.
    mutating func placeAlone(_ unit: DemandUnit) -> Bool {
        let before = self.placedPods.count
        defer {
            if self.placedPods.count > before, self.configuration.recountsEachStep, StateChecks.areEnabled {
                self.state.checkInvariants()
            }
        }
        switch unit.subject {
        case .pod(let pod):
            return self.placeSingle(pod)
        case .group(let group):
            guard !self.preemption.victimGroups.contains(group) else {
                self.explainer.noteYielding(unit.pods)
                return false
            }
            if case .noRoom = self.placeGroup(group, unit.pods, key: unit.key(in: &self.state)) {
                self.placeInsteadOfExtraMembers(group, unit.pods)
            } else if !self.extraMembers(of: group).isEmpty {
                self.extraMembers.add(group, unit.pods)
            }
            return unit.pods.allSatisfy { self.state.node(of: $0) != nil }
        }
    }

    /// Places the pod on the best node and returns true. If no node fits, records the reason and returns false.
    private mutating func placeSingle(_ pod: Int) -> Bool {
        if self.explainer.reuseRefusal(of: pod, by: &self.state) { return false }
        guard let candidate = self.state.bestNode(for: pod) else {
            self.explainer.explain(pod, refusedBy: &self.state)
            return false
        }
        self.place(pod, candidate)
        return true
    }

    mutating func place(_ pod: Int, _ candidate: Candidate) {
        self.state.assume(pod, candidate)
        self.notePlaced([pod])
    }

    /// Makes these assumed pods a part of the plan.
    mutating func notePlaced(_ pods: [Int]) {
        self.placedPods += pods
        self.explainer.forget(pods)
    }

    var gangQuery: GangQuery {
        var query = GangQuery()
        query.stepLimit = self.configuration.gangStepLimit
        return query
    }

    /// Places pending members, and records why the others wait.
    @discardableResult
    mutating func placeGroup(_ group: Int, _ pods: [Int], key: WorkloadKey? = nil) -> GangOutcome {
        let isRefused = key.flatMap { self.refusedGangs[$0] } == self.state.checkpoint
        let outcome = isRefused ? .noRoom : self.state.placeGroup(group, self.gangQuery)
        if let key, !isRefused, outcome == .noRoom { self.refusedGangs[key] = self.state.checkpoint }
        if case .satisfied(let placed) = outcome {
            self.notePlaced(placed)
        }
        guard self.configuration.detail > .decisions else { return outcome }
        let waiting = isRefused ? pods : pods.filter { self.state.node(of: $0) == nil }
        if !waiting.isEmpty { self.explainer.explain(outcome, of: group, waiting, key: key, refusedBy: self.state) }
        return outcome
    }

    // MARK: The plan

    mutating func makePlan(before: ClusterFigures) -> Plan {
        var plan = Plan()
        plan.reservations = self.heldReservations
        self.reservations.withdraw(from: &self.state)
        var ranks = MemberRanks(self.state.groups)
        plan.assignments = self.assignments(&ranks)
        plan.groups = self.groupPlacements(&ranks)
        plan.spreadGangs = self.spreadGangs()
        plan.deferredPreemptors = self.preemption.deferredPods.map { self.snapshot.pods[$0].key }
        if !self.rules.policy.guarantees.isEmpty {
            plan.shares = self.reportedShares()
            plan.owedOwners = self.guarantees.owedOwners
        }
        self.explainer.markClaimFixes(after: self.state)
        self.explainRollouts()
        let pending = self.explainer.pendingPods()
        plan.pending = pending.entries
        // The fix would be to evict the work that the purchase spares.
        let deferred: Set<Int> = Set(self.preemption.deferredPods)
        for (position, pod) in pending.pods.enumerated() {
            if deferred.contains(pod) { plan.pending[position].fix = nil }
            // A trial asks what the nodes allow.
            guard self.configuration.trial == nil, let wait = self.snapshot.pods[pod].wait else { continue }
            plan.pending[position] = wait.report(plan.pending[position])
        }
        plan.summary = self.summary(before: before)
        plan.summary.pendingPods = plan.pending.count
        if self.configuration.isReported { self.addFreeCapacity(for: pending.pods, to: &plan) }
        self.addQueue(to: &plan)
        return plan
    }

    /// In the order of the decisions.
    mutating func assignments(_ ranks: inout MemberRanks) -> [Assignment] {
        var assignments = self.placedPods.map { self.assignment(of: $0, rank: ranks.rank(of: $0, in: self.snapshot)) }
        self.addTerms(to: &assignments)
        return assignments
    }

    /// The pod's node and devices in this plan.
    func assignment(of pod: Int, rank: Int? = nil) -> Assignment {
        var assignment = Assignment(
            pod: self.snapshot.pods[pod].key, node: self.snapshot.nodes[self.state.node(of: pod) ?? 0].name,
            devices: self.state.devices(of: pod), rank: rank)
        assignment.claimedDevices = self.state.claimedDevices(of: pod)
        assignment.borrowedUntilSeconds = self.holds.borrowedUntilSeconds[pod]
        return assignment
    }

    private mutating func summary(before: ClusterFigures) -> PlanSummary {
        let after = self.state.hasDecisions ? ClusterFigures(self.state) : before
        var summary = PlanSummary()
        summary.nodeCount = self.snapshot.nodes.count
        summary.acceleratorsAllocatable = after.allocatable
        summary.acceleratorsAllocatedBefore = before.allocated
        summary.acceleratorsAllocatedAfter = after.allocated
        if self.configuration.isReported { summary.fragmentedAccelerators = self.state.fragmentedDevices() }
        summary.placedPods = self.placedPods.count
        summary.searchLimitReached = self.state.searchLimitReached || self.preemptionLimitReached
        summary.fixLimitReached = self.explainer.fixLimitReached
        for pod in self.facts.podsWithoutNode() {
            switch self.snapshot.pods[pod].schedulingPhase {
            case .gatedElsewhere: if self.snapshot.pods[pod].standIn == nil { summary.gatedElsewhere += 1 }
            case .foreignScheduler: summary.foreignScheduler += 1
            case .bound, .pending, .invalid: break
            }
        }
        if self.configuration.trial == nil { summary.demand = self.servedDemand() }
        return summary
    }

    private func servedDemand() -> ServedDevices {
        var facts = self.facts
        let demand = facts.demand()
        return facts.servedDevices(of: demand, provesBound: self.configuration.provesBound) {
            self.state.node(of: $0) != nil
        }
    }
}

/// Devices in the whole cluster: the total, and how many are in use.
struct ClusterFigures {
    let allocatable: Int
    let allocated: Int

    init(_ state: SolverState) {
        let (idle, all) = state.deviceCounts()
        self.allocatable = all
        self.allocated = all - idle
    }
}
