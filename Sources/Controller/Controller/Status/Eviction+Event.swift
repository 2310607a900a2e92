import ControlLoop
import PlanReport
import SchedulingModel

extension ClusterEvent {
    /// The event that explains why Berth evicted a pod.
    ///
    /// - Parameters:
    ///   - loss: What the eviction means for the pod's Job.
    ///   - fault: The report of the interrupted node, if the cause is a fault and not the cloud.
    init(
        evicted target: PodTarget, _ reason: EvictionReason, _ loss: JobLosses.Loss? = nil, fault: String? = nil,
        isForDrain: Bool = false
    ) {
        let isPreempted = if case .preempted = reason { true } else { false }
        self.init(
            apiVersion: "v1", kind: "Pod", namespace: target.key.namespace, name: target.key.name, uid: target.uid,
            reason: isPreempted ? "Preempted" : "Evicted",
            note: reason.sentence(for: target.tenant, fault: fault, isForDrain: isForDrain) + (loss?.sentence ?? ""),
            isWarning: true, action: "Evicting")
    }

    /// The event for a pod that Berth has stopped by suspending its Job.
    init(stopped target: PodTarget, bySuspending job: String, _ reason: EvictionReason) {
        self.init(
            apiVersion: "v1", kind: "Pod", namespace: target.key.namespace, name: target.key.name, uid: target.uid,
            reason: "Evicted",
            note: reason.sentence(for: target.tenant, fault: nil)
                + ". Berth suspends and resumes Job \(job), which uses none of its retries",
            isWarning: true, action: "Evicting")
    }

    /// The event for a pod that starts on borrowed GPUs.
    init(aboveGuarantee target: PodTarget) {
        self.init(
            apiVersion: "v1", kind: "Pod", namespace: target.key.namespace, name: target.key.name, uid: target.uid,
            reason: "BorrowsGPUs",
            note:
                "the namespace now holds more GPUs than its guarantee, so this or other work of it may be stopped when another team needs its own",
            isWarning: false, action: "Scheduling")
    }

    /// The event for one member of a gang that starts on new machines in several zones.
    init(spanningZones target: PodTarget) {
        self.init(
            apiVersion: "v1", kind: "Pod", namespace: target.key.namespace, name: target.key.name, uid: target.uid,
            reason: "GangSpansZones",
            note:
                "the gang spans zones, because no zone had all its machines. Traffic between zones is slower, and may be "
                + "billed. To wait for one zone instead, set berth.dev/topology-required: topology.kubernetes.io/zone",
            isWarning: true, action: "Scheduling")
    }

    /// Tells both teams that a take-back will evict the last ready replica of a service at this time.
    static func warnings(ofLast replica: PodTarget, for holder: PodTarget, at time: String) -> [ClusterEvent] {
        let stop =
            "the service loses its last ready replica at \(time), because "
            + "\(replica.tenant.name(ofNamespace: holder.key.namespace)) needs its guaranteed GPUs back; "
            + "to keep the service, raise the guarantee of its namespace"
        let wait =
            "\(holder.tenant.name(ofNamespace: replica.key.namespace)) runs the last ready replica of a service on "
            + "borrowed GPUs; Berth has warned it, and takes the GPUs back at \(time)"
        return [(replica, "ServiceWillStop", stop), (holder, "WaitsForService", wait)].map { pod, reason, note in
            ClusterEvent(
                apiVersion: "v1", kind: "Pod", namespace: pod.key.namespace, name: pod.key.name, uid: pod.uid,
                reason: reason, note: note, isWarning: true, action: "Evicting")
        }
    }

    /// Tells both teams that a take-back will pass the disruption budget of a borrower at this time.
    static func warnings(ofBudgetOf borrower: PodTarget, for holder: PodTarget, at time: String) -> [ClusterEvent] {
        let stop: String =
            "the pod runs on borrowed GPUs that \(borrower.tenant.name(ofNamespace: holder.key.namespace)) needs back; its "
            + "PodDisruptionBudget holds only until \(time); to keep the pod, raise the guarantee of its namespace"
        let wait: String =
            "a PodDisruptionBudget of \(holder.tenant.name(ofNamespace: borrower.key.namespace)) covers pods on borrowed "
            + "GPUs; Berth has warned them, and takes the GPUs back by \(time)"
        return [(borrower, "BudgetWillBePassed", stop), (holder, "WaitsForBudget", wait)].map { pod, reason, note in
            ClusterEvent(
                apiVersion: "v1", kind: "Pod", namespace: pod.key.namespace, name: pod.key.name, uid: pod.uid,
                reason: reason, note: note, isWarning: true, action: "Evicting")
        }
    }

    /// The warning for a pod that Berth has placed on a spot node although a stop ends its work.
    init(endingOnSpot target: PodTarget, _ cost: StopCost, _ node: NodeName) {
        self.init(
            apiVersion: "v1", kind: "Pod", namespace: target.key.namespace, name: target.key.name, uid: target.uid,
            reason: "WorkEndsOnSpot",
            note: "node \(node) is a spot machine, and one interruption ends this work: \(cost.causeText)",
            isWarning: true, action: "Scheduling")
    }
}

extension PodTarget {
    /// Who reads the pod's events.
    var tenant: Audience { .tenant(of: self.key.namespace) }
}

extension JobLosses.Loss {
    fileprivate var sentence: String {
        if self.isEnd {
            return ". Job \(self.job) exceeds its backoffLimit and fails. To prevent this, give a gang "
                + "backoffLimitPerIndex instead, and a single pod a podFailurePolicy that ignores DisruptionTarget"
        }
        return ". Job \(self.job) creates a new pod after its back-off of \(self.waitSeconds) s"
    }
}

extension CheckpointMark {
    /// Why the pod should write a checkpoint.
    func sentence(for audience: Audience) -> String {
        let byCloud =
            self.comesBack
            ? "is stopped by its cloud for maintenance and restarts afterwards" : "is reclaimed by its cloud"
        let what = self.fault.map { "reports \($0)" } ?? byCloud
        return self.eviction?.sentence(for: audience, fault: nil, isForDrain: self.isForDrain)
            ?? "node \(self.node) \(what)"
    }
}

extension EvictionReason {
    func sentence(for audience: Audience, fault: String?, isForDrain: Bool = false) -> String {
        func cause(_ node: NodeName) -> String {
            fault.map { "node \(node) reports \($0)" } ?? "the cloud reclaims node \(node)"
        }
        return switch self {
        case .pinnedToLostNode(let node): "the pod was released to node \(node), which is gone"
        case .pinnedWithoutRoom(let node): "the pod was released to node \(node), which no longer has capacity for it"
        case .gangIncomplete(let gang):
            "gang \(gang) is below its minimum; its remaining pods are evicted so that it can start again as a whole"
        case .gangBroken(let gang):
            "gang \(gang) cannot be completed: one of its pods cannot be bound to its node and will not be replaced. "
                + "Other pods get its capacity; create the gang again"
        case .notStarted(let gang):
            "gang \(gang) has not started: an image has failed to pull for 15 minutes, or health.startTimeoutSeconds "
                + "have passed. Its pods are stopped, and it queues again after a pause"
        case .preempted(let preemptor): "evicted for \(audience.name("pod", preemptor)), which has a higher priority"
        case .overran(let holder):
            "evicted for \(audience.name("pod", holder)): its workload borrowed reserved capacity, which is needed now "
                + "(see berth.dev/borrowed-until)"
        case .aboveGuarantee(let holder) where audience == .tenant(of: holder.namespace):
            "pod \(holder) of the same namespace comes first in its guarantee"
        case .aboveGuarantee(let holder):
            "its namespace holds more GPUs than its guarantee, and "
                + "\(audience.name(ofNamespace: holder.namespace)) needs its own back"
        case .interrupted(let node): cause(node)
        case .consolidated(let node): "node \(node) is scaled down: its pods fit on other nodes at a lower price"
        case .replaced(let node) where isForDrain:
            "an operator drains node \(node); another node is kept for the pod's replacement"
        case .replaced(let node): "node \(node) is replaced, to save money or because it has drifted"
        case .leavesSpot(let node):
            "the cloud reclaims spot machines like node \(node), so one replica of the service moves off spot"
        case .moved(let gang):
            "moved so that \(audience.visible(gang)?.description ?? Audience.others(1, "workload")) can start, "
                + "or get closer nodes; a node is kept for the pod's replacement"
        case .gangMoves(let gang, let node):
            "\(cause(node)); gang \(gang) has pods there and starts again as a whole"
        }
    }
}
