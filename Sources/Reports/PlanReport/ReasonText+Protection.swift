import SchedulingModel

/// Why a pod does not preempt although pods of a lower priority hold the devices.
extension ReasonText {
    /// For each node, the pod with devices and the lowest priority that is marked as not preemptible. Lowest priority
    /// first, then by key.
    static func markedPods(in snapshot: ClusterSnapshot) -> [PodState] {
        let marked = snapshot.pods.filter { pod in
            pod.isProtected && pod.refusesDisruption && pod.node != nil && pod.usesDevices && !pod.isTerminating
                && pod.standIn == nil
        }
        var nodes: Set<NodeName?> = []
        return marked.sorted { ($0.priority, $0.key) < ($1.priority, $1.key) }.filter { nodes.insert($0.node).inserted }
    }

    /// A suffix for the reason of a pod that lacks devices. It names the first pod that only its mark protects from
    /// this one. Empty if the fix frees capacity in another way.
    func protection(_ pending: PendingPod) -> String {
        guard !self.markedPods.isEmpty, PlanReport.isHelpedByFreeGPUs(pending.reason),
            let pod = self.snapshot.podIndex(of: pending.pod).map({ self.snapshot.pods[$0] }), pod.mayPreempt,
            pod.usesDevices
        else { return "" }
        switch pending.fix {
        case .preempt?, .movePods?, .waitForTermination?: return ""
        default: break
        }
        for marked in self.markedPods.prefix(while: { $0.priority < pod.priority }) {
            guard let node = marked.node.flatMap(self.snapshot.nodeIndex).map({ self.snapshot.nodes[$0] }),
                pod.couldUseDevices(of: node)
            else { continue }
            let name: String = self.audience.name("pod", marked.key)
            return "; \(name) on \(node.name) has a lower priority, but is marked as not preemptible"
        }
        return ""
    }
}
