import PlacementSolver
import SchedulingModel

extension PlanningCycle {
    /// Whether no reservation shares a node with another decision of this cycle, and no decision has an effect beyond its
    /// own node. False without reservations, and with those of stand-ins or preemptors.
    var hasIsolatedReservations: Bool {
        guard !self.holds.all.isEmpty, self.holds.all.allSatisfy({ $0.standIn == nil && $0.cause != .preemption })
        else { return false }
        var podCounts: [Int32] = [Int32](repeating: 0, count: self.state.nodeCount)
        for pod in self.placedPods + self.reservations.pods {
            guard let node = self.state.node(of: pod), self.snapshot.pods[pod].concernsOnlyItsNode,
                self.state.exclusiveAxes(of: pod).isEmpty, !self.state.mayBeKeptAway(pod)
            else { return false }
            podCounts[node] += 1
        }
        for hold in self.holds.all {
            for node in hold.nodes { podCounts[node] -= 1 }
            if hold.nodes.contains(where: { podCounts[$0] > 0 }) { return false }
        }
        return true
    }
}

extension PodState {
    /// Whether the pod has no affinity, spread, claim or volume through which pods on other nodes matter.
    var concernsOnlyItsNode: Bool {
        self.boxedConstraints == nil || !(self.looksAtOtherPods || self.claimsDevices || self.holdsPortsOrVolumes)
    }
}

extension SolverState {
    /// Whether only the pods on a node decide if these pods fit there.
    func areLocal(_ pods: [Int]) -> Bool {
        !self.hasExclusiveOwners
            && pods.allSatisfy { self.snapshot.pods[$0].concernsOnlyItsNode && !self.mayBeKeptAway($0) }
    }
}
