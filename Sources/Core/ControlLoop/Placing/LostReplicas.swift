import SchedulingModel

/// Finds the waiting pods that replace lost replicas. They go before new work of their priority. A restart forgets this.
///
/// A replica of several pods is a gang, and `Holds` keeps its capacity.
struct LostReplicas: Sendable {
    /// For each service that has lost a replica: how many it had, its owner's UID, and when the wait for that owner ends.
    private var services: [ServiceKey: (replicaCount: Int, owner: String?, end: Instant)] = [:]

    /// Call it when the pod stops, and its controller is about to replace it.
    mutating func noteStop(of pod: ObservedPod, _ view: ClusterView) {
        guard let service = pod.replica?.service, pod.state.node != nil, pod.state.usesDevices, pod.state.group == nil
        else { return }
        // A moved replica has a place, and a borrower returns to the queue.
        let cause: EvictionCause? = view.decisions.evictions[pod.state.key].map(view.cause)
        guard cause != .move, cause != .guarantee else { return }
        let count: Int =
            self.services[service]?.replicaCount
            ?? view.cluster.pods(of: service).count {
                $0.state.node != nil && (!$0.state.isTerminating || $0.uid == pod.uid)
            }
        self.services[service] = (
            count, view.cluster.owners.uid(ofOwnerOf: pod), (view.graceEnd(of: pod) ?? view.now) + Owners.patienceMillis
        )
    }

    /// The successors that have no node yet. Forgets the services that are whole again.
    ///
    /// - Complexity: Linear in the pods of the services with a loss.
    mutating func review(_ view: ClusterView) -> [PodKey: Replica.Loss] {
        var successors: [PodKey: Replica.Loss] = [:]
        for (service, loss) in self.services {
            let pods: [ObservedPod] = view.cluster.pods(of: service).filter { !view.isLeaving($0) }
            let waiting: [PodKey] = pods.filter { view.place(of: $0) == nil }.map(\.state.key).sorted()
            let placedCount: Int = pods.count { view.place(of: $0).flatMap { view.nodes[$0] }?.isDown == false }
            let isDue: Bool = view.cluster.owners.missingPods(of: loss.owner) != 0 && view.now < loss.end
            guard placedCount < loss.replicaCount, !waiting.isEmpty || isDue else {
                self.services[service] = nil
                continue
            }
            for key in waiting.prefix(loss.replicaCount - placedCount) {
                successors[key] = placedCount == 0 && key == waiting.first ? .last : .oneOfSeveral
            }
        }
        return successors
    }
}
