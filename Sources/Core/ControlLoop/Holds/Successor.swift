import SchedulingModel

/// A pod that has gone or is being moved, and the node on which its successor is expected.
struct Successor: Sendable {
    let pod: PodState
    var node: NodeName
    /// The UID of the pod's owner; nil if that is unknown.
    let owner: String?
    var end: Instant

    /// The pod, while it runs on its old node. A StatefulSet's successor has the same name.
    func runningPod(_ pods: PodTable) -> ObservedPod? {
        pods[self.pod.key].flatMap {
            $0.state.node != nil && $0.state.node == self.pod.node && !$0.state.isTerminating ? $0 : nil
        }
    }
}

extension ClusterView {
    /// The successors that are still due. One is due while its owner wants more pods than it has, or has created a pod that
    /// waits. The time limit runs once no old pod is within its grace period.
    ///
    /// - Parameter isLeader: Only the leader knows whether a pod that still runs is being moved.
    func due(_ successors: [Successor], of standIn: StandIn, isLeader: Bool) -> [Successor] {
        let members: [ObservedPod] = standIn.workload.gang.map(self.members) ?? []
        var waiting: Int = members.count { !self.isLeaving($0) && self.place(of: $0) == nil }
        if case .controller(let key) = standIn.workload {
            waiting = self.cluster.waitingPods(of: key).count { !self.isLeaving($0) && self.place(of: $0) == nil }
        }
        let membersGone: Instant? = members.compactMap(self.graceEnd).max()
        let gangMoves: Bool =
            !members.isEmpty && successors.compactMap { $0.runningPod(self.pods) }.contains(where: self.isLeaving)
        var count: Int = 0
        return successors.compactMap { known in
            var successor: Successor = known
            guard !self.cluster.owners.hasEnded(successor.owner) else { return nil }
            if standIn.cause == .moved, let pod = successor.runningPod(self.pods) {
                // Renewed in large steps, because each change is stored.
                if isLeader, successor.end < self.now + Owners.patienceMillis / 2 {
                    successor.end = self.now + Owners.patienceMillis
                }
                return (isLeader ? gangMoves || self.isLeaving(pod) : self.now < successor.end) ? successor : nil
            }
            let gone: Instant? = membersGone ?? self.pods[successor.pod.key].flatMap(self.graceEnd)
            successor.end =
                gone.map { $0 + Owners.patienceMillis } ?? min(successor.end, self.now + Owners.patienceMillis)
            // A gang that has lost members keeps all their places or none, because it needs all.
            let needed: Int = standIn.cause == .moved ? count + 1 : 1
            let isDue: Bool =
                self.cluster.owners.missingPods(of: successor.owner).map { $0 + waiting >= needed } ?? true
            guard isDue, self.now < successor.end, waiting > 0 || !self.hasNewerRevision(successor.pod) else {
                return nil
            }
            count += 1
            return successor
        }
    }

    /// Whether a rollout has created a replica that waits. It cannot use a place that is kept for the old revision.
    private func hasNewerRevision(_ pod: PodState) -> Bool {
        guard pod.group == nil, let service = pod.replica?.service else { return false }
        return self.cluster.pods(of: service).contains {
            $0.state.controller != pod.controller && !self.isLeaving($0) && self.place(of: $0) == nil
        }
    }

    /// Nil unless the pod is terminating, and within its grace period.
    func graceEnd(of pod: ObservedPod) -> Instant? {
        guard let since = self.cluster.terminations.since[pod.state.key] else { return nil }
        let end: Instant =
            pod.terminatesBySeconds.map { self.configuration.instant(at: WallTime(seconds: $0)) }
            ?? since + Int64(pod.graceSeconds) * 1000
        return end > self.now ? end : nil
    }
}

extension HoldMemory.Successor {
    mutating func take(_ successor: Successor, _ policy: QueuePolicy) {
        let pod: PodState = successor.pod
        self.ownerUID = successor.owner
        if self.standIn.cause == .moved, pod.node != nil { (self.movedPod, self.oldNode) = (pod.key.name, pod.node) }
        (self.priority, self.mayPreempt) = (pod.priority, pod.mayPreempt)
        (self.requests, self.deviceRequests) = (pod.requests, pod.deviceRequests)
        self.owner = policy.ownerLabel.flatMap { pod.labels[$0] }
    }

    /// A pod with this demand. It tolerates every taint, because the real pod's constraints have chosen the node already.
    func pod(_ policy: QueuePolicy) -> PodState {
        var pod = PodState(
            key: PodKey(namespace: self.standIn.workload.namespace, name: self.movedPod ?? ""), priority: self.priority,
            requests: self.requests, deviceRequests: self.deviceRequests, mayPreempt: self.mayPreempt)
        if let node = self.oldNode { pod.schedulingPhase = .bound(node) }
        pod.constraints.tolerations = [Toleration(key: nil, match: .exists, effect: nil)]
        if let label = policy.ownerLabel { pod.labels[label] = self.owner }
        return pod
    }
}
