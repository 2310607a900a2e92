import SchedulingCycle
import SchedulingModel

/// For which pods Berth reserves and preempts, and which it leaves to kube-scheduler.
///
/// A reservation is a nomination of each waiting pod to its node. kube-scheduler counts a nominated pod as if it ran
/// there, and a restarted process finds the nodes in the pods' status. For a gang of the extender, the nomination lasts only in
/// memory.
extension PodLocations {
    /// The waiting pods that cannot reserve nodes.
    var foreignPods: Set<PodKey> {
        guard
            self.configuration.planner.queue.reserveAfterSeconds != nil
                || !self.configuration.planner.queue.guarantees.isEmpty
        else { return [] }
        if let pods = self.configuration.foreignPods { return pods }
        return self.cluster.rivalsThatCannotReserve
    }

    /// Whether Berth, rather than kube-scheduler, evicts the victims. kube-scheduler preempts for the single pods that
    /// it places, and asks the extender about the victims. But it cannot evict victims on other nodes or free DRA
    /// devices, so Berth handles those cases.
    ///
    /// Berth preempts for gangs, unless a kube-scheduler that does not ask the extender places a member. That scheduler
    /// would choose its own victims for each member, so both schedulers would evict pods.
    func isCarriedOutByBerth(_ preemption: Preemption) -> Bool {
        if preemption.group != nil {
            return preemption.reservations.allSatisfy { reservation in
                self.pods[reservation.pod].map { $0.mechanism != .scheduler || $0.asksExtender } ?? true
            }
        }
        guard let reservation = preemption.reservations.first,
            let pod = self.pods[reservation.pod], pod.mechanism == .scheduler,
            pod.state.constraints.deviceClaims.isEmpty
        else { return true }
        return preemption.victims.contains { self.pods[$0]?.state.node != reservation.node }
    }

    /// The planned nodes of single pods without a gate, which kube-scheduler places. If such a pod is nominated to a
    /// node and fits there, kube-scheduler tries no other node.
    func plannedForOthers(_ plan: Plan) -> [Assignment] {
        guard self.configuration.nominatesPlannedPods else { return [] }
        return plan.assignments.filter {
            self.pods[$0.pod].map { $0.mechanism == .scheduler && $0.state.group == nil } ?? false
        }
    }
}

extension ObservedPod {
    /// Whether a kube-scheduler places this waiting pod without Berth.
    package var isForeign: Bool { self.mechanism == .scheduler && !self.isPinnedByUs && !self.asksExtender }

    /// False if the nomination of this waiting pod belongs to kube-scheduler. That holds for all pods that it places, except
    /// the gangs for which it asks the extender: it preempts for single pods itself.
    package var mayReserve: Bool {
        self.mechanism != .scheduler || self.isPinnedByUs || self.asksExtender && self.state.group != nil
    }
}

extension ControlLoopConfiguration {
    /// True without preemption, too: an abandoned release may have left nominations.
    var writesNominations: Bool {
        self.planner.preempts || self.nominatesReleases || self.nominatesPlannedPods
            || self.planner.queue.reserveAfterSeconds != nil
    }

    /// Whether a kube-scheduler chooses the node of this waiting pod.
    func isPlacedByOthers(_ pod: ObservedPod) -> Bool {
        self.foreignPods?.contains(pod.state.key) ?? (pod.mechanism == .scheduler)
    }
}
