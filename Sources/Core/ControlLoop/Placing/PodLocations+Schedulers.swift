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

    /// Those of `foreignPods` for which Berth chooses the victims, because their kube-scheduler asks the extender.
    var extenderPods: Set<PodKey> {
        self.configuration.foreignPods == nil ? self.cluster.loneRivalsOfExtender : self.configuration.extenderPods
    }

    /// Whether Berth keeps the nodes and evicts the victims. For any other pod, the plan only follows kube-scheduler.
    func isCarriedOutByBerth(_ preemption: Preemption) -> Bool {
        preemption.reservations.allSatisfy { self.pods[$0.pod]?.isPreemptedForByBerth ?? true }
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

    /// Whether Berth, and so not kube-scheduler, evicts for this waiting pod. That holds for the pods that Berth places:
    /// through the gate, as their scheduler, or through the extender.
    var isPreemptedForByBerth: Bool {
        self.mechanism != .scheduler
            || self.asksExtender && !self.isPinnedByUs && !self.passesExtender
    }

    /// Whether the extender leaves the choice of the node to kube-scheduler. It does for single pods without devices.
    fileprivate var passesExtender: Bool { self.state.group == nil && self.state.deviceCount == 0 }

    /// Whether the waiting pod may reserve nodes in the queue. Of the pods that kube-scheduler places, only the gangs of the
    /// extender may. A nomination would hide a single pod from other autoscalers.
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

    /// Whether a kube-scheduler places this waiting pod without Berth.
    func isForeign(_ pod: ObservedPod) -> Bool {
        self.foreignPods.map { $0.contains(pod.state.key) && !self.extenderPods.contains(pod.state.key) }
            ?? pod.isForeign
    }

    /// Whether plans may count on evictions for this waiting pod. A controller cannot know those that kube-scheduler will
    /// make, and other preemptors would wait for them. A dry run and `berth plan` show what could happen.
    func plansVictims(for pod: ObservedPod) -> Bool {
        pod.isPreemptedForByBerth || self.isDryRun || self.foreignPods != nil
    }

    /// Whether this waiting pod can get a node that Berth keeps for other work.
    func ignoresHolds(_ pod: ObservedPod) -> Bool {
        self.isForeign(pod) || self.isPlacedByOthers(pod) && pod.passesExtender
    }

    /// Whether a kube-scheduler chooses the node of this waiting pod.
    func isPlacedByOthers(_ pod: ObservedPod) -> Bool {
        self.foreignPods?.contains(pod.state.key) ?? (pod.mechanism == .scheduler)
    }
}
