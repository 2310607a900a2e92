import PlacementSolver
import SchedulingModel

/// Reserves capacity for pods that do not exist yet, and gives it to them when they come. See `StandIn`.
extension PlanningCycle {
    /// Reserves the capacity of the stand-ins with this priority or a higher one.
    mutating func reserveForStandIns(downTo priority: Int) {
        while let unit = self.unreservedStandIns.last, unit.priority >= priority {
            self.reserve(forStandIns: self.unreservedStandIns.removeLast())
        }
    }

    /// Offers the capacity of stand-ins to the units of their workloads, before any other unit has its turn.
    ///
    /// - Returns: The units that have got no capacity.
    mutating func replacingStandIns(by units: ArraySlice<DemandUnit>) -> ArraySlice<DemandUnit> {
        let workloads = Set(self.holds.all.compactMap(\.standIn?.workload))
        guard !workloads.isEmpty || units.contains(where: \.hasBoughtNode) else { return units }
        let holders: [DemandUnit] = units.filter(\.isNominated)
        return units.filter { unit in
            // A gang that needs other nodes besides its bought ones goes first too.
            let bought: [Int] = unit.hasBoughtNode && unit.singlePod == nil ? self.boughtNodes(of: [unit]).members : []
            guard !bought.isEmpty || workloads.contains(self.workload(of: unit.pods[0])) else { return true }
            let own = self.standInHolds(of: unit)
            let isOnlyBuyer: Bool = own.allSatisfy { $0.cause == .newNodes }
            let closed: NodeBitset? = isOnlyBuyer ? self.reservedNodes(of: holders.filter { $0 !== unit }) : nil
            return !self.lifting(own) { $0.serve(unit, on: Set(own.flatMap(\.nodes) + bought), besides: closed) }
        }[...]
    }

    func standInHolds(of unit: DemandUnit) -> [NodeHolds.Hold] {
        let workload: StandIn.Workload = self.workload(of: unit.pods[0])
        return self.holds.all.filter { $0.standIn?.workload == workload }
    }

    /// Reserves nodes for a unit that needs the capacity of spares, which is free when their gangs have ended.
    ///
    /// Such a gang loses nothing: if a member fails, its successor goes before the unit.
    mutating func reserveAfterSpares(for unit: DemandUnit, becauseOf cause: Reservation.Cause) -> Bool {
        var test = EndingTest(reserved: PodBitset(self.reservations.pods))
        let spares = self.holds.all.filter { $0.cause == .spare && $0.unit.priority <= unit.priority }.map { hold in
            (hold: hold, members: self.runningMembers(beside: hold))
        }.filter { !$0.members.isEmpty && $0.members.allSatisfy { test.willEnd($0, in: self.state) } }
        guard !spares.isEmpty else { return false }
        swap(&self.holds.hopeless, &self.holds.hopelessWithoutSpares)
        defer { swap(&self.holds.hopeless, &self.holds.hopelessWithoutSpares) }
        return self.lifting(spares.map(\.hold)) { cycle in
            guard var found = cycle.search(for: unit) else { return false }
            let nodes = Set(found.places.map(\.node))
            let members = spares.filter { !nodes.isDisjoint(with: $0.hold.nodes) }.flatMap(\.members)
            found.awaited += cycle.snapshot.inKeyOrder(Array(Set(members).subtracting(found.awaited)))
            return cycle.hold(found, for: unit, becauseOf: cause)
        }
    }

    /// See `ReservationSearch.survivors`.
    var survivors: [Int: [Int]] {
        var survivors: [Int: [Int]] = [:]
        for hold in self.holds.all where hold.standIn?.cause == .lostMember {
            let members = self.runningMembers(beside: hold).filter { !self.snapshot.pods[$0].isTerminating }
            for pod in hold.pods where !members.isEmpty { survivors[pod] = members }
        }
        return survivors
    }

    /// The running members of the hold's gang.
    func runningMembers(beside hold: NodeHolds.Hold) -> [Int] {
        let gang = hold.standIn?.workload.gang.flatMap(self.snapshot.groupIndex)
        let members = gang.map { self.state.groups.pods(below: $0) } ?? []
        return members.filter { self.snapshot.pods[$0].node != nil }
    }

    /// Calls `body` while the capacity of these stand-ins is free, and then reserves what is left of it again.
    /// A gang that starts gives up the new nodes that it does not use.
    mutating func lifting(_ holds: [NodeHolds.Hold], _ body: (inout PlanningCycle) -> Bool) -> Bool {
        let standIns = Set(holds.map(\.standIn))
        self.holds.all.removeAll { standIns.contains($0.standIn) }
        self.reservations.cancel(holds.flatMap(\.pods), in: &self.state)
        let placedCount: Int = self.placedPods.count
        let isServed: Bool = body(&self)
        let started: PodGroupKey? = self.placedPods.dropFirst(placedCount).first.flatMap { self.workload(of: $0).gang }
        for hold in holds where started == nil || hold.cause != .newNodes || hold.standIn?.workload.gang != started {
            self.reserve(forStandIns: hold.unit)
        }
        return isServed
    }

    /// - Parameter closed: Nodes that other workloads have reserved, and that the unit may not take out of its turn.
    /// - Returns: Whether the unit has got nodes, victims or a reservation.
    private mutating func serve(_ unit: DemandUnit, on nodes: Set<Int>, besides closed: NodeBitset?) -> Bool {
        if case .pod(let pod) = unit.subject {
            let open = NodeBitset(capacity: self.state.nodeCount, where: nodes.contains)
            guard let candidate = self.state.bestNode(for: pod, in: open) else { return false }
            self.place(pod, candidate)
            return true
        }
        if self.rules.cause(for: unit.ticket)?.isUrgent == true {
            return self.takeBack(forMissingMembers: unit) || self.placeOverdue([unit]).refused.isEmpty
        }
        let start = self.state.checkpoint
        let used = unit.subject.place(on: &self.state, self.gangQuery).compactMap(self.state.node(of:))
        self.state.rollback(to: start)
        guard !used.isEmpty else { return self.placeAlone(unit) || self.preempting([unit]).isEmpty }
        // A gang that needs none of its own capacity has no right to go first.
        guard !nodes.isDisjoint(with: used) else { return false }
        guard let closed, used.contains(where: { closed.contains($0) && !nodes.contains($0) }) else {
            return self.placeAlone(unit)
        }
        return self.placeWhole(
            unit, on: NodeBitset(capacity: self.state.nodeCount) { nodes.contains($0) || !closed.contains($0) })
    }

    /// Reserves the node of each stand-in that fits there, now or once the pods that it may wait for are gone.
    private mutating func reserve(forStandIns unit: DemandUnit) {
        guard let standIn = self.snapshot.pods[unit.pods[0]].standIn else { return }
        let rule = self.waitRule(for: unit)
        let reserved = PodBitset(self.reservations.pods)
        var test = EndingTest(reserved: reserved)
        let nodes = unit.pods.map { self.snapshot.pods[$0].nominatedNode.flatMap(self.snapshot.nodeIndex) }
        // For each node, the pods that the stand-ins may wait for. The one to wait for first is last.
        var awaitable: [Int: [Int]] = [:]
        for node in Set(nodes.compactMap(\.self)) {
            awaitable[node] = self.state.pods(on: node).compactMap { index -> (rank: Int, pod: Int)? in
                let pod = self.snapshot.pods[index]
                if pod.isLeaving { return (0, index) }
                guard !reserved.contains(index), self.workload(of: index) != standIn.workload else { return nil }
                if rule.canEvict(pod), !test.isNeededByReservation(index, in: self.state) {
                    return (pod.deviceCount > 0 ? 1 : 3, index)
                }
                // Only these are worth the wait for a running pod.
                guard standIn.cause == .spare || standIn.cause == .requeued, test.willEnd(index, in: self.state) else {
                    return nil
                }
                return (pod.deviceCount > 0 ? 2 : 3, index)
            }.sorted { $0.rank < $1.rank }.reversed().map(\.pod)
        }
        var found = ReservationSearch.Result(places: [], awaited: [])
        self.reservations.trying(on: &self.state) { state in
            for case (let pod, let node?) in zip(unit.pods, nodes) {
                let start = state.checkpoint
                var (others, awaited) = (awaitable[node] ?? [], [Int]())
                // A shared claim is allocated again once its pods have gone, and the node may have lost devices since.
                let sharesClaim: Bool = state.snapshot.pods[pod].constraints.deviceClaims.contains {
                    $0.sharedName != nil
                }
                while let next = others.last,
                    sharesClaim && state.snapshot.pods[next].isLeaving || state.fit(pod, on: node) == nil
                {
                    others.removeLast()
                    state.release(next)
                    awaited.append(next)
                }
                guard let place = state.fit(pod, on: node) else {
                    state.rollback(to: start)
                    continue
                }
                state.assume(pod, place)
                awaitable[node] = others
                found.places.append((pod, node))
                found.awaited += awaited
            }
        }
        if !found.places.isEmpty { _ = self.hold(found, for: unit, becauseOf: standIn.cause) }
    }

    func workload(of pod: Int) -> StandIn.Workload {
        let top = self.state.groups.topGroupByPod[pod]
        return top < 0 ? .controller(self.snapshot.pods[pod].controller) : .gang(self.state.groups.groups[top].key)
    }
}
