import PlanReport
import SchedulingModel

/// What the owner of a started workload is told in an event and a condition.
struct WorkloadTrouble {
    let kind: HealthCondition.Kind
    let reason: String
    /// The message and the remedy, short enough for an event.
    let note: String
    /// The pod that the message is about, then the other affected pods.
    let pods: [PodKey]
    /// The member whose loss stalls the gang.
    let lostMember: ImpairedGang.Member?

    fileprivate init(
        _ kind: HealthCondition.Kind, reason: String, message: String, remedy: String, pods: [PodKey],
        lostMember: ImpairedGang.Member? = nil
    ) {
        self.kind = kind
        self.reason = reason
        self.note = String("\(message.prefix(600)). Fix: \(remedy)".prefix(1000))
        self.pods = pods
        self.lostMember = lostMember
    }
}

extension PlanReport {
    /// The gangs and pods that broken nodes affect, then the workloads that hold idle GPUs.
    var troubles: [WorkloadTrouble] {
        self.impairedGangs.map { gang in
            WorkloadTrouble(
                .gangHealthy, reason: gang.state.rawValue, message: self.message(for: gang),
                remedy: self.confined(to: gang.gang.namespace).remedy(for: gang), pods: [gang.worst.pod] + gang.running,
                lostMember: gang.state == .stalled ? gang.worst : nil)
        }
            + self.stuckPods.map { pod in
                WorkloadTrouble(
                    .working, reason: Self.stuckReason, message: self.message(forStuck: pod),
                    remedy: Self.remedy(forDown: pod.node), pods: [pod.key])
            }
            + self.idleHolders.map { holder in
                WorkloadTrouble(
                    .working, reason: Self.idleReason, message: Self.message(for: holder),
                    remedy: Self.remedy(for: holder), pods: [holder.pod] + holder.pods)
            }
    }
}
