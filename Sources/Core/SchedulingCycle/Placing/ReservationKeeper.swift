import SchedulingModel

/// Carries the reservations from one round of a `Placer` to the next, and knows when other workloads may get one.
struct ReservationKeeper: Sendable {
    private(set) var memory = QueueMemory()
    /// When a workload of the backlog will have waited too long. May be too early.
    private(set) var nextOverdueSeconds: Int64?
    /// Whether a workload of the backlog may get a reservation that it could not get before.
    private(set) var wantsCandidates = false

    /// Notes that capacity has become free on these nodes, or that they suit a reservation better for another reason.
    mutating func note(_ nodes: Set<NodeName>) {
        guard !self.memory.reservations.isEmpty else { return }
        self.memory.changedNodes.formUnion(nodes)
        self.memory.isSettled = false
        // If the workload starts now, the next one must reserve before the others take the remaining capacity.
        self.wantsCandidates = true
    }

    /// Notes the changes after which reservations must be verified again.
    mutating func noteDisturbances(_ changes: SnapshotChanges) {
        guard !self.memory.reservations.isEmpty else { return }
        if changes.topology != nil { self.memory.areIsolated = false }
        self.memory.disturbedNodes.formUnion(changes.nodes.map(\.name) + changes.removedNodes)
        for pod in changes.pods {
            guard let node = pod.node else { continue }
            self.memory.disturbedNodes.insert(node)
            if !pod.concernsOnlyItsNode { self.memory.areIsolated = false }
        }
    }

    /// Notes that nodes have joined or changed, or that an owner may have fallen below its guarantee.
    mutating func wantCandidates() { self.wantsCandidates = true }

    /// Notes that the pod, or another member of its gang, has changed or deserves a trial.
    ///
    /// - Returns: Whether its workload has a reservation.
    @discardableResult
    mutating func noteChange(of workload: Workload) -> Bool {
        let isHolder = self.memory.reservations.contains { $0.workload == workload }
        if isHolder { self.memory.isSettled = false }
        return isHolder
    }

    mutating func noteWaiting(_ ticket: QueueTicket, _ rules: QueueRules) {
        guard let time = rules.nextReviewSeconds(of: ticket) else { return }
        self.nextOverdueSeconds = min(time, self.nextOverdueSeconds ?? time)
    }

    /// The workloads of the backlog that the next round must try for a reservation.
    mutating func takeCandidates(from backlog: inout Backlog, _ shares: OwnerShares, _ rules: QueueRules) -> [Workload]
    {
        guard self.wantsCandidates || self.nextOverdueSeconds.map({ $0 <= rules.now }) ?? false else { return [] }
        self.wantsCandidates = false
        let candidates = backlog.takeReservationCandidates(rules) + backlog.takeGuaranteed(shares, rules)
        self.nextOverdueSeconds = backlog.nextOverdueSeconds(rules)
        return candidates
    }

    /// Stores the reservations of a round.
    ///
    /// - Returns: Whether a workload no longer has its reservation.
    @discardableResult
    mutating func settle(_ round: PlacementRound, triesOthers: Bool) -> Bool {
        let reservations: [Reservation] = round.plan.queueReservations
        let holders: Set<Workload?> = Set(reservations.map(\.workload))
        let formerHolders: Set<Workload?> = Set(self.memory.reservations.map(\.workload))
        // The next workload may reserve in place of one that has started, or beside a new one.
        if triesOthers, holders != formerHolders { self.wantsCandidates = true }
        self.memory = QueueMemory(
            reservations: reservations, isSettled: true, areIsolated: round.hasIsolatedReservations)
        return !formerHolders.isSubset(of: holders)
    }
}

extension Reservation {
    var workload: Workload? { self.group.map(Workload.gang) ?? self.places.first.map { .pod($0.pod) } }
}
