import PlacementSolver
import SchedulingModel

/// Lets workloads use reserved capacity if that cannot delay the workload for which it is reserved.
extension PlanningCycle {
    private static let shortestOpenLoanSeconds: Int64 = 1800

    /// Places the units on reserved capacity that end in time, can be preempted, or resume. Returns the others.
    mutating func borrowing(_ units: [DemandUnit]) -> [DemandUnit] {
        guard !self.holds.all.isEmpty, !units.isEmpty else { return units }
        let open = self.holds.all.indices.filter { !self.holds.all[$0].cause.isBeingCleared }
            .map { (hold: $0, rule: self.waitRule(for: self.holds.all[$0].unit)) }
        let hasResuming = units.contains { self.snapshot.pods[$0.pods[0]].suitsOpenLoan }
        let lasting = hasResuming ? open.filter { self.lasts(self.holds.all[$0.hold], $0.rule) } : []
        var (refusals, openRefusals): ([[Int]: RefusedWorkloads], [[Int]: RefusedWorkloads]) = ([:], [:])
        return units.filter { unit in
            var lenders: [Int] = self.lenders(to: unit, among: open)
            if !lenders.isEmpty, self.borrow(for: unit, from: lenders, &refusals[lenders, default: RefusedWorkloads()])
            {
                return false
            }
            guard !lasting.isEmpty, self.deservesOpenLoan(unit) else { return true }
            lenders = lasting.filter { lender in unit.pods.allSatisfy { lender.rule.canRecall(self.snapshot.pods[$0]) }
            }.map(\.hold)
            return lenders.isEmpty
                || !self.borrow(
                    for: unit, from: lenders, isOpen: true, &openRefusals[lenders, default: RefusedWorkloads()])
        }
    }

    private func lenders(to unit: DemandUnit, among open: [(hold: Int, rule: WaitRule)]) -> [Int] {
        var lenders: [Int] = []
        for index in open.indices {
            let hold: Int = open[index].hold
            // A loan needs a stated end or a lower priority. Checking that first saves a copy of the hold.
            guard self.holds.all[hold].lendsUntilSeconds != nil || self.holds.all[hold].unit.priority > unit.priority
            else { continue }
            if self.mayBorrow(unit, from: self.holds.all[hold], open[index].rule) { lenders.append(hold) }
        }
        return lenders
    }

    /// Whether the hold's workload is not about to start, so that an open loan is worth a restart.
    private func lasts(_ hold: NodeHolds.Hold, _ rule: WaitRule) -> Bool {
        !hold.cause.isUrgent
            && hold.awaited.contains { index in
                guard let pod = rule.blocker(self.snapshot.pods[index]) else { return false }
                return pod.runTime.expectedEnd(atSeconds: self.rules.now) ?? .max > self.rules.now
                    + Self.shortestOpenLoanSeconds
            }
    }

    /// Whether the unit may use reserved nodes until they are needed. A job that was evicted before does not risk it again.
    private func deservesOpenLoan(_ unit: DemandUnit) -> Bool {
        let pods = self.snapshot.pods
        guard self.rules.policy.moves != .never, !unit.isBegun,
            unit.pods.allSatisfy({ pods[$0].suitsOpenLoan && pods[$0].mayBorrow && pods[$0].preemptionCount == 0 })
        else { return false }
        // A member that joins a running gang would take that gang with it.
        if case .group(let top) = unit.subject, self.state.groups.pods(below: top).count > unit.pods.count {
            return false
        }
        guard let retries = pods[unit.pods[0]].jobRetries, retries.evictionsLeft != nil else { return true }
        let siblings = self.holds.all.flatMap { $0.awaited + $0.borrowers }.filter {
            pods[$0].controller == pods[unit.pods[0]].controller
        }
        return JobLosses(leaving: []).endedJobs(byEvicting: (unit.pods + siblings).map { pods[$0] }).isEmpty
    }

    private func mayBorrow(_ unit: DemandUnit, from hold: NodeHolds.Hold, _ rule: WaitRule) -> Bool {
        unit.pods.allSatisfy { index in
            let pod = self.snapshot.pods[index]
            // The node of a stand-in has no nomination that would keep kube-scheduler from binding the pod.
            guard pod.mayBorrow || hold.standIn != nil else { return false }
            // Only a spare is unlikely to be needed.
            if rule.canEvict(pod), hold.cause == .spare || !self.rules.isPreemptedRepeatedly(pod) { return true }
            guard let until = hold.lendsUntilSeconds else { return false }
            // A pod that could not be evicted borrows only against a limit.
            let end =
                rule.canRecall(pod)
                ? pod.runTime.expectedEnd(atSeconds: self.rules.now) : pod.runTime.latestEnd(atSeconds: self.rules.now)
            return end.map { $0 <= until } ?? false
        }
    }

    /// - Parameter isOpen: Whether the loan may end at any time. A gang takes such a loan only on close nodes.
    /// - Returns: Whether all pods of the unit have a node now.
    private mutating func borrow(
        for unit: DemandUnit, from lenders: [Int], isOpen: Bool = false, _ refusals: inout RefusedWorkloads
    ) -> Bool {
        // A plan lists the members of a gang together, so skip a gang if this plan has placed some of them.
        guard unit.pods.allSatisfy({ self.state.node(of: $0) == nil }), !self.losesMembers(unit) else { return false }
        let lent = lenders.flatMap { self.holds.all[$0].pods }
        var placed: [Int] = []
        _ = refusals.attempt(unit, in: &self.state) {
            [reservations = self.reservations, query = self.gangQuery] state in
            placed = reservations.lending(lent, in: &state) { state in
                let placed = unit.subject.place(on: &state, query)
                return isOpen && state.isSpread(placed) ? [] : placed
            }
            return !placed.isEmpty
        }
        guard !placed.isEmpty else { return false }
        self.notePlaced(placed)
        for hold in lenders {
            let nodes = Set(self.holds.all[hold].nodes)
            let borrowers = placed.filter { self.state.node(of: $0).map(nodes.contains) ?? false }
            self.holds.all[hold].borrowers += borrowers
            for pod in placed where isOpen && !borrowers.isEmpty {
                self.holds.borrowedUntilSeconds[pod] = max(self.rules.now, self.snapshot.pods[pod].creationSeconds)
            }
            guard !isOpen, let until = self.holds.all[hold].lendsUntilSeconds else { continue }
            let rule = self.waitRule(for: self.holds.all[hold].unit)
            for pod in borrowers where !rule.canEvict(self.snapshot.pods[pod]) {
                let runTime = self.snapshot.pods[pod].runTime
                let end = rule.canRecall(self.snapshot.pods[pod]) ? min(until, self.latestLoanEnd(for: runTime)) : until
                guard runTime.latestEnd(atSeconds: self.rules.now) ?? .max > end else { continue }
                self.holds.borrowedUntilSeconds[pod] = min(end, self.holds.borrowedUntilSeconds[pod] ?? end)
            }
        }
        return placed.count == unit.pods.count
    }

    /// The borrower's estimated end, plus that estimate again or ten minutes, whichever is longer. This limit matters if
    /// the awaited pods end early.
    private func latestLoanEnd(for runTime: RunTime) -> Int64 {
        runTime.expectedEnd(atSeconds: self.rules.now).map { $0.addingSaturated(max(600, $0 - self.rules.now)) } ?? .max
    }

    /// Tells the units that only a reservation keeps from starting whose reservation that is.
    mutating func explainReservedCapacity(to units: [DemandUnit]) {
        guard self.configuration.detail == .reasons else { return }
        let units: [DemandUnit] = units.filter { $0.pods.contains(where: self.explainer.needsDiagnosis) }
        guard !units.isEmpty else { return }
        // A preemptor is about to start, so its capacity counts as in use.
        let holds = self.holds.all.enumerated().filter { $0.element.cause != .preemption }
        guard !holds.isEmpty else { return }
        var holderByNode: [Int: Int] = [:]
        for (position, hold) in holds.reversed() {
            for node in hold.nodes { holderByNode[node] = position }
        }
        var blocked: [(pods: [Int], node: Int)] = []
        var refusals = RefusedWorkloads()
        let unplaced = units.filter { $0.pods.allSatisfy { self.state.node(of: $0) == nil } }
        _ = self.reservations.lending(holds.flatMap(\.element.pods), in: &self.state) { state in
            for unit in unplaced {
                _ = refusals.attempt(unit, in: &state) { state in
                    let start = state.checkpoint
                    defer { state.rollback(to: start) }
                    let nodes = unit.subject.place(on: &state).compactMap { state.node(of: $0) }
                    if let node = nodes.first(where: { holderByNode[$0] != nil }) { blocked.append((unit.pods, node)) }
                    return !nodes.isEmpty
                }
            }
            return []
        }
        let reservations = blocked.isEmpty ? [] : self.heldReservations
        for (pods, node) in blocked {
            guard let held = holderByNode[node].map({ reservations[$0] }) else { continue }
            let evidence: Evidence = Evidence(in: self.snapshot.pods[pods[0]].key.namespace) { audience in
                let holder: String = audience.sees(held) ? held.name : "a workload of another namespace"
                return "the free capacity of \(self.snapshot.nodes[node].name) is reserved for \(holder), which "
                    + held.cause.explanation
            }
            self.explainer.note(pods, Diagnosis.Explanation(reason: .nodesReserved, evidence: evidence))
        }
    }
}
