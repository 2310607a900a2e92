import PlacementSolver
import SchedulingModel

extension PlanningCycle {
    /// For each of `heldReservations`, whether it is isolated: it shares no node with another decision of this cycle,
    /// and no decision has an effect beyond its own node.
    func isolatedHolds() -> [Bool] {
        var isIsolated: [Bool] = self.holds.all.map { $0.standIn == nil && $0.cause != .preemption }
        guard !isIsolated.isEmpty else { return [] }
        var podCounts: [Int32] = [Int32](repeating: 0, count: self.state.nodeCount)
        for pod in self.placedPods + self.reservations.pods {
            guard let node = self.state.node(of: pod), self.snapshot.pods[pod].concernsOnlyItsNode,
                self.state.exclusiveAxes(of: pod).isEmpty, !self.state.mayBeKeptAway(pod)
            else { return isIsolated.map { _ in false } }
            podCounts[node] += 1
        }
        for (position, hold) in self.holds.all.enumerated() {
            for node in hold.nodes { podCounts[node] -= 1 }
            if hold.nodes.contains(where: { podCounts[$0] > 0 }) { isIsolated[position] = false }
            for node in hold.nodes { podCounts[node] += 1 }
        }
        return isIsolated
    }
}

extension PodState {
    /// Whether the pod has no affinity, spread, claim or volume through which pods on other nodes matter.
    var concernsOnlyItsNode: Bool {
        self.boxedConstraints == nil || !(self.looksAtOtherPods || self.claimsDevices || self.holdsPortsOrVolumes)
    }
}
