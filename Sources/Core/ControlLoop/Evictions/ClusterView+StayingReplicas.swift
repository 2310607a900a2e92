import SchedulingModel

extension ClusterView {
    /// For each service from which the eviction moves or takes back a ready replica, one pod of another ready replica.
    func stayingReplicas(after eviction: Eviction) -> Set<PodKey> {
        let services: Set<ServiceKey> = Set(
            eviction.compactMap { key, reason in
                guard reason.needsNotice, let pod = self.pods[key]?.state, pod.isServing else { return nil }
                return pod.replica?.service
            })
        return Set(
            services.compactMap { service in
                self.cluster.pods(of: service).map(\.state).filter { pod in
                    pod.isServing && eviction[pod.key] == nil
                        && (self.decisions.evictions[pod.key] == nil || self.turns.pods.contains(pod.key))
                }.map(\.key).min()
            })
    }
}

extension PodState {
    /// Whether the pod belongs to a ready replica, and is not terminating.
    var isServing: Bool { self.node != nil && !self.isTerminating && self.replica?.isReady == true }
}
