import KubernetesAPI
import SchedulingModel

extension GangConventions {
    /// Whether the pod's controller creates it only after the leader of its gang has a node.
    func isCreatedAfterLeader(_ pod: Pod) -> Bool {
        self.isJobSetFollower(pod) || self.isLateWorker(pod) || self.sharedGang(of: pod)?.isLate == true
    }

    /// JobSet's webhook refuses the other pods of a Job with exclusive placement until the pod with index 0 has a node.
    private func isJobSetFollower(_ pod: Pod) -> Bool {
        let annotations = pod.metadata.annotations
        return annotations[JobSetKeys.exclusiveTopology] != nil && annotations[JobSetKeys.nodeSelector] == nil
            && pod.completionIndex ?? 0 > 0
    }

    /// LeaderWorkerSet creates the workers when the leader has a node if they need an exclusive domain, and when the leader
    /// is ready with the policy `LeaderReady`.
    private func isLateWorker(_ pod: Pod) -> Bool {
        guard let name = pod.metadata.labels[LeaderWorkerSetKeys.name],
            pod.metadata.labels[LeaderWorkerSetKeys.workerIndex] != "0"
        else { return false }
        let set = self.catalog.leaderWorkerSets[PodGroupKey(namespace: pod.metadata.planNamespace, name: name)]
        return pod.metadata.annotations[LeaderWorkerSetKeys.exclusiveTopology] != nil || set?.awaitsReadyLeader == true
    }
}
