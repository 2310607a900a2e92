import ClusterHistory
import PlanReport
import SchedulingCycle
import SchedulingModel

extension ObservedWork {
    /// What `berth plan` says about packing the pods that run at the end. Nil unless a service has run all the time on a
    /// node that stays: the replay does not move it.
    func packing(_ configuration: PlannerConfiguration) -> String? {
        func isWork(_ pod: RecordedPod) -> Bool {
            pod.endSeconds == nil && !self.templates[pod.shapeIndex].deviceRequests.isEmpty
        }
        guard self.fixedPods.contains(where: { isWork($0) && self.history.shapes[$0.shapeIndex].isService }) else {
            return nil
        }
        let used = self.nodes.filter { !$0.hasLeft && $0.pods.contains(where: isWork) }
        let closed = Set(self.history.nodes.filter { $0.endSeconds == nil && $0.isClosed }.map(\.name))
        let movable = used.filter { node in
            !closed.contains(node.name)
                && !node.pods.contains { pod in
                    let shape = self.history.shapes[pod.shapeIndex]
                    return isWork(pod) && (shape.hasUnrecordedRules || pod.gang != nil)
                        || pod.endSeconds == nil && shape.claimsDevices
                }
        }
        let pods = movable.flatMap(\.pods).filter { $0.endSeconds == nil }.enumerated().map { index, record in
            var pod = self.templates[record.shapeIndex]
            pod.key = PodKey(namespace: pod.key.namespace, name: "pod-\(index)")
            pod.schedulingPhase = .bound(NodeName(record.node ?? ""))
            return pod
        }
        let snapshot = ClusterSnapshot(
            nodes: movable.map(\.state), pods: pods, groups: [], topology: self.history.topology)
        let freed = PackingTrial(snapshot, configuration: configuration).freedNodes().count
        return "Packing the running pods would free \(freed > 0 ? String(freed) : "none") of their "
            + "\(AmountText.count(used.count, "node"))."
    }
}
