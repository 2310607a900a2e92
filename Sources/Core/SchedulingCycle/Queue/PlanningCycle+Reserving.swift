import PlacementSolver
import SchedulingModel

/// Reserves nodes for workloads that would otherwise lose each freed device to smaller or newer ones.
extension PlanningCycle {
    /// A reservation that waits longer than this for a pod does not count towards `NodeHolds.holderLimit`.
    private static let longDrainSeconds: Int64 = 86_400

    /// Places the workloads that go ahead of the order, or reserves nodes for them.
    ///
    /// - Returns: `refused` were tried and got nothing. `passed` were not tried, because older workloads have reserved
    ///   nodes of the kind that they need; they take their normal turns.
    mutating func placeOverdue(_ units: [DemandUnit]) -> (refused: [DemandUnit], passed: [DemandUnit]) {
        var (refused, passed): ([DemandUnit], [DemandUnit]) = ([], [])
        for unit in units {
            let cause = self.rules.cause(for: unit.ticket)
            if self.mustWaitToReserve(unit) {
                passed.append(unit)
                continue
            }
            if let cause, self.keepReservation(of: unit, becauseOf: cause) { continue }
            if self.placeAlone(unit) { continue }
            // Moves evict their own pods, and the gang must keep the nodes until their successors are placed.
            if cause != .moves, self.preempting([unit]).isEmpty { continue }
            if let cause, self.reserveNodes(for: unit, becauseOf: cause) { continue }
            refused.append(unit)
        }
        return (refused, passed)
    }

    /// - Parameter units: Those of one priority that got no capacity, in the order of their turns.
    mutating func reserveAgainstLowerPriorities(_ units: [DemandUnit]) {
        let eligible = units.filter { self.rules.cause(for: $0.ticket) == .priority }
        guard let priority = eligible.first?.priority else { return }
        // Pods of the default priority can arrive at any time.
        guard priority > min(0, self.lowestPendingPriority) || priority > Int(self.preemption.lowestPriority ?? .max)
        else { return }
        for unit in eligible where !self.keepReservation(of: unit, becauseOf: .priority) {
            _ = self.reserveNodes(for: unit, becauseOf: .priority)
        }
    }

    /// Whether the unit had a reservation in the last round, and nothing has changed for it. It then needs no trial.
    func restsOnReservation(_ unit: DemandUnit) -> Bool {
        self.memory.isSettled
            && self.keptReservation(of: unit).map { $0.cause == self.rules.cause(for: unit.ticket) } ?? false
    }

    /// Books the unit's reservation of the last round again, without a search.
    private mutating func keepReservation(of unit: DemandUnit, becauseOf cause: Reservation.Cause) -> Bool {
        guard self.restsOnReservation(unit), let kept = self.keptReservation(of: unit) else { return false }
        return self.bookAgain(kept, for: unit, becauseOf: cause)
    }

    /// Books a reservation that another plan has made, if it still holds.
    mutating func bookAgain(_ kept: Reservation, for unit: DemandUnit, becauseOf cause: Reservation.Cause) -> Bool {
        let pods: [Int] = self.snapshot.podIndexes(of: kept.places.map(\.pod)).compactMap(\.self)
        let nodes: [Int] = self.snapshot.nodeIndexes(of: kept.places.map(\.node)).compactMap(\.self)
        let places: [(pod: Int, node: Int)] = zip(pods, nodes).map { ($0, $1) }
        let awaited: [Int] = self.snapshot.podIndexes(of: kept.awaitedPods).compactMap(\.self)
        // An awaited pod may have lost a node that the last round gave it, or be idle or stuck terminating by now.
        guard places.count == kept.places.count, !self.isAnyWaiting(awaited) else { return false }
        for pod in awaited.map({ self.snapshot.pods[$0] }) where pod.runsForGood {
            if pod.isTerminating || cause != .preemption && !self.waitRule(for: unit).canEvict(pod) { return false }
        }
        let lost = self.survivors.filter { Set($0.value).isSubset(of: awaited) }.keys.sorted()
        return self.hold(ReservationSearch.Result(places: places, awaited: awaited + lost), for: unit, becauseOf: cause)
    }

    private func isAnyWaiting(_ pods: [Int]) -> Bool {
        for pod in pods where self.snapshot.pods[pod].node == nil {
            if self.state.node(of: pod) == nil || self.reservations.pods.contains(pod) { return true }
        }
        return false
    }

    /// Whether the unit may reserve however many others have: it is urgent, or has a reservation already.
    private func isExemptFromLimit(_ unit: DemandUnit) -> Bool {
        unit.isNominated || unit.ticket.loss != nil || self.rules.cause(for: unit.ticket)?.isUrgent == true
            || self.keptReservation(of: unit) != nil
    }

    private mutating func mustWaitToReserve(_ unit: DemandUnit) -> Bool {
        self.holds.areAhead(of: unit, in: &self.state) && !self.isExemptFromLimit(unit)
    }

    /// Whether kube-scheduler places the unit. It then neither reserves nodes nor goes ahead of a workload that does:
    /// the plan would give it capacity from which that workload's nominations keep it.
    func isForeign(_ unit: DemandUnit) -> Bool {
        !self.configuration.foreignPods.isEmpty
            && unit.pods.contains { self.configuration.foreignPods.contains(self.snapshot.pods[$0].key) }
    }

    /// The nodes of the units' last reservations, and those to which their pods are nominated.
    func reservedNodes(of units: [DemandUnit]) -> NodeBitset {
        var names: Set<NodeName> = Set(minimumCapacity: units.first?.pods.count ?? 0)
        for unit in units {
            if let kept = self.keptReservation(of: unit) { names.formUnion(kept.places.map(\.node)) }
            for pod in unit.pods {
                if let name = self.snapshot.pods[pod].nominatedNode { names.insert(name) }
            }
        }
        return NodeBitset(
            capacity: self.state.nodeCount, members: self.snapshot.nodeIndexes(of: Array(names)).compactMap(\.self))
    }

    func nominatedPlaces(of unit: DemandUnit) -> [(pod: Int, node: Int)] {
        unit.pods.compactMap { pod in
            self.snapshot.pods[pod].nominatedNode.flatMap { self.snapshot.nodeIndex(of: $0) }.map { (pod, $0) }
        }
    }

    func keptReservation(of unit: DemandUnit) -> Reservation? {
        for index in self.memory.reservations.indices where !self.memory.reservations[index].places.isEmpty {
            if let pod = self.snapshot.podIndex(of: self.memory.reservations[index].places[0].pod),
                unit.pods.contains(pod)
            {
                return self.memory.reservations[index]
            }
        }
        return nil
    }

    /// - Returns: Whether the unit, which does not fit now, got a reservation.
    mutating func reserveNodes(for unit: DemandUnit, becauseOf cause: Reservation.Cause) -> Bool {
        guard self.configuration.trial == nil else { return self.keepRealReservation(of: unit) }
        guard !self.isForeign(unit), !self.mustWaitToReserve(unit), !self.isAlreadySatisfied(unit) else { return false }
        if let found = self.search(for: unit) { return self.hold(found, for: unit, becauseOf: cause) }
        return cause != .priority && self.reserveAfterSpares(for: unit, becauseOf: cause)
    }

    mutating func search(for unit: DemandUnit) -> ReservationSearch.Result? {
        let favoured: NodeBitset = self.reservedNodes(of: [unit])
        let allowed: NodeBitset? = self.guarantees.confined[unit.subject]?.nodes
        var search = ReservationSearch(
            unit: unit, rules: self.rules, allowed: allowed, favoured: favoured,
            reserved: PodBitset(self.reservations.pods),
            survivors: unit.isBegun ? [:] : self.survivors, rule: self.waitRule(for: unit),
            hasRivals: !self.configuration.foreignPods.isEmpty)
        var nodes = self.holds.openNodes(for: unit, isExempt: self.isExemptFromLimit(unit), in: &self.state)
        if let allowed { nodes = nodes.filter(allowed.contains) }
        var near: [Int] = []
        if self.keptReservation(of: unit) != nil {
            var known: NodeBitset = favoured
            for case let node? in self.snapshot.nodeIndexes(of: Array(self.memory.changedNodes)) { known.insert(node) }
            near = nodes.filter(known.contains)
        }
        guard let found = self.run(search, first: near, then: nodes) else { return nil }
        let pods: [PodState] = self.snapshot.pods
        guard found.awaited.allSatisfy({ pods[$0].isLeaving || search.rule.canEvict(pods[$0]) }),
            found.awaited.contains(where: { !pods[$0].isLeaving })
        else { return found }
        // The search for victims has just failed, so these pods cannot be evicted after all. They must end.
        search.rule.eviction = nil
        return self.run(search, first: near, then: nodes)
    }

    /// Searches the few `near` nodes, and all `nodes` only if the workload cannot keep its own. It would otherwise take a
    /// node that happens to have changed, and move again after the next analysis.
    private mutating func run(
        _ search: ReservationSearch, first near: [Int], then nodes: [Int]
    ) -> ReservationSearch.Result? {
        var found = near.isEmpty ? nil : self.reservations.trying(on: &self.state) { search.run(on: near, &$0) }
        // An earlier workload may have taken the reserved nodes in this round.
        let isOvertaken = found?.awaited.contains { self.snapshot.pods[$0].schedulingPhase == .pending } == true
        if let found, !isOvertaken, found.places.allSatisfy({ search.favoured.contains($0.node) }) { return found }
        let own = near.filter(search.favoured.contains)
        let isDisplaced =
            found == nil || isOvertaken || !self.reservations.trying(on: &self.state) { search.succeeds(on: own, &$0) }
        guard isDisplaced, !nodes.isEmpty, self.holds.searchesLeft > 0 else { return found }
        var searchesLeft = self.holds.searchesLeft
        // A failure on some of the nodes says nothing about an equal workload that may use all.
        let shared: RefusedWorkloads = self.holds.hopeless
        defer { if search.allowed != nil { self.holds.hopeless = shared } }
        _ = self.holds.hopeless.attempt(search.unit, in: &self.state) { [reservations = self.reservations] state in
            searchesLeft -= 1
            found = reservations.trying(on: &state) { search.run(on: nodes, &$0) } ?? found
            return found != nil
        }
        self.holds.searchesLeft = searchesLeft
        return found
    }

    /// Books the places, all or none.
    mutating func hold(
        _ found: ReservationSearch.Result, for unit: DemandUnit, becauseOf cause: Reservation.Cause
    ) -> Bool {
        if case .group(let top) = unit.subject,
            self.state.groups.subtree(of: top).contains(where: { self.state.groups.groups[$0].problem != nil })
        {
            return false
        }
        // A gang cannot become whole if an earlier reservation counts on the end of its members.
        let isAwaited =
            unit.isBegun && self.holds.all.contains { $0.awaited.contains { self.isStaying($0, in: unit) } }
        guard !isAwaited, !self.losesMembers(unit),
            self.reservations.reserve(found.places, awaiting: found.awaited, in: &self.state)
        else {
            return false
        }
        if case .group(let top) = unit.subject { self.state.takeOverExclusiveDomains(top) }
        let running = self.replacingLostMembers(in: found.awaited)
        let rule: WaitRule = self.waitRule(for: unit)
        var (lastEnd, startsSoon): (Int64?, Bool) = (nil, true)
        for index in running {
            guard let pod = rule.blocker(self.snapshot.pods[index]) else { continue }
            let end: Int64? = pod.runTime.expectedEnd(atSeconds: self.rules.now)
            if let end { lastEnd = max(end, lastEnd ?? end) }
            // The age of a pod says less than a stated end.
            let seconds: Int64 = end.map { $0 - self.rules.now } ?? self.rules.assumedSeconds(of: pod) / 4
            if seconds > Self.longDrainSeconds { startsSoon = false }
        }
        self.holds.add(
            NodeHolds.Hold(
                unit: unit, cause: cause, standIn: self.snapshot.pods[unit.pods[0]].standIn,
                pods: found.places.map(\.pod), nodes: found.places.map(\.node), awaited: running,
                lendsUntilSeconds: lastEnd), startsSoon: startsSoon, in: &self.state)
        return true
    }

    /// The pods, with the running members of a gang in place of the stand-ins for its lost ones.
    private func replacingLostMembers(in pods: [Int]) -> [Int] {
        guard pods.contains(where: { self.snapshot.pods[$0].standIn != nil }) else { return pods }
        let survivors = self.survivors
        return self.snapshot.inKeyOrder(Array(Set(pods.flatMap { survivors[$0] ?? [$0] })))
    }

    private func isStaying(_ pod: Int, in unit: DemandUnit) -> Bool {
        unit.isOwn(pod, in: self.state) && !self.snapshot.pods[pod].isLeaving
    }

    func waitRule(for unit: DemandUnit) -> WaitRule {
        WaitRule(for: unit, in: self.snapshot, self.rules, preempts: self.configuration.preempts)
    }

    /// The reservations for the plan. Call it while their pods are booked.
    var heldReservations: [Reservation] {
        self.holds.all.map { hold in
            var reservation = Reservation(
                group: hold.standIn?.workload.gang ?? hold.unit.group(in: self.state), cause: hold.cause,
                places: hold.pods.map { self.assignment(of: $0) },
                awaitedPods: hold.awaited.map { self.snapshot.pods[$0].key }.sorted())
            reservation.disruptions = hold.disruptions
            guard hold.cause != .preemption else { return reservation }
            reservation.borrowers = hold.borrowers.map { self.snapshot.pods[$0].key }
            reservation.lateBorrowers = self.waitRule(for: hold.unit).lateBorrowers(
                among: hold.awaited, in: self.snapshot.pods, atSeconds: self.rules.now)
            reservation.lendsUntilSeconds = hold.lendsUntilSeconds
            reservation.standIn = hold.standIn
            return reservation
        }
    }
}
