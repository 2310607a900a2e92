import PlacementSolver
public import SchedulingModel

/// A pod that kube-scheduler should try again.
public struct PodRecall: Hashable, Sendable {
    public let pod: PodKey
    public let uid: String
    /// The node that the plan has for the pod.
    public let node: NodeName
}

/// Finds pods that kube-scheduler should retry (recalls): the extender refused them on all nodes, and a plan now has a
/// node for them.
///
/// kube-scheduler keeps such a pod in its unschedulable queue for up to five minutes, unless a cluster event may make
/// it schedulable. A new plan is not such an event. The event that led to the plan did cause a retry, but too early:
/// the extender still answered from the older plan.
extension ExtenderView {
    package struct Refusal: Sendable {
        let pod: PodKey
        /// The pod's planned node when kube-scheduler was last asked to retry the pod.
        var recalledTo: NodeName?
        /// How many plans since the refusal did not contain the pod.
        var unseenCount = 0
    }

    /// After this many plans without a pod, the pod is considered gone.
    private static let patience = 20

    /// Records whether the extender rejected all nodes for the pod. If so, kube-scheduler is asked to retry the pod
    /// once a plan has a node for it.
    package mutating func note(_ pod: PodKey, uid: String, isRefused: Bool) {
        self.refusals[uid] = isRefused ? Refusal(pod: pod) : nil
    }

    /// Takes over the pods that the previous view rejected on all nodes.
    ///
    /// - Returns: The pods that kube-scheduler should retry, sorted by key. Only the first member of each gang is
    ///   included, because kube-scheduler retries the other members when the first is bound.
    package mutating func recalls(refused: [String: Refusal]) -> [PodRecall] {
        var gangs: Set<Int> = []
        var recalls: [PodRecall] = []
        for (uid, refusal) in refused.sorted(by: { $0.value.pod < $1.value.pod }) {
            var refusal = refusal
            guard let pod = self.pod(ofUID: uid) else {
                refusal.unseenCount += 1
                if refusal.unseenCount <= Self.patience { self.refusals[uid] = refusal }
                continue
            }
            // A pod that is pinned to its node still needs kube-scheduler.
            if self.isFactByPod[pod], !self.unbound.contains(refusal.pod) { continue }
            let node = self.plannedNode(of: pod)
            let isFirst =
                node == nil || !self.isGangMember(pod) || gangs.insert(self.state.groups.topGroupByPod[pod]).inserted
            if let node, isFirst, node != refusal.recalledTo {
                recalls.append(PodRecall(pod: refusal.pod, uid: uid, node: node))
                refusal.recalledTo = node
            }
            self.refusals[uid] = refusal
        }
        return recalls
    }
}
