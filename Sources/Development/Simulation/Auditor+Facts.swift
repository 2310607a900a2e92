import ControlLoop
import SchedulingModel

/// Checks that a replica's plans treat its releases, bindings and evictions as done while they may still take effect.
extension Auditor {
    mutating func checkFacts(_ replica: SimulatedReplica, _ store: SimulatedStore, atMillis now: Int64) {
        guard now > self.forgiveUntilMillis, let snapshot = replica.loop.placements?.snapshot else { return }
        // A former leader relies on its watch, and acts on no plan.
        let seesLate: Bool = replica.failingWatch != nil || replica.slowPodWatch?.mayLag(atMillis: now) == true
        guard replica.loop.isLeader || !seesLate else { return }
        for call in replica.calls.values.sorted(by: { $0.id < $1.id }) {
            guard let pod = replica.pod(call.target.key), pod.uid == call.target.uid, !pod.state.isTerminating,
                store.pod(pod.state.key, uid: pod.uid) != nil
            else { continue }
            let planned = snapshot.podIndex(of: call.target.key).map { snapshot.pods[$0] }
            switch call.kind {
            case .release(_, let assignment), .bind(_, let assignment):
                guard pod.state.node == nil, pod.pinnedNode == nil, planned?.node != assignment.node else { continue }
                let node = snapshot.nodeIndex(of: assignment.node).map { snapshot.nodes[$0] }
                guard let node, !node.taints.contains(where: \.isHard), node.closingReport == nil else { continue }
                self.report(
                    "\(pod.state.key) may still come to \(node.name), where its capacity counts as free, at \(now)")
            case .evict:
                guard let planned, !planned.isTerminating else { continue }
                self.report("\(pod.state.key) may still be evicted, and is counted on, at \(now)")
            case .nominate, .read: break
            }
        }
    }
}
