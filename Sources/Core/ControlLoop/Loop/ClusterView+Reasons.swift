import Primitives
import SchedulingModel

/// Reasons that the planner cannot know, because they depend on what the loop has tried or will do.
extension ClusterView {
    /// The plan with these reasons in place of the planner's.
    ///
    /// - Parameter restarted: See `Holds.restartedGangs`.
    func correctingReasons(
        _ plan: Plan, pauses: [PodGroupKey: StartTimeouts.Pause], restarted: [PodGroupKey: Int64],
        partialGangs: PartialGangs
    ) -> Plan {
        guard !self.decisions.refusals.isEmpty || !partialGangs.isEmpty || !pauses.isEmpty || !restarted.isEmpty
        else { return plan }
        var plan = plan
        var refusedGangs: Set<PodGroupKey> = []
        for (index, pending) in plan.pending.enumerated() {
            if let pause = pending.group.flatMap({ pauses[$0] }) {
                let end = UTCCalendar.text(secondsSince1970: self.configuration.wallTime(at: pause.end).seconds)
                let times = pause.count == 1 ? "" : " \(pause.count) times"
                plan.pending[index] = PendingPod(
                    pod: pending.pod, group: pending.group, reason: .startTimedOut,
                    evidence: Evidence(
                        detail: "the gang was evicted\(times) because it did not start within "
                            + "health.startTimeoutSeconds; it queues again at \(end)"))
            } else if let refusal = self.decisions.refusals[pending.pod], pending.evidence.invalidCause == .refusedCall
            {
                plan.pending[index].reason = .placementRefused
                plan.pending[index].evidence.detail = "Berth found a node, but was refused: \(refusal.message)"
                plan.pending[index].fix = nil
                if let gang = pending.group { refusedGangs.insert(gang) }
            } else if pending.reason == .topologyDomainTooSmall, self.mayRestartGang(of: pending, partialGangs) {
                plan.pending[index].evidence.detail =
                    "the running members keep the gang in a topology domain that cannot take the others. After "
                    + "\(self.configuration.partialGangMillis / 1000) s below its minimum, Berth evicts them if the "
                    + "whole gang then fits elsewhere"
                plan.pending[index].fix = nil
            } else if case .lowerMinMember? = pending.fix, let gang = pending.group,
                restarted[gang] != nil || partialGangs.holds[gang] != nil
            {
                // The gang has run at its size, and Berth gets it the capacity again.
                plan.pending[index].fix = nil
            }
        }
        for (index, pending) in plan.pending.enumerated() where pending.fix == .correctObject {
            if pending.group.map(refusedGangs.contains) == true { plan.pending[index].fix = nil }
        }
        return plan
    }

    /// Whether the pod's gang is below its minimum, and `GangRecovery` has yet to try whether a restart helps.
    private func mayRestartGang(of pending: PendingPod, _ partialGangs: PartialGangs) -> Bool {
        guard let hold = pending.group.flatMap({ partialGangs.holds[$0] }) else { return false }
        return !hold.isFutile && hold.lookMillis < .max && self.pods[pending.pod]?.isRecreated == true
    }
}
