import ControlLoop
import KubernetesAPI
import PlanReport
import Primitives
import SchedulingModel

/// Why one pod stops, for the activity log and the counter of evictions.
struct PodStop {
    /// The values of the counter's label.
    enum Cause: String, CaseIterable {
        case priority, guarantee, loan, interruption, fault, move, restart, external
    }

    let pod: PodState
    let cause: Cause
    let reason: String
    private(set) var receiver: String?
    private var tenantReason: String?
    var outcome: String?

    /// - Parameters:
    ///   - fault: See `ControlLoop.fault(behind:)`.
    ///   - other: Finds the pod for which this one is evicted.
    init(
        of pod: PodState, _ reason: EvictionReason, fault: String?, isForDrain: Bool = false,
        other: (PodKey) -> PodState? = { _ in nil }
    ) {
        func workload(of key: PodKey) -> String { "\(key.namespace)/\(other(key)?.workloadNames.first ?? key.name)" }
        (self.pod, self.reason) = (pod, reason.sentence(for: .administrator, fault: fault, isForDrain: isForDrain))
        switch reason {
        case .preempted(let holder): (self.cause, self.receiver) = (.priority, workload(of: holder))
        case .overran(let holder): (self.cause, self.receiver) = (.loan, workload(of: holder))
        case .aboveGuarantee(let holder): (self.cause, self.receiver) = (.guarantee, "namespace \(holder.namespace)")
        case .moved(let gang): (self.cause, self.receiver) = (.move, gang.description)
        case .consolidated, .replaced, .leavesSpot: self.cause = .move
        case .interrupted, .gangMoves: self.cause = fault == nil ? .interruption : .fault
        case .pinnedToLostNode, .pinnedWithoutRoom, .gangIncomplete, .gangBroken, .notStarted: self.cause = .restart
        }
        guard self.receiver != nil else { return }
        self.tenantReason = reason.sentence(for: .tenant(of: pod.key.namespace), fault: fault, isForDrain: isForDrain)
    }

    /// A stop that Berth has not asked for. Nil if the pod has ended by itself, or its owner has deleted it.
    ///
    /// - Parameter node: Nil if it is gone.
    init?(of pod: PodState, shownBy object: JSONValue?, on node: NodeState?) {
        guard let name = pod.node else { return nil }
        let disruption: JSONValue? = object?["status"]?["conditions"]?.elements.first {
            $0["type"]?.string == "DisruptionTarget" && $0["status"]?.string == "True"
        }
        let what: String
        switch disruption?["reason"]?.string {
        case "EvictionByEvictionAPI": what = "another client evicted it, such as kubectl drain or an autoscaler"
        case "PreemptionByScheduler": what = "kube-scheduler preempted it for a pod with a higher priority"
        case "TerminationByKubelet": what = "its kubelet ended it: \(disruption?["message"]?.string ?? "no message")"
        case _ where node?.isDown != false: what = "node \(name) went down or was deleted"
        case "DeletionByTaintManager": what = "it does not tolerate a NoExecute taint of node \(name)"
        default: return nil
        }
        (self.pod, self.cause, self.reason) = (pod, .external, "Berth did not stop the pod: \(what)")
    }

    var kind: ActivityLog.Kind { self.cause == .move ? .moved : self.cause == .external ? .lost : .evicted }

    var details: ActivityLog.Stop {
        let names: [String] = self.pod.workloadNames
        var stop: ActivityLog.Stop = ActivityLog.Stop(
            namespace: self.pod.key.namespace, workload: names.first ?? self.pod.key.name)
        stop.aliases = Set(names).subtracting([stop.workload])
        if let node = self.pod.node { (stop.nodes, stop.gpuCount) = ([node.rawValue], self.pod.deviceCount) }
        (stop.receiver, stop.tenantReason, stop.outcome) = (self.receiver, self.tenantReason, self.outcome)
        return stop
    }
}

extension PodState {
    /// The names of what the pod belongs to, the widest first.
    fileprivate var workloadNames: [String] {
        let service: String? = self.replica?.service.name.split(separator: "/").last.map(String.init)
        let names: [String?] = [
            service, self.labels["jobset.sigs.k8s.io/jobset-name"], self.group?.name, self.controllerName,
        ]
        return names.compactMap { name in name.map { SafeText.line($0, limitBytes: 253) } }
    }
}
