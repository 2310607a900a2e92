package import SchedulingModel

/// Rules for reservations: whom they are for, which pods they wait for, and who may borrow their capacity.
extension PlacementVerifier {
    /// Every rule that the plan's reservations break. `violations(in:)` checks those of preemptors.
    ///
    /// - Parameter now: Seconds since 1970.
    package func violations(ofReservationsIn plan: Plan, atSeconds now: Int64) -> [Violation] {
        let reservations = plan.queueReservations
        guard !reservations.isEmpty else { return [] }
        let places = reservations.flatMap(\.places)
        let preemptors = plan.preemptions.flatMap(\.reservations)
        var served = Set((plan.assignments + preemptors).map(\.pod))
        var violations = places.filter { !served.insert($0.pod).inserted }.map {
            Violation(.reservedTwice, pod: $0.pod)
        }
        for reservation in reservations { violations += self.violations(of: reservation, atSeconds: now) }
        // A workload that waits for a gang to end may count on the capacity that is kept for its lost members. So the two
        // reservations need not fit at the same time.
        let lost = Set(reservations.compactMap(\.gangWithLostMember))
        let awaited = reservations.map { held in lost.filter { self.isAwaited($0, by: held) } }
        let ending = Set(awaited.joined())
        let sooner = reservations.filter { $0.gangWithLostMember.map(ending.contains) == true }
        let later = reservations.filter { $0.gangWithLostMember.map(ending.contains) != true }
        return violations + self.roomViolations(of: later, among: later, in: plan)
            + self.roomViolations(of: sooner, among: zip(reservations, awaited).filter(\.1.isEmpty).map(\.0), in: plan)
    }

    /// Whether the reservation waits for all running members of the gang.
    private func isAwaited(_ gang: PodGroupKey, by reservation: Reservation) -> Bool {
        guard reservation.standIn == nil else { return false }
        let running = self.forest.members(under: gang).map { self.snapshot.pods[$0] }.filter {
            $0.node != nil && !$0.isTerminating
        }
        return !running.isEmpty && Set(running.map(\.key)).isSubset(of: reservation.awaitedPods)
    }

    private func roomViolations(of checked: [Reservation], among all: [Reservation], in plan: Plan) -> [Violation] {
        guard !checked.isEmpty else { return [] }
        // The reservations of preemptors count too: a reserved pod may have affinity to a preemptor.
        let places = plan.preemptions.flatMap(\.reservations) + all.flatMap(\.places)
        let gone = plan.reservations.flatMap { $0.awaitedPods + $0.borrowers }
        let (named, groups) = (Set(checked.flatMap(\.places).map(\.pod)), Set(checked.compactMap(\.group)))
        return self.roomViolations(of: places, after: plan.assignments, without: Set(gone)).filter {
            $0.pod.map(named.contains) ?? $0.group.map { groups.contains(self.forest.root(of: $0)) } ?? true
        }.filter { !self.concernsJoinedClaim($0, among: places) }
    }

    /// Whether the violation only says that a shared claim would not get its present devices again. A reserved pod may
    /// join that claim before its last user ends.
    private func concernsJoinedClaim(_ violation: Violation, among places: [Assignment]) -> Bool {
        let name: String
        switch violation.kind {
        case .claimUnserved(let claim, _), .unsuitableDevice(let claim, _): name = claim
        default: return false
        }
        guard let place = places.first(where: { $0.pod == violation.pod }),
            let claims = self.pods([place.pod]).first?.constraints.deviceClaims,
            let position = claims.firstIndex(where: { $0.name == name }), let shared = claims[position].sharedName
        else { return false }
        let devices: [Int] = place.claimedDevices.filter { $0.claim == position }.map(\.device).sorted()
        return !devices.isEmpty
            && self.snapshot.pods.contains { user in
                guard user.node == place.node,
                    let own = user.constraints.deviceClaims.firstIndex(where: { $0.sharedName == shared })
                else { return false }
                return user.claimedDevices.filter { $0.claim == own }.map(\.device).sorted() == devices
            }
    }

    private func violations(of reservation: Reservation, atSeconds now: Int64) -> [Violation] {
        let holders = self.pods(reservation.places.map(\.pod))
        guard let holder = holders.first else { return [Violation(.reservedForNobody, group: reservation.group)] }
        func canPreempt(_ pod: PodState) -> Bool {
            !pod.isDaemonOrStaticPod && !pod.isProtected
                && holders.allSatisfy { $0.mayPreempt && $0.priority > pod.priority }
        }
        var violations: [Violation] = []
        if holders.contains(where: { $0.queueStanding == .awaitsNewNode }), reservation.cause != .moves {
            violations.append(Violation(.reservedBesidesPurchase, pod: holder.key))
        }
        let awaited = self.pods(reservation.awaitedPods)
        for pod in awaited where pod.runsForGood && !canPreempt(pod) {
            violations.append(Violation(.awaitsPodThatStays(pod.key), pod: holder.key))
        }
        for pod in self.pods(reservation.lateBorrowers)
        where pod.isProtected || pod.priority > holder.priority || pod.runTime.borrowedUntilSeconds ?? .max > now {
            violations.append(Violation(.awaitsPodThatStays(pod.key), pod: holder.key))
        }
        let lastEnd = awaited.compactMap { $0.runTime.expectedEnd(atSeconds: now) ?? $0.runTime.borrowedUntilSeconds }
            .max()
        for pod in self.pods(reservation.borrowers) where !canPreempt(pod) {
            if let end = pod.runTime.expectedEnd(atSeconds: now), let lastEnd, end <= lastEnd { continue }
            if pod.stopCost.checkpointSeconds != nil, !pod.isProtected, !pod.refusesDisruption,
                pod.priority <= holder.priority
            {
                continue
            }
            violations.append(Violation(.borrowerDelays(holder.key), pod: pod.key))
        }
        return violations
    }
}

extension Reservation {
    fileprivate var gangWithLostMember: PodGroupKey? { self.cause == .lostMember ? self.standIn?.workload.gang : nil }
}
