import PlacementSolver
package import SchedulingModel

/// The quick half of planning: places and preempts like `Planner`, but tries only the workloads that a change can
/// affect. It explains nothing.
///
/// Protocol of use: 1. `take` each new snapshot with its changes; 2. call `place`, and again while `hasWork`.
///
/// The solver's state holds the bound pods and the *active* workloads: those that are new or have changed, those that
/// are due for another try, and those to which the last plan gave capacity. A workload that gets none waits in the
/// `Backlog`.
package struct Placer: Sendable {
    private let configuration: PlannerConfiguration
    /// Holds decisions only during `place`.
    private var state = SolverState(ClusterSnapshot(nodes: [], pods: []).withFixedSlots)
    private var directory = WorkloadDirectory()
    private var backlog = Backlog()
    private var gain = CapacityGain()
    private var keeper = ReservationKeeper()
    private var resting: RestingRound?
    private var shares: OwnerShares
    private var running: RunningFirmPods
    /// See `QueueMemory.evictableCounts`.
    private var evictableCounts: [Int32: Int] = [:]
    private var victimBounds = VictimBounds()
    private var failedSearches: FailedSearches = FailedSearches()
    private var active: Set<Workload> = []
    /// Whether workloads are active that are not in `state` yet.
    private var hasRetries = false
    /// The number of plans in a row that have left out `overtakingWorkloads`.
    private var heldRounds = 0
    private var admitted = AdmittedPods()
    private var admittedGroups = AdmittedGroups()
    /// The nodes that the last plan assigned or reserved.
    private var plannedNodes: [PodKey: NodeName] = [:]
    /// How many plans have withdrawn places or reservations since anything other than a pending pod changed.
    private var revisionCount = 0
    /// How many workloads all plans so far have tried.
    package private(set) var trialCount = 0

    /// The most pods from the backlog that one plan tries. It bounds the time for which a new pod waits for them.
    private static let retriedPodLimit = 256
    /// The most plans in a row for which a workload waits for due ones of higher priority.
    private static let heldRoundLimit = 32
    /// The most workloads that stay active only because they would fit once the terminating pods are gone. One such
    /// pod can give hope to a whole backlog.
    private static let patientLimit = 32
    /// The most revisions between two changes of the cluster. Two plans could otherwise alternate for ever: a dry run
    /// or a standby replica applies neither, and the fair order depends on which workloads a plan tries.
    private static let revisionLimit = 8

    private var mayRevise: Bool { self.revisionCount < Self.revisionLimit }

    package init(configuration: PlannerConfiguration) {
        var configuration = configuration
        configuration.detail = .decisions
        configuration.searchesFixes = false
        self.configuration = configuration
        self.shares = OwnerShares(configuration.queue)
        self.running = RunningFirmPods(in: .empty, self.shares)
    }

    // MARK: Changes

    /// - Parameter changes: The difference from the previous snapshot. Only if it is nil is `snapshot` read.
    /// - Complexity: O(*k* log *n*) for *k* changes. Adding or removing a node renumbers the others.
    package mutating func take(_ snapshot: @autoclosure () -> ClusterSnapshot, after changes: SnapshotChanges?) {
        let changes = changes ?? self.allChanges(to: snapshot())
        if self.revisionCount > 0, !self.affectsOnlyPendingPods(changes) { self.allowRevisions() }
        var facts = changes
        (facts.pods, facts.removedPods) = ([], [])
        (facts.groups, facts.changedGroups, facts.removedGroups) = (nil, [], [])
        self.noteGroups(changes)
        self.noteNodes(changes)
        self.keeper.noteDisturbances(changes)
        if changes.budgets != nil { self.resting = nil }
        for pod in changes.pods { self.replace(pod.key, by: pod, &facts) }
        for key in changes.removedPods { self.replace(key, by: nil, &facts) }
        self.update(with: facts)
    }

    /// Counts revisions from zero again, and makes up for the trials that the limit has left out.
    private mutating func allowRevisions() {
        if !self.mayRevise {
            self.gain.noteEverywhere()
            self.keeper.wantCandidates()
        }
        self.revisionCount = 0
    }

    /// Whether nothing has changed but pods that stay pending. Most such changes follow from the placer's plans, as
    /// nominations and the avoided nodes do.
    private func affectsOnlyPendingPods(_ changes: SnapshotChanges) -> Bool {
        var others: SnapshotChanges = changes
        others.pods = []
        return others.isEmpty
            && changes.pods.allSatisfy {
                $0.schedulingPhase == .pending && self.directory[unbound: $0.key]?.schedulingPhase == .pending
            }
    }

    /// The difference between what was taken so far and a snapshot.
    private func allChanges(to snapshot: ClusterSnapshot) -> SnapshotChanges {
        let known = self.state.snapshot
        var changes = ClusterSnapshot(
            nodes: known.nodes, pods: known.pods.filter { $0.node != nil } + self.directory.unboundPods,
            topology: known.topology, budgets: known.budgets
        ).changes(to: snapshot)
        changes.groups = snapshot.groups
        return changes
    }

    private mutating func noteGroups(_ changes: SnapshotChanges) {
        var (changed, removed) = (changes.changedGroups, changes.removedGroups)
        if let all = changes.groups {
            let known = self.directory.gangs.groups
            (changed, removed) = (
                all.filter { known[$0.key] != $0 }, Array(Set(known.keys).subtracting(all.map(\.key)))
            )
        }
        guard !changed.isEmpty || !removed.isEmpty else { return }
        let gangs = self.directory.replaceGroups(by: changed, removing: removed)
        for gang in gangs { self.activate(.gang(gang)) }
        self.admittedGroups.noteChange(of: gangs)
    }

    private mutating func noteNodes(_ changes: SnapshotChanges) {
        if changes.topology != nil { self.gain.noteEverywhere() }
        guard !changes.nodes.isEmpty || !changes.removedNodes.isEmpty else { return }
        let known = self.state.snapshot
        let named: [(NodeName, NodeState?)] =
            changes.nodes.map { ($0.name, $0) } + changes.removedNodes.map { ($0, nil) }
        for (name, new) in named {
            let old = known.nodeIndex(of: name).map { known.nodes[$0] }
            self.directory.neighbours.replace(name, old, by: new)
            if new != nil { self.gain.note(name) }
            // The labels of a node say which pods share a domain with it, and a gang may have lost a member with its node.
            if let old, old.labels != new?.labels || old.isSpot != new?.isSpot { self.gain.noteEverywhere() }
        }
        if !changes.nodes.isEmpty { self.keeper.wantCandidates() }
    }

    /// Records a new, changed or removed pod, and adds it to `facts` if the solver's state has to follow.
    private mutating func replace(
        _ key: PodKey, by new: PodState?, _ facts: inout SnapshotChanges
    ) {
        let old =
            self.directory[unbound: key] ?? self.state.snapshot.podIndex(of: key).map { self.state.snapshot.pods[$0] }
        self.directory.replace(key, old, by: new)
        self.gain.note(from: old, to: new)
        if self.resting?.isDisturbed(by: old) == true || self.resting?.isDisturbed(by: new) == true {
            self.resting = nil
        }
        // Whether a Job may borrow can depend on the guaranteed work in the backlog.
        if old == nil, !self.configuration.queue.guarantees.isEmpty, let new,
            new.isBriefJob || new.jobRetries?.lossCount ?? 0 > 0
        {
            self.keeper.wantCandidates()
        }
        if let old, let new { self.gain.noteStart(from: old, to: new, in: self.state) }
        if let old { self.count(old, sign: -1) }
        if let new { self.count(new, sign: 1) }
        for pod in [old, new] {
            guard let pod, pod.node == nil || pod.group != nil else { continue }
            self.activate(self.directory.workload(of: pod))
        }
        let (oldGang, newGang) = (old?.node == nil ? nil : old?.group, new?.node == nil ? nil : new?.group)
        if oldGang != newGang { self.admittedGroups.noteChange(of: [oldGang, newGang].compactMap(\.self)) }
        if let new, new.node != nil {
            facts.pods.append(new)
        } else if let old, old.node != nil {
            self.admitted.noteUnbound(old)
        }
    }

    private mutating func count(_ pod: PodState, sign: Int) {
        self.shares.count(pod, sign: sign)
        guard pod.isEvictable else { return }
        let count = self.evictableCounts[pod.priority, default: 0] + sign
        self.evictableCounts[pod.priority] = count > 0 ? count : nil
    }

    private mutating func activate(_ workload: Workload) {
        self.backlog.remove(workload)
        self.failedSearches.forget(workload)
        self.keeper.noteChange(of: workload)
        self.admitted.noteChange(of: workload)
        self.active.insert(workload)
    }

    /// Applies changes of nodes and bound pods to the solver's state, and exchanges its pods without a node for those of
    /// the active workloads.
    private mutating func update(with facts: SnapshotChanges) {
        var changes = facts
        self.admitted.update(&changes, active: &self.active, self.directory)
        let gangs = Set(self.active.compactMap(\.gang))
        self.admittedGroups.update(&changes, of: self.state.snapshot, activeGangs: gangs, self.directory)
        guard !changes.isEmpty else { return }
        self.victimBounds.note(changes, in: self.state)
        self.running.update(&self.state, with: changes, self.shares)
        self.victimBounds.note(changes, in: self.state)
        if StateChecks.areEnabled { self.state.checkEquals(SolverState(self.state.snapshot)) }
    }

    /// Tries the workloads of these pods in the next plan, even if no change seems to help them.
    package mutating func retry(_ pods: [PodKey]) {
        for pod in pods.compactMap({ self.directory[unbound: $0] }) {
            let workload = self.directory.workload(of: pod)
            let hasFailed: Bool = self.failedSearches.forget(workload)
            if self.backlog.remove(workload) || self.keeper.noteChange(of: workload) || hasFailed {
                self.active.insert(workload)
                self.hasRetries = true
            }
        }
    }

    /// Looks at the reservations that a plan of the whole cluster has made, if they are not the placer's own.
    /// Does nothing once `revisionLimit` is reached.
    package mutating func reconsider(_ reservations: [Reservation]) {
        guard self.mayRevise else { return }
        let own = self.keeper.memory.reservations
        for reservation in reservations
        where !own.contains(where: { $0.workload == reservation.workload && $0.nodes == reservation.nodes }) {
            self.keeper.note(Set(reservation.nodes))
            self.retry(reservation.places.map(\.pod))
        }
    }

    // MARK: Placing

    /// Whether `place` has workloads to try, even if the cluster does not change.
    package var hasWork: Bool {
        self.hasRetries || self.backlog.hasDueWorkloads
            || (!self.gain.isEmpty || self.keeper.wantsCandidates) && !self.backlog.isEmpty
    }

    /// The pods that had no node in the last snapshot.
    package var waitingPodCount: Int { self.directory.unboundCount }

    /// Whether the pod had no node in the last snapshot.
    package func isWaiting(_ pod: PodKey) -> Bool { self.directory.unbound.keys.contains(pod) }

    /// Whether the pod had no node in the last snapshot, and the last plan has neither assigned nor reserved one.
    package func hasNoPlace(for pod: PodKey) -> Bool {
        self.isWaiting(pod) && self.plannedNodes[pod] == nil
    }

    /// Whether the group's gang was refused, and waits for a change.
    package func isInBacklog(_ group: PodGroupKey) -> Bool {
        self.backlog.contains(.gang(self.directory.gangs.gang(of: group)))
    }

    /// When `place` must be called again because a workload has waited too long, in seconds since 1970.
    package var nextOverdueSeconds: Int64? { self.keeper.nextOverdueSeconds }

    /// Plans the active workloads. The plan has their assignments, preemptions and reservations, and those that were set
    /// aside.
    ///
    /// - Parameters:
    ///   - now: Seconds since 1970; 0 if unknown.
    ///   - foreignPods: See `PlannerConfiguration.foreignPods`.
    ///   - extenderPods: See `PlannerConfiguration.extenderPods`.
    ///   - buyableDevices: See `PlannerConfiguration.buyableDevices`.
    ///   - purchaseTerms: See `PlannerConfiguration.purchaseTerms`.
    /// - Throws: `RefusedPlan` as `Planner.plan` does. The workloads then wait for the next change.
    package mutating func place(
        atSeconds now: Int64 = 0, foreignPods: Set<PodKey> = [], extenderPods: Set<PodKey> = [],
        buyableDevices: [BuyableDevices] = [], purchaseTerms: PurchaseTerms? = nil
    ) throws(RefusedPlan) -> Plan {
        var configuration = self.configuration
        (configuration.foreignPods, configuration.buyableDevices) = (foreignPods, buyableDevices)
        (configuration.extenderPods, configuration.purchaseTerms) = (extenderPods, purchaseTerms)
        let rules = QueueRules(configuration, atSeconds: now)
        if self.nextOverdueSeconds ?? .max <= now { self.allowRevisions() }
        let (due, priorityLeft) = self.takeDue(rules)
        let candidates: [Workload] = self.keeper.takeCandidates(from: &self.backlog, self.shares, rules)
        self.active.formUnion(candidates)
        // No due workload has a priority below `priorityLeft`, so these need no check.
        let held = priorityLeft.map { self.overtakingWorkloads(of: $0) } ?? []
        self.active.formUnion(due)
        self.heldRounds = held.isEmpty ? 0 : self.heldRounds + 1
        self.active.subtract(held)
        if !due.isEmpty || !candidates.isEmpty || !held.isEmpty || self.hasRetries {
            self.update(with: SnapshotChanges())
        }
        self.hasRetries = !held.isEmpty
        var round = PlacementRound()
        defer {
            self.settle(round, rules)
            self.active.formUnion(held)
        }
        guard !self.active.isEmpty else { return round.plan }
        var memory = self.keeper.memory
        (memory.shares, memory.evictableCounts) = (self.shares, self.evictableCounts)
        (memory.victimBounds, memory.firmPods) = (self.victimBounds, self.running.firm)
        memory.failedSearches = self.failedSearches
        if !rules.policy.guarantees.isEmpty {
            memory.backlog = self.backlog.oldestTickets { workload in
                foreignPods.isEmpty
                    || !self.directory.unboundPods(of: workload).contains { foreignPods.contains($0.key) }
            }
        }
        if self.active.contains(where: \.isGang) { self.state.prepareForGangs() }
        if memory.isSettled, foreignPods.isEmpty, let known = self.resting?.round(for: self.active, atSeconds: now),
            known.plan.reservations == memory.reservations
        {
            if StateChecks.areEnabled {
                let planned = try self.decide(configuration, memory, atSeconds: now)
                precondition(
                    planned.nodes == known.nodes && Set(planned.plan.reservations) == Set(known.plan.reservations),
                    "a repeated round differs from a planned one")
            }
            round = known
            return round.plan
        }
        memory.needs = self.backlog.needs(pods: self.directory.unboundPods)
        self.trialCount += self.active.count
        self.resting = nil
        round = try self.decide(configuration, memory, atSeconds: now)
        if rules.policy.guarantees.isEmpty { self.resting = RestingRound(after: round, atSeconds: now) }
        (self.victimBounds, self.failedSearches) = (round.victimBounds, round.failedSearches)
        return round.plan
    }

    /// Plans in the storage of `state`, and leaves it as it was.
    private mutating func decide(
        _ configuration: PlannerConfiguration, _ memory: QueueMemory, atSeconds now: Int64
    ) throws(RefusedPlan) -> PlacementRound {
        let original = self.state.hasIrregularClaims ? self.state : nil
        self.state.deallocateAbandonedClaims()
        defer {
            self.state.forgetShapes()
            self.state.forgetContradictions()
            if let original { self.state = original }
        }
        let snapshot = self.state.snapshot
        return try PlacementRound(&self.state, configuration, memory, atSeconds: now) {
            self.directory.excerpt(of: snapshot, for: $0, after: $1)
        }
    }

    /// Removes the workloads from the backlog that the changes may have helped.
    ///
    /// - Returns: Also the highest priority of the workloads that are left for the next plan.
    private mutating func takeDue(_ rules: QueueRules) -> (taken: [Workload], priorityLeft: Int32?) {
        defer { self.gain = CapacityGain() }
        if !self.gain.nodes.isEmpty || self.gain.isEverywhere { self.keeper.note(self.gain.nodes) }
        if !rules.policy.guarantees.isEmpty, !self.gain.nodes.isEmpty { self.keeper.wantCandidates() }
        guard self.backlog.hasDueWorkloads || !self.gain.isEmpty && !self.backlog.isEmpty else { return ([], nil) }
        let free: FreeAmounts = FreeAmounts(self.state)
        self.backlog.makeDue(self.gain.helped(among: self.backlog.forms, in: self.state.snapshot, free))
        return self.backlog.takeDue(podLimit: Self.retriedPodLimit, self.shares, rules) { free.workloadCount($0) }
    }

    /// The active workloads that have no capacity yet, and could take it from a due workload of this priority.
    private func overtakingWorkloads(of priority: Int32) -> [Workload] {
        guard self.heldRounds < Self.heldRoundLimit else { return [] }
        return self.active.filter { workload in
            // The directory would first have to collect the members of a gang.
            !self.admitted[workload].contains { $0.priority >= priority }
                && self.directory.unboundPods(of: workload).allSatisfy { pod in
                    pod.priority < priority && pod.nominatedNode == nil && self.plannedNodes[pod.key] == nil
                }
        }
    }

    /// Moves the workloads that got no capacity to the backlog.
    private mutating func settle(_ round: PlacementRound, _ rules: QueueRules) {
        let endsReservation: Bool = self.keeper.settle(round, triesOthers: self.mayRevise)
        if self.mayRevise {
            self.noteWithdrawnPlaces(round)
            if endsReservation || !self.gain.isEmpty { self.revisionCount += 1 }
        }
        self.plannedNodes = round.nodes
        var patient: Set<Workload> = []
        for key in round.patientPods where patient.count < Self.patientLimit {
            if let pod = self.directory[unbound: key] { patient.insert(self.directory.workload(of: pod)) }
        }
        for workload in self.active.subtracting(patient) {
            let pods = self.admitted[workload]
            let isWaitedFor = pods.contains {
                round.nodes[$0.key] != nil || $0.nominatedNode != nil || $0.boughtNode != nil
            }
            guard !isWaitedFor, case let pending = pods.filter({ $0.schedulingPhase == .pending }), !pending.isEmpty
            else { continue }
            let hasStandIns = round.plan.reservations.contains { $0.workload == workload }
            let isSpecial =
                hasStandIns
                || pending.contains { pod in
                    round.plan.setAside.contains { $0.pods.contains(pod.key) }
                        || self.state.snapshot.podIndex(of: pod.key).map { self.state.mayBeKeptAway($0) } ?? false
                }
            self.active.remove(workload)
            let ticket = QueueTicket(pending, self.configuration.queue)
            self.keeper.noteWaiting(ticket, rules)
            self.backlog.add(
                workload,
                as: WorkloadForm(workload, pending: pending, isSpecial: isSpecial, self.directory, rules.policy),
                with: ticket)
        }
    }

    /// The last plan may have refused other workloads because of a pod that this one puts elsewhere.
    private mutating func noteWithdrawnPlaces(_ round: PlacementRound) {
        for (key, node) in self.plannedNodes where round.nodes[key] != node {
            let pod = self.state.snapshot.podIndex(of: key).map { self.state.snapshot.pods[$0] }
            guard pod?.node != node else { continue }
            if let pod, !pod.keepsOthersAway { self.gain.note(node) } else { self.gain.noteEverywhere() }
        }
    }
}
