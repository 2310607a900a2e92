import PlacementSolver
import SchedulingModel

/// Keeps the capacity that a preemption has freed for its preemptor. Only a higher priority may take it.
///
/// The preemptors of one priority are booked on their nominated nodes before any workload of that priority is tried. Each
/// then gets its turns alone, and its booking is lifted only for these.
extension PlanningCycle {
    /// - Returns: The preemptors that were booked, because they fit on their nodes once the leaving pods are gone.
    mutating func bookFreedNodes(of units: ArraySlice<DemandUnit>) -> Set<DemandUnit.Subject> {
        guard self.configuration.preempts else { return [] }
        var booked: Set<DemandUnit.Subject> = []
        for unit in units where unit.isNominated && self.hasVictims(unit) && self.bookFreedNodes(of: unit) {
            booked.insert(unit.subject)
        }
        return booked
    }

    /// Like `servingGuarantees` alone, but the booked preemptors go first. Those that it returns stay booked.
    mutating func servingGuarantees(
        _ units: ArraySlice<DemandUnit>, preemptors: Set<DemandUnit.Subject>, aheadOf loans: [DemandUnit]
    ) -> ArraySlice<DemandUnit> {
        guard !preemptors.isEmpty, !self.rules.policy.guarantees.isEmpty else {
            return self.servingGuarantees(units, aheadOf: loans)
        }
        var left: [DemandUnit] = []
        for unit in units where preemptors.contains(unit.subject) {
            self.releaseFreedNodes(of: unit)
            guard !self.servingGuarantees([unit], aheadOf: loans).isEmpty else { continue }
            self.bookFreedNodes(of: unit)
            left.append(unit)
        }
        return left + self.servingGuarantees(units.filter { !preemptors.contains($0.subject) }[...], aheadOf: loans)
    }

    /// Calls `place` for each booked preemptor among the units, and then for the other units together.
    ///
    /// - Returns: The units that `place` has left waiting.
    mutating func placingPreemptorsFirst(
        _ units: ArraySlice<DemandUnit>, _ place: (inout PlanningCycle, ArraySlice<DemandUnit>) -> [DemandUnit]
    ) -> [DemandUnit] {
        guard !self.preemption.bookedPods.isEmpty else { return place(&self, units) }
        var (waiting, others): ([DemandUnit], [DemandUnit]) = ([], [])
        for unit in units {
            if self.releaseFreedNodes(of: unit) { waiting += place(&self, [unit]) } else { others.append(unit) }
        }
        return waiting + place(&self, others[...])
    }

    /// Reserves a preemptor's nominated nodes again, if it fits there once its victims are gone. It comes here in every
    /// cycle until then, so this lets only the pods on those nodes leave, and looks for no victims.
    ///
    /// - Parameter nodes: Those that the unit may use; nil for all.
    mutating func awaitFreedNodes(of unit: DemandUnit, among nodes: NodeBitset?) -> Bool {
        guard self.configuration.preempts, unit.isNominated, self.reservations.hasLeavingPods,
            case let places = self.nominatedPlaces(of: unit), places.count == unit.pods.count,
            places.allSatisfy({ self.state.node(of: $0.pod) == nil && nodes?.contains($0.node) != false }),
            self.hasVictims(unit), unit.independentParts(in: self.state).count == 1,
            case let own = NodeBitset(capacity: self.state.nodeCount, members: places.map(\.node)),
            !self.isAlreadySatisfied(unit, on: nodes), self.fitsLater(unit, on: own)
        else { return false }
        self.preempt([], for: unit, on: own)
        return true
    }

    /// A new leader and `berth plan` know a preemptor only by the pods that leave its nodes.
    private func hasVictims(_ unit: DemandUnit) -> Bool {
        let pods: [PodState] = self.snapshot.pods
        return self.nominatedPlaces(of: unit).contains { place in
            pods[place.pod].hasPreempted
                || self.state.pods(on: place.node).contains { pods[$0].isLeaving && pods[$0].priority < unit.priority }
        }
    }

    @discardableResult
    private mutating func bookFreedNodes(of unit: DemandUnit) -> Bool {
        let places: [(pod: Int, node: Int)] = self.nominatedPlaces(of: unit)
        guard self.reservations.reserveAfterLeavingPods(places, in: &self.state) else { return false }
        self.preemption.bookedPods[unit.subject] = places.map(\.pod)
        return true
    }

    /// - Returns: Whether the unit was booked.
    @discardableResult
    private mutating func releaseFreedNodes(of unit: DemandUnit) -> Bool {
        guard let pods = self.preemption.bookedPods.removeValue(forKey: unit.subject) else { return false }
        self.release(kept: pods)
        return true
    }
}
